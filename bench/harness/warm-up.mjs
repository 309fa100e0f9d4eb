// V8 optimizes a function after a number of calls, so a warm-up of fixed duration leaves a slower build colder.
import { count, positive } from './flags.mjs';

/** @typedef {import('./flags.mjs').Values<typeof warmUpFlags>} WarmUpValues */
/** @typedef {{ callers: number, calls: number, seconds: number, warmUp: number }} WarmUpLoad */

const defaultCalls = 30_000;
/** Few enough that the calls are spread over about a thousand batches. */
export const warmUpCallers = 32;
/** The CPU time of a single write still halves between the 2,500th and the 10,000th. */
const singleCallerShare = 1 / 3;
export const singleCallerCalls = defaultCalls * singleCallerShare;

/** @type {<T>(flag: import('./flags.mjs').Flag<T>) => import('./flags.mjs').Flag<T | undefined>} */
const optional = (flag) => ({ ...flag, fallback: undefined });

export const warmUpFlags = {
  'warm-up-calls': optional(
    count(defaultCalls, `concurrent calls in a warm-up; one caller then adds a third (default: ${defaultCalls})`),
  ),
  'warm-up': optional(positive(1, 'warm up for this many seconds instead; with --warm-up-calls, until both are done')),
};

/**
 * How long the first load on a new cluster is measured.
 * @param {WarmUpValues} values
 */
export const coldSeconds = (values) => Math.min(5, values['warm-up'] ?? Infinity);

/**
 * Warms up the code that runs per call with many callers, then the code that runs per batch with one. `run` must use
 * the processes that are measured afterward, including the client's.
 * @param {WarmUpValues} values
 * @param {(load: WarmUpLoad) => Promise<unknown>} run
 */
export async function warmUp(values, run) {
  const seconds = (values['warm-up'] ?? 0) / 2;
  const calls = values['warm-up-calls'] ?? (seconds > 0 ? 0 : defaultCalls);
  await run({ callers: warmUpCallers, calls, seconds, warmUp: 0 });
  await run({ callers: 1, calls: Math.ceil(calls * singleCallerShare), seconds, warmUp: 0 });
}
