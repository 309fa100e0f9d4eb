import { InvalidArgumentError, NodeStoppedError } from '@raft/core';
import type { CallOptions, Logger, RaftError } from '@raft/core';
import {
  bindContext,
  callOptionNames,
  checkCallOptions,
  checkOptional,
  checkOptions,
  checkTimeout,
  finishesWithin,
  guard,
  guardLogger,
  isError,
  logFailure,
  MAX_TIMER_MS,
  realTime,
} from '@raft/core/internal';
import { clientParts, resolveOwner } from '@raft/kv/internal';
import type { ClusterMonitoring } from '@raft/monitor/internal';
import { cronOf } from './cron.js';
import type { CloseOptions, Cluster, SharedCluster } from './cluster.js';
import { localKv } from './local-clients.js';
import { resolveOptions } from './options.js';
import type { JoinOptions } from './options.js';
import { startBackend } from './start-backend.js';
import { advisingThread } from './thread/blocked-warning.js';
import type { StartingThread } from './thread/start-thread.js';

/** Implements `joinCluster`. */
export async function startInstance(
  given: JoinOptions,
  starting: StartingThread | undefined,
  workingDirectory: string,
): Promise<SharedCluster> {
  const resolved = resolveOptions(given, workingDirectory);
  const logger = starting === undefined ? guardLogger(advisingThread(resolved.logger)) : resolved.logger;
  const owner = resolveOwner(given.owner);
  const { closeGraceMs = 5000, onFatal = rethrow, stateMachine: machine } = given;
  const stateMachine =
    machine instanceof URL
      ? await (await import('./thread/load-state-machine.js')).loadStateMachine(machine.href)
      : machine;
  const options = { ...given, stateMachine };
  const appClient = stateMachine === undefined ? undefined : (await import('./app/client.js')).appClient(stateMachine);
  const thread = await starting?.join(resolved, owner);
  const backend = thread ?? (await startBackend(options, { ...resolved, logger }));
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
    if (thrown === error || (isError(thrown) && thrown.cause === error)) realTime.nextTick(() => rethrow(thrown));
    else logFailure(logger, 'onFatal')(thrown);
  })(error);
}

async function stopJobs(stops: readonly (() => Promise<void>)[], graceMs: number, logger: Logger): Promise<void> {
  if (await finishesWithin(Promise.all(stops.map((stop) => stop())), graceMs)) return;
  const message = `a job is still running ${graceMs} ms after its signal aborted; closing anyway`;
  logger('warn', message, { event: 'job_still_running' });
}
