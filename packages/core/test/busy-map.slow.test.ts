import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { BusyMap } from '../src/util/busy-map.js';

test('BusyMap has the same contents and order as a Map after many insertions and deletions', async () => {
  // Delete each key a random number of steps after inserting it, like calls that complete out of order.
  const lives = fc.array(fc.integer({ min: 0, max: 300 }), { minLength: 4000, maxLength: 6000, size: 'max' });
  await fc.assert(
    fc.property(lives, (all) => {
      const busy = new BusyMap<number, string>();
      const model = new Map<number, string>();
      const ends = new Map<number, number[]>();
      for (const [key, steps] of all.entries()) {
        busy.set(key, `value ${key}`);
        model.set(key, `value ${key}`);
        ends.set(key + steps, [...(ends.get(key + steps) ?? []), key]);
        for (const ended of ends.get(key) ?? []) expect(busy.delete(ended)).toBe(model.delete(ended));
        if (busy.size !== model.size || busy.has(key) !== model.has(key)) throw new Error(`differs at ${key}`);
      }
      expect([...busy.entries()]).toEqual([...model]);
      expect([...busy.values()]).toEqual([...model.values()]);
    }),
    { numRuns: 10 },
  );
});

test('BusyMap behaves like a Map when it is often empty', async () => {
  const step = fc.tuple(fc.constantFrom('set', 'delete', 'clear'), fc.constantFrom(1, 2, 3, NaN));
  await fc.assert(
    fc.property(fc.array(step), (steps) => {
      const busy = new BusyMap<number, number>();
      const model = new Map<number, number>();
      for (const [value, [action, key]] of steps.entries()) {
        for (const map of [busy, model]) map[action](key, value);
        expect([busy.size, busy.has(key), busy.get(key)]).toEqual([model.size, model.has(key), model.get(key)]);
        expect([[...busy.entries()], [...busy.values()]]).toEqual([[...model], [...model.values()]]);
      }
    }),
  );
});
