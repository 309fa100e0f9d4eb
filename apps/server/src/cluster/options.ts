import { resolve } from 'node:path';
import {
  choice,
  describeMissingUnit,
  integer,
  plausibleSeconds,
  readTlsFiles,
  text,
  tlsFileFlags,
  toggle,
} from '@raft/cli/internal';
import type { CommandLine, Program, TlsFileNames } from '@raft/cli/internal';
import { directory } from '../flags/directory.js';
import { storageNames, storages } from '../storages.js';
import { transportNames, transports } from '../transports.js';
import type { TransportName } from '../transports.js';
import { UsageError } from '../usage-error.js';

/** Offset from a node's Raft port to its HTTP status port. */
export const httpPortOffset = 100;
/** Port offset of the cluster's web page, just below the status ports. */
export const pagePortOffset = 99;

const flags = {
  nodes: integer('nodes', 'Number of nodes, from 1 to 9', { min: 1, max: 9, default: 3 }),
  transport: { ...choice('transport', 'Transport', transportNames, { default: 'grpc' }), choices: ['grpc', 'tcp'] },
  storage: choice('storage', 'Storage backend', storageNames, { default: 'simplefile' }),
  directory: directory('data', "Directory of the nodes' data, logs and cluster.json", '.raft-cluster'),
  fresh: toggle('fresh', "Delete the previous cluster's data before starting"),
  basePort: integer('base-port', `Port of the first node on 127.0.0.1; dashboard ports are ${httpPortOffset} higher`, {
    min: 1024,
    max: 65_400,
    default: 7601,
  }),
  detach: toggle('detach', 'Leave the nodes running in the background'),
};
const tls = toggle('tls', 'Encrypt all traffic, with certificates that are created in the directory');
const showNames = toggle('http-show-names', 'Show lock and job names, and job errors, over HTTP');
const serverDefault = { defaultDescription: 'as in raft-server' };
const forwarded = {
  heartbeat: text('heartbeat-interval', 'Time between heartbeats, such as 100ms', {
    ...serverDefault,
    warn: (given, source) => describeMissingUnit(given, source, plausibleSeconds.heartbeat),
  }),
  election: text('election-timeout', 'Range of the election timeout, such as 500ms-1s', {
    ...serverDefault,
    warn: (given, source) => describeMissingUnit(given, source, plausibleSeconds.election),
  }),
  logLevel: text('log-level', 'Minimum level to log', serverDefault),
};

export const program: Program = {
  name: 'raft-cluster',
  usage: '[COMMAND]',
  describe: 'Run a cluster of raft-server processes on this machine.',
  groups: { Cluster: flags, TLS: { tls, ...tlsFileFlags }, 'Passed to each raft-server': { ...forwarded, showNames } },
  commands: {
    start: { describe: 'Start the nodes and run until Ctrl-C (the default)' },
    stop: { describe: 'Stop a cluster that runs in the background or in another terminal', uses: [flags.directory] },
  },
  envPrefix: 'RAFT_CLUSTER_',
  epilogue:
    'Every flag can be set in the environment: --base-port as RAFT_CLUSTER_BASE_PORT, and so on.\n' +
    'Exit codes: 0 stopped on request, 1 failed, 2 cannot start with these options.',
};

export interface ClusterOptions {
  readonly command: 'start' | 'stop';
  readonly nodes: number;
  readonly transport: TransportName;
  readonly storage: string;
  /** The storage keeps its data on disk. */
  readonly durable: boolean;
  /** An absolute path. */
  readonly directory: string;
  readonly fresh: boolean;
  readonly basePort: number;
  readonly detach: boolean;
  /** `make` generates certificates. Undefined disables TLS. */
  readonly tls: 'make' | TlsFileNames | undefined;
  /** Arguments that each server receives unchanged. */
  readonly serverArguments: readonly string[];
}

/** Throws {@link UsageError}. */
export function readClusterOptions(line: CommandLine): ClusterOptions {
  const options = line.read(flags);
  if (!transports[options.transport].listens) {
    throw new UsageError(`--transport ${options.transport} cannot connect separate processes; use grpc or tcp`);
  }
  const files = readTlsFiles(line);
  if (line.get(tls) && files !== undefined) {
    throw new UsageError(`${line.source(tls)} generates certificates and cannot be combined with ${files.ca.name}`);
  }
  return {
    ...options,
    command: line.command === 'stop' ? 'stop' : 'start',
    durable: storages[options.storage].needsData,
    directory: resolve(options.directory),
    tls: line.get(tls) ? 'make' : files,
    serverArguments: [
      ...Object.values(forwarded).flatMap((flag) => {
        const value = line.get(flag);
        return value === undefined ? [] : [`--${flag.name}`, value];
      }),
      ...(line.get(showNames) ? [`--${showNames.name}`] : []),
    ],
  };
}
