import {
  AbortedError,
  ChannelError,
  InvalidArgumentError,
  NodeStoppedError,
  RaftError,
  StorageError,
  TimeoutError,
} from '@raft/core';
import type { Channel, Connector, JobContext, Logger, NodeId } from '@raft/core';
import {
  captureContext,
  checkType,
  finishesWithin,
  type InContext,
  realTime,
  sleep,
  traitsOf,
} from '@raft/core/internal';
import { instanceOf } from '../app/instance.js';
import type { Backend } from '../backend.js';
import { forwardingConnector } from '../local-connector.js';
import type { MemberCode } from '../member-code.js';
import type { EmbeddedNode } from '../member.js';
import type { LoadedOptions, ResolvedOptions } from '../options.js';
import { Host } from './host.js';
import type { WorkerState } from './protocol.js';
import type { Role } from './role.js';
import { Roles } from './roles.js';

/** How long `joinCluster` waits for another process to start the node, which includes replaying its log. */
const maxJoinMs = 60_000;
/** How long `close` waits for a takeover by another process. */
const maxCloseMs = 2000;
/** How long `close` waits for a takeover by this process. After that, the takeover finishes in the background. */
const maxOwnTakeoverMs = 20_000;

const movingMessage = 'the node is moving to another process, or that process is not responding';

/** The channel during a takeover. It is closed, so clients reconnect after a backoff. */
const noChannel: Channel = {
  closed: true,
  request: () => Promise.reject(new ChannelError('RAFT_CHANNEL_LOST', movingMessage, 'no')),
  close() {},
};

interface Job {
  readonly task: (context: JobContext) => unknown;
  readonly inContext: InContext;
  isStopped: boolean;
  /** Set while the job is registered with a node in this process. */
  stop: (() => Promise<void>) | undefined;
}

/** Joins the processes that share `directory`. */
export async function joinShared(
  options: LoadedOptions,
  resolved: ResolvedOptions,
  directory: string,
  code: MemberCode,
): Promise<Backend> {
  const roles = new Roles(options, resolved, directory, code);
  const appVersion = appVersionOf(options);
  const joinedAt = realTime.wallNow();
  const isListed = await roles.enter(appVersion);
  const state = { joinedAt, appVersion, isListed, hasJobs: false, isClosing: false };
  const deadline = realTime.now() + maxJoinMs;
  try {
    const role = await roles.find({
      isTakeover: false,
      shouldDefer: false,
      state: () => state,
      deadline: () => deadline,
    });
    return new SharedBackend(roles, role, state, resolved.logger);
  } catch (error) {
    await roles.exit();
    throw error;
  }
}

/**
 * Follows the node from process to process. To a client, a takeover looks like the restart of a remote server, so its
 * session, leases and watches continue.
 *
 * `whileLeader` jobs run only in the host. That is where the leader lease can be checked synchronously, and a node that
 * stops waits for them, so they have the same guarantees as without `shared`.
 */
class SharedBackend implements Backend {
  readonly id: NodeId;
  /** A placeholder. `Role.connect` supplies the current host's token. */
  readonly token = 'shared';
  readonly connector: Connector = forwardingConnector(() => this.#connect());
  readonly #roles: Roles;
  readonly #logger: Logger;
  readonly #jobs = new Set<Job>();
  readonly #channels = new Set<Channel>();
  readonly #running: Promise<boolean>;
  /** Undefined during a takeover. */
  #role: Role | undefined;
  #state: WorkerState;
  #failure: RaftError | undefined;
  #onFatal: ((error: RaftError) => void) | undefined;
  readonly #stopRequested = Promise.withResolvers<{ readonly leave: boolean }>();
  #isClosingRole = false;
  #deadline = Infinity;
  /** Kept for a takeover while this process is closing. */
  #handover: { readonly leave: boolean } | undefined;

  constructor(roles: Roles, role: Role, state: WorkerState, logger: Logger) {
    this.id = role.nodeId;
    this.#roles = roles;
    this.#state = state;
    this.#logger = logger;
    this.#running = this.#run(role);
  }

  hostedNode(): EmbeddedNode | undefined {
    return this.#role instanceof Host ? this.#role.node : undefined;
  }

  onFatal(listener: (error: RaftError) => void): void {
    this.#onFatal = listener;
  }

  whileLeader(task: Job['task'], ...extra: unknown[]): () => Promise<void> {
    checkType('job', task, 'function');
    if (extra.some((argument) => argument !== undefined))
      throw new InvalidArgumentError('cannot run whileLeader: it takes no options; call the returned function to stop');
    if (this.#failure !== undefined) throw this.#stoppedError();
    const job: Job = { task, inContext: captureContext(), isStopped: false, stop: undefined };
    this.#jobs.add(job);
    this.#register(job);
    void this.#update({ hasJobs: true });
    return async () => {
      job.isStopped = true;
      await job.stop?.();
      this.#jobs.delete(job);
      void this.#update({ hasJobs: this.#jobs.size > 0 });
    };
  }

  async ready(timeoutMs: number, signal: AbortSignal | undefined): Promise<void> {
    const deadline = realTime.now() + timeoutMs;
    for (let leftMs = timeoutMs; leftMs > 0; leftMs = Math.ceil(deadline - realTime.now())) {
      if (signal?.aborted === true) throw new AbortedError('the call was aborted', { cause: signal.reason });
      if (this.#failure !== undefined || this.#state.isClosing) throw this.#stoppedError();
      try {
        if (this.#role !== undefined) return await this.#role.ready(leftMs, signal);
      } catch (error) {
        // The host knows only the time that was left, and a guest receives only the message.
        if (error instanceof TimeoutError)
          error.message = error.message.replace(`after ${leftMs} ms`, `after ${timeoutMs} ms`);
        const isInterrupted = error instanceof ChannelError || (error as RaftError).code === 'RAFT_NODE_STOPPED';
        if (!isInterrupted) throw error;
      }
      await sleep(10);
    }
    throw new TimeoutError(`not ready after ${timeoutMs} ms: ${movingMessage}`);
  }

  async inspect(request: unknown, signal?: AbortSignal): Promise<unknown> {
    if (this.#failure !== undefined) throw this.#stoppedError();
    if (this.#role === undefined) throw new ChannelError('RAFT_CHANNEL_LOST', movingMessage, 'no');
    return this.#role.inspect(request, signal);
  }

  /** Tells the host not to choose this process as its successor. */
  beginClose(): Promise<void> {
    return this.#update({ isClosing: true });
  }

  beginHandOver(leave: boolean): void {
    this.#handover = { leave };
    if (this.#role instanceof Host) this.#role.beginHandOver(leave);
  }

  async stop(leave: boolean): Promise<void> {
    this.#deadline = realTime.now() + maxCloseMs;
    this.#stopRequested.resolve({ leave });
    // Closing a role has its own timeout, but `Roles.find` cannot check the deadline while it waits for the disk.
    if (!(await finishesWithin(this.#running, maxOwnTakeoverMs)) && !this.#isClosingRole) {
      throw new StorageError(
        'RAFT_STORAGE_IO',
        'cannot close: the takeover of the shared node has not finished; check the disk',
      );
    }
    const wasLast = await this.#running;
    if (!leave || wasLast) return;
    /**
     * @event leave_deferred A `shared` worker closed with `leave`, but was not the last one. The member leaves only if
     * the last worker passes `leave`.
     */
    this.#logger(
      'warn',
      'the shared member has not left the cluster yet; keep its directory until its last process has closed with leave: true',
      { event: 'leave_deferred' },
    );
  }

  /** Resolves as {@link Role.close} does. Rejects only after {@link stop} was called. */
  async #run(first: Role): Promise<boolean> {
    try {
      return await this.#follow(first);
    } finally {
      await this.#roles.exit();
    }
  }

  async #follow(first: Role): Promise<boolean> {
    for (let role: Role | undefined = first; role !== undefined;) {
      this.#assume(role);
      // If both have happened, finish the takeover first: the previous host relies on it.
      const next = await Promise.race([role.ended, this.#stopRequested.promise]);
      this.#role = undefined;
      for (const channel of this.#channels) channel.close();
      this.#channels.clear();
      this.#isClosingRole = 'leave' in next;
      if ('leave' in next) return role.close(next.leave);
      if (next.error !== undefined && !this.#roles.survives(next.error)) this.#fail(next.error);
      role = await this.#replace(role, next.shouldDefer);
    }
    return false;
  }

  async #replace(role: Role, shouldDefer: boolean): Promise<Role | undefined> {
    try {
      await role.release().catch((error: unknown) => {
        // The directory is unlocked even if the storage could not write its last record.
        if (this.#failure !== undefined || !this.#roles.survives(error)) throw error;
      });
      if (this.#failure !== undefined) return undefined;
      const search = { isTakeover: true, shouldDefer, state: () => this.#state, deadline: () => this.#deadline };
      const next = await this.#roles.find(search);
      if (next.nodeId === this.id) return next;
      // A scratch directory was discarded, and this process was set up for the old node.
      await next.release();
      throw new NodeStoppedError(`node ${this.id} has started over as node ${next.nodeId}; restart this process`);
    } catch (error) {
      // A closing process has given up on a host that does not respond. There is nothing for it to stop.
      if (error instanceof TimeoutError && this.#state.isClosing) return undefined;
      /** @event takeover_failed This process gave up starting the shared node. Restart the process. */
      this.#logger('error', `cannot take over the node: ${String(error)}`, { event: 'takeover_failed', error });
      this.#fail(error instanceof RaftError ? error : new NodeStoppedError(String(error), { cause: error }));
      return undefined;
    }
  }

  #assume(role: Role): void {
    this.#role = role;
    for (const job of this.#jobs) this.#register(job);
    void role.update(this.#state);
    if (this.#handover !== undefined) this.beginHandOver(this.#handover.leave);
  }

  #register(job: Job): void {
    const role = this.#role;
    if (role instanceof Host && !job.isStopped) job.stop = job.inContext(() => role.whileLeader(job.task));
  }

  #connect(): Channel {
    if (this.#role === undefined) return noChannel;
    const channel = this.#role.connect();
    this.#channels.add(channel);
    return channel;
  }

  async #update(change: Partial<WorkerState>): Promise<void> {
    this.#state = { ...this.#state, ...change };
    await this.#role?.update(this.#state);
  }

  #fail(error: RaftError): void {
    if (this.#failure !== undefined) return;
    this.#failure = error;
    // The listener is added just after `joinShared` has resolved.
    realTime.setImmediate(() => this.#onFatal?.(error));
  }

  #stoppedError(): NodeStoppedError {
    const cause = this.#failure;
    return new NodeStoppedError(cause === undefined ? 'the cluster was closed' : `the node failed: ${cause.message}`, {
      cause,
    });
  }
}

function appVersionOf({ commandVersions, stateMachine }: LoadedOptions): number {
  if (stateMachine === undefined) return -1;
  if (commandVersions !== undefined) return commandVersions.latest;
  const machine = instanceOf(stateMachine);
  return (machine.commandVersions ?? traitsOf(machine).versions?.commandVersions)?.latest ?? 0;
}
