import { randomUUID } from 'node:crypto';
import { NodeStoppedError, startNode, StorageError } from '@raft/core';
import type { CallHandler, JobContext, Logger, RaftError, RaftNode, Timer } from '@raft/core';
import { guard, logFailure, realTime } from '@raft/core/internal';
import { KvClient, KvMemory, kvService, KvStateMachine, learnMemory } from '@raft/kv';
import type { KvAnswer, KvQuery, KvResult } from '@raft/kv';
import { totalMemoryBytes } from '@raft/kv/internal';
import { fileStorage } from '@raft/storage-file';
import { completingCommands } from './client-commands.js';
import { tokenLookup } from './client-tokens.js';
import { localAddress, localConnector } from './local-connector.js';
import { resolveOptions, singleNodeClusterId } from './options.js';
import type { JoinOptions } from './options.js';
import { warningOfNewCluster, warnOfWaitingToJoin } from './startup-warnings.js';
import { createMemberConnector, createTransport } from './transport.js';

export type EmbeddedNode = RaftNode<Uint8Array, KvResult, KvQuery, KvAnswer>;

/** This instance's membership in a cluster. Its members can be destructured. */
export interface Cluster {
  /** Keys, leases, locks and `once`. It calls the node in this process, which forwards writes to the leader. */
  readonly kv: KvClient;
  /** The Raft node, for its status and events, membership changes and `monitor(cluster.node)`. */
  readonly node: EmbeddedNode;
  /** Runs `job` whenever this instance is the leader. Returns a function that stops it. See `RaftNode.whileLeader`. */
  readonly whileLeader: (job: (context: JobContext) => unknown) => () => Promise<void>;
  /**
   * Aborts the `whileLeader` jobs and gives all jobs `closeGraceMs` to finish. Then releases this instance's locks and
   * leases, transfers leadership and stops the node. Afterward, nothing keeps the process alive. The instance remains a
   * member and can restart. Safe to call twice.
   */
  readonly close: () => Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
}

/** How long `close` waits for a leadership transfer. */
const maxTransferMs = 2000;

/**
 * Starts this instance's node, with file storage, TCP and the key-value store. Resolves without waiting for the other
 * instances: calls wait for a leader until they time out.
 *
 * Throws {@link InvalidArgumentError}, {@link StorageError}, {@link TransportError} or, if the node fails while it
 * starts, {@link NodeStoppedError}, and leaves nothing running.
 */
export async function joinCluster(options: JoinOptions): Promise<Cluster> {
  const given = resolveOptions(options);
  const resolved = { ...given, logger: completingCommands(given) };
  const { id, clusterId, directory, network, clusterTokens, logger } = resolved;
  const { join, clientTokens, electionTimeoutMs, closeGraceMs = 5000, onFatal = rethrow } = options;
  // Peers and clients share a port, so a cluster token would protect nothing if clients could connect without one.
  const isOpen = clusterTokens === undefined && clientTokens === undefined;
  const localToken = randomUUID();
  const tokens = isOpen ? undefined : tokenLookup(clientTokens ?? {}, localToken);

  // Most of the memory belongs to the application.
  const limitBytes = options.maxMemoryBytes ?? Math.floor(totalMemoryBytes() / 4);
  const memory = new KvMemory({ limitBytes, logger, remedy: 'the maxMemoryBytes option' });
  const members = network && createMemberConnector(resolved);

  let handler!: CallHandler;
  let failure: RaftError | undefined;
  const node: EmbeddedNode = await startNode({
    id,
    clusterId,
    transport: createTransport(options, resolved, tokens),
    storage: fileStorage({ directory, logger }),
    stateMachine: new KvStateMachine({ memory }),
    service(served) {
      served.on('fatal', ({ error }) => (failure = error));
      return (handler = kvService(served, { tokens, logger, memory }));
    },
    logger: network === undefined ? logger : warningOfNewCluster(logger),
    ...(join !== true && { bootstrap: network?.peers ?? { [id]: localAddress } }),
    ...(electionTimeoutMs !== undefined && { electionTimeoutMs }),
  }).catch((error: unknown) => {
    throw explainIdentity(error);
  });
  if (failure !== undefined) {
    // Wait until the directory and the port are released. The node has logged any error in doing so.
    await node.stop().catch(() => 'the failure is the cause');
    throw failure;
  }
  if (join === true && node.status().lastIndex === 0) warnOfWaitingToJoin(resolved);

  const stopLearningMemory = members && learnMemory(node, members, memory);
  const connector = localConnector(handler);
  const kv = new KvClient({ peers: { [id]: localAddress }, connector, token: localToken, refreshMs: 0, logger });
  node.on('fatal', ({ error }) => {
    // Call the handler after this listener, but before the application sees the client's calls fail.
    realTime.queueMicrotask(() => reportFatal(error, onFatal, logger));
    kv.close();
    stopLearningMemory?.();
  });

  const jobs = new Set<() => Promise<void>>();
  let closing: Promise<void> | undefined;
  const whileLeader: Cluster['whileLeader'] = (...args) => {
    if (closing !== undefined) throw new NodeStoppedError('cannot start a job: the cluster was closed');
    // Pass on all arguments, so that the node rejects any that it does not take.
    const stopJob = node.whileLeader(...args);
    const stop = (): Promise<void> => stopJob().finally(() => jobs.delete(stop));
    jobs.add(stop);
    return stop;
  };
  const shutDown = async (): Promise<void> => {
    try {
      // Jobs may use the client while they clean up, and the client needs the node to release its locks.
      await Promise.all([stopJobs([...jobs], closeGraceMs, logger), kv.drain({ graceMs: closeGraceMs })]);
      await kv[Symbol.asyncDispose]();
      await transferLeadership(node, logger);
    } finally {
      stopLearningMemory?.();
      await node.stop();
    }
  };
  const close = (): Promise<void> => (closing ??= shutDown());
  return { kv, node, whileLeader, close, [Symbol.asyncDispose]: close };
}

function rethrow(error: unknown): never {
  throw error;
}

/** A handler that rethrows the fatal error means to end the process, as the default does. Its other errors are logged. */
function reportFatal(error: RaftError, onFatal: (error: RaftError) => unknown, logger: Logger): void {
  guard(onFatal, (thrown) => {
    if (thrown === error || (thrown instanceof Error && thrown.cause === error))
      realTime.nextTick(() => rethrow(thrown));
    else logFailure(logger, 'onFatal')(thrown);
  })(error);
}

/** Adds the most likely cause to the storage backend's error for a directory that belongs to another node. */
function explainIdentity(error: unknown): unknown {
  if (!(error instanceof StorageError) || error.code !== 'RAFT_STORAGE_IDENTITY') return error;
  const advice =
    `A directory that was created without peers belongs to cluster ${singleNodeClusterId} and cannot be used with ` +
    "peers, and a member's directory cannot be used without peers. The data was not changed";
  return new StorageError(error.code, `${error.message}. ${advice}`, { cause: error });
}

async function stopJobs(stops: readonly (() => Promise<void>)[], graceMs: number, logger: Logger): Promise<void> {
  let timer: Timer | undefined;
  const timedOut = new Promise<'timeout'>(
    (resolve) => (timer = realTime.setTimeout(() => resolve('timeout'), graceMs)),
  );
  const stopped = Promise.all(stops.map((stop) => stop()));
  if ((await Promise.race([stopped, timedOut]).finally(() => timer?.cancel())) !== 'timeout') return;
  const message = `a job is still running ${graceMs} ms after its signal aborted; closing anyway`;
  logger('warn', message, { event: 'job_still_running' });
}

/** Spares the other members an election timeout without a leader. */
async function transferLeadership(node: EmbeddedNode, logger: Logger): Promise<void> {
  const { role, membership } = node.status();
  if (role !== 'leader' || membership.voters.length < 2) return;
  try {
    await node.transferLeadership(undefined, { timeoutMs: maxTransferMs });
  } catch (error) {
    // This is expected when all instances stop together. Any that remain elect a leader.
    logger('info', 'leadership transfer failed', { event: 'transfer_failed', error });
  }
}
