import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { MAX_RESULT_BYTES, ResultCache } from '../../../src/node/sessions/results.js';
import { replica } from '../support/replica.js';
import { randomLog, resultAt, SessionModel } from '../support/session-model.js';

const hex = (blocks: Iterable<Uint8Array>): string => Buffer.concat([...blocks]).toString('hex');

test('outcomes and snapshots match a simple model, for any batching, with restores and snapshots that are read late', async () => {
  const seeds = fc.noShrink(fc.noBias(fc.integer({ min: 1, max: 2 ** 31 - 2 })));
  const limits = fc.constantFrom(300, 4000, 50_000, MAX_RESULT_BYTES);
  await fc.assert(
    fc.property(seeds, limits, fc.constantFrom(1, 2 ** 45), (seed, maxResultBytes, from) => {
      let state = seed;
      const below = (limit: number): number => (state = (state * 48_271) % (2 ** 31 - 1)) % Math.max(1, limit);
      const entries = randomLog(below, from, 2000);
      const model = new SessionModel(maxResultBytes);
      const options = { maxResultBytes, result: ({ index }: { index: number }) => resultAt(index) };
      let actual = replica({ ...options, from });
      const unread: (readonly [Iterable<Uint8Array>, string])[] = [];
      for (let at = 0; at < entries.length;) {
        const part = entries.slice(at, at + 1 + below(400));
        at += part.length;
        const sizes = Array.from({ length: 20 }, () => 1 + below(60));
        expect(actual.apply(part, sizes)).toEqual(part.map((entry) => model.apply(entry)));
        if (below(2) === 0) unread.push([actual.snapshot(), hex([model.snapshot()])]);
        if (below(8) === 0) actual = replica({ ...options, from: from + at, snapshot: actual.snapshot() });
      }
      unread.push([actual.snapshot(), hex([model.snapshot()])]);
      for (const [blocks, expected] of unread) expect(hex(blocks)).toBe(expected);
    }),
    { numRuns: 40 },
  );
});

test('the result cache frees its memory when only scattered results remain', () => {
  const cache = new ResultCache(MAX_RESULT_BYTES);
  for (let index = 1; index <= 20_000; index++) cache.keep(index, new Uint8Array(1000).fill(index));
  expect(cache.allocatedBytes).toBeLessThan(1.5 * cache.bytes);
  for (let index = 1; index <= 20_000; index++) if (index % 1000 !== 0) cache.forget(index);
  expect(cache.allocatedBytes).toBeLessThan(400_000);
  expect([cache.size, cache.get(7000), cache.get(7001)]).toEqual([20, new Uint8Array(1000).fill(7000), undefined]);
});
