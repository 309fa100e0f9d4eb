import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { Arena } from '../../src/state-machine/arena/arena.js';
import { Tombstones } from '../../src/state-machine/arena/tombstones.js';
import { expirationsOf } from '../../src/state-machine/state-machine.js';
import { KvStore } from '../../src/state-machine/store.js';
import { ExpiryCluster } from '../expiry/cluster.js';
import type { Command } from './model.js';
import { encodeCommand, Store } from './store.js';

afterEach(() => void vi.restoreAllMocks());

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
