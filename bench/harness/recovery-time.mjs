// Decides from a record of calls when a kind of work has recovered.

/** @typedef {Omit<import('../workers/steady-work.mjs').Sample, 'work'>} Call */

/**
 * Returns the time from which calls succeed, and keep succeeding within `slowMs`, up to the end of the observation.
 * That is -Infinity if no call failed or was slow, and Infinity if they have not recovered.
 * @param {Call[]} calls In the order in which they started.
 * @param {{ slowMs: number, until: number }} observation
 */
export function recoveredAt(calls, { slowMs, until }) {
  const lastFailure = calls.findLastIndex(({ error }) => error !== undefined);
  const late = calls
    .slice(lastFailure + 1)
    .filter(({ startedAt, endedAt = until }, at) => endedAt - startedAt > slowMs || (at === 0 && lastFailure >= 0));
  const at = Math.max(...late.map(({ endedAt = Infinity }) => endedAt));
  // One success proves little, so a prompt one must follow it.
  const isConfirmed = calls.slice(lastFailure + 1).some(({ startedAt, endedAt }) => startedAt >= at && endedAt);
  return isConfirmed ? at : Infinity;
}

/**
 * Turns the runs of a cron job into calls, each of which waits for the next run.
 * @param {Call[]} runs
 * @param {number} from The start of the observation.
 * @returns {Call[]}
 */
export function waitsBetween(runs, from) {
  const times = [from, ...runs.map(({ startedAt }) => startedAt).toSorted((a, b) => a - b)];
  return times.map((startedAt, at) => ({ startedAt, endedAt: times[at + 1] }));
}

/**
 * Returns the longest time without a success. Time before the first success ever is not an outage.
 * @param {number[]} times Of all successes, in ascending order.
 * @param {{ from: number, until: number }} observation
 */
export function longestGap(times, { from, until }) {
  return times.reduce((longest, at, index) => Math.max(longest, (times[index + 1] ?? until) - Math.max(at, from)), 0);
}

/**
 * Returns the first success after `from` that is followed by no gap of more than `slowMs`, or Infinity.
 * @param {number[]} times Of all successes, in ascending order.
 * @param {{ from: number, until: number, slowMs: number }} observation
 */
export function steadySince(times, { from, until, slowMs }) {
  const later = times.filter((at) => at >= from);
  const lastGap = later.findLastIndex((at, index) => (later[index + 1] ?? until) - at > slowMs);
  return later[lastGap + 1] ?? Infinity;
}
