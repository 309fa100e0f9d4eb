import { InvalidArgumentError, type JobContext, RaftError, TimeoutError } from '@raft/core';
import { checkTimeout, type Dispatcher, protoRequest } from '@raft/service/internal';
import type { Bytes } from '../bytes.js';
import { LeaseLostError } from '../errors.js';
import type { KeyValueResponse } from '../wire/response.js';
import { type Arguments, checkName } from './arguments.js';
import type { HeldLease } from './lease.js';
import { type Leases, leaseTtl } from './leases.js';
import { attemptMsFor } from './renewer.js';
import { abortedError, LinkedController } from './signals.js';

export type Job<Result> = (context: JobContext) => Result | PromiseLike<Result>;

export interface LockOptions {
  /** Milliseconds for which a holder that has died keeps the lock. At least 100. Default 10,000. */
  readonly ttlMs?: number | undefined;
  /** Limits the wait for the lock, but not the job. Default: no limit. */
  readonly timeoutMs?: number | undefined;
  /** Cancels the wait, or aborts the job's signal. The lock is held until the job ends. */
  readonly signal?: AbortSignal | undefined;
}

export const lockOptionNames: readonly string[] = ['ttlMs', 'timeoutMs', 'signal'];

export type TryLockResult<Result> = { readonly acquired: true; readonly result: Result } | { readonly acquired: false };

/** The validated arguments of a call. */
export interface LockRequest extends LockOptions {
  readonly lock: Uint8Array;
  readonly ttlMs: number;
}

/** After these errors, a waiter joins the queue again with a new lease. */
const transientCodes: ReadonlySet<string> = new Set([
  'RAFT_TIMEOUT',
  'RAFT_UNKNOWN_OUTCOME',
  'RAFT_LEASE_LOST',
  'RAFT_LEASE_NOT_FOUND',
  'RAFT_HISTORY_CHANGED',
]);

const maxPollMs = 10_000;
const maxGrantMs = 60_000;

/** Acquires and releases locks. A lock is a queue of leases in the cluster, and the first lease holds it. */
export class Locks {
  readonly #dispatcher: Dispatcher<KeyValueResponse>;
  readonly #leases: Leases;
  readonly #arguments: Arguments;

  constructor(dispatcher: Dispatcher<KeyValueResponse>, leases: Leases, args: Arguments) {
    this.#dispatcher = dispatcher;
    this.#leases = leases;
    this.#arguments = args;
  }

  /** Aborts when the client starts to close. */
  get closing(): AbortSignal {
    return this.#leases.closing;
  }

  /** Throws {@link InvalidArgumentError}. */
  prepare(name: Bytes, job: unknown, { ttlMs, timeoutMs, signal }: LockOptions): LockRequest {
    if (typeof job !== 'function') throw new InvalidArgumentError('invalid job: must be a function');
    if (timeoutMs !== undefined) checkTimeout(timeoutMs);
    // Copy the name, because an election uses it long after the call has returned.
    const lock = Uint8Array.from(this.#arguments.key(checkName('lock name', name)));
    return { lock, ttlMs: leaseTtl(ttlMs), timeoutMs, signal };
  }

  async run<Result>(request: LockRequest, job: Job<Result>): Promise<Result> {
    const lease = await this.#leases.track(this.#acquire(request, false));
    return this.#leases.track(this.#hold(lease!, job, request.signal));
  }

  async tryRun<Result>(request: LockRequest, job: Job<Result>): Promise<TryLockResult<Result>> {
    const timeoutMs = request.timeoutMs ?? this.#dispatcher.options.timeoutMs;
    const lease = await this.#leases.track(this.#acquire({ ...request, timeoutMs }, true));
    if (lease === undefined) return { acquired: false };
    return { acquired: true, result: await this.#leases.track(this.#hold(lease, job, request.signal)) };
  }

  async #hold<Result>(lease: HeldLease, job: Job<Result>, signal: AbortSignal | undefined): Promise<Result> {
    const running = new LinkedController(lease.signal, signal);
    const isHeld = (): boolean => lease.isHeld() && !running.signal.aborted;
    let outcome: { readonly result: Result } | { readonly error: unknown };
    const endJob = this.#leases.startJob();
    try {
      this.closing.throwIfAborted();
      if (!isHeld()) throw lease.endReason ?? abortedError(running.signal);
      outcome = { result: await job({ signal: running.signal, token: lease.id, isHeld }) };
    } catch (error) {
      outcome = { error };
    }
    // Start the release first, or a client that is closing would end the lease and report the lock as lost.
    const releasing = this.#release(lease);
    endJob();
    const lost = await releasing;
    running.unlink();
    if (lost === undefined) {
      if ('error' in outcome) throw outcome.error;
      return outcome.result;
    }
    throw 'error' in outcome && outcome.error !== lost
      ? new LeaseLostError(lost.message, { cause: outcome.error })
      : lost;
  }

  /** Releases the lock, and resolves with the reason if it had already been lost. */
  async #release(lease: HeldLease): Promise<LeaseLostError | undefined> {
    if (!lease.isHeld()) {
      await this.#leases.waitBriefly(this.#leases.release(lease));
      return lease.endReason;
    }
    // A lease that is gone before its deadline was revoked by someone else since the last renewal.
    const existed = await this.#leases.release(lease);
    if (existed !== false || this.#dispatcher.options.clock.now() >= lease.deadline) return undefined;
    return new LeaseLostError(`lease ${lease.id} was lost: it was revoked`);
  }

  /** Resolves with a lease that holds the lock, or with undefined if `ifFree` is set and the lock is taken. */
  async #acquire(request: LockRequest, ifFree: boolean): Promise<HeldLease | undefined> {
    const { clock, backoffMs, logger } = this.#dispatcher.options;
    const { timeoutMs } = request;
    const waiting = new LinkedController(request.signal, this.closing);
    let lastError: RaftError | undefined;
    let timeout: TimeoutError | undefined;
    const expire = (): void => {
      if (waiting.signal.aborted) return;
      const message = `timed out after ${timeoutMs} ms while waiting for the lock`;
      waiting.abort((timeout = new TimeoutError(message, { cause: lastError })));
    };
    const timer = timeoutMs === undefined ? undefined : clock.setTimer(clock.now() + timeoutMs, expire);
    try {
      for (;;) {
        try {
          return await this.#queue(request, ifFree, waiting.signal);
        } catch (error) {
          if (waiting.signal.aborted) throw timeout ?? abortedError(waiting.signal);
          if (!(error instanceof RaftError) || !transientCodes.has(error.code)) throw error;
          if (lastError === undefined) {
            logger('warn', `could not acquire a lock; retrying: ${error.message}`, { event: 'lock_retry', error });
          }
          lastError = error;
        }
        await this.#dispatcher.pause(backoffMs.max, waiting.signal);
      }
    } finally {
      timer?.cancel();
      waiting.unlink();
    }
  }

  /** Joins the queue once, and leaves it again on any failure. */
  async #queue({ lock, ttlMs }: LockRequest, ifFree: boolean, signal: AbortSignal): Promise<HeldLease | undefined> {
    // A grant with an unknown outcome would block the queue for its TTL, so it is worth retrying for that long.
    const timeoutMs = Math.max(this.#dispatcher.options.timeoutMs, Math.min(ttlMs, maxGrantMs));
    const granted = await this.#leases.grant({ ttlMs, lock, ifFree }, { timeoutMs, signal });
    if (granted === undefined) return undefined;
    const { lease, holdsLock } = granted;
    try {
      if (!holdsLock) await this.#waitForLock(lease, signal);
      if (!lease.isHeld()) throw lease.endReason!;
      return lease;
    } catch (error) {
      const failure = lease.endReason ?? error;
      await this.#leases.waitBriefly(this.#leases.release(lease));
      throw failure;
    }
  }

  async #waitForLock(lease: HeldLease, signal: AbortSignal): Promise<void> {
    // The server responds as soon as the lock is free. The poll is limited only to notice a server that has hung.
    const waitMs = Math.floor(Math.min(lease.ttlMs / 2, maxPollMs));
    const attemptMs = waitMs + Math.max(100, attemptMsFor(lease.ttlMs));
    const encode = protoRequest({ waitForLock: { lease: lease.id, waitMs } });
    const request = { type: 'waitForLock', encode, kind: 'read', epoch: lease.epoch, attemptMs } as const;
    const polling = new LinkedController(signal, lease.signal);
    try {
      for (;;) {
        try {
          // Waiters are exempt from `maxInFlight`, or they could starve the holder that they are waiting for.
          const options = { timeoutMs: 4 * attemptMs, signal: polling.signal };
          if ((await this.#dispatcher.call(request, options, 'own')).holdsLock) return;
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
