import { describeOpenFile } from '@raft/cli';
import { authFlags, readAuthOptions } from '../auth/options.js';
import type { AuthOptions } from '../auth/options.js';
import { checkName, parseAddress, parsePeers } from '../flags/addresses.js';
import { chooseStorage, storageNames } from '../storages.js';
import { chooseTransport, transportNames } from '../transports.js';
import type { StorageChoice } from '../storages.js';
import type { TransportChoice } from '../transports.js';
import { configFlags } from '../flags/config-file.js';
import type { Flag, FlagValues, Program } from '../flags/flags.js';
import { limitFlags, readLimits } from './limit-options.js';
import type { ConnectionLimits } from './limit-options.js';
import { logFormats, logLevels } from './log.js';
import type { LogFormat, LogLevelName } from './log.js';
import { readNumber, readSpan } from '../flags/numbers.js';
import { readDirectory } from '../flags/directory.js';
import { readTls, tlsFlags } from '../flags/tls-options.js';
import type { TlsOptions } from '../flags/tls-options.js';
import { UsageError } from '../usage-error.js';

const flags = {
  ...configFlags,
  id: { describe: 'This node, one of --peers' },
  peers: { describe: 'All nodes of a new cluster, the same on each: "1=host:port,2=host:port,3=host:port"' },
  join: { describe: 'Starts empty, without --peers, and waits to be added to a cluster; needs --listen', switch: true },
  transport: { describe: `How nodes and clients are reached: ${transportNames}`, default: 'grpc' },
  storage: { describe: `Where log and term are kept: ${storageNames}`, default: 'inmemory' },
  data: { describe: 'Directory of a storage on disk; created if it is missing' },
  listen: { describe: 'host:port to listen on', default: 'own address in --peers' },
  advertise: {
    describe: 'host:port at which the others reach this node',
    default: 'own address in --peers, or --listen',
  },
  ...tlsFlags,
  'cluster-id': { describe: 'Nodes of clusters with different ids reject each other', default: 'raft' },
  'heartbeat-interval': { describe: 'Milliseconds between heartbeats to an idle follower', default: '100' },
  'election-timeout': {
    describe: 'min-max, milliseconds without a leader before a campaign; min at least twice the heartbeat interval',
    default: '500-1000',
  },
  priority: {
    describe:
      'A leader transfers leadership to a node of a higher priority; one of priority 0 leads only while no other can',
    default: '1',
  },
  'snapshot-threshold': {
    describe: 'Entries after which a snapshot is taken; 0: never for their number',
    default: '100000',
  },
  'snapshot-threshold-bytes': {
    describe: 'Bytes of entries after which a snapshot is taken; 0: never for their size',
    default: '67108864',
  },
  'retained-entries': {
    describe: 'Entries kept from before a snapshot, for followers that lag a little',
    default: '10000',
  },
  quiesce: {
    describe: 'Sends no heartbeats while idle; a leader that hangs is then noticed after --peer-timeout',
    switch: true,
  },
  'lease-reads': {
    describe: "Serves reads of level lease from the leader's lease, which relies on --max-clock-drift",
    switch: true,
  },
  'max-clock-drift': {
    describe: 'How much faster one clock may run than another, in percent: a lease is that much shorter',
    default: '10',
  },
  'session-timeout': { describe: 'Milliseconds without use after which a client session expires', default: '3600000' },
  http: { describe: 'host:port that serves /status, /metrics, /healthz and /readyz', default: 'none' },
  ...authFlags,
  'max-key-bytes': { describe: 'Longer keys are rejected', default: '4096' },
  'max-value-bytes': { describe: 'Longer values are rejected', default: '1048576' },
  ...limitFlags,
  'max-memory': {
    describe: 'Mebibytes of heap for the map, its history and all else; writes are rejected when it is almost full',
    default: "Node's own, 2 to 4 GiB",
  },
  'log-format': { describe: 'json, or text for people', default: 'json' },
  'log-level': { describe: `Least level on stderr: ${logLevels.join(', ')}`, default: 'info' },
  'stop-on-stdin-end': {
    describe: 'Stops cleanly when stdin ends, which happens when the parent process ends',
    switch: true,
  },
} satisfies Record<string, Flag>;

export const program: Program = {
  name: 'raft-server',
  usage:
    '--id ID --peers PEERS [options]\n       raft-server --id ID --join --listen HOST:PORT [options]\n' +
    '       raft-server storage dump|verify|diff|repair|recover --help\n' +
    '       raft-server certs --help\n' +
    '       raft-server token --name NAME --role read|write|admin\n\nRuns one node of a replicated map.',
  flags,
  prefix: 'RAFT_',
  epilogue:
    'Each flag may come from the environment instead: --election-timeout from RAFT_ELECTION_TIMEOUT, and so on.\n' +
    'A flag on the command line comes before the environment, and that before the file of --config.\n' +
    'Exit codes: 0 stopped as asked, 1 failed while it ran, 2 cannot start as asked.',
};

export interface ServerOptions extends AuthOptions {
  readonly id: string;
  readonly clusterId: string;
  /** The members of a new cluster; undefined for a node that joins an existing one. */
  readonly peers: ReadonlyMap<string, string> | undefined;
  readonly transport: TransportChoice;
  readonly transportName: string;
  readonly storage: StorageChoice;
  readonly storageName: string;
  /** Empty without `--data`. */
  readonly directory: string;
  /** `host:port` */
  readonly listen: string;
  /** `host:port` */
  readonly advertise: string;
  readonly tls: TlsOptions | undefined;
  readonly heartbeatIntervalMs: number;
  readonly electionTimeoutMs: { readonly min: number; readonly max: number };
  readonly priority: number;
  readonly snapshotThresholdEntries: number;
  readonly snapshotThresholdBytes: number;
  readonly retainedEntries: number;
  readonly quiesce: boolean;
  readonly leaseReads: boolean;
  /** A fraction: 0.1 for 10 percent. */
  readonly maxClockDrift: number;
  readonly sessionTimeoutMs: number;
  /** `host:port` */
  readonly http: string | undefined;
  readonly maxKeyBytes: number;
  readonly maxValueBytes: number;
  readonly limits: ConnectionLimits;
  /** Heap size in mebibytes; undefined for Node's default. */
  readonly maxMemoryMiB: number | undefined;
  readonly logFormat: LogFormat;
  readonly logLevel: LogLevelName;
  readonly stopOnStdinEnd: boolean;
}

/** Checks everything that needs neither disk nor network. Throws {@link UsageError}. */
export function readOptions(values: FlagValues): ServerOptions {
  const id = required(values, 'id', 'the id of this node, such as 1');
  const { transport, transportName } = readTransport(values);
  const { peers, own } = readPlace(values, id, transport);
  checkReach(transport, transportName, peers);
  const listen = readAddress(values, 'listen', transport) ?? own;
  if (listen === undefined) {
    throw new UsageError(
      '--join needs an address to listen on, at which the cluster reaches this node: add --listen HOST:PORT',
    );
  }
  return {
    id,
    peers,
    clusterId: checkName(values.text('cluster-id') ?? 'raft', values.nameOf('cluster-id')),
    transport,
    transportName,
    ...readStorage(values),
    listen,
    advertise: readAddress(values, 'advertise', transport) ?? own ?? listen,
    tls: transport.listens ? readTls(values) : undefined,
    ...readTimes(values),
    ...readSnapshots(values),
    priority: readNumber(values, 'priority', { min: 0, max: 1000, unit: 'steps' }) ?? 1,
    quiesce: values.isSet('quiesce'),
    leaseReads: values.isSet('lease-reads'),
    maxClockDrift: (readNumber(values, 'max-clock-drift', { min: 0, max: 90, unit: 'percent' }) ?? 10) / 100,
    sessionTimeoutMs:
      readNumber(values, 'session-timeout', { min: 1000, max: 31_536_000_000, unit: 'milliseconds' }) ?? 3_600_000,
    http: readAddress(values, 'http'),
    ...readAuthOptions(values),
    maxKeyBytes: readNumber(values, 'max-key-bytes', { min: 1, max: 65_536, unit: 'bytes' }) ?? 4096,
    maxValueBytes: readNumber(values, 'max-value-bytes', { min: 1, max: 2 ** 21, unit: 'bytes' }) ?? 2 ** 20,
    limits: readLimits(values),
    maxMemoryMiB: readNumber(values, 'max-memory', { min: 128, max: 2 ** 22, unit: 'mebibytes' }),
    logFormat: readOneOf(values, 'log-format', logFormats) ?? 'json',
    logLevel: readOneOf(values, 'log-level', logLevels) ?? 'info',
    stopOnStdinEnd: values.isSet('stop-on-stdin-end'),
  };
}

/** Returns warnings about valid options that may not do what the user expects. */
export function describeRisks({ priority, clusterTokenFile }: ServerOptions): string[] {
  const openFile = clusterTokenFile && describeOpenFile(clusterTokenFile);
  const lateElections =
    '--priority 0: this node campaigns only when nobody has led for four election timeouts; where all nodes have it, each election takes so long';
  return [...(openFile === undefined ? [] : [openFile]), ...(priority > 0 ? [] : [lateElections])];
}

/**
 * Reads the members of a new cluster with this node's own address; both are undefined for a node that joins a cluster.
 */
function readPlace(
  values: FlagValues,
  id: string,
  { listens }: TransportChoice,
): { readonly peers: ReadonlyMap<string, string> | undefined; readonly own: string | undefined } {
  if (values.isSet('join')) {
    // RAFT_PEERS may be set for raft-client.
    const isAsked = values.text('peers') !== undefined && values.nameOf('peers') === '--peers';
    if (!isAsked) return { peers: undefined, own: undefined };
    throw new UsageError(
      '--join and --peers: a node that joins learns the members from the cluster; leave one of them out',
    );
  }
  const text = required(values, 'peers', '"1=host:port,2=host:port", or --join');
  const peers = parsePeers(text, values.nameOf('peers'), !listens);
  const own = peers.get(id);
  if (own !== undefined) return { peers, own };
  const known = [...peers.keys()].join(', ');
  throw new UsageError(`${values.nameOf('id')} ${id} is not in --peers: use one of ${known}, or add it to --peers`);
}

function readSnapshots(
  values: FlagValues,
): Pick<ServerOptions, 'snapshotThresholdEntries' | 'snapshotThresholdBytes' | 'retainedEntries'> {
  const entries = { min: 0, max: 1_000_000_000_000, unit: 'entries' };
  const bytes = { min: 0, max: 2 ** 49, unit: 'bytes' };
  return {
    snapshotThresholdEntries: readNumber(values, 'snapshot-threshold', entries) ?? 100_000,
    snapshotThresholdBytes: readNumber(values, 'snapshot-threshold-bytes', bytes) ?? 64 * 1024 * 1024,
    retainedEntries: readNumber(values, 'retained-entries', entries) ?? 10_000,
  };
}

function required(values: FlagValues, flag: keyof typeof flags, wanted: string): string {
  const text = values.text(flag);
  if (text === undefined) throw new UsageError(`--${flag} is missing: give ${wanted}`);
  return text;
}

function readTransport(values: FlagValues): Pick<ServerOptions, 'transport' | 'transportName'> {
  const transportName = values.text('transport') ?? flags.transport.default;
  return { transport: chooseTransport(transportName, values.nameOf('transport')), transportName };
}

/** A transport within the process works only for a cluster of one node. */
function checkReach(transport: TransportChoice, transportName: string, peers: ServerOptions['peers']): void {
  if (!transport.listens && peers === undefined) {
    throw new UsageError(`--transport ${transportName} reaches no cluster to join: use grpc or tcp`);
  }
  if (!transport.listens && peers !== undefined && peers.size > 1) {
    throw new UsageError(
      `--transport ${transportName} reaches no other process, but --peers names ${peers.size} nodes: use grpc or tcp, or name one node`,
    );
  }
}

function readStorage(values: FlagValues): Pick<ServerOptions, 'storage' | 'storageName' | 'directory'> {
  const storageName = values.text('storage') ?? flags.storage.default;
  const storage = chooseStorage(storageName, values.nameOf('storage'));
  const directory = readDirectory(values, 'data')?.directory ?? '';
  if (storage.needsData && directory === '') {
    throw new UsageError(`--storage ${storageName} needs a directory for its files: add --data DIR`);
  }
  if (!storage.needsData && directory !== '') {
    throw new UsageError(
      `--storage ${storageName} writes nothing to ${directory}: use simplefile or level, or leave --data out`,
    );
  }
  return { storage, storageName, directory };
}

function readTimes(values: FlagValues): Pick<ServerOptions, 'heartbeatIntervalMs' | 'electionTimeoutMs'> {
  const range = { min: 1, max: 600_000, unit: 'milliseconds' };
  const heartbeatIntervalMs = readNumber(values, 'heartbeat-interval', range) ?? 100;
  const electionTimeoutMs = readSpan(values, 'election-timeout', range) ?? { min: 500, max: 1000 };
  const { min, max } = electionTimeoutMs;
  if (min < 2 * heartbeatIntervalMs) {
    throw new UsageError(
      `the heartbeat interval of ${heartbeatIntervalMs} ms is too long for an election timeout of ${min}-${max} ms: ` +
        `use --heartbeat-interval ${Math.max(1, Math.floor(min / 2))} or less, or --election-timeout ${2 * heartbeatIntervalMs}-${4 * heartbeatIntervalMs}`,
    );
  }
  return { heartbeatIntervalMs, electionTimeoutMs };
}

/** For a transport that does not listen, an address is any text. */
function readAddress(
  values: FlagValues,
  flag: 'listen' | 'advertise' | 'http',
  { listens }: Pick<TransportChoice, 'listens'> = { listens: true },
): string | undefined {
  const text = values.text(flag);
  // The actual HTTP port is in the log for its users; peers need to know the other port in advance.
  if (text !== undefined && listens) parseAddress(text, values.nameOf(flag), flag === 'http');
  return text;
}

function readOneOf<const Name extends string>(
  values: FlagValues,
  flag: 'log-format' | 'log-level',
  names: readonly Name[],
): Name | undefined {
  const text = values.text(flag);
  const known = names.find((name) => name === text);
  if (text === undefined || known !== undefined) return known;
  throw new UsageError(`${values.nameOf(flag)} ${JSON.stringify(text)} is unknown: use ${names.join(', ')}`);
}
