import type { RunResult } from '../shared/options.js';
import { execute } from './levels.js';
import type { Levels, Run } from './levels.js';

/** Maximum number of runs for shrinking one failure. */
const MAX_RUNS = 100;

/**
 * Removes as many planned faults as possible while the run still fails (delta debugging). Any failure counts, because
 * the same bug may show elsewhere with fewer faults. Returns the failing run with the fewest faults.
 */
export async function shrink(
  levels: Levels,
  options: Run,
  first: RunResult,
): Promise<{ readonly faults: readonly number[]; readonly result: RunResult }> {
  let faults = options.onlyFaults ?? Array.from({ length: first.plannedFaults }, (_, number) => number);
  let result = first;
  let runs = 0;
  const fails = async (onlyFaults: readonly number[]): Promise<boolean> => {
    runs++;
    const run = await execute(levels, { ...options, log: false, onlyFaults });
    if (run.failure === undefined) return false;
    [faults, result] = [onlyFaults, run];
    return true;
  };
  let parts = 1;
  while (parts <= faults.length && runs < MAX_RUNS) {
    const size = Math.ceil(faults.length / parts);
    let smaller = false;
    for (let from = 0; from < faults.length && runs < MAX_RUNS; from += size) {
      smaller = await fails([...faults.slice(0, from), ...faults.slice(from + size)]);
      if (smaller) break;
    }
    if (!smaller) parts = size === 1 ? Number.POSITIVE_INFINITY : parts * 2;
    else if (faults.length === 0) break;
    else parts = Math.max(1, Math.min(parts, faults.length));
  }
  return { faults, result };
}
