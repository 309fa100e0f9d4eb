import { checkName, duration, parseAddress, text } from '@raft/cli/internal';
import type { CommandLine, Program } from '@raft/cli/internal';
import { parsePeers } from '../flags/addresses.js';
import { directory } from '../flags/directory.js';
import { UsageError } from '../usage-error.js';
import type { CertificatesOptions } from './make.js';

const flags = {
  peers: text('peers', 'The nodes: "1=host:port,2=host:port"; run the command again to add more'),
  clients: text('clients', 'Names of clients: alice,bob', { default: 'client' }),
  out: directory('out', 'Output directory', 'certs'),
  days: duration('days', 'Time until the certificates expire; a bare number is days', {
    min: 1,
    max: 3650,
    unit: 'd',
    default: 365,
  }),
};

export const program: Program = {
  name: 'raft-server certs',
  usage: '--peers PEERS',
  describe: 'Create a CA and certificates for nodes and clients, for tests and small clusters',
  groups: { Options: flags },
  envPrefix: 'RAFT_',
  epilogue:
    'Existing files are never changed. Keep ca.key away from the servers: its holder can impersonate any node.\n' +
    'Exit codes: 0 success, 2 usage error.',
};

/** Throws {@link UsageError}. */
export function readCertificatesOptions(line: CommandLine): CertificatesOptions {
  const source = line.source(flags.peers);
  const peers = parsePeers(line.require(flags.peers, 'the nodes as "1=host:port,2=host:port"'), source);
  const nodes = new Map([...peers].map(([id, address]) => [id, parseAddress(address, source).host]));
  const { clients: names, out, days } = line.read(flags);
  const clients = names.split(',').map((name) => checkName(name.trim(), line.source(flags.clients)));
  const taken = clients.find((name) => name === 'ca' || name.startsWith('node-'));
  if (taken === undefined) return { directory: out, nodes, clients, days };
  throw new UsageError(
    `${line.source(flags.clients)}: ${taken} is reserved for the CA and node certificates; choose another name`,
  );
}
