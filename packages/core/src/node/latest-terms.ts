import type { Raft } from '../consensus/raft.js';
import type { TermRun } from '../types.js';

/** Keeps the status small, no matter how many terms the log contains. */
const maxRuns = 16;

/** Finds the first index of each of the latest terms. Binary search works because terms never decrease. */
export function latestTerms(log: Pick<Raft, 'firstIndex' | 'lastIndex' | 'termAt'>): TermRun[] {
  const runs: TermRun[] = [];
  for (let index = log.lastIndex; index >= log.firstIndex && runs.length < maxRuns; index--) {
    const term = log.termAt(index) ?? 0;
    for (let low = log.firstIndex; low < index;) {
      const middle = Math.floor((low + index) / 2);
      if (log.termAt(middle) === term) index = middle;
      else low = middle + 1;
    }
    runs.unshift({ index, term });
  }
  return runs;
}
