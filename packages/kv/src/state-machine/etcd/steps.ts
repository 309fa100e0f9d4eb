import type { Budget } from './budget.js';

/** Work that yields wherever its caller may let the event loop run. */
export type Steps<Result> = Generator<undefined, Result, void>;

/** A stable merge sort that can pause, which the built-in sort cannot. It overwrites `items`. */
export function* sortInSteps<Item>(
  items: Item[],
  compare: (a: Item, b: Item) => number,
  budget: Budget,
): Steps<Item[]> {
  const { length } = items;
  let from = items;
  let to = items.slice();
  for (let width = 1; width < length; width *= 2) {
    for (let start = 0; start < length; start += 2 * width) {
      const middle = Math.min(start + width, length);
      const end = Math.min(middle + width, length);
      for (let at = start, left = start, right = middle; at < end; at++) {
        const isLeft = right === end || (left < middle && compare(from[left]!, from[right]!) <= 0);
        to[at] = from[isLeft ? left++ : right++]!;
        budget.work(1 / 16);
        if (budget.endsStep()) yield;
      }
    }
    [from, to] = [to, from];
  }
  return from;
}
