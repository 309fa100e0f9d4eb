import { resolve } from 'node:path';
import { tlsFlags } from '@raft/cli';
import type { TlsFileNames } from '@raft/cli';
import { chooseStorage, storageNames } from '../storages.js';
import { chooseTransport } from '../transports.js';
import type { Flag, FlagValues, Program } from '../flags/flags.js';
import { readNumber } from '../flags/numbers.js';
import { readDirectory } from '../flags/directory.js';
import { readTlsFiles } from '../flags/tls-options.js';
import { UsageError } from '../usage-error.js';

/** The port of a node's status page is this much above the node's own. */
export const httpPortOffset = 100;
/** The page of the cluster comes before them. */
export const pagePortOffset = 99;

const flags = {
  nodes: { describe: 'How many, from 1 to 9', default: '3' },
  transport: { describe: 'How nodes and clients are reached: grpc or tcp', default: 'grpc' },
  storage: { describe: `Where each node keeps its log: ${storageNames}`, default: 'simplefile' },
  data: { describe: "Directory of the nodes' data, logs and cluster.json", default: '.raft-cluster' },
  fresh: { describe: 'Removes what an earlier cluster left in the directory', switch: true },
  'base-port': {
    describe: `The first node's port on 127.0.0.1; the others follow, and their status pages ${httpPortOffset} above`,
    default: '7601',
  },
  detach: { describe: 'Leaves the nodes running in the background', switch: true },
  tls: { describe: 'Encrypts everything, with certificates that it makes in the directory', switch: true },
  ...tlsFlags,
  'heartbeat-interval': { describe: 'Passed to each raft-server' },
  'election-timeout': { describe: 'Passed to each raft-server' },
  'log-level': { describe: 'Passed to each raft-server' },
} satisfies Record<string, Flag>;

export const program: Program = {
  name: 'raft-cluster',
  usage:
    '[options]\n       raft-cluster stop [--data DIR]\n\n' +
    'Starts a cluster of raft-server processes on this machine and runs until Ctrl-C; stop ends it from elsewhere.',
  flags,
  prefix: 'RAFT_CLUSTER_',
  commands: ['start', 'stop'],
  epilogue:
    'Each flag may come from the environment instead: --base-port from RAFT_CLUSTER_BASE_PORT, and so on.\n' +
    'Exit codes: 0 stopped as asked, 1 failed, 2 cannot start as asked.',
};

export interface ClusterOptions {
  readonly command: 'start' | 'stop';
  readonly nodes: number;
  readonly transport: string;
  readonly storage: string;
  /** The storage keeps its data on disk. */
  readonly durable: boolean;
  /** An absolute path. */
  readonly directory: string;
  readonly fresh: boolean;
  readonly basePort: number;
  readonly detach: boolean;
  /** `make`: with certificates of its own. Undefined: without TLS. */
  readonly tls: 'make' | TlsFileNames | undefined;
  /** Arguments that each server receives unchanged. */
  readonly serverArguments: readonly string[];
}

/** Throws {@link UsageError}. */
export function readClusterOptions(values: FlagValues): ClusterOptions {
  const transport = values.text('transport') ?? flags.transport.default;
  if (!chooseTransport(transport, values.nameOf('transport')).listens) {
    throw new UsageError(`--transport ${transport} reaches no other process: use grpc or tcp`);
  }
  const storage = values.text('storage') ?? flags.storage.default;
  const serverArguments = (['heartbeat-interval', 'election-timeout', 'log-level'] as const).flatMap((flag) => {
    const text = values.text(flag);
    return text === undefined ? [] : [`--${flag}`, text];
  });
  return {
    command: values.command === 'stop' ? 'stop' : 'start',
    nodes: readNumber(values, 'nodes', { min: 1, max: 9, unit: 'nodes' }) ?? 3,
    transport,
    storage,
    durable: chooseStorage(storage, values.nameOf('storage')).needsData,
    directory: resolve(readDirectory(values, 'data')?.directory ?? flags.data.default),
    fresh: values.isSet('fresh'),
    basePort: readNumber(values, 'base-port', { min: 1024, max: 65_400, unit: 'port' }) ?? 7601,
    detach: values.isSet('detach'),
    tls: readTls(values),
    serverArguments,
  };
}

function readTls(values: FlagValues): ClusterOptions['tls'] {
  const files = readTlsFiles(values);
  if (!values.isSet('tls')) return files;
  if (files === undefined) return 'make';
  throw new UsageError(`${values.nameOf('tls')} makes certificates, and ${files.ca.name} names some: give one of them`);
}
