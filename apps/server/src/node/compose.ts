import { CommandVersionError, createNode, RaftError, StorageError, TransportError } from '@raft/core';
import type { Logger, NodeStatus, Storage } from '@raft/core';
import type { EtcdServer } from '@raft/etcd';
import { KvMemory, KvStateMachine, kvService, kvUnaryService, learnMemory } from '@raft/kv';
import type { KvNode } from '@raft/kv';
import { totalMemoryBytes } from '@raft/kv/internal';
import { hostOf, Readiness } from '@raft/monitor/internal';
import { transferBeforeStop } from '@raft/service/internal';
import type { Autopilot } from '@raft/member/internal';
import { openTokenFile } from '../auth/token-file.js';
import { prepareDirectory } from './data-directory.js';
import type { ServerDiscovery } from './discovery.js';
import { openEtcd } from './etcd.js';
import { maxViewers } from './http-connections.js';
import type { HttpServer } from './http-server.js';
import { logClientLimit } from './limit-options.js';
import { listenError } from './listen-error.js';
import type { ServerOptions } from './options.js';
import { checkSameCluster } from './other-cluster.js';
import { logStartup } from './startup-log.js';
import { openCertificates } from '../flags/tls-options.js';
import { UsageError } from '../usage-error.js';

export interface RunningServer {
  /** The address of `/status` with the actual port. */
  readonly http: string | undefined;
  /** The URL for etcd clients. */
  readonly etcd: string | undefined;
  status(): NodeStatus;
  /** Logs startup progress and calls `up` when startup completes. See {@link logStartup}. */
  announce(up: (waitsFor: string | undefined) => void): void;
  /** Transfers leadership and, with `--discover`, the vote. Takes at most a few seconds and never rejects. */
  handOver(): Promise<void>;
  /** Stops the etcd and HTTP servers, then the node, then the transport. */
  close(): Promise<void>;
}

export interface ComposeOptions extends ServerOptions {
  readonly version: string;
  readonly logger: Logger;
  /** Called with `--discover`, before the node starts. */
  onIdentity?(identity: ServerDiscovery['identity']): void;
  /** Called when the node stops because of an error. */
  onFatal(error: RaftError): void;
}

/** A shorter token is too short to be a strong random secret. */
const minTokenLength = 16;

/**
 * Creates and starts the storage backend, the transport and the node. Throws {@link UsageError} or {@link RaftError}.
 */
export async function startServer(given: ComposeOptions): Promise<RunningServer> {
  const { directory, logger } = given;
  const certificates = await openCertificates(given, logger);
  if (given.storage.needsData) await prepareDirectory(directory, given.storageName);
  const storage = await given.storage.make({ directory, logger });
  const discovery = await openDiscovery(given, storage);
  const options = { ...given, ...discovery?.identity };
  const tls = certificates && { tls: discovery?.adaptTls(certificates.config) ?? certificates.config };
  const { id, clusterId, peers, listen, advertise } = options;
  const { maxKeyBytes, maxValueBytes, leaseReads, version } = options;
  const clusterToken = options.clusterToken?.((message) => logger('warn', message, { event: 'flag_warning' }));
  if (clusterToken?.tokens.some((token) => token.length < minTokenLength) === true) {
    logger(
      'warn',
      `the cluster token is shorter than ${minTokenLength} characters and could be brute-forced from a captured handshake`,
      { event: 'weak_token' },
    );
  }
  const connector = await options.transport.connector?.({
    clusterId,
    member: { nodeId: id, clusterToken },
    logger,
    ...tls,
  });
  const tokenFile = options.authTokens === undefined ? undefined : await openTokenFile(options.authTokens, logger);
  const tokens = tokenFile?.tokens;
  const memory = new KvMemory({ limitBytes: memoryLimitOf(options), logger, remedy: '--max-memory MEBIBYTES' });
  let etcd: EtcdServer | undefined;
  const etcdUrl = (): string | undefined => etcd?.url;
  const kv = { maxKeyBytes, maxValueBytes, leaseReads, version, logger, connector, memory, tokens, etcdUrl };
  const served = lateBoundNode();
  const transport = await options.transport.make({
    nodeId: id,
    clusterId,
    clusterToken,
    listen,
    advertise,
    logger,
    ...tls,
    limits: options.limits,
    isValidToken: tokens && ((token) => tokens(token) !== undefined),
    onCall: kvService(served, kv),
    services: [kvUnaryService(served, kv)],
    isReady: async (): Promise<boolean> => (await readiness.check()) === undefined,
  });
  const stateMachine = new KvStateMachine({ memory });
  const { commandVersions } = stateMachine;
  const latest = Math.min(options.commandVersion ?? Infinity, commandVersions.latest);
  const { snapshotThresholdEntries, snapshotThresholdBytes } = options;
  const node = createNode({
    id,
    clusterId,
    transport,
    storage,
    stateMachine,
    commandVersions: { ...commandVersions, latest, ...(options.commandVersion !== undefined && { automatic: latest }) },
    ...(peers === undefined ? {} : { bootstrap: Object.fromEntries(peers) }),
    heartbeatIntervalMs: options.heartbeatIntervalMs,
    electionTimeoutMs: options.electionTimeoutMs,
    ...(snapshotThresholdEntries === undefined ? {} : { snapshotThresholdEntries }),
    ...(snapshotThresholdBytes === undefined ? {} : { snapshotThresholdBytes }),
    retainedEntries: options.retainedEntries,
    priority: options.priority,
    quiesce: options.quiesce,
    maxClockDrift: options.maxClockDrift,
    sessionTimeoutMs: options.sessionTimeoutMs,
    logger,
  });
  served.bind(node);
  const readiness = new Readiness(node, certificates);
  node.on('fatal', ({ error }) => options.onFatal(error));
  // The node logs its other important events itself.
  node.on('snapshot', ({ index, source }) => logger('info', `snapshot ${source}`, { event: 'snapshot', index }));
  let http: HttpServer | undefined;
  let autopilot: Autopilot | undefined;
  let stopLearningMemory = (): void => {};
  let stopStartupLog = (): void => {};
  const stopReloading = certificates?.watch(logger);
  const close = async (): Promise<void> => {
    stopReloading?.();
    stopLearningMemory();
    tokenFile?.close();
    stopStartupLog();
    await etcd?.close();
    await http?.close();
    await node.stop();
    discovery?.close();
    await transport.close();
  };
  try {
    // Bind the ports first, so that a port conflict does not leave newly created storage behind.
    await transport.start();
    if (options.transport.listens) logClientLimit(options.limits, logger);
    if (options.http !== undefined) {
      const hosts = [...[options.http, listen, advertise, peers?.get(id) ?? ''].map(hostOf), ...options.httpHosts];
      const showNames = options.httpShowNames;
      // Loaded on demand to keep startup short.
      const [{ monitor }, { openHttpServer }] = await Promise.all([
        import('@raft/monitor'),
        import('./http-server.js'),
      ]);
      const handler = monitor(node, { tokens, hosts, showNames, version, maxViewers: maxViewers(), tls: certificates });
      http = await openHttpServer(options.http, handler);
    }
    if (options.etcdListen !== undefined) {
      etcd = await openEtcd(node, { ...kv, ...tls, listen: options.etcdListen, limits: options.limits });
    }
    await node.start();
    if (connector !== undefined) autopilot = discovery?.start(node, connector);
    const { electionTimeoutMs } = options;
    await checkSameCluster(transport, node.status(), { id, directory, peers, timeoutMs: electionTimeoutMs.min });
    if (connector !== undefined) stopLearningMemory = learnMemory(node, connector, memory);
  } catch (error) {
    await close();
    throw asUsageError(error, options);
  }
  return {
    http: http?.address,
    etcd: etcd?.url,
    status: () => node.status(),
    announce(up) {
      stopStartupLog = logStartup(node, logger, options.electionTimeoutMs.max, up);
    },
    handOver: async () =>
      autopilot?.handOver({ timeoutMs: maxHandoverMs }) ??
      transferBeforeStop(node, Math.min(2 * options.electionTimeoutMs.max, maxTransferMs)).catch((error: unknown) => {
        // The server stops anyway, and the others elect a leader.
        logger('warn', 'leadership transfer failed', { event: 'transfer_failed', error });
      }),
    close,
  };
}

/** Loads discovery on demand, because a server with fixed members does not need it. */
async function openDiscovery(options: ComposeOptions, storage: Storage): Promise<ServerDiscovery | undefined> {
  if (options.discovery === undefined) return undefined;
  const { prepareDiscovery } = await import('./discovery.js');
  try {
    const discovery = await prepareDiscovery(options, options.discovery, storage, options.logger);
    options.onIdentity?.(discovery.identity);
    return discovery;
  } catch (error) {
    throw asUsageError(error, options);
  }
}

/** Returns undefined for the default of {@link KvMemory}. */
function memoryLimitOf({ maxMemoryMiB, storage }: ServerOptions): number | undefined {
  if (maxMemoryMiB !== undefined) return maxMemoryMiB * 1024 * 1024;
  // Without a disk, the log and up to two snapshots are in memory too, and each can be as large as the store.
  return storage.needsData ? undefined : Math.floor(totalMemoryBytes() / 6);
}

/** Maximum time to wait for leadership transfer during shutdown. */
const maxTransferMs = 3000;
/** Leaves two seconds of the shutdown's time limit for stopping the node. */
const maxHandoverMs = 6000;

/**
 * The transport needs the service and the node needs the transport, so the service gets a node that is bound later,
 * before the transport starts.
 */
function lateBoundNode(): Required<KvNode> & { bind(node: Required<KvNode>): void } {
  let bound: Required<KvNode> | undefined;
  const node = (): Required<KvNode> => {
    if (bound === undefined) throw new Error('received a request before the transport was started');
    return bound;
  };
  return {
    propose: (command, options) => node().propose(command, options),
    proposeMany: (commands, options) => node().proposeMany(commands, options),
    read: (query, options) => node().read(query, options),
    status: () => node().status(),
    on: (event, listener) => node().on(event, listener),
    snapshot: (options) => node().snapshot(options),
    check: (options) => node().check(options),
    configure: (changes) => node().configure(changes),
    registerSession: (options) => node().registerSession(options),
    keepSession: (id, options) => node().keepSession(id, options),
    closeSession: (id, options) => node().closeSession(id, options),
    changeMembership: (change, options) => node().changeMembership(change, options),
    previewMembership: (change, options) => node().previewMembership(change, options),
    transferLeadership: (target, options) => node().transferLeadership(target, options),
    bind(node) {
      bound = node;
      // The service finds the node's instruments, and through them automatic membership, on this object.
      Object.setPrototypeOf(this, node);
    },
  };
}

/** Turns errors that the user can fix into usage errors. */
export function asUsageError(
  error: unknown,
  options: Pick<ServerOptions, 'listen'> & Partial<Pick<ServerOptions, 'commandVersion'>>,
): unknown {
  if (error instanceof CommandVersionError && options.commandVersion !== undefined) {
    return new UsageError(
      `--command-version ${options.commandVersion}: the cluster already uses a higher version, which cannot be lowered; remove the flag`,
    );
  }
  if (error instanceof TransportError) {
    return listenError(
      error.code === 'RAFT_ADDRESS_IN_USE'
        ? `--listen ${options.listen} is already in use; stop the process that is listening there, or choose another port`
        : `--listen: ${error.message}`,
      error.cause,
    );
  }
  if (
    error instanceof StorageError &&
    (error.code === 'RAFT_STORAGE_IN_USE' || error.code === 'RAFT_STORAGE_IDENTITY')
  ) {
    return new UsageError(`--data: ${error.message}`);
  }
  if (error instanceof StorageError && isForbidden(error.cause)) {
    return new UsageError(`--data: ${error.message}; fix the file permissions, or choose another directory`);
  }
  if (error instanceof RaftError && (error.code === 'RAFT_INVALID_ARGUMENT' || error.code === 'RAFT_MEMORY_FULL'))
    return new UsageError(error.message);
  return error;
}

/** Detects permission errors. Even a writable directory may contain read-only files. */
function isForbidden(cause: unknown): boolean {
  const { code } = (cause ?? {}) as NodeJS.ErrnoException;
  return code === 'EACCES' || code === 'EPERM' || code === 'EROFS';
}
