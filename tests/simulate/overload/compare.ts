import { Backlog } from '@raft/core/internal';
import type { Attempt } from './caller.js';
import { runWorkload } from './simulation.js';
import type { Workload } from './workload.js';

/** A loss counts only if it holds between each of this many runs with the rule and each one without it. */
const MAX_RUNS = 3;

export interface Comparison {
  /** The jobs that each caller has completed in the first run. */
  readonly withoutRule: readonly number[];
  readonly withRule: readonly number[];
  /** Whether a caller completes over 5% fewer jobs with the rule, or over 25% fewer. */
  readonly isWorse: boolean;
  readonly isMuchWorse: boolean;
  /** Whether the callers together complete over 50% more. */
  readonly isMuchBetter: boolean;
}

const completed = (attempts: readonly Attempt[]): number => attempts.filter(({ error }) => error === undefined).length;
const sum = (counts: readonly number[]): number => counts.reduce((total, count) => total + count, 0);

/**
 * Returns the jobs that each caller has completed, and whether the rule has refused a call. The rule has no option, because an
 * application has no reason to turn it off. So this patches the class, and runs must not overlap.
 */
async function run(workload: Workload, noise: number, isRuleOn: boolean): Promise<[number[], boolean]> {
  const { check, checkWaiting } = Backlog.prototype;
  let hasRefused = false;
  const patched = (method: (...args: never[]) => unknown) =>
    function (this: Backlog, ...args: never[]): unknown {
      const refusal = isRuleOn ? method.apply(this, args) : undefined;
      hasRefused ||= refusal !== undefined;
      return refusal;
    };
  Object.assign(Backlog.prototype, { check: patched(check), checkWaiting: patched(checkWaiting) });
  try {
    return [(await runWorkload(workload, noise)).map(completed), hasRefused];
  } finally {
    Object.assign(Backlog.prototype, { check, checkWaiting });
  }
}

/** Runs a workload with and without the overload rule. It repeats both with other noise while a caller seems worse off. */
export async function compare(workload: Workload): Promise<Comparison> {
  const withoutRule: number[][] = [];
  const withRule: number[][] = [];
  const always = (holds: (before: number[], after: number[]) => boolean): boolean =>
    withoutRule.every((before) => withRule.every((after) => holds(before, after)));
  const keepsLessThan = (share: number): boolean =>
    workload.callers.some((_, at) => always((before, after) => after[at]! < share * before[at]! - 5));
  do {
    const noise = withRule.length;
    const [counts, hasRefused] = await run(workload, noise, true);
    withRule.push(counts);
    // Runs are deterministic, so only a refusal can make them differ.
    withoutRule.push(hasRefused ? (await run(workload, noise, false))[0] : counts);
  } while (withRule.length < MAX_RUNS && keepsLessThan(0.95));
  return {
    withoutRule: withoutRule[0]!,
    withRule: withRule[0]!,
    isWorse: keepsLessThan(0.95),
    isMuchWorse: keepsLessThan(0.75),
    isMuchBetter: always((before, after) => sum(after) > 1.5 * sum(before) + 20),
  };
}
