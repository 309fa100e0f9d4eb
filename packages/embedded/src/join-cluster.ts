import { InvalidArgumentError, NodeStoppedError } from '@raft/core';
import type { CallOptions, CommandVersions, JobContext, Logger, RaftError } from '@raft/core';
import {
  bindContext,
  callOptionNames,
  checkCallOptions,
  checkOptional,
  checkOptions,
  checkTimeout,
  guard,
  logFailure,
  MAX_TIMER_MS,
  realTime,
} from '@raft/core/internal';
import type { KvClient } from '@raft/kv';
import { clientParts, resolveOwner } from '@raft/kv/internal';
import type { ClusterMonitoring } from '@raft/monitor/internal';
import type { App, AppStateMachine, CommandOf } from './app/types.js';
import { type Cron, cronOf } from './cron.js';
import { localKv } from './local-clients.js';
import type { EmbeddedNode } from './member.js';
import { resolveOptions } from './options.js';
import type { JoinOptions } from './options.js';
import { startBackend } from './start-backend.js';
import { finishesWithin } from './time-limit.js';

export interface CloseOptions {
  /** With `discover`: also gives up the membership, as an ephemeral instance always does. Default false. */
  readonly leave?: boolean | undefined;
}

/** This instance's membership in a cluster. Its members can be destructured. */
export interface Cluster {
  /** Keys, leases, locks and `once`. It calls the node in this process, which forwards writes to the leader. */
  readonly kv: KvClient;
  /** Runs a job on a schedule, on one instance at a time. */
  readonly cron: Cron;
  /** The Raft node, for its status and events, membership changes and `monitor(cluster.node)`. */
  readonly node: EmbeddedNode;
  /** Runs `job` whenever this instance is the leader. Returns a function that stops it. See `RaftNode.whileLeader`. */
  readonly whileLeader: (job: (context: JobContext) => unknown) => () => Promise<void>;
  /**
   * Resolves once this instance is a member and has caught up with a leader. Waits without a limit by default. Throws
   * `TimeoutError`, which says what the instance is waiting for, `AbortedError` or {@link NodeStoppedError}.
   */
  readonly ready: (options?: CallOptions) => Promise<void>;
  /**
   * Aborts the `whileLeader` jobs and gives all jobs `closeGraceMs` to finish. As soon as the `whileLeader` jobs have
   * stopped, it hands over leadership and, with `discover`, its vote. After the other jobs, it releases this instance's
   * locks and leases, and stops the node. Afterward, nothing keeps the process alive. Unless it is ephemeral, the
   * instance remains a member and can restart. Later calls wait for the first.
   */
  readonly close: { (): Promise<void>; (options: CloseOptions): Promise<void> };
  [Symbol.asyncDispose](): Promise<void>;
}

/** The result of `joinCluster` with `shared` or `thread`. The node may be running in another process or thread. */
export type SharedCluster = Omit<Cluster, 'node'>;

/** @inline */
type WithoutNode = { readonly shared: true } | { readonly thread: true };
/** @inline */
interface WithNode {
  readonly shared?: false | undefined;
  readonly thread?: false | undefined;
}
/** @inline */
type MaybeWithNode = { readonly shared: boolean | undefined } | { readonly thread: boolean | undefined };
/**
 * A URL says nothing about the machine's type, so pass that as the type argument.
 * @inline
 */
interface WithMachine<Machine> {
  readonly stateMachine: Machine | URL;
  readonly commandVersions?: CommandVersions<CommandOf<Machine>> | undefined;
}
/** @inline */
interface WithApp<Machine> {
  readonly app: App<Machine>;
}

/** Loaded on demand, because most applications need none of it. */
const loadThread = () => import('./thread/thread-backend.js');

/**
 * Starts this instance's node, with storage, TCP and the key-value store. Resolves without waiting for the other
 * instances: calls wait for a leader until they time out.
 *
 * Throws {@link InvalidArgumentError}, `StorageError`, `TransportError` or, if the node fails while it
 * starts, {@link NodeStoppedError}, and leaves nothing running.
 */
export function joinCluster<Machine extends AppStateMachine>(
  options: JoinOptions & WithoutNode & WithMachine<Machine>,
): Promise<SharedCluster & WithApp<Machine>>;
export function joinCluster(options: JoinOptions & WithoutNode): Promise<SharedCluster>;
export function joinCluster<Machine extends AppStateMachine>(
  options: JoinOptions & WithNode & WithMachine<Machine>,
): Promise<Cluster & WithApp<Machine>>;
export function joinCluster(options: JoinOptions & WithNode): Promise<Cluster>;
export function joinCluster<Machine extends AppStateMachine>(
  options: JoinOptions & MaybeWithNode & WithMachine<Machine>,
): Promise<SharedCluster & Partial<Pick<Cluster, 'node'>> & WithApp<Machine>>;
export function joinCluster(
  options: JoinOptions & MaybeWithNode,
): Promise<SharedCluster & Partial<Pick<Cluster, 'node'>>>;
// Options that are declared as `JoinOptions` say nothing about `shared` and `thread`, and are taken to set neither.
export function joinCluster<Machine extends AppStateMachine>(
  options: JoinOptions & WithMachine<Machine>,
): Promise<Cluster & WithApp<Machine>>;
export function joinCluster(options: JoinOptions): Promise<Cluster>;
export async function joinCluster(given: JoinOptions): Promise<SharedCluster> {
  const resolved = resolveOptions(given);
  const { logger } = resolved;
  const owner = resolveOwner(given.owner);
  const { closeGraceMs = 5000, onFatal = rethrow, stateMachine: machine } = given;
  const stateMachineUrl = machine instanceof URL ? machine.href : undefined;
  const stateMachine = machine instanceof URL ? await (await loadThread()).loadStateMachine(machine.href) : machine;
  const options = { ...given, stateMachine };
  const appClient = stateMachine === undefined ? undefined : (await import('./app/client.js')).appClient(stateMachine);
  const thread =
    given.thread === true
      ? await (await loadThread()).joinInThread(given, resolved, { owner, stateMachineUrl })
      : undefined;
  const backend = thread ?? (await startBackend(options, resolved));
  const { id, node, connector, token } = backend;
  const kv = localKv(id, connector, token, logger, owner);
  clientParts.get(kv)!.leases.delegate = thread?.renewLease;
  const own = appClient?.(id, connector, token, logger);
  let hasStopped = false;
  const reportFatal = bindContext((error: RaftError) => callOnFatal(error, onFatal, logger));
  backend.onFatal((error) => {
    hasStopped = true;
    // Call the handler after this listener, but before the application sees the client's calls fail.
    realTime.queueMicrotask(() => reportFatal(error));
    kv.close();
    own?.client.close();
  });

  const jobs = new Set<() => Promise<void>>();
  let closing: Promise<void> | undefined;
  const whileLeader: Cluster['whileLeader'] = (...args) => {
    if (closing !== undefined) throw new NodeStoppedError('cannot start a job: the cluster was closed');
    // Pass on all arguments, so that the node rejects any that it does not take.
    const stopJob = backend.whileLeader(...args);
    const stop = (): Promise<void> => stopJob().finally(() => jobs.delete(stop));
    jobs.add(stop);
    return stop;
  };
  const ready = async (limits: CallOptions = {}): Promise<void> => {
    const { timeoutMs = MAX_TIMER_MS, signal } = checkCallOptions(limits);
    checkOptions('ready', { ...limits, signal }, callOptionNames);
    checkTimeout(timeoutMs);
    if (closing !== undefined) throw new NodeStoppedError('not ready: the cluster was closed');
    try {
      await backend.ready(timeoutMs, signal);
    } catch (error) {
      // Rejecting a top-level `await cluster.ready()` ends the process. Let the handover finish first, and then the
      // caller of `close`, which usually exits.
      if (closing !== undefined && error instanceof NodeStoppedError) {
        await Promise.allSettled([Promise.resolve(closing)]);
        await new Promise<void>((resolve) => void realTime.setImmediate(resolve));
      }
      throw error;
    }
  };
  const shutDown = async (leave: boolean): Promise<void> => {
    const announced = backend.beginClose?.();
    try {
      // Only leader-only jobs need the node to lead. The others may outlast the platform's grace period, and a voter that
      // is killed can cost the cluster its majority.
      const handingOver = stopJobs([...jobs], closeGraceMs, logger).then(() => backend.beginHandOver(leave));
      // Jobs may use the client while they clean up, and the client needs the node to release its locks.
      await Promise.all([handingOver, kv.drain({ graceMs: closeGraceMs })]);
      await Promise.all([kv[Symbol.asyncDispose](), own?.client[Symbol.asyncDispose]()]);
    } finally {
      await announced;
      hasStopped = true;
      await backend.stop(leave);
    }
  };
  const close = async (how?: CloseOptions): Promise<void> => {
    // Other arguments are ignored, because `close` is often used as a listener, such as for SIGTERM.
    const leave = how?.leave ?? false;
    checkOptional('leave', leave, 'boolean');
    if (leave && options.peers !== undefined) {
      throw new InvalidArgumentError(
        'leave requires discover; with peers, use node.changeMembership to remove a member',
      );
    }
    return (closing ??= shutDown(leave));
  };
  const monitoring: ClusterMonitoring = {
    inspect: (request, signal) => backend.inspect(request, signal),
    hasStopped: () => hasStopped,
    logger,
  };
  return {
    kv,
    [Symbol.for('raft.monitoring')]: monitoring,
    ...(own && { app: own.app }),
    ...(node && { node }),
    cron: cronOf(kv, closeGraceMs, logger, () => closing !== undefined),
    whileLeader,
    ready,
    close,
    [Symbol.asyncDispose]: close,
  };
}

function rethrow(error: unknown): never {
  throw error;
}

/** A handler that rethrows the fatal error means to end the process, as the default does. Its other errors are logged. */
function callOnFatal(error: RaftError, onFatal: (error: RaftError) => unknown, logger: Logger): void {
  guard(onFatal, (thrown) => {
    if (thrown === error || (thrown instanceof Error && thrown.cause === error))
      realTime.nextTick(() => rethrow(thrown));
    else logFailure(logger, 'onFatal')(thrown);
  })(error);
}

async function stopJobs(stops: readonly (() => Promise<void>)[], graceMs: number, logger: Logger): Promise<void> {
  if (await finishesWithin(Promise.all(stops.map((stop) => stop())), graceMs)) return;
  const message = `a job is still running ${graceMs} ms after its signal aborted; closing anyway`;
  logger('warn', message, { event: 'job_still_running' });
}
