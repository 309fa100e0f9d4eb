import { seededRandom } from '@raft/core';
import { expect, test } from 'vitest';
import { seed as firstSeed } from '../../../tests/support/seed.js';
import { type Due, DueQueue } from '../src/due-queue.js';

test.each([firstSeed, firstSeed + 1, firstSeed + 2])(
  'yields the earliest deadline while items are added, moved and deleted (seed %i)',
  (seed) => {
    const random = seededRandom(seed);
    const items = Array.from({ length: 50 }, (): Due => ({ dueAt: 0, position: -1 }));
    const heap = new DueQueue<Due>();
    const queued = new Set<Due>();
    for (let step = 0; step < 3000; step++) {
      const item = (random() < 0.3 ? heap.first : undefined) ?? items[Math.floor(random() * items.length)]!;
      if (random() < 0.4) {
        heap.remove(item);
        queued.delete(item);
      } else {
        heap.schedule(item, Math.floor(random() * 200));
        queued.add(item);
      }
      expect(heap.first?.dueAt ?? Infinity).toBe(Math.min(...[...queued].map(({ dueAt }) => dueAt)));
    }
  },
);
