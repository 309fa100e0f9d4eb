import { seededRandom } from '@raft/core';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { seed as firstSeed } from '../../../../tests/support/seed.js';
import { Arena } from '../../src/state-machine/arena/arena.js';
import { Tombstones } from '../../src/state-machine/arena/tombstones.js';
import { applyCommand } from '../../src/state-machine/commands.js';
import { runQuery } from '../../src/state-machine/queries.js';
import { writeSnapshot } from '../../src/state-machine/snapshot.js';
import { expirationsOf } from '../../src/state-machine/state-machine.js';
import { KvStore } from '../../src/state-machine/store.js';
import type { StoreQuery } from '../../src/types.js';
import { ExpiryCluster } from '../expiry/cluster.js';
import { collect } from '../support/machine.js';
import type { Command, Operation } from './model.js';
import { encodeCommand, Store } from './store.js';

afterEach(() => void vi.restoreAllMocks());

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

  expect(mostTombstones).toBeGreaterThan(1000);
  unread.push(both.map((one) => writeSnapshot(one.view())));
  store.purge(Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY);
  same(({ leases, expirations }) => [leases.bytes, expirations.bytes]);
  for (const [expected, actual] of unread) expect((await collect(actual!)).equals(await collect(expected!))).toBe(true);
});

const keys = 5000;

function* fill(lifetime: (nth: number) => object): Generator<Command> {
  for (let first = 0; first < keys; first += 125) {
    const success = Array.from({ length: 125 }, (_, at) => ({
      set: { key: `k${first + at}`, value: 'v', ...lifetime(first + at) },
    }));
    yield { transaction: { success } };
  }
}

/** Fifty leases with 100 keys each. */
function filledStore(): Store {
  const store = new Store({ maxHistoryChanges: 1000 });
  for (let lease = 1; lease <= 50; lease++) store.grant();
  for (const command of fill((nth) => ({ lease: 1 + (nth % 50) }))) store.apply(command);
  return store;
}

it.each<[string, Command]>([
  ['a prefix', { transaction: { success: [{ deletePrefix: 'k' }] } }],
  [
    'many small prefixes',
    { transaction: { success: Array.from({ length: 100 }, (_, at) => ({ deletePrefix: `k${99 - at}` })) } },
  ],
  [
    'many small leases',
    { expire: { leases: Array.from({ length: 50 }, (_, at) => ({ id: at + 1, renewedIndex: at + 1 })), keys: [] } },
  ],
])('removes a bounded number of records while it deletes %s', (_, command) => {
  const store = filledStore();
  const removed = vi.spyOn(Arena.prototype, 'remove');
  store.apply(command);
  expect(store.machine.size).toBe(0);
  expect(removed.mock.calls.length).toBeLessThanOrEqual(256);
});

it('reads no record for a revision that is too large for the history, and skips deleted keys by the leaf', () => {
  const store = filledStore();
  const read = vi.spyOn(Arena.prototype, 'get');
  const checked = vi.spyOn(Tombstones.prototype, 'has');
  store.run({ deletePrefix: 'k' }, { deletePrefix: 'k' });
  expect(store.keys()).toEqual([]);
  expect(read.mock.calls.length).toBeLessThan(10);
  expect(checked.mock.calls.length).toBeLessThan(keys / 2);
});

it('keeps one bit of tombstone per record', () => {
  const tombstones = new Tombstones();
  const handles = Int32Array.from({ length: 1000 }, (_, nth) => 1000 * (nth + 1));
  tombstones.add(handles, 1e6);
  expect(tombstones.allocatedBytes - handles.byteLength).toBeLessThan(1e6 / 7);
  expect([999_999, 1e6, 1e6 + 1, 2e6].map((handle) => tombstones.has(handle))).toEqual([false, true, false, false]);
});

it('purges a deleted key for each new key, even without a node', () => {
  const store = new Store();
  for (const command of fill(() => ({ ttlMs: 1000 }))) store.apply(command);
  store.run({ deletePrefix: 'k' });
  for (let nth = 0; nth < 100; nth++) store.run({ set: { key: `new${nth}`, value: '' } });
  expect(expirationsOf(store.machine).size).toBe(keys - 100);
});

it('applies renewals while it purges a revoked lease, at most 250 keys per event-loop iteration', async () => {
  const cluster = new ExpiryCluster(1, { snapshotThresholdEntries: 0 });
  onTestFinished(() => cluster.stop());
  await cluster.startAll();
  const [revoked, kept] = [await cluster.grant(60_000), await cluster.grant(60_000)];
  const { node } = cluster.leader;
  await cluster.wait(node.proposeMany([...fill(() => ({ lease: revoked }))].map(encodeCommand)));
  const removed = vi.spyOn(Arena.prototype, 'remove').mock.calls;
  const slices = vi.spyOn(KvStore.prototype, 'purge').mock.calls;
  let removedAtRenewal: number | undefined;
  const renew = async (): Promise<void> => {
    await node.propose(encodeCommand({ revokeLease: { id: revoked } }));
    expect(await node.propose(encodeCommand({ renewLeases: { ids: [kept] } }))).toMatchObject({ missing: [] });
    removedAtRenewal = removed.length;
  };
  await cluster.wait(renew());
  await cluster.until(() => removed.length === keys);
  expect(removedAtRenewal).toBeLessThan(keys);
  expect(slices.length).toBe(keys / 250);
});
