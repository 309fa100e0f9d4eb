import { seenBy, staysOf } from './stays.js';
import type { Operations, Stay } from './stays.js';

/**
 * Finds contradictory calls without searching. Calls conflict if the register would have to hold two values at the same
 * time (overlapping zones: Gibbons and Korach, 1997), or if a read returned a value that was never written or whose
 * write had not started. Returns the indices of a few conflicting calls. A result of undefined is inconclusive if any
 * value was written more than once.
 */
export function findConflict(operations: Operations): readonly number[] | undefined {
  const { byValue, bySets, conflict } = staysOf(operations);
  if (conflict !== undefined) return conflict;
  for (const [place, operation] of operations.entries()) {
    const value = seenBy(operation);
    if (value !== undefined && !byValue.has(value)) return [place];
  }
  const stays = [...new Set(byValue.values())].filter((stay) => stay !== 'several');
  // The zones of plain sets give the shorter counterexample: a compare-and-set's value also involves the writes that it
  // derives from.
  return findOverlap(bySets) ?? findOverlap(stays);
}

function findOverlap(stays: readonly Stay[]): number[] | undefined {
  // Two forward zones must not overlap, and a backward zone must not lie inside a forward one.
  const forward = stays.filter(({ from, to }) => from < to).toSorted((a, b) => a.from - b.from);
  for (const [place, stay] of forward.entries()) {
    const next = forward[place + 1];
    if (next !== undefined && next.from < stay.to) return placesOf(stay, next);
  }
  for (const backward of stays.filter(({ from, to }) => from >= to)) {
    const enclosing = forward[firstBeyond(forward, backward.from)];
    if (enclosing !== undefined && enclosing.from < backward.to) return placesOf(enclosing, backward);
  }
  return undefined;
}

/** Index of the first zone that ends after a time. The zones must be sorted and must not overlap. */
function firstBeyond(zones: readonly Stay[], time: number): number {
  let [low, high] = [0, zones.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((zones[middle] as Stay).to > time) high = middle;
    else low = middle + 1;
  }
  return low;
}

function placesOf(...stays: readonly Stay[]): number[] {
  const places = stays.flatMap(({ writers, first, last }) => [...writers, first, last]);
  return [...new Set(places.filter((place) => place !== undefined))];
}
