import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { PriorityQueue } from '../../../src/node/calls/priority-queue.js';

interface Item {
  readonly index: number;
  readonly name: number;
  isCancelled: boolean;
}

test('returns due items in key order and skips canceled ones', async () => {
  const step = fc.oneof(
    fc.record({ add: fc.nat({ max: 50 }) }),
    fc.record({ cancel: fc.nat() }),
    fc.record({ take: fc.nat({ max: 50 }) }),
  );
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 200 }), (steps) => {
      const queue = new PriorityQueue<Item>(({ index }) => index);
      let waiting: Item[] = [];
      for (const [name, what] of steps.entries()) {
        if ('add' in what) {
          const item = { index: what.add, name, isCancelled: false };
          waiting.push(item);
          queue.add(item);
        } else if ('cancel' in what) {
          const item = waiting[what.cancel % Math.max(1, waiting.length)];
          if (item === undefined) continue;
          waiting = waiting.filter((one) => one !== item);
          queue.cancel(item);
        } else {
          const due = waiting.filter(({ index }) => index <= what.take);
          waiting = waiting.filter(({ index }) => index > what.take);
          const taken: Item[] = [];
          for (let item = queue.take(what.take); item !== undefined; item = queue.take(what.take)) taken.push(item);
          expect(taken.map(({ index }) => index)).toEqual(due.map(({ index }) => index).sort((a, b) => a - b));
          expect(new Set(taken)).toEqual(new Set(due));
        }
        expect(queue.size).toBeLessThanOrEqual(2 * waiting.length);
        const least = Math.min(...waiting.map(({ index }) => index));
        expect(queue.next).toBeLessThanOrEqual(least);
        if (waiting.length === 0) expect(queue.next).toBe(Number.POSITIVE_INFINITY);
      }
    }),
    { numRuns: 500 },
  );
});
