import { LeaseLostError } from '../errors.js';
import { type Finished, type Registration, timeText } from './cron-registration.js';
import { claim, hasSchedule, newRecord, patternStart, plan } from './plan.js';
import { type CronAttempt, type CronRecord, type CronRun, maxRuns } from './records.js';

const maxRecent = 20;
/** The job itself may be what crashes its instances, so a run is abandoned after this many crashes. */
const maxCrashes = 5;
/** Includes shutdowns. A rolling restart can interrupt a long run once per instance. */
const maxInterruptions = 100;
/** A new job's first run may wait this long for the cluster to form without a warning about the times before it. */
const firstStartMs = 300_000;

export function hasCapacity({ running }: CronRecord, job: Registration): boolean {
  return running.length < (job.settings.overlap ? maxRuns : 1);
}

/** The next version of a job's record. Nothing is started or logged until the holder has saved it. */
export class CronDraft {
  record: CronRecord;
  readonly finished: readonly Finished[];
  readonly starting: CronRun[] = [];
  readonly notices: (() => void)[] = [];
  readonly #job: Registration;
  readonly #owner: string;

  constructor(job: Registration, owner: string, record: CronRecord = newRecord(job.view())) {
    this.#job = job;
    this.#owner = owner;
    this.record = record;
    if (record.removed === true && !job.isRemoved) {
      // The job was registered again after its removal.
      const { pattern, timezone, since, nextAt } = newRecord(job.view());
      this.record = { ...record, pattern, timezone, since, nextAt, removed: undefined };
      this.#cancelAttempted();
    }
    this.finished = job.unrecorded;
    for (const one of this.finished) this.#finish(one);
  }

  /** Drops the runs from before a removal. A run without an attempt was requested by the new registration. */
  #cancelAttempted(): void {
    for (const run of this.record.running) {
      if (run.state !== 'waiting') this.#log(run, { outcome: 'interrupted' });
      if (run.attempt > 0) this.#replace(run, undefined);
    }
  }

  /** Does nothing if the attempt is already recorded, or was taken over. */
  #finish({ run: attempted, end, isRetried }: Finished): void {
    const run = this.record.running.find((one) => one.state !== 'waiting' && isSameAttempt(one, attempted));
    if (run === undefined) return;
    this.#log(run, end);
    const isWaiting = isRetried && this.record.removed !== true;
    this.#replace(run, isWaiting ? { ...run, state: 'waiting', failures: run.failures + 1 } : undefined);
  }

  /** Handles the attempts that an earlier holder started, and whose end it did not record. */
  takeOver(isOrphan: (run: CronRun) => boolean): void {
    for (const run of this.record.running) if (run.state !== 'waiting' && isOrphan(run)) this.#interrupt(run);
  }

  #interrupt(run: CronRun): void {
    const crashes = run.crashes + (run.state === 'stopping' ? 0 : 1);
    const interruptions = run.attempt - run.failures;
    const isRetried =
      this.#job.settings.ifInterrupted === 'retry' && crashes < maxCrashes && interruptions < maxInterruptions;
    this.#log(run, { outcome: 'interrupted' });
    this.#replace(run, isRetried ? { ...run, state: 'waiting', crashes } : undefined);
    const [time, cause] = [timeText(run.scheduledAt), explainInterruption(run, this.#job)];
    this.notices.push(() => {
      /**
       * @event job_repeated An interrupted cron run [started
       * again](docs/operations/troubleshooting.md#a-job-ran-twice-or-not-at-all).
       */
      if (isRetried) this.#job.warn('job_repeated', `repeats the run at ${time}: ${cause}`);
      else this.#job.report('abandoned a run', new LeaseLostError(`the run at ${time} was abandoned: ${cause}`));
    });
  }

  /** Tells the next holder that a shutdown, not a crash, interrupted these attempts. Call it before they abort. */
  markStopping(): void {
    for (const run of this.record.running)
      if (run.state === 'running') this.#replace(run, { ...run, state: 'stopping' });
  }

  resumeWaiting(isDue: (run: CronRun) => boolean): void {
    for (const run of this.record.running) {
      if (!this.#job.settings.overlap && this.record.running.some(({ state }) => state !== 'waiting')) return;
      if (run.state !== 'waiting' || !isDue(run)) continue;
      const startedAt = this.#job.view().now;
      const next: CronRun = { ...run, state: 'running', attempt: run.attempt + 1, owner: this.#owner, startedAt };
      this.#replace(run, next);
      this.starting.push(next);
    }
  }

  claimDue(): void {
    const { record } = this;
    if (!hasCapacity(record, this.#job)) return;
    const view = this.#job.view();
    const { schedule, now } = view;
    const { due, skippedFrom, nextAt } = plan(record, view);
    if (!this.#job.isOutdated(record, now) && due === undefined) return;
    const { pattern, timezone } = schedule;
    this.record = { ...record, pattern, timezone, since: patternStart(record, view), nextAt };
    // The record's next time is the first one that no instance has dealt with, unless it belongs to another pattern.
    const missed = Math.min(record.nextAt ?? Infinity, (hasSchedule(record, schedule) ? due : skippedFrom) ?? Infinity);
    const isFirstStart = due !== undefined && record.claimed.length === 0 && now - record.since < firstStartMs;
    if (missed < (due ?? now) && !isFirstStart) this.#skip(missed, due ?? now);
    if (due === undefined) return;
    const start = { scheduledAt: due, attempt: 1, owner: this.#owner, startedAt: now, skippedFrom };
    const run: CronRun = { ...start, state: 'running', failures: 0, crashes: 0 };
    this.record = { ...this.record, claimed: claim(record.claimed, due, schedule), running: [...record.running, run] };
    this.starting.push(run);
  }

  #skip(from: number, until: number): void {
    this.record = { ...this.record, skipped: [from, until] };
    const cause = 'no instance could start them in time, or an earlier run was still in progress';
    const message = `skipped its runs from ${timeText(from)} until before ${timeText(until)}: ${cause}`;
    /**
     * @event job_skipped No instance could start a cron run in time, or the previous run was still in progress. Shorten
     * the job, or set `overlap`. `another instance ran a later time` means that one name has two patterns, because of a
     * deploy or `job_duplicate`.
     */
    this.notices.push(() => this.#job.warn('job_skipped', message));
  }

  #replace(run: CronRun, next: CronRun | undefined): void {
    this.record = { ...this.record, running: this.record.running.flatMap((one) => (one === run ? (next ?? []) : one)) };
  }

  #log(run: CronRun, end: Pick<CronAttempt, 'outcome' | 'durationMs' | 'error'>): void {
    const { scheduledAt, attempt, owner, startedAt, skippedFrom } = run;
    const { recent, totals } = this.record;
    this.record = {
      ...this.record,
      recent: [...recent, { scheduledAt, attempt, owner, startedAt, skippedFrom, ...end }].slice(-maxRecent),
      totals: { ...totals, [end.outcome]: totals[end.outcome] + 1 },
    };
  }
}

/** The record does not tell a crash from a lost lock, because neither leaves the holder a way to write. */
function explainInterruption({ attempt, owner, state }: CronRun, { settings }: Registration): string {
  const what = `attempt ${attempt} was interrupted on ${owner}`;
  if (state === 'stopping') return `${what}, which was stopping; raise closeGraceMs to let a run finish`;
  return (
    `${what}, which crashed or lost the lock; losing the lock can interrupt a job that takes signal or token, even if it returns; ` +
    `if the job blocks the event loop, raise ttlMs (now ${settings.request.ttlMs}) or set thread: true in joinCluster`
  );
}

/** A new or healed cluster can reuse an attempt's number, so its owner and start time count too. */
function isSameAttempt(one: CronRun, other: CronRun): boolean {
  return (['scheduledAt', 'attempt', 'owner', 'startedAt'] as const).every((field) => one[field] === other[field]);
}
