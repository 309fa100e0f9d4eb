import { seededRandom } from '@raft/core';
import { expect, test } from 'vitest';
import { Deadline, DeadlineHeap } from '../../src/expiry/heap.js';
import { Expiration } from '../../src/state-machine/expirations.js';

test.each([1, 2, 3])('yields the earliest deadline while items are added, moved and deleted (seed %i)', (seed) => {
  const random = seededRandom(seed);
  const items = Array.from({ length: 50 }, (_, id) => new Deadline(new Expiration(id, 1, id, { stamp: 0 }), 0));
  const heap = new DeadlineHeap();
  const queued = new Set<Deadline>();
  for (let step = 0; step < 3000; step++) {
    const item = (random() < 0.3 ? heap.first : undefined) ?? items[Math.floor(random() * items.length)]!;
    if (random() < 0.4) {
      heap.delete(item);
      queued.delete(item);
    } else {
      item.at = Math.floor(random() * 200);
      heap.place(item);
      queued.add(item);
    }
    expect(heap.first?.at ?? Infinity).toBe(Math.min(...[...queued].map(({ at }) => at)));
  }
});
