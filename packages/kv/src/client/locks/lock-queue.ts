import { type CallOptions, CommandVersionError, RaftError, TimeoutError } from '@raft/core';
import { type Dispatcher, LongPolls, type PreparedRequest, protoRequest } from '@raft/service/internal';
import type { KeyValueResponse } from '../../wire/response.js';
import { LockBatcher } from './lock-batcher.js';
import { attemptMsFor, maxOutageMs } from '../leases/lease-requests.js';
import type { HeldLease } from '../leases/lease.js';
import type { GrantOptions, Leases } from '../leases/leases.js';
import type { Shutdown } from '../shutdown.js';
import { abortedError, LinkedController } from '../signals.js';

/** The validated arguments of a call. */
export interface LockRequest {
  readonly lock: Uint8Array;
  readonly permits: number;
  readonly ttlMs: number;
  readonly timeoutMs: number | undefined;
  readonly signal: AbortSignal | undefined;
  /** A long wait is normal, so the dashboard must not report it. */
  readonly standby?: boolean;
  /** The lock only serves to record a finished job, so a client that is shutting down may still acquire it. */
  readonly isCleanup?: boolean;
}

/** The conditions under which a call gives up its claim to the lock. */
export interface Conditions {
  /** Gives up if all permits are taken. */
  readonly ifFree?: boolean;
  /** Runs before each attempt to join the queue, as part of the wait, and gives up if it resolves with true. */
  readonly unless?: (options: CallOptions) => Promise<boolean>;
  /** Called when the call has joined the queue and has to wait. */
  readonly onQueued?: () => void;
}

interface WaitOptions extends GrantOptions {
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

/** After these errors, a waiter joins the queue again with a new lease. */
const transientCodes: ReadonlySet<string> = new Set([
  'RAFT_TIMEOUT',
  'RAFT_UNKNOWN_OUTCOME',
  'RAFT_LEASE_LOST',
  'RAFT_LEASE_NOT_FOUND',
  'RAFT_HISTORY_CHANGED',
]);

/** The first semaphore needs a new command version, which the cluster enables once it has heard from every member. */
const awaitsMember = (error: unknown): error is CommandVersionError =>
  error instanceof CommandVersionError && error.awaitsMember;

const maxPollMs = 10_000;

/** Waits for locks. A lock is a queue of leases in the cluster, and the first `permits` leases hold it. */
export class LockQueue {
  readonly #dispatcher: Dispatcher<KeyValueResponse>;
  readonly #leases: Leases;
  readonly #shutdown: Shutdown;
  readonly #batcher: LockBatcher;

  constructor(dispatcher: Dispatcher<KeyValueResponse>, leases: Leases, shutdown: Shutdown) {
    this.#dispatcher = dispatcher;
    this.#leases = leases;
    this.#shutdown = shutdown;
    this.#batcher = new LockBatcher(dispatcher.options.clock);
  }

  /** Resolves with a lease that holds the lock and needs a {@link release}, or with undefined if a condition ended the call. */
  async acquire(request: LockRequest, conditions: Conditions = {}): Promise<HeldLease | undefined> {
    const { unless } = conditions;
    const { clock, backoffMs, logger } = this.#dispatcher.options;
    const { timeoutMs } = request;
    const waiting = new LinkedController(request.signal, this.#shutdown.signalFor(request));
    const callMs = Math.max(this.#dispatcher.options.timeoutMs, Math.min(request.ttlMs, maxOutageMs));
    const options = { timeoutMs: callMs, signal: waiting.signal };
    let isAdmitted = false;
    let lastError: RaftError | undefined;
    let timeout: TimeoutError | undefined;
    let delayedUntil = Number.NEGATIVE_INFINITY;
    const noteDelay = (delayMs: number): void => void (delayedUntil = clock.now() + delayMs);
    const expire = (): void => {
      if (waiting.signal.aborted) return;
      const isGranted = delayedUntil > Number.NEGATIVE_INFINITY;
      const leftMs = Math.ceil(delayedUntil - clock.now());
      const delay = `: the cluster has replaced or recovered from an earlier one, whose holder may be running for another ${leftMs} ms`;
      const reason = leftMs > 0 ? delay : awaitsMember(lastError) && !isGranted ? `: ${lastError.message}` : '';
      const message = `timed out after ${timeoutMs} ms while waiting for the lock${reason}`;
      const explained = this.#dispatcher.missingCluster.explain(message, timeoutMs!);
      waiting.abort((timeout = new TimeoutError(explained, { cause: lastError })));
    };
    const noteFailure = (error: RaftError): void => {
      if (lastError === undefined) {
        /**
         * @event lock_retry A background request for a lock
         * [failed](docs/operations/troubleshooting.md#calls-time-out), and will be retried.
         */
        logger(
          'warn',
          `could not acquire a lock; retrying: ${this.#dispatcher.missingCluster.reason(callMs) ?? error.message}`,
          { event: 'lock_retry', error },
        );
      }
      lastError = error;
    };
    const timer = timeoutMs === undefined ? undefined : clock.setTimer(clock.now() + timeoutMs, expire);
    try {
      for (;;) {
        try {
          if (unless !== undefined) {
            if (await unless(options)) return undefined;
            isAdmitted = true;
          }
          return await this.#queue(request, conditions, this.#grantOptions(options, noteFailure), noteDelay);
        } catch (error) {
          if (waiting.signal.aborted) throw timeout ?? abortedError(waiting.signal);
          if (!(error instanceof RaftError)) throw error;
          // `maxInFlight` rejects new calls. It must not end one that is already waiting.
          const isCrowdedOut = isAdmitted && error.code === 'RAFT_OVERLOADED';
          if (!isCrowdedOut && !awaitsMember(error) && !transientCodes.has(error.code)) throw error;
          noteFailure(error);
          isAdmitted = true;
        }
        await this.#dispatcher.pause(backoffMs.max, waiting.signal);
      }
    } finally {
      timer?.cancel();
      waiting.unlink();
    }
  }

  /** Leaves the queue. Resolves with whether the lease still existed, or with undefined if that is unknown. */
  release(lock: Uint8Array, lease: HeldLease): Promise<boolean | undefined> {
    const releasing = this.#leases.revoker.release(lease);
    this.#batcher.left(lock);
    return releasing;
  }

  /**
   * A grant with an unknown outcome would block the queue for its TTL. In a session, a retry reveals the outcome, so the
   * grant outlasts its timeout, after which its failed attempts are reported.
   */
  #grantOptions(options: WaitOptions, report: (error: RaftError) => void): WaitOptions {
    const { clock, sessions } = this.#dispatcher.options;
    if (!sessions) return options;
    const overdueAt = clock.now() + options.timeoutMs;
    const onRetry = (error: RaftError): void => {
      if (clock.now() >= overdueAt && !options.signal.aborted) report(error);
    };
    return { ...options, timeoutMs: Math.max(options.timeoutMs, maxOutageMs), onRetry };
  }

  /** Joins the queue once, and leaves it again on any failure. */
  async #queue(
    request: LockRequest,
    { ifFree = false, onQueued }: Conditions,
    options: WaitOptions,
    noteDelay: (delayMs: number) => void,
  ): Promise<HeldLease | undefined> {
    const { lock, permits, ttlMs, standby = false, isCleanup = false } = request;
    const { signal } = options;
    const grant = () =>
      this.#leases.grant({ ttlMs, lock, ifFree, permits, isCleanup, ...(standby && { standby }) }, options);
    const granted = await (ifFree ? grant() : this.#batcher.send(request, signal, grant));
    if (granted === undefined) return undefined;
    const { lease, holdsLock, delayMs } = granted;
    noteDelay(delayMs);
    if (ifFree && delayMs > 0) {
      await this.#leases.revoker.waitBriefly(this.#leases.revoker.release(lease));
      return undefined;
    }
    const waiting = holdsLock ? undefined : this.#batcher.send(request, signal, () => this.#waitForLock(lease, signal));
    this.#batcher.joined(lock);
    if (!holdsLock) onQueued?.();
    try {
      await waiting;
      if (!lease.isHeld()) throw lease.endReason!;
      this.#leases.locked(lease);
      return lease;
    } catch (error) {
      const failure = lease.endReason ?? error;
      await this.#leases.revoker.waitBriefly(this.release(lock, lease));
      throw failure;
    }
  }

  async #waitForLock(lease: HeldLease, signal: AbortSignal): Promise<void> {
    // The server responds as soon as the lock is free. The poll is limited only to notice a server that has hung.
    const waitMs = Math.floor(Math.min(lease.ttlMs / 2, maxPollMs));
    const attemptMs = waitMs + Math.max(100, attemptMsFor(lease.ttlMs));
    const request = (waitMs: number): PreparedRequest<'waitForLock'> => {
      const encode = protoRequest({ waitForLock: { lease: lease.id, waitMs } });
      return { type: 'waitForLock', encode, kind: 'read', history: lease.history, attemptMs, isLongPoll: waitMs > 0 };
    };
    const polling = new LinkedController(signal, lease.signal);
    try {
      for (;;) {
        try {
          // Waiters are exempt from `maxInFlight`, or they could starve the holder that they are waiting for.
          const poll = { request, waitMs, timeoutMs: 4 * attemptMs, signal: polling.signal };
          if ((await LongPolls.of(this.#dispatcher).send(poll)).holdsLock) return;
        } catch (error) {
          // The waiter keeps its position for as long as its lease is renewed.
          if (!(error instanceof TimeoutError)) throw error;
        }
      }
    } finally {
      polling.unlink();
    }
  }
}
