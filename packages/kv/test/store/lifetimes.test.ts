import { seededRandom } from '@raft/core';
import { expect, it } from 'vitest';
import { seed } from '../../../../tests/support/seed.js';
import { type Lifetime, LifetimeTable, type TickInterval } from '../../src/state-machine/lifetime-table.js';
import { collect } from '../support/machine.js';
import { Store } from './store.js';

it('the table of lifetimes behaves like a map', () => {
  const random = seededRandom(seed);
  const below = (limit: number): number => Math.floor(random() * limit);
  const table = new LifetimeTable();
  const model = new Map<number, Lifetime>();
  let interval: TickInterval = { stamp: undefined };
  for (let step = 1; step <= 3000; step++) {
    const row = 37 * below(20);
    const choice = below(10);
    if (choice < 4) {
      model.set(row, { ttlMs: below(2 ** 53), renewedIndex: step, stamp: undefined, dueAt: below(1000) });
      table.set(row, model.get(row)!, interval);
    } else if (choice < 7) {
      if (model.delete(row)) table.remove(row);
    } else if (choice < 8) {
      interval.stamp = step;
      interval = { stamp: undefined };
      for (const [at, lifetime] of model) model.set(at, { ...lifetime, stamp: lifetime.stamp ?? step });
    } else if (choice < 9) {
      table.view();
      Array.from(table.reschedule(({ dueAt }) => dueAt - 20));
      for (const [at, lifetime] of model) model.set(at, { ...lifetime, dueAt: lifetime.dueAt - 20 });
    } else {
      const cutoff = below(1000);
      const due = [...model.keys()].filter((at) => model.get(at)!.dueAt <= cutoff);
      expect(table.due(cutoff, 2)).toHaveLength(Math.min(2, due.length));
      expect(new Set(table.due(cutoff, Infinity))).toEqual(new Set(due));
      expect([table.size, table.nextDueAt <= cutoff]).toEqual([model.size, due.length > 0]);
      expect([...model.keys()].map((at) => table.get(at))).toEqual([...model.values()]);
    }
  }
  for (const row of model.keys()) table.remove(row);
  expect([table.gapBytes, table.nextDueAt]).toEqual([0, Infinity]);
});

it('a snapshot keeps the lifetimes of keys and leases that are renewed or replaced before it reads them', async () => {
  const store = new Store();
  for (const [at, key] of ['a', 'b', 'c'].entries()) store.run({ set: { key, value: '', ttlMs: 10 + at } });
  store.apply({ tick: { previousIndex: 0, elapsedMs: 7 } });
  const previousIndex = store.index;
  const id = store.grant();
  const expected = await store.snapshot();
  const unread = store.machine.snapshot();
  store.run({ set: { key: 'c', value: '', ttlMs: 99 } }, { delete: 'a' }, { set: { key: 'd', value: '', ttlMs: 98 } });
  store.apply({ tick: { previousIndex, elapsedMs: 7 } });
  store.apply({ revokeLease: { id } });
  store.grant('lock', 97);
  expect(await collect(unread)).toEqual(expected);
});
