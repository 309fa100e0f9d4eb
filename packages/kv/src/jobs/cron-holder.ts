import { AbortedError } from '@raft/core';
import type { Dispatcher } from '@raft/service/internal';
import { attemptMsFor, isFull } from '../client/lease-requests.js';
import type { HeldLease } from '../client/lease.js';
import { LinkedController } from '../client/signals.js';
import { LeaseLostError } from '../errors.js';
import type { KeyValueResponse } from '../wire/response.js';
import { type Ending, type Registration, timeText } from './cron-registration.js';
import type { CronStore, Loaded } from './cron-store.js';
import { JobWatch } from './job-watch.js';
import { claim, hasSchedule, newRecord, patternStart, plan } from './plan.js';
import { type CronAttempt, type CronRecord, type CronRun, errorText } from './records.js';

/** One visit to a job on one instance. */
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

const maxRecent = 20;
const maxOverlapping = 100;
/** The job itself may be what crashes its instances, so a run is abandoned after this many crashes. */
const maxCrashes = 5;
/** Includes shutdowns. A rolling restart can interrupt a long run once per instance. */
const maxInterruptions = 100;
/** A write without the lock can lose to this instance's last save, and then to the next holder. */
const maxLateWrites = 3;
const backoffMs = { min: 1000, max: 60_000 };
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
  #record!: CronRecord;
  #wake: LinkedController | undefined;

  constructor(setup: HolderSetup, lease: HeldLease) {
    this.#setup = setup;
    this.#job = setup.job;
    this.#lease = lease;
    this.#holding = new LinkedController(lease.signal, setup.aborting);
  }

  /** Resolves when the lock can be released. No attempt outlives it. */
  async run(): Promise<void> {
    try {
      await this.#work();
    } catch (error) {
      this.#holding.abort(error);
      throw error;
    } finally {
      while (this.#attempts.size > 0) {
        const next = Promise.race(this.#attempts.values());
        await this.#recordLate();
        await next;
      }
      await this.#recordLate();
      this.#holding.unlink();
    }
  }

  /** Records finished attempts after the lock was lost, unless another instance has taken them over. */
  async #recordLate(): Promise<void> {
    const { store, dispatcher } = this.#setup;
    const { settings, unrecorded } = this.#job;
    try {
      for (let round = 0; round < maxLateWrites && unrecorded.size > 0; round++) {
        const endings = [...unrecorded];
        const isSettled = await store.amend((record) => {
          this.#record = record;
          for (const ending of endings) this.#finish(ending);
          return this.#record;
        });
        if (isSettled) for (const ending of endings) unrecorded.delete(ending);
      }
    } catch (error) {
      const message = `cron job "${settings.name}" could not record a finished run, which may run again: ${errorText(error)}`;
      dispatcher.options.logger('warn', message, { event: 'job_failed', error });
    }
  }

  async #work(): Promise<void> {
    const { store, stopping, dispatcher, started } = this.#setup;
    const { unrecorded } = this.#job;
    let saved = this.#adopt(await store.load(this.#lease));
    while (this.#lease.isHeld()) {
      const endings = [...unrecorded];
      for (const ending of endings) this.#finish(ending);
      if (stopping.aborted) this.#markStopping();
      const isEnding = stopping.aborted || this.#record.removed === true;
      const { skipped } = this.#record;
      const starting = isEnding ? [] : [...this.#resumeWaiting(), ...this.#claimDue()];
      const isNeeded = endings.length > 0 || this.#attempts.size > 0;
      const conflict = this.#record === saved ? undefined : await this.#save(isNeeded);
      if (conflict !== undefined) {
        saved = this.#adopt(conflict);
        continue;
      }
      for (const ending of endings) unrecorded.delete(ending);
      if (this.#record !== saved) {
        saved = this.#record;
        if (saved.skipped !== skipped) this.#warnOfSkip(saved.skipped!);
        for (const run of starting) this.#launch(run);
        continue;
      }
      started();
      if (isEnding && this.#attempts.size === 0) return;
      const view = this.#job.view();
      const { due, nextAt = Infinity } = plan(this.#record, view);
      const untilNextMs = due !== undefined && this.#hasCapacity() ? 0 : nextAt - view.now;
      // Keeping the lock between frequent runs saves every instance two writes per run. Keeping it longer than its TTL
      // would only let a crash or a slow clock of this instance delay the next run.
      if (this.#record.running.length === 0 && untilNextMs > this.#lease.ttlMs) return;
      const now = dispatcher.options.clock.now();
      const untilRetriesMs = [...this.#retryAt.values()].map((at) => at - now).filter((ms) => ms > 0);
      this.#wake = new LinkedController(this.#lease.signal, stopping.aborted ? undefined : stopping);
      const waitMs = isEnding ? maxWaitMs : Math.min(maxWaitMs, untilNextMs, ...untilRetriesMs);
      await dispatcher.pause(waitMs, this.#wake.signal);
      this.#wake.unlink();
    }
  }

  /** Continues from a record that someone else wrote. Returns the record that needs no saving. */
  #adopt({ stored, record }: Loaded): CronRecord | undefined {
    const view = this.#job.view();
    this.#record = record ?? newRecord(view);
    if (this.#record.removed === true && !this.#job.isRemoved) {
      const { pattern, timezone, since, nextAt } = newRecord(view);
      this.#record = { ...this.#record, pattern, timezone, since, nextAt, removed: undefined };
    }
    for (const ending of this.#job.unrecorded) this.#finish(ending);
    if (this.#record.removed === true) return record;
    for (const run of this.#record.running) {
      if (run.state !== 'waiting' && !this.#attempts.has(run.scheduledAt)) this.#takeOver(run);
    }
    return stored;
  }

  /** Giving up would run a finished job again, so a full cluster is retried if `isNeeded`. */
  async #save(isNeeded: boolean): Promise<Loaded | undefined> {
    const { store, dispatcher } = this.#setup;
    for (let attempt = 1; ; attempt++) {
      try {
        return await store.save(this.#lease, this.#record);
      } catch (error) {
        if (this.#lease.endReason !== undefined) throw this.#lease.endReason;
        if (!isNeeded || !isFull(error) || !this.#isHeld()) throw error;
        if (attempt === 1) this.#job.report('cannot record a run; retrying', error);
      }
      await dispatcher.pause(attemptMsFor(this.#lease.ttlMs), this.#holding.signal);
    }
  }

  #isHeld(): boolean {
    return this.#lease.isHeld() && !this.#holding.signal.aborted;
  }

  #hasCapacity(): boolean {
    return this.#record.running.length < (this.#job.settings.overlap ? maxOverlapping : 1);
  }

  /** Handles an attempt that an earlier holder started, and whose end it did not record. */
  #takeOver(run: CronRun): void {
    const crashes = run.crashes + (run.state === 'stopping' ? 0 : 1);
    const interruptions = run.attempt - run.failures;
    const isRetried =
      this.#job.settings.ifInterrupted === 'retry' && crashes < maxCrashes && interruptions < maxInterruptions;
    this.#log(run, { outcome: 'interrupted' });
    this.#replace(run, isRetried ? { ...run, state: 'waiting', crashes } : undefined);
    if (isRetried) return;
    const message = `attempt ${run.attempt} of the run at ${timeOf(run)} was interrupted on ${run.owner}`;
    this.#job.report('abandoned a run', new LeaseLostError(message));
  }

  /** Does nothing if the attempt is already recorded, or was taken over. */
  #finish(ending: Ending): void {
    const { durationMs, thrown } = ending;
    const { scheduledAt } = ending.run;
    const run = this.#record.running.find((one) => one.state !== 'waiting' && isSameAttempt(one, ending.run));
    if (run === undefined) return;
    if (thrown === undefined) {
      this.#log(run, { outcome: 'completed', durationMs });
      return this.#replace(run, undefined);
    }
    const isRetried = run.failures < this.#job.settings.retries;
    const delayMs = Math.min(backoffMs.min * 2 ** run.failures, backoffMs.max);
    this.#log(run, { outcome: 'failed', durationMs, error: errorText(thrown.error) });
    this.#replace(run, isRetried ? { ...run, state: 'waiting', failures: run.failures + 1 } : undefined);
    if (isRetried) this.#retryAt.set(scheduledAt, this.#setup.dispatcher.options.clock.now() + delayMs);
    if (ending.isReported === true) return;
    ending.isReported = true;
    const next = isRetried ? `retrying in ${delayMs} ms` : 'giving up';
    this.#job.report(`failed (run at ${timeOf(run)}, attempt ${run.attempt}, ${next})`, thrown.error);
  }

  /** Tells the next holder that these attempts did not crash their instance. It is too late once they are aborted. */
  #markStopping(): void {
    for (const run of this.#record.running)
      if (run.state === 'running') this.#replace(run, { ...run, state: 'stopping' });
  }

  #resumeWaiting(): CronRun[] {
    const { owner, dispatcher } = this.#setup;
    const { overlap } = this.#job.settings;
    const resumed: CronRun[] = [];
    for (const run of this.#record.running) {
      // An instance with `overlap` may have left several runs.
      if (!overlap && this.#record.running.some(({ state }) => state !== 'waiting')) break;
      const retryAt = this.#retryAt.get(run.scheduledAt) ?? -Infinity;
      if (run.state !== 'waiting' || retryAt > dispatcher.options.clock.now()) continue;
      this.#retryAt.delete(run.scheduledAt);
      const startedAt = this.#job.view().now;
      const next: CronRun = { ...run, state: 'running', attempt: run.attempt + 1, owner, startedAt };
      this.#replace(run, next);
      resumed.push(next);
    }
    return resumed;
  }

  #claimDue(): CronRun[] {
    if (!this.#hasCapacity()) return [];
    const record = this.#record;
    const view = this.#job.view();
    const { schedule, now } = view;
    const { due, skippedFrom, nextAt } = plan(record, view);
    if (!this.#job.isOutdated(record, now) && due === undefined) return [];
    const { pattern, timezone } = schedule;
    // The record's next time is the first one that no instance has dealt with, unless it belongs to another pattern.
    const missed = Math.min(record.nextAt ?? Infinity, (hasSchedule(record, schedule) ? due : skippedFrom) ?? Infinity);
    const skipped = missed < (due ?? now) ? ([missed, due ?? now] as const) : record.skipped;
    this.#record = { ...record, pattern, timezone, since: patternStart(record, view), nextAt, skipped };
    if (due === undefined) return [];
    const start = { scheduledAt: due, attempt: 1, owner: this.#setup.owner, startedAt: now, skippedFrom };
    const run: CronRun = { ...start, state: 'running', failures: 0, crashes: 0 };
    this.#record = {
      ...this.#record,
      claimed: claim(record.claimed, due, schedule),
      running: [...record.running, run],
    };
    return [run];
  }

  #launch(run: CronRun): void {
    if (!this.#isHeld()) return;
    this.#warnOfRepeat(run);
    const attempt = this.#attempt(run).then((ending) => {
      this.#attempts.delete(run.scheduledAt);
      if (ending !== undefined) this.#job.unrecorded.add(ending);
      this.#wake?.abort(undefined);
    });
    this.#attempts.set(run.scheduledAt, attempt);
  }

  #warnOfSkip([from, until]: readonly [number, number]): void {
    const cause = 'no instance could start them in time, or an earlier run was still in progress';
    this.#job.warn('job_skipped', `skipped its runs from ${timeText(from)} until before ${timeText(until)}: ${cause}`);
  }

  /** The retry of an attempt that threw was announced with its error. */
  #warnOfRepeat(run: CronRun): void {
    const previous = this.#record.recent.findLast(({ scheduledAt }) => scheduledAt === run.scheduledAt);
    if (run.attempt === run.failures + 1 || previous?.outcome === 'failed') return;
    const cause = `attempt ${run.attempt - 1} was interrupted${previous === undefined ? '' : ` on ${previous.owner}`}`;
    this.#job.warn('job_repeated', `repeats the run at ${timeOf(run)}: ${cause}`);
  }

  /** Resolves with undefined if the attempt was interrupted. */
  async #attempt(run: CronRun): Promise<Ending | undefined> {
    const { scheduledAt, attempt } = run;
    const { job } = this.#job.settings;
    const { clock } = this.#setup.dispatcher.options;
    // Each attempt has its own signal, so that whatever a failed attempt has started is stopped before the next one.
    const running = new LinkedController(this.#holding.signal);
    const { signal } = running;
    const isHeld = (): boolean => this.#lease.isHeld() && !signal.aborted;
    const startedAt = clock.now();
    const watch = new JobWatch({ signal, token: this.#lease.id, isHeld, scheduledAt: new Date(scheduledAt), attempt });
    let thrown: Ending['thrown'];
    try {
      await job(watch.context);
    } catch (error) {
      thrown = { error };
    }
    const { isInterrupted } = watch;
    // Aborts the signal if the job blocked the event loop until the lease ended.
    this.#lease.isHeld();
    if (thrown !== undefined) running.abort(new AbortedError('the job failed', { cause: thrown.error }));
    running.unlink();
    return isInterrupted ? undefined : { run, durationMs: Math.round(clock.now() - startedAt), thrown };
  }

  #replace(run: CronRun, next: CronRun | undefined): void {
    const running = this.#record.running.flatMap((one) => (one === run ? (next ?? []) : one));
    this.#record = { ...this.#record, running };
  }

  #log(run: CronRun, end: Pick<CronAttempt, 'outcome' | 'durationMs' | 'error'>): void {
    const { scheduledAt, attempt, owner, startedAt, skippedFrom } = run;
    const { recent, totals } = this.#record;
    this.#record = {
      ...this.#record,
      recent: [...recent, { scheduledAt, attempt, owner, startedAt, skippedFrom, ...end }].slice(-maxRecent),
      totals: { ...totals, [end.outcome]: totals[end.outcome] + 1 },
    };
  }
}

/** A new or healed cluster can reuse an attempt's number, so its owner and start time count too. */
function isSameAttempt(one: CronRun, other: CronRun): boolean {
  return (['scheduledAt', 'attempt', 'owner', 'startedAt'] as const).every((field) => one[field] === other[field]);
}

function timeOf({ scheduledAt }: CronRun): string {
  return timeText(scheduledAt);
}
