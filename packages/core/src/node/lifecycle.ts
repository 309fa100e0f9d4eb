import { bindContext } from '../util/async-context.js';
import { guard, isThenable, onRejection } from '../util/callbacks.js';
import { systemClock } from '../clock.js';
import { CommandVersionError, InvalidArgumentError, NodeStoppedError } from '../errors.js';
import type { RaftError } from '../errors.js';
import type { Logger } from '../logger.js';
import { watchHeap } from './instruments/heap.js';
import type { Restored } from '../storage.js';
import type { LogIndex } from '../types.js';
import { describeThrown } from '../util/thrown.js';
import type { RaftNode } from './api.js';
import { Driver } from './steps/driver.js';
import type { DriverHost } from './steps/driver.js';
import { membershipControls } from './membership/control.js';
import type { ResolvedOptions } from './options/resolve-options.js';
import type { LeasedMachine } from './machine/lease.js';
import { prepareStartup } from './start/startup.js';
import type { Startup } from './starting.js';
import { drainQueues } from './reads/drain.js';
import { prepareStop } from './prepare-stop.js';
import { NodeParts } from './parts.js';
import type { NodeSetup, PartsHost } from './parts.js';

/**
 * Starts and stops a node. `start` restores the state from storage, and then creates the {@link Driver}. A node ends
 * through `stop`, a fatal error or a failed start, and all three lead to `#close`. It never starts again.
 */
export class NodeLifecycle<Command, Result, Query, Answer> implements PartsHost<Command, Result, Query, Answer> {
  readonly node: RaftNode<Command, Result, Query, Answer>;
  readonly parts: NodeParts<Command, Result, Query, Answer>;
  state: 'new' | 'starting' | 'running' | 'stopped' = 'new';
  /** These two are set when the node begins to run, and remain after it has stopped. */
  driver: Driver<Command, Result, Query, Answer> | undefined;
  restored: Restored | undefined;
  /** See `NodeInternals.expectManager`. */
  isManaged = false;

  readonly #options: ResolvedOptions;
  /** Identifies the application's logger, which `#options.logger` wraps. */
  readonly #givenLogger: Logger | undefined;
  readonly #attach: () => unknown;
  /** Returns the ids of the sessions that the node has opened for `propose`. */
  readonly #stopSessions: () => readonly LogIndex[];
  /** The fatal error that stopped the node, if any. */
  #failure: RaftError | undefined;
  /** Settles when startup is no longer using the storage. */
  #startup: Promise<Startup> | undefined;
  #isStorageOpen = false;
  /** Settles when a stopping node no longer needs the other members. */
  #handover: Promise<void> | undefined;
  /** Set if the node owns its transport. */
  #closeTransport: (() => Promise<void>) | undefined;
  #closing: Promise<void> | undefined;
  /** Ends the work that `StateMachine.attach` started. */
  #detach: (() => unknown) | undefined;
  #stopAlarms: (() => void) | undefined;
  #unwatchHeap: (() => void) | undefined;

  constructor(
    node: RaftNode<Command, Result, Query, Answer>,
    setup: NodeSetup<Command, Result, Query, Answer>,
    stopSessions: () => readonly LogIndex[],
  ) {
    const { given, options } = setup;
    const { clock, logger } = options;
    this.node = node;
    this.#options = options;
    this.#givenLogger = given.logger;
    this.#stopSessions = stopSessions;
    this.parts = new NodeParts(this, setup);
    this.#attach = bindContext(() => given.stateMachine.attach?.({ node, clock, logger }));
  }

  hasStopped(): boolean {
    return this.state === 'stopped';
  }

  /** See `NodeInternals.ownTransport`. */
  ownTransport(beforeClose?: () => void): void {
    this.#closeTransport = () => (beforeClose?.(), this.parts.transport.close());
  }

  // Starting

  async start(): Promise<void> {
    if (this.state !== 'new') {
      throw new InvalidArgumentError(`node ${this.node.id} has already been started or stopped; create a new node`);
    }
    this.state = 'starting';
    this.parts.subscriptions.observe();
    // A simulation must log the same lines in every run.
    if (this.#options.clock === systemClock()) this.#unwatchHeap = watchHeap(this.#givenLogger, this.#options.logger);
    this.#startup = this.#prepare();
    try {
      this.#run(await this.#startup);
      if (this.#failure !== undefined) throw this.#failure;
    } catch (error) {
      await this.#closeQuietly();
      throw error;
    }
  }

  async #prepare(): Promise<Startup> {
    const { storage, transport, machine, sessions, soleFounder } = this.parts;
    const { clock, clusterId, groupId, logger } = this.#options;
    const restored = await storage.open({ clusterId, nodeId: this.node.id, groupId }, (error) =>
      this.fail('the storage failed', error),
    );
    this.#isStorageOpen = true;
    const starting = {
      clock,
      logger,
      options: this.#options,
      storage,
      transport,
      machine: machine as LeasedMachine<unknown>,
      sessions,
      isManaged: this.isManaged,
      soleFounder,
      hasStopped: () => this.hasStopped(),
    };
    return prepareStartup(starting, restored);
  }

  #run(startup: Startup): void {
    if (this.state !== 'starting')
      throw this.#failure ?? new NodeStoppedError(`node ${this.node.id} was stopped during startup`);
    this.restored = startup.restored;
    this.driver = new Driver(this.#driverHost(), startup);
    this.driver.changes.soleFounder = this.parts.soleFounder;
    this.driver.attach(startup.restored.storeId);
    this.state = 'running';
    membershipControls.set(this.node, this.driver.control);
    this.#attachMachine();
    this.parts.subscriptions.start();
    this.driver.step();
  }

  #driverHost(): DriverHost<Command, Result, Query, Answer> {
    const { storage, transport, machine, sessions, calls, events, incidents } = this.parts;
    const { instruments, jobs, readQueue, subscriptions } = this.parts;
    return {
      options: this.#options,
      storage,
      transport: instruments.observer.transport(transport),
      sharedTransport: transport,
      machine,
      sessions,
      calls,
      events,
      incidents,
      overload: instruments.overload,
      jobs,
      readQueue,
      startQueue: subscriptions.startQueue,
      queriesUnblocked: () => {
        subscriptions.resume();
        readQueue.resume();
      },
      applied: (mayHaveChanged) => {
        if (mayHaveChanged) subscriptions.refresh();
        subscriptions.resume();
        readQueue.resume();
      },
      status: () => this.node.status(),
      closeSession: (id, options) => this.node.closeSession(id, options),
      failed: (what, error) => this.fail(what, error),
    };
  }

  #attachMachine(): void {
    const { lease } = this.parts;
    const keep = (detach: unknown): void => {
      if (typeof detach === 'function') this.#detach = () => lease.inContext(detach as () => unknown);
      if (this.state === 'stopped') this.#detachMachine();
    };
    const { clock, logger } = this.#options;
    const context = { node: this.node, clock, logger, logTime: () => this.driver?.definition?.logTime() };
    this.#stopAlarms = lease.inContext(() => lease.traits.versions?.attach(context));
    const result = this.#attach();
    if (!isThenable(result)) return keep(result);
    onRejection(result.then(keep), (error) => this.fail('attaching the state machine failed', error));
  }

  // Stopping

  async stop(): Promise<void> {
    const { calls, jobs, lease, subscriptions, readQueue, events } = this.parts;
    if (this.state === 'running' && this.driver !== undefined && this.#handover === undefined) {
      this.#handover = prepareStop({
        node: this.node,
        options: this.#options,
        raft: this.driver.raft,
        calls,
        jobs,
        traits: lease.traits,
        freezeLog: () => void (this.driver!.isLogFrozen = true),
      });
      if (this.#handover !== undefined) jobs.close(new NodeStoppedError(`node ${this.node.id} is stopping`));
    }
    if (this.#handover !== undefined) await this.#handover;
    const drained = drainQueues([...subscriptions.queues, readQueue], this.#options.clock, events);
    if (drained !== undefined) await drained;
    try {
      await this.#close({ isClean: true });
    } finally {
      await this.#closeTransport?.();
    }
  }

  /** Stops the node after a fatal error, so that it cannot acknowledge data that it may have lost. */
  fail(what: string, cause: unknown): void {
    if (this.state === 'stopped') return;
    // Removing the last old member raises the command version, and that member may still receive the entry.
    if (cause instanceof CommandVersionError && this.driver?.control.manager?.status().phase === 'stopping')
      return void this.#closeQuietly();
    const detail = describeThrown(cause);
    const error = new NodeStoppedError(`node ${this.node.id} stopped: ${what}: ${detail}`, { cause });
    this.#failure = error;
    /** @event node_failed The node stopped after a fatal error. Fix the logged cause, and restart the process. */
    this.#options.logger('error', error.message, { event: 'node_failed', error: cause });
    void this.#closeQuietly();
    // An open port would keep the process alive.
    this.#closeTransport?.().catch((error: unknown) => {
      /** @event close_failed A step of the shutdown failed. The record has the error. */
      this.#options.logger('error', 'closing the transport failed', { event: 'close_failed', error });
    });
    this.parts.events.emit('fatal', { error });
  }

  #close({ isClean } = { isClean: false }): Promise<void> {
    const { calls, stalls, subscriptions, lease, jobs } = this.parts;
    if (this.#closing !== undefined) return this.#closing;
    const wasRunning = this.state === 'running';
    this.state = 'stopped';
    membershipControls.delete(this.node);
    this.#stopAlarms?.();
    this.#unwatchHeap?.();
    this.#detachMachine();
    this.driver?.control.manager?.stop();
    const ownSessions = this.#stopSessions();
    if (wasRunning) this.driver?.detach({ isClean }, ownSessions);
    const stopped = this.driver?.stop(() => this.stoppedError(true));
    calls.stop((maybeDone) => this.stoppedError(maybeDone));
    const closing = this.#closeStorage(stopped);
    this.#closing = stalls?.limit(closing) ?? closing;
    subscriptions.stop();
    lease.readers.stop(this.stoppedError(false));
    // These come last, because a listener may call `stop` again.
    jobs.stop(this.stoppedError(false));
    if (wasRunning) this.driver?.roles.stopped(this.#failure === undefined ? 'the node is stopped' : 'the node failed');
    return this.#closing;
  }

  /** Logs an error instead of throwing it, so that the node still releases its storage and transport. */
  #detachMachine(): void {
    const detach = this.#detach;
    this.#detach = undefined;
    if (detach === undefined) return;
    guard(detach, (error) =>
      this.#options.logger('error', 'detaching the state machine failed', { event: 'callback_failed', error }),
    )();
  }

  /** Leaves the storage alone if opening it failed, because it may belong to another node. */
  async #closeStorage(stopped: Promise<void> | undefined): Promise<void> {
    await this.#startup?.catch(() => 'start() reports this error');
    await stopped;
    if (this.#failure === undefined) await this.driver?.finish();
    this.parts.lease.release();
    if (this.#isStorageOpen) await this.parts.storage.close();
  }

  /** Logs storage errors instead of throwing, because the caller has an earlier error to report. */
  async #closeQuietly(): Promise<void> {
    try {
      await this.#close();
    } catch (error) {
      this.#options.logger('error', 'closing the storage failed', { event: 'close_failed', error });
    }
  }

  stoppedError(maybeDone: boolean): NodeStoppedError {
    const cause = this.state === 'starting' ? this.parts.lease.explainWait(0) : '';
    const message = this.#failure?.message ?? `node ${this.node.id} is stopped${cause}`;
    return new NodeStoppedError(message, { cause: this.#failure?.cause, maybeDone });
  }
}
