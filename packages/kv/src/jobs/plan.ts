// Decides which scheduled time of a cron job is due. These functions are pure.
import type { CronRecord, Span } from './records.js';

export interface Schedule {
  readonly pattern: string;
  readonly timezone: string;
  /** Returns the first scheduled time after `time`, if there is one. Scheduled times are whole seconds. */
  next(time: number): number | undefined;
}

/** The inputs to planning that are local to one instance. */
export interface Viewpoint {
  readonly schedule: Schedule;
  readonly catchUp: boolean;
  readonly now: number;
  /** When this instance registered the job. */
  readonly registeredAt: number;
}

export interface Plan {
  /** The time to run now. It has never been claimed. */
  readonly due?: number | undefined;
  readonly skippedFrom?: number | undefined;
  /** The first scheduled time that is still to come. */
  readonly nextAt: number | undefined;
}

/**
 * Clocks that differ by less than this share one sequence of runs. A claim that is further in the future came from a
 * wrong clock. Waiting for it could stop the job for years, so the unclaimed times before it still run.
 */
export const maxSkewMs = 60_000;

/** A run that cannot start within this time is missed. */
export const lateMs = 5000;

const maxSpans = 8;

export function newRecord({ schedule, registeredAt: since }: Viewpoint): CronRecord {
  const { pattern, timezone } = schedule;
  const totals = { completed: 0, failed: 0, interrupted: 0 };
  return { pattern, timezone, since, claimed: [], nextAt: schedule.next(since), running: [], recent: [], totals };
}

export function hasSchedule(record: CronRecord, { pattern, timezone }: Schedule): boolean {
  return record.pattern === pattern && record.timezone === timezone;
}

/** The time after which this instance's pattern applies. A new job or pattern does not catch up on earlier times. */
export function patternStart(record: CronRecord, { schedule, registeredAt }: Viewpoint): number {
  return hasSchedule(record, schedule) ? Math.min(record.since, registeredAt) : registeredAt;
}

export function plan(record: CronRecord, view: Viewpoint): Plan {
  const { schedule, now } = view;
  const ends = record.claimed.filter(([from]) => from <= now + maxSkewMs).map(([, to]) => to);
  const first = schedule.next(Math.max(patternStart(record, view), ...ends));
  if (first === undefined || first > now) return { nextAt: first };
  const due = latest(schedule, first, now);
  const nextAt = schedule.next(due);
  if (!view.catchUp && (now - due > lateMs || due < view.registeredAt)) return { nextAt };
  return { due, skippedFrom: first < due ? first : undefined, nextAt };
}

/** Finds the last scheduled time up to `now` by bisection, because a long downtime can miss millions of them. */
function latest(schedule: Schedule, first: number, now: number): number {
  let found = first;
  for (let end = now, probe = first; end - found >= 1000; probe = Math.floor((found + end) / 2)) {
    const next = schedule.next(probe);
    if (next !== undefined && next <= now) found = next;
    else end = probe;
  }
  return found;
}

/** Adds a time to the claimed spans. A long jump leaves a gap, in case it was made by a wrong clock. */
export function claim(claimed: readonly Span[], time: number, schedule: Schedule): Span[] {
  const spans = [...claimed];
  const at = spans.findLastIndex(([, to]) => to < time);
  const before = spans[at];
  if (before !== undefined && time - (schedule.next(before[1]) ?? time) <= maxSkewMs) spans[at] = [before[0], time];
  else spans.splice(at + 1, 0, [time, time]);
  return limited(spans, time);
}

function limited(spans: Span[], time: number): Span[] {
  if (spans.length <= maxSpans) return spans;
  // Close the gap that is least likely to contain the true time: the one that is shortest for its age.
  const weights = spans.slice(1).map(([from], index) => (from - spans[index]![1]) / (Math.abs(time - from) + 1));
  const least = weights.indexOf(Math.min(...weights));
  return limited(spans.toSpliced(least, 2, [spans[least]![0], spans[least + 1]![1]]), time);
}

function covers(claimed: readonly Span[], from: number, to: number = from): boolean {
  return claimed.some((span) => span[0] <= from && to <= span[1]);
}

function hasFinished({ claimed, running }: CronRecord, time: number): boolean {
  return covers(claimed, time) && !running.some(({ scheduledAt }) => scheduledAt === time);
}

/**
 * Adds what an instance remembers to a record that was deleted, or went back to an earlier state with its cluster. A
 * claimed time stays claimed and a finished run stays finished, so the order of the two records does not matter.
 * Returns `stored` itself if it lacks nothing.
 *
 * An instance that was restarted or cut off does not remember the latest runs, so it can repeat one after such a loss.
 */
export function restore(stored: CronRecord | undefined, known: CronRecord): CronRecord {
  if (stored === undefined) return { ...known, totals: { completed: 0, failed: 0, interrupted: 0 } };
  const lost = known.claimed.filter(([from, to]) => !covers(stored.claimed, from, to));
  const unfinished = stored.running.filter(({ scheduledAt }) => !hasFinished(known, scheduledAt));
  if (lost.length === 0 && unfinished.length === stored.running.length) return stored;
  const spans: Span[] = [];
  for (const [from, to] of [...stored.claimed, ...lost].toSorted((a, b) => a[0] - b[0])) {
    const last = spans.at(-1);
    if (last !== undefined && from <= last[1]) spans[spans.length - 1] = [last[0], Math.max(last[1], to)];
    else spans.push([from, to]);
  }
  const forgotten = known.running.filter(({ scheduledAt }) => !covers(stored.claimed, scheduledAt));
  return {
    ...stored,
    claimed: limited(spans, spans.at(-1)![1]),
    running: [...unfinished, ...forgotten],
    nextAt: stored.nextAt !== undefined && covers(spans, stored.nextAt) ? known.nextAt : stored.nextAt,
  };
}
