import type { JobContext } from '@raft/core';
import { Attempt, retryDelayMs } from '@raft/core/internal';
import type { Dispatcher } from '@raft/service/internal';
import { retryWhileFull } from '../client/leases/lease-requests.js';
import type { HeldLease } from '../client/leases/lease.js';
import { LinkedController } from '../client/signals.js';
import { LeaseLostError } from '../errors.js';
import type { KeyValueResponse } from '../wire/response.js';
import { CronDraft, hasCapacity } from './cron-draft.js';
import { type Registration, timeText } from './cron-registration.js';
import type { CronStore, Loaded } from './cron-store.js';
import { plan } from './plan.js';
import { type CronRecord, type CronRun, errorText } from './records.js';

/** The inputs for one visit to a job. `cron-scheduler.ts` explains visits. */
interface HolderSetup {
  readonly job: Registration;
  readonly dispatcher: Dispatcher<KeyValueResponse>;
  readonly store: CronStore;
  readonly owner: string;
  /** No attempt starts after this signal has aborted. */
  readonly stopping: AbortSignal;
  /** Aborts the attempts that are in progress. */
  readonly aborting: AbortSignal;
  /** Called once the first attempts have started. */
  readonly started: () => void;
}

/** Timers follow the monotonic clock, so the wall clock is checked this often. */
const maxWaitMs = 1000;

/**
 * Runs a job for as long as this instance holds its lock. One loop makes all changes to the record, and saves them
 * before it starts an attempt.
 */
export class CronHolder {
  readonly #setup: HolderSetup;
  readonly #job: Registration;
  readonly #lease: HeldLease;
  /** The source of each attempt's signal. */
  readonly #holding: LinkedController;
  /** The attempts in progress, by their scheduled time. */
  readonly #attempts = new Map<number, Promise<void>>();
  /** When each failed run may be retried, on the monotonic clock, by its scheduled time. */
  readonly #retryAt = new Map<number, number>();
  /** The record as it was last loaded or saved. */
  #loaded: Loaded | undefined;
  /** The run that was last reported as holding up a scheduled time. */
  #blocking: number | undefined;
  #lastStartedAt = 0;
  /** Set if a timed-out attempt is still running. The next attempt needs a new lock, whose token fences it off. */
  #needsNewToken = false;
  #wake: LinkedController | undefined;

  constructor(setup: HolderSetup, lease: HeldLease) {
    this.#setup = setup;
    this.#job = setup.job;
    this.#lease = lease;
    this.#holding = new LinkedController(lease.signal, setup.aborting);
  }

  /** Resolves when all attempts have ended and the lock can be released. */
  async run(): Promise<void> {
    try {
      await this.#work();
    } catch (error) {
      this.#holding.abort(error);
      throw error;
    } finally {
      while (this.#attempts.size > 0 && !this.#setup.stopping.aborted) {
        this.#warnIfBlocked();
        await this.#wait(maxWaitMs);
      }
      await Promise.all(this.#attempts.values());
      await this.#recordLast();
      this.#holding.unlink();
    }
  }

  async #work(): Promise<void> {
    const { store, stopping, dispatcher, started } = this.#setup;
    while (this.#lease.isHeld()) {
      if (this.#loaded === undefined || store.isStale) this.#loaded = await store.load(this.#lease);
      const draft = this.#draft();
      const isEnding = stopping.aborted || draft.record.removed === true;
      const now = dispatcher.options.clock.now();
      if (stopping.aborted) draft.markStopping();
      if (!isEnding && !this.#needsNewToken) {
        draft.takeOver((run) => !this.#attempts.has(run.scheduledAt));
        draft.resumeWaiting((run) => (this.#retryAt.get(run.scheduledAt) ?? now) <= now);
        draft.claimDue();
      }
      // The record of a removed job is not restored after it has expired.
      if (draft.record !== (this.#job.isRemoved ? this.#loaded.record : this.#loaded.stored)) {
        await this.#save(draft);
        continue;
      }
      this.#job.unrecorded = [];
      started();
      if (isEnding && this.#attempts.size === 0) return;
      if (this.#needsNewToken) return this.#wait(Math.max(now, ...this.#retryAt.values()) - now);
      const waitMs = isEnding ? maxWaitMs : this.#untilWorkMs(draft.record, now);
      // Keeping the lock between frequent runs saves every instance two writes per run. Keeping it longer than its TTL
      // would only let a crash or a slow clock of this instance delay the next run.
      if (this.#attempts.size + draft.record.running.length === 0 && waitMs > this.#lease.ttlMs) return;
      if (!isEnding && !hasCapacity(draft.record, this.#job)) this.#warnIfBlocked();
      await this.#wait(Math.min(waitMs, maxWaitMs));
    }
  }

  /**
   * A result is only ever written under the lock. The cluster may still have a lease that has ended for this client, so
   * this tries that lease first. Otherwise, the result waits until this instance has the lock again.
   */
  async #recordLast(): Promise<void> {
    const job = this.#job;
    try {
      if (this.#loaded !== undefined && job.unrecorded.length > 0) await this.#save(this.#draft());
    } catch (error) {
      // A later visit either records the result or logs that the run is retried. For a job that is stopping, the
      // scheduler makes one more attempt, and reports its failure.
      const isRoutine = this.#setup.stopping.aborted
        ? job.unrecorded.every(({ survivesLoss }) => survivesLoss)
        : error instanceof LeaseLostError;
      if (!isRoutine) job.warnUnrecorded(error);
    }
    job.unrecorded = job.unrecorded.filter(({ survivesLoss }) => survivesLoss);
  }

  #draft(): CronDraft {
    return new CronDraft(this.#job, this.#setup.owner, this.#loaded!.record);
  }

  async #save({ record, finished, notices, starting }: CronDraft): Promise<void> {
    const { store, dispatcher } = this.#setup;
    const job = this.#job;
    const write = (): Promise<Loaded | undefined> => store.save(this.#lease, record);
    const conflict = await retryWhileFull(dispatcher, this.#lease, write, (error, isFirst) => {
      // Without a run to protect, the scheduler reports the error and backs off.
      if (job.unrecorded.length + this.#attempts.size === 0 || this.#holding.signal.aborted) throw error;
      if (isFirst) job.report('cannot record a run; retrying', error);
    });
    this.#loaded = conflict ?? { stored: record, record };
    if (conflict !== undefined) return;
    job.unrecorded = job.unrecorded.filter((one) => !finished.includes(one));
    for (const notify of notices) notify();
    for (const run of starting) {
      if (this.#lease.isHeld() && !this.#holding.signal.aborted)
        this.#attempts.set(run.scheduledAt, this.#attempt(run));
    }
  }

  #untilWorkMs(record: CronRecord, now: number): number {
    const view = this.#job.view();
    const { due, nextAt = Infinity } = plan(record, view);
    if (due !== undefined && hasCapacity(record, this.#job)) return 0;
    return Math.min(nextAt - view.now, ...[...this.#retryAt.values()].map((at) => at - now).filter((ms) => ms > 0));
  }

  /** Ends early when an attempt ends, the lock is lost, or the job is stopped. */
  async #wait(ms: number): Promise<void> {
    const { dispatcher, stopping } = this.#setup;
    this.#wake = new LinkedController(...[this.#lease.signal, stopping].filter(({ aborted }) => !aborted));
    await dispatcher.pause(ms, this.#wake.signal);
    this.#wake.unlink();
  }

  #warnIfBlocked(): void {
    const [oldest] = this.#attempts.keys();
    if (oldest === undefined || oldest === this.#blocking || this.#job.isRemoved) return;
    const record = this.#loaded!.record!;
    // A burst of manual runs is not blocked as long as they keep starting.
    const isMoving = this.#setup.dispatcher.options.clock.now() - this.#lastStartedAt < maxWaitMs;
    const queued = isMoving ? undefined : record.running.find(({ attempt }) => attempt === 0);
    const due = plan(record, this.#job.view()).due ?? queued?.scheduledAt;
    if (due === undefined) return;
    this.#blocking = oldest;
    const cause = `the run at ${timeText(oldest)} is still in progress; runTimeoutMs limits how long a run can take`;
    /**
     * @event job_blocked A cron run is still in progress when the next is due, and [may
     * hang](docs/coordination/locks.md#hung-and-failed-runs).
     */
    this.#job.warn('job_blocked', `cannot start its run at ${timeText(due)}: ${cause}`);
  }

  async #attempt(run: CronRun): Promise<void> {
    const [job, lease, { dispatcher }] = [this.#job, this.#lease, this.#setup];
    const { job: task, retries, runTimeoutMs: timeoutMs } = job.settings;
    const { clock } = dispatcher.options;
    const report = (next: string, error: unknown): void =>
      job.report(`failed (run at ${timeText(run.scheduledAt)}, attempt ${run.attempt}, ${next})`, error);
    const details = { scheduledAt: new Date(run.scheduledAt), attempt: run.attempt };
    // Copying the context would count as taking its signal and token.
    const call = (context: JobContext): unknown => task(Object.assign(context, details));
    const signals = [this.#holding.signal];
    const attempt = new Attempt({ token: lease.id, hasLock: () => lease.isHeld(), signals, inContext: job.inContext });
    const startedAt = (this.#lastStartedAt = clock.now());
    this.#retryAt.delete(run.scheduledAt);
    const {
      outcome,
      failure,
      survivesLoss = false,
      isStillRunning = false,
    } = await (timeoutMs === undefined
      ? attempt.run(call)
      : attempt.runWithin(call, {
          timeoutMs,
          wait: (ms, ended) => dispatcher.pause(ms, undefined, ended),
          onLateError: (error) => report('after its timeout', error),
        }));
    attempt.unlink();
    this.#needsNewToken = isStillRunning && !job.settings.overlap;
    this.#attempts.delete(run.scheduledAt);
    this.#wake?.abort(undefined);
    // The next holder records an interruption, just as it does after a crash.
    if (outcome === 'interrupted') return failure && report(outcome, failure.error);
    const isRetried = outcome === 'failed' && run.failures < retries && !job.isRemoved && !job.isRemovedHere;
    const delayMs = retryDelayMs('cron', run.failures);
    if (isRetried) this.#retryAt.set(run.scheduledAt, clock.now() + delayMs);
    const end = {
      outcome,
      durationMs: Math.round(clock.now() - startedAt),
      error: failure && errorText(failure.error),
    };
    job.unrecorded = [...job.unrecorded, { run, end, isRetried, survivesLoss }];
    if (failure !== undefined) report(isRetried ? `retrying in ${delayMs} ms` : 'giving up', failure.error);
  }
}
