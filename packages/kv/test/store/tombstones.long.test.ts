import { seededRandom } from '@raft/core';
import { expect, it } from 'vitest';
import { seed as firstSeed } from '../../../../tests/support/seed.js';
import { applyCommand } from '../../src/state-machine/commands.js';
import { runQuery } from '../../src/state-machine/queries.js';
import { writeSnapshot } from '../../src/state-machine/snapshot.js';
import { KvStore } from '../../src/state-machine/store.js';
import type { StoreQuery } from '../../src/types.js';
import { collect } from '../support/machine.js';
import type { Command, Operation } from './model.js';
import { encodeCommand } from './store.js';

const bytes = (text: string): Buffer => Buffer.from(text, 'latin1');

it.each([firstSeed, firstSeed + 1])('tombstones are indistinguishable from removed keys (seed %i)', async (seed) => {
  const random = seededRandom(seed);
  const below = (limit: number): number => Math.floor(random() * limit);
  const pick = <T>(items: readonly T[]): T => items[below(items.length)]!;
  const limits = { maxChanges: 600, maxBytes: pick([30_000, 1e6]) };
  const [reference, store] = [new KvStore(limits, Number.POSITIVE_INFINITY), new KvStore(limits, 3)];
  const both = [reference, store];
  for (const one of both) one.upgrade();
  let index = 0;
  const same = (read: (one: KvStore) => unknown): void =>
    expect(JSON.stringify(read(store)), `at index ${index}`).toBe(JSON.stringify(read(reference)));
  const apply = (command: Command): void => {
    index++;
    same((one) => applyCommand(one, encodeCommand(command), index));
  };
  const query = (request: StoreQuery): void => same((one) => runQuery(one, request));
  const groups = ['a', 'a\xff', 'b', '\xff'];
  const key = (group = pick(groups)): string => group + below(3000);
  const prefix = (): string => pick(groups) + pick(['', '', '1', '25']);
  const lease = (): number => pick([...reference.leases.from(0)]).id;
  const set = (group?: string, lifetime = pick([{}, { ttlMs: 5 }, { lease: lease() }])): Operation => ({
    set: { key: key(group), value: String(below(1000)), ...lifetime },
  });
  const operation = (): Operation =>
    pick([set(), { get: key() }, { delete: key() }, { deletePrefix: prefix() }, { increment: { key: key(), by: 1 } }]);
  const unread: AsyncIterable<Uint8Array>[][] = [];
  let mostTombstones = 0;

  for (let step = 0; step < 80; step++) {
    while (reference.leases.size < 3) apply({ grantLease: { ttlMs: 1000 } });
    const from = index + 1;
    const choice = below(10);
    if (choice < 3) {
      const group = pick(groups);
      const lifetime = pick([undefined, { lease: lease() }]);
      for (let left = below(16); left >= 0; left--) {
        apply({ transaction: { success: Array.from({ length: 128 }, () => set(group, lifetime)) } });
      }
    } else if (choice < 7) {
      apply({ transaction: { success: Array.from({ length: 1 + below(6) }, operation) } });
    } else if (choice < 8) {
      apply({ revokeLease: { id: lease() } });
    } else if (choice < 9) {
      // A leader also proposes the expiry of keys that it has deleted but not purged.
      Array.from(store.expirations.reschedule(() => 0));
      const records = store.expirations.due(0, Infinity, Infinity).filter(() => below(4) === 0);
      const leases = records.flatMap(({ id, renewedIndex }) => (typeof id === 'number' ? [{ id, renewedIndex }] : []));
      const keys = records.flatMap(({ id, renewedIndex: ttlIndex }) =>
        typeof id === 'string' ? [{ key: id, ttlIndex }] : [],
      );
      apply({ expire: { leases, keys } });
      for (const { id } of records) expect(store.expirations.get(id)).toBeUndefined();
    } else {
      store.purge(below(2000), Number.POSITIVE_INFINITY);
    }
    mostTombstones = Math.max(mostTombstones, store.map.tombstones);
    if (below(6) === 0) unread.push(both.map((one) => writeSnapshot(one.view())));
    query({ type: 'list', prefix: bytes(pick(['', prefix()])), after: pick([undefined, bytes(key())]), limit: 50 });
    query({ type: 'getMany', keys: Array.from({ length: 20 }, () => bytes(key())) });
    query({ type: 'listLeases', after: 0 });
    query({ type: 'changes', from: Math.max(from, index) });
    same(({ map, history, latestDeletion, expired }) => [map.size, history.oldest, latestDeletion, expired]);
  }

  // Another seed may never delete a large range before it purges.
  if (firstSeed === 1) expect(mostTombstones).toBeGreaterThan(1000);
  unread.push(both.map((one) => writeSnapshot(one.view())));
  store.purge(Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY);
  same(({ leases, expirations }) => [leases.bytes, expirations.bytes]);
  for (const [expected, actual] of unread) expect((await collect(actual!)).equals(await collect(expected!))).toBe(true);
});
