import { seenBy, zonesOf } from './zones.js';
import type { Operations, Zone } from './zones.js';

/**
 * Finds contradictory calls without searching. Calls conflict if the register would have to hold two values at the same
 * time (overlapping zones: Gibbons and Korach, 1997), or if a read returned a value that was never written or whose
 * write had not started. Returns the indices of a few conflicting calls. A result of undefined is inconclusive if any
 * value was written more than once.
 */
export function findConflict(operations: Operations): readonly number[] | undefined {
  const { byValue, bySets, conflict } = zonesOf(operations);
  if (conflict !== undefined) return conflict;
  for (const [index, operation] of operations.entries()) {
    const value = seenBy(operation);
    if (value !== undefined && !byValue.has(value)) return [index];
  }
  const candidates = [...new Set(byValue.values())].filter((zone) => zone !== 'several');
  // The zones of plain sets give the shorter counterexample: a compare-and-set's value also involves the writes that it
  // derives from.
  return findOverlap(bySets) ?? findOverlap(candidates);
}

function findOverlap(candidates: readonly Zone[]): number[] | undefined {
  // Two forward zones must not overlap, and a backward zone must not lie inside a forward one.
  const forward = candidates.filter(({ from, to }) => from < to).toSorted((a, b) => a.from - b.from);
  for (const [index, zone] of forward.entries()) {
    const next = forward[index + 1];
    if (next !== undefined && next.from < zone.to) return indicesOf(zone, next);
  }
  for (const backward of candidates.filter(({ from, to }) => from >= to)) {
    const enclosing = forward[firstBeyond(forward, backward.from)];
    if (enclosing !== undefined && enclosing.from < backward.to) return indicesOf(enclosing, backward);
  }
  return undefined;
}

/** Index of the first zone that ends after a time. The zones must be sorted and must not overlap. */
function firstBeyond(zones: readonly Zone[], time: number): number {
  let [low, high] = [0, zones.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((zones[middle] as Zone).to > time) high = middle;
    else low = middle + 1;
  }
  return low;
}

function indicesOf(...candidates: readonly Zone[]): number[] {
  const indices = candidates.flatMap(({ writers, first, last }) => [...writers, first, last]);
  return [...new Set(indices.filter((index) => index !== undefined))];
}
