import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { IndexedList } from '../../../src/node/sessions/indexed-list.js';

const steps = fc.array(
  fc.oneof(
    { weight: 6, arbitrary: fc.record({ kind: fc.constant('add' as const), by: fc.integer({ min: 1, max: 3 }) }) },
    { weight: 5, arbitrary: fc.record({ kind: fc.constant('delete' as const), by: fc.nat() }) },
    { weight: 3, arbitrary: fc.record({ kind: fc.constant('move' as const), by: fc.nat() }) },
    { weight: 1, arbitrary: fc.record({ kind: fc.constant('view' as const), by: fc.constant(0) }) },
  ),
  { minLength: 300, maxLength: 800, size: 'max' },
);

test('the list behaves like a map, and its views are immutable', () => {
  fc.assert(
    fc.property(steps, (all) => {
      const series = new IndexedList<string>();
      const model = new Map<number, string>();
      const views: { view: Iterable<readonly [number, string]>; now: [number, string][] }[] = [];
      let last = 0;
      for (const { kind, by } of all) {
        if (kind === 'add') {
          last += by;
          series.add(last, `item ${last}`);
          model.set(last, `item ${last}`);
        } else if (kind === 'view') {
          views.push({ view: series.view(), now: [...model] });
        } else if (kind === 'move') {
          // Move the last item half of the time, to exercise the in-place fast path.
          const indexes = [...model.keys()];
          const from = by % 2 === 0 ? indexes.at(-1) : indexes[by % indexes.length];
          if (from === undefined) continue;
          series.move(from, ++last, `item ${last}`);
          model.delete(from);
          model.set(last, `item ${last}`);
        } else {
          const index = by % (last + 2);
          const found = [series.get(index), series.delete(index)];
          if (found.some((item) => item !== model.get(index))) throw new Error(`found ${found.join()} at ${index}`);
          model.delete(index);
        }
        if (series.size !== model.size) throw new Error(`${series.size} items, not ${model.size}`);
        if (series.firstIndex !== model.keys().next().value) throw new Error(`${series.firstIndex} is not the first`);
      }
      expect([...series]).toEqual([...model]);
      for (const { view, now } of views) expect([...view]).toEqual(now);
    }),
    { numRuns: 50 },
  );
});

test('an index out of order is rejected', () => {
  const series = new IndexedList<string>();
  series.add(3, 'a');
  for (const index of [3, 2])
    expect(() => series.add(index, 'b')).toThrow(
      `cannot add index ${index}: indexes must be added in increasing order`,
    );
  expect([...series]).toEqual([[3, 'a']]);
});
