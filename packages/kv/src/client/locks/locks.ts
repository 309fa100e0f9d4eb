import { type JobContext } from '@raft/core';
import { Attempt, checkInteger, checkTimeout, checkType, onAbort } from '@raft/core/internal';
import type { Dispatcher } from '@raft/service/internal';
import type { Bytes } from '../../bytes.js';
import { LeaseLostError } from '../../errors.js';
import { maxPermits } from '../../limits.js';
import type { KeyValueResponse } from '../../wire/response.js';
import { type Arguments, checkName } from '../arguments.js';
import type { HeldLease } from '../leases/lease.js';
import { type Leases, leaseTtl } from '../leases/leases.js';
import { type Conditions, LockQueue, type LockRequest } from './lock-queue.js';
import type { Revoker } from '../leases/revoker.js';
import type { Shutdown } from '../shutdown.js';
import { abortedError } from '../signals.js';

/**
 * Work that runs under a lock. It must stop when `signal` aborts or `isHeld()` returns false. Jobs and other callbacks
 * run in the `AsyncLocalStorage` context in which they were registered. Codecs and schemas must not depend on that
 * context.
 */
export type Job<Result> = (context: JobContext) => Result | PromiseLike<Result>;

export interface LockOptions {
  /** Milliseconds for which a holder that has died keeps the lock. At least 100. Default 10,000. */
  readonly ttlMs?: number | undefined;
  /** Limits the wait for the lock, but not the job. Default: no limit. */
  readonly timeoutMs?: number | undefined;
  /** Cancels the wait, or aborts the job's signal. The lock is held until the job ends. */
  readonly signal?: AbortSignal | undefined;
  /**
   * How many callers may hold the lock at a time, at most 1000. All of them should pass the same number. If the numbers
   * differ, as they can during a deploy, the lowest number among the current holders and the next caller applies.
   * Default 1.
   */
  readonly permits?: number | undefined;
}

/** A held lock. Its members can be destructured. */
export interface LockHandle extends JobContext {
  /**
   * Aborts `signal` and releases the lock. Later calls wait for the first. It never rejects: a lock that was lost, or
   * that could not be released and is left to expire, is logged as a warning.
   *
   * Acquiring and releasing take one commit each. To avoid waiting for the release, write `void lock.release()`. It then
   * shares a commit with the client's next call, even if that call takes the same lock again. Until then, another
   * client's `tryWithLock` still finds the lock taken. Close the cluster before the process exits, or a release that has
   * not been sent leaves the lock held until its TTL ends.
   */
  readonly release: () => Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
}

export const lockOptionNames: readonly string[] = ['ttlMs', 'timeoutMs', 'signal'];
export const semaphoreOptionNames: readonly string[] = [...lockOptionNames, 'permits'];

export type TryLockResult<Result> = { readonly acquired: true; readonly result: Result } | { readonly acquired: false };

/** The work that is done under a lock. It can release the lock early, and a shutdown still waits for it. */
type LeaseJob<Result> = (attempt: Attempt, lease: HeldLease, release: () => Promise<unknown>) => Promise<Result>;

/** Nothing is recorded, so the caller gets whatever the job returned or threw, unless the lock was lost. */
async function passOn<Result>(attempt: Attempt, job: Job<Result>): Promise<Result> {
  const { settled } = await attempt.run(job);
  if ('error' in settled) throw settled.error;
  return settled.result;
}

/** Runs jobs under locks, and reports a lock that was lost before its job ended. */
export class Locks {
  /** The label under which this client holds its locks. */
  readonly owner: string;
  readonly #dispatcher: Dispatcher<KeyValueResponse>;
  readonly #queue: LockQueue;
  readonly #revoker: Revoker;
  readonly #shutdown: Shutdown;
  readonly #arguments: Arguments;

  constructor(dispatcher: Dispatcher<KeyValueResponse>, leases: Leases, shutdown: Shutdown, args: Arguments) {
    this.owner = leases.label;
    this.#dispatcher = dispatcher;
    this.#queue = new LockQueue(dispatcher, leases, shutdown);
    this.#revoker = leases.revoker;
    this.#shutdown = shutdown;
    this.#arguments = args;
  }

  /** Aborts when the client starts to close. */
  get closing(): AbortSignal {
    return this.#shutdown.signal;
  }

  /** Throws `RAFT_INVALID_ARGUMENT`. */
  prepare(name: Bytes, job: unknown, options: LockOptions): LockRequest {
    checkType('job', job, 'function');
    return this.#request(name, options);
  }

  #request(name: Bytes, { ttlMs, timeoutMs, signal, permits = 1 }: LockOptions): LockRequest {
    checkInteger('permits', permits, 1, maxPermits);
    if (timeoutMs !== undefined) checkTimeout(timeoutMs);
    // Copy the name, because an election uses it long after the call has returned.
    const lock = Uint8Array.from(this.#arguments.key(checkName('lock name', name)));
    return { lock, permits, ttlMs: leaseTtl(ttlMs), timeoutMs, signal };
  }

  /** A handle is a job that lasts until `release`, so a shutdown gives it the same grace period. */
  acquire(name: Bytes, options: LockOptions): Promise<LockHandle> {
    const request = this.#request(name, options);
    return new Promise((resolve, reject) => {
      let token: number | undefined;
      const job = (attempt: Attempt, lease: HeldLease, startRelease: () => unknown): Promise<void> =>
        new Promise((endJob) => {
          token = lease.id;
          let isReleased = false;
          const release = (): Promise<void> => {
            // The release aborts the handle's signal, whose listeners may call this again.
            if (isReleased) return released;
            isReleased = true;
            // Sent now, the release precedes the caller's next request for this lock, and they share one commit.
            startRelease();
            endJob();
            return released;
          };
          // A lost lock may never be released, and must not delay a shutdown. But when the client itself ends the
          // lease, the holder may still be at work, so the lock does not pass on before its release or its TTL.
          onAbort(lease.signal, () => void (this.closing.aborted || endJob()));
          const isHeld = (): boolean => !isReleased && attempt.isHeld();
          resolve({ token, signal: attempt.signal, isHeld, release, [Symbol.asyncDispose]: release });
        });
      const released: Promise<void> = this.runIf(request, {}, job).then(
        () => {},
        (error: unknown) => {
          if (token === undefined) return reject(error);
          if (this.#shutdown.isClosed) return;
          const message = `a lock was lost before it was released: ${String(error)}`;
          /**
           * @event lock_lost A [lock ended](docs/operations/troubleshooting.md#a-lock-is-stuck-or-was-lost) before you
           * released it.
           */
          this.#dispatcher.options.logger('warn', message, { event: 'lock_lost', token, error });
        },
      );
    });
  }

  async run<Result>(request: LockRequest, job: Job<Result>): Promise<Result> {
    const lease = await this.#shutdown.track(this.#queue.acquire(request));
    return this.#shutdown.track(this.#hold(request, lease!, (attempt) => passOn(attempt, job)));
  }

  tryRun<Result>(request: LockRequest, job: Job<Result>): Promise<TryLockResult<Result>> {
    const timeoutMs = request.timeoutMs ?? this.#dispatcher.options.timeoutMs;
    return this.runIf({ ...request, timeoutMs }, { ifFree: true }, (attempt) => passOn(attempt, job));
  }

  async runIf<Result>(
    request: LockRequest,
    conditions: Conditions,
    job: LeaseJob<Result>,
  ): Promise<TryLockResult<Result>> {
    const lease = await this.#shutdown.track(this.#queue.acquire(request, conditions));
    if (lease === undefined) return { acquired: false };
    return { acquired: true, result: await this.#shutdown.track(this.#hold(request, lease, job)) };
  }

  /**
   * Takes a lost lock again to record a finished job, even during a shutdown. It does not wait for another holder, which
   * has taken the job over.
   */
  async retake(request: LockRequest, record: LeaseJob<void>): Promise<void> {
    const { timeoutMs } = this.#dispatcher.options;
    await this.runIf({ ...request, timeoutMs, signal: undefined, isCleanup: true }, { ifFree: true }, record);
  }

  /** Makes a shutdown wait for `work` as for a running job. */
  asJob(work: Promise<void>): Promise<void> {
    return this.#shutdown.track(work.finally(this.#shutdown.startJob()));
  }

  async #hold<Result>(request: LockRequest, lease: HeldLease, job: LeaseJob<Result>): Promise<Result> {
    const { lock, signal } = request;
    const attempt = new Attempt({ token: lease.id, hasLock: () => lease.isHeld(), signals: [lease.signal, signal] });
    let outcome: { readonly result: Result } | { readonly error: unknown };
    const endJob = this.#shutdown.startJob();
    let started: Promise<LeaseLostError | undefined> | undefined;
    const release = (): Promise<LeaseLostError | undefined> => (started ??= this.#release(lock, lease));
    try {
      this.#shutdown.signalFor(request).throwIfAborted();
      if (!attempt.isHeld()) throw lease.endReason ?? abortedError(attempt.signal);
      outcome = { result: await job(attempt, lease, release) };
    } catch (error) {
      outcome = { error };
    }
    // Start the release first, or a client that is closing would end the lease and report the lock as lost.
    const releasing = release();
    endJob();
    const lost = await releasing;
    if (lost === undefined) {
      if ('error' in outcome) throw outcome.error;
      return outcome.result;
    }
    throw 'error' in outcome && outcome.error !== lost
      ? new LeaseLostError(lost.message, { cause: outcome.error })
      : lost;
  }

  /** Releases the lock, and resolves with the reason if it had already been lost. */
  async #release(lock: Uint8Array, lease: HeldLease): Promise<LeaseLostError | undefined> {
    if (!lease.isHeld()) {
      await this.#revoker.waitBriefly(this.#queue.release(lock, lease));
      return lease.endReason;
    }
    // A lease that is gone before its deadline was revoked by someone else since the last renewal. Without a
    // response, assume that it was not: otherwise, every outage would fail jobs that finished under their locks.
    const existed = await this.#queue.release(lock, lease);
    if (existed !== false || this.#dispatcher.options.clock.now() >= lease.deadline) return undefined;
    return new LeaseLostError(`lease ${lease.id} was lost: it was revoked`);
  }
}
