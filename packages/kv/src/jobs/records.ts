// The records of cron jobs and of `once`, stored as JSON in ordinary keys. Times are milliseconds since the epoch, on
// the clock of the instance that wrote them.
import type { Clock } from '@raft/core';
import { attempt, describeThrown, forLog, isError, isInstance } from '@raft/core/internal';

/** Precedes a cron job's name in its lock and in its key. */
export const cronPrefix = '__cron/';

/** The prefix of the key that exists while an instance works on a job. Must be as long as {@link cronPrefix}. */
export const markerPrefix = '__cron:';

/** How long the record of a removed cron job is kept. */
export const removedTtlMs: number = 7 * 24 * 3_600_000;

/** Precedes a name in the lock and the key of `once`. Changing it would run every remembered job again. */
export const oncePrefix = '__once/';

/** The key suffix for a failed `once` run that may be retried. Without it, the key would mark the job as done. */
export const failedSuffix = '\0failed';

/** The most unfinished runs that a cron job can have. */
export const maxRuns = 100;

export function wallNow({ clock }: { readonly clock: Clock }): number {
  return Math.floor(clock.wallNow?.() ?? clock.now());
}

export type RunOutcome = 'completed' | 'failed' | 'interrupted';

/** An attempt that has ended. */
export interface CronAttempt {
  readonly scheduledAt: number;
  /** Starts at 1 for each scheduled time. */
  readonly attempt: number;
  readonly owner: string;
  readonly startedAt: number;
  /** Unknown if the attempt was interrupted. */
  readonly durationMs?: number | undefined;
  readonly outcome: RunOutcome;
  readonly error?: string | undefined;
  /** The scheduled times from this one up to, but not including, `scheduledAt` were skipped. */
  readonly skippedFrom?: number | undefined;
}

/** A run that is not finished, with its latest attempt. After `runNow`, `attempt` is 0 until the run starts. */
export interface CronRun extends Omit<CronAttempt, 'durationMs' | 'outcome' | 'error'> {
  /** `stopping`: it is running on an instance that is shutting down. `waiting`: the next attempt has not started. */
  readonly state: 'running' | 'stopping' | 'waiting';
  /** The number of attempts that threw or timed out. */
  readonly failures: number;
  /** The number of attempts that were interrupted other than by a shutdown. */
  readonly crashes: number;
}

/** The first and last of a series of scheduled times that have been started or skipped. */
export type Span = readonly [from: number, to: number];

export interface CronRecord {
  readonly pattern: string;
  readonly timezone: string;
  /** When the pattern took effect. The job does not catch up on earlier times. */
  readonly since: number;
  /** In ascending order. */
  readonly claimed: readonly Span[];
  /** The next scheduled time, unless the pattern has none. The job is overdue while this is in the past. */
  readonly nextAt?: number | undefined;
  readonly running: readonly CronRun[];
  /** The latest attempts, oldest first. */
  readonly recent: readonly CronAttempt[];
  /** All attempts since the record was created, by outcome. */
  readonly totals: Readonly<Record<RunOutcome, number>>;
  /** The latest skip: the scheduled times from the first number up to, but not including, the second did not run. */
  readonly skipped?: readonly [from: number, until: number] | undefined;
  /** No run starts, and listings leave the job out, until an instance registers it again. */
  readonly removed?: true | undefined;
}

/** Only `outcome` is known for a run that an older client recorded. */
export interface OnceRecord {
  /** `started`: a run with `ifInterrupted: 'skip'` that is in progress or was interrupted. */
  readonly outcome: 'started' | 'completed' | 'failed';
  readonly owner?: string | undefined;
  readonly startedAt?: number | undefined;
  readonly durationMs?: number | undefined;
  readonly error?: string | undefined;
}

export const maxErrorLength = 200;

/** Describes anything that a job can throw, in a bounded length. */
export function errorText(thrown: unknown): string {
  const error = forLog(thrown);
  try {
    if (!isError(error)) return describeThrown(error).slice(0, maxErrorLength);
    // A failed `fetch` or database connection names its reason only in a nested error.
    const nested: unknown = isInstance(error, AggregateError) ? error.errors[0] : error.cause;
    const [text, reason] = [String(error), nested === undefined ? '' : describeThrown(nested)];
    return (text.includes(reason) ? text : `${text}: ${reason}`).slice(0, maxErrorLength);
  } catch {
    return Object.prototype.toString.call(error);
  }
}

export function encodeRecord(record: CronRecord | OnceRecord): Uint8Array {
  return new TextEncoder().encode(JSON.stringify(record));
}

/** Returns undefined if the value is not a valid record. Any client can write to these keys. */
export function decodeCronRecord(value: Uint8Array): CronRecord | undefined {
  const record = parse(new TextDecoder().decode(value));
  return isCronRecord(record) ? (record as CronRecord) : undefined;
}

/** Returns undefined if the value is not a valid record. */
export function decodeOnceRecord(value: Uint8Array): OnceRecord | undefined {
  const text = new TextDecoder().decode(value);
  if (text === 'done') return { outcome: 'completed' };
  if (text === 'started') return { outcome: 'started' };
  const record = parse(text);
  return isOnceRecord(record) ? (record as OnceRecord) : undefined;
}

const parse = (text: string): unknown => attempt(() => JSON.parse(text));

type Check = (value: unknown) => boolean;

const isText: Check = (value) => typeof value === 'string';
/** The limit is the range of `Date`, because many of these numbers are timestamps. */
const isNumber: Check = (value) => typeof value === 'number' && Math.abs(value) <= 8.64e15;

function optional(check: Check): Check {
  return (value) => value === undefined || check(value);
}

function oneOf(...values: unknown[]): Check {
  return (value) => values.includes(value);
}

function listOf(check: Check): Check {
  return (value) => Array.isArray(value) && value.every(check);
}

function shape(fields: Record<string, Check>): Check {
  return (value) =>
    typeof value === 'object' &&
    value !== null &&
    Object.entries(fields).every(([name, check]) => check((value as Record<string, unknown>)[name]));
}

const start = {
  scheduledAt: isNumber,
  attempt: isNumber,
  owner: isText,
  startedAt: isNumber,
  skippedFrom: optional(isNumber),
};
const isPair: Check = (value) => Array.isArray(value) && value.length === 2 && value.every(isNumber);
const end = { durationMs: optional(isNumber), error: optional(isText) };

const isCronRecord = shape({
  pattern: isText,
  timezone: isText,
  since: isNumber,
  claimed: listOf(isPair),
  nextAt: optional(isNumber),
  running: listOf(
    shape({ ...start, state: oneOf('running', 'stopping', 'waiting'), failures: isNumber, crashes: isNumber }),
  ),
  recent: listOf(shape({ ...start, ...end, outcome: oneOf('completed', 'failed', 'interrupted') })),
  totals: shape({ completed: isNumber, failed: isNumber, interrupted: isNumber }),
  skipped: optional(isPair),
  removed: optional(oneOf(true)),
});

const isOnceRecord = shape({
  ...end,
  outcome: oneOf('started', 'completed', 'failed'),
  owner: optional(isText),
  startedAt: optional(isNumber),
});
