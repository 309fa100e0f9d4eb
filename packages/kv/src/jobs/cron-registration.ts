import type { JobContext, LogIndex } from '@raft/core';
import { captureContext, type InContext } from '@raft/core/internal';
import type { Dispatcher } from '@raft/service/internal';
import type { LockRequest } from '../client/locks/lock-queue.js';
import { errorReporter } from '../client/report-errors.js';
import type { Due } from '../due-queue.js';
import type { KeyValueResponse } from '../wire/response.js';
import { hasSchedule, lateMs, plan, restore, type Schedule, type Viewpoint } from './plan.js';
import { type CronAttempt, type CronRecord, type CronRun, errorText, wallNow } from './records.js';

export type ClientSettings = Dispatcher<KeyValueResponse>['options'];

/** The validated arguments of `cron`. */
export interface CronSettings {
  readonly name: string;
  readonly schedule: Schedule;
  readonly job: (context: JobContext & { readonly scheduledAt: Date; readonly attempt: number }) => unknown;
  readonly request: LockRequest;
  readonly ifInterrupted: 'retry' | 'skip';
  readonly retries: number;
  readonly runTimeoutMs: number | undefined;
  readonly overlap: boolean;
  readonly catchUp: boolean;
  readonly onError: ((error: unknown) => void) | undefined;
}

/** An attempt that has completed or failed. */
export interface Finished {
  readonly run: CronRun;
  readonly end: Pick<CronAttempt, 'outcome' | 'durationMs' | 'error'>;
  readonly isRetried: boolean;
  /** Whether the result may be recorded under a later lock. */
  readonly survivesLoss: boolean;
}

export function timeText(time: number): string {
  return new Date(time).toISOString();
}

const none: readonly never[] = [];

/** One instance's state for one cron job. Keep it small: it stays in memory for every idle job. */
export class Registration implements Due {
  readonly settings: CronSettings;
  readonly inContext: InContext = captureContext();
  /** Results that are not saved yet. They outlive a lost lock, so this instance does not rerun a finished attempt. */
  unrecorded: readonly Finished[] = none;
  /** The revision at which this instance last read or wrote the record. Earlier changes are ignored. */
  revision: LogIndex = 0;
  /** The revision of this instance's latest write, as long as nobody else has written since. Otherwise 0. */
  savedRevision: LogIndex = 0;
  /** The latest change to the record that the watch has delivered since a holder loaded it. */
  changedAt: LogIndex = 0;
  /** Whether the job's marker says that an instance is working on it. */
  isLocked = false;
  /** Whether this instance has seen the job active. Until then, a removal predates the registration and is undone. */
  isConfirmed = false;
  /** Whether this registration's `remove` has succeeded. It no longer watches the record, so `isRemoved` can lag. */
  isRemovedHere = false;
  /** Consecutive failures to schedule the job. */
  failures = 0;
  dueAt = 0;
  position = -1;
  readonly #client: ClientSettings;
  #registeredAt: number;
  /** The latest record, without its past attempts. */
  #known: CronRecord | undefined;
  /** Whether the stored record is missing or lacks something that this instance remembers. */
  #needsRepair = false;
  /** Whether the record has had this instance's pattern. Two patterns must not keep replacing each other. */
  #isAnnounced = false;

  constructor(settings: CronSettings, client: ClientSettings) {
    this.settings = settings;
    this.#client = client;
    this.#registeredAt = wallNow(client);
  }

  get isUnknown(): boolean {
    return this.#known === undefined;
  }

  get isRemoved(): boolean {
    return this.isConfirmed && this.#known?.removed === true;
  }

  view(): Viewpoint {
    const now = wallNow(this.#client);
    // The clock may have been ahead when the job was registered.
    this.#registeredAt = Math.min(this.#registeredAt, now);
    const { schedule, catchUp } = this.settings;
    return { schedule, catchUp, now, registeredAt: this.#registeredAt };
  }

  /** Remembers a committed record. Returns the record, with any state restored that the cluster has since lost. */
  see(stored: CronRecord | undefined): CronRecord | undefined {
    const before = this.#known;
    const wasRemoved = this.isRemoved;
    const record = before === undefined ? stored : restore(stored, before);
    this.#needsRepair = record !== stored;
    if (record === undefined) return undefined;
    this.#known = { ...record, recent: none };
    this.isConfirmed ||= record.removed !== true;
    this.#isAnnounced ||= hasSchedule(record, this.settings.schedule);
    if (this.isRemoved && !wasRemoved) {
      /**
       * @event job_removed Someone [retired the cron job](docs/coordination/locks.md#deploys), so it does not run
       * until an instance registers it again.
       */
      this.warn('job_removed', 'was removed, so it does not run until an instance registers it again');
    } else if (wasRemoved && !this.isRemoved) {
      // Do not catch up on times that passed while the job was removed.
      this.#registeredAt = wallNow(this.#client);
    } else if (before !== undefined && !this.isRemoved) {
      this.#warnIfOvertaken(before, record);
    }
    return record;
  }

  /**
   * Warns if an instance with a different pattern has skipped one of our times. Its claim covers all earlier times, and
   * it does not know our pattern, so it cannot log the skip.
   */
  #warnIfOvertaken(before: CronRecord, after: CronRecord): void {
    if (hasSchedule(after, this.settings.schedule)) return;
    const view = this.view();
    const { due } = plan(before, view);
    if (due === undefined || plan(after, view).due !== undefined) return;
    if ([...after.running, ...after.recent].some(({ scheduledAt }) => scheduledAt === due)) return;
    this.warn('job_skipped', `skipped the run at ${timeText(due)}: another instance ran a later time of its pattern`);
  }

  /** Whether the record shows operators the wrong pattern or next time. */
  isOutdated({ nextAt = Infinity }: CronRecord, now: number): boolean {
    // If a time of another pattern has just become due, give the instances with that pattern `lateMs` to run it.
    return nextAt < now - lateMs || (!this.#isAnnounced && nextAt > now);
  }

  /** When this instance should take the job's lock, if the record does not change. Infinity if only a change matters. */
  workAt(): number {
    const record = this.#known;
    if (this.isLocked || this.isRemoved) return Infinity;
    const view = this.view();
    if (record === undefined || !this.isConfirmed || this.#needsRepair || record.running.length > 0) return view.now;
    const { due, nextAt = Infinity } = plan(record, view);
    if (due !== undefined || this.isOutdated(record, view.now)) return view.now;
    return Math.min(nextAt, (record.nextAt ?? Infinity) + lateMs + 1);
  }

  report(what: string, error: unknown): void {
    const { name, onError } = this.settings;
    /** @event job_failed A job threw or timed out, or its run could not be recorded and may repeat. */
    this.inContext(() =>
      errorReporter(onError, this.#client.logger, `cron job "${name}" ${what}`, 'job_failed')(error),
    );
  }

  warnUnrecorded(error: unknown): void {
    this.warn('job_failed', `could not record a finished run, which may run again: ${errorText(error)}`);
  }

  warn(event: string, what: string): void {
    this.#client.logger('warn', `cron job "${this.settings.name}" ${what}`, { event });
  }
}
