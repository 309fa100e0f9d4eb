import type { CronRecord, CronRun } from './records.js';

/** Longer than it takes another instance to replace one that has crashed, with the default TTL. */
const idleGraceMs = 15_000;
/** A run in progress holds back the next one, which is normal for a while. */
const busyGraceMs = 60_000;

/** Whether the job's next run should have started by `now`, in milliseconds since the epoch. */
export function isOverdue({ nextAt, running }: CronRecord, now: number): boolean {
  const isBusy = running.some(({ state }) => state !== 'waiting');
  return nextAt !== undefined && now - nextAt > (isBusy ? busyGraceMs : idleGraceMs);
}

/** Whether the job has failed and not completed since. An interruption, as by a deploy, changes nothing. */
export function isFailing({ recent }: CronRecord): boolean {
  return recent.findLast(({ outcome }) => outcome !== 'interrupted')?.outcome === 'failed';
}

/** Whether a run ended without completing and will not be retried, and the job has not completed since. */
export function isAbandoned({ recent, running }: CronRecord): boolean {
  return recent
    .slice(recent.findLastIndex(({ outcome }) => outcome === 'completed') + 1)
    .some(({ scheduledAt }) => !running.some((run) => run.scheduledAt === scheduledAt));
}

/** Whether a run was requested outside the schedule, and no instance has started it yet. */
export function isRequested({ state, attempt }: CronRun): boolean {
  return state === 'waiting' && attempt === 0;
}
