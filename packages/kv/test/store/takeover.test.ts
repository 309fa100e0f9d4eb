import { describe, expect, it } from 'vitest';
import { Deadlines } from '../../src/expiry/deadlines.js';
import { expirationsOf } from '../../src/state-machine/state-machine.js';
import { readable, Store } from './store.js';

const hourMs = 3_600_000;

async function takeOver(store: Store): Promise<void> {
  store.index += 1000;
  store.machine.recovered(store.index, { hasPredecessor: true });
  await store.restart();
}

const delayOf = (store: Store, lock: string, ttlMs: number): number | undefined =>
  store.query({ type: 'lockDelay', id: store.grant(lock, ttlMs), hasPredecessor: false }).delayMs;

describe('a store that takes over from a predecessor', () => {
  it('lets a long TTL delay only its own lock', async () => {
    const store = new Store();
    store.apply({ revokeLease: { id: store.grant('released', hourMs) } });
    store.grant('held', hourMs);
    await takeOver(store);
    const delays = ['held', 'released', 'other'].map((lock) => delayOf(store, lock, 1000));
    expect([...delays, delayOf(store, 'unknown', 30_000)]).toEqual([hourMs, 10_000, 10_000, 30_000]);
  });

  it('counts every delay from when the predecessor stopped, even if healing is retried', async () => {
    const store = new Store();
    store.grant('held', hourMs);
    store.index += 1000;
    for (let attempt = 0; attempt < 2; attempt++)
      store.machine.recovered(store.index, { hasPredecessor: true, stoppedForMs: 7000 });
    await store.restart();
    const expirations = expirationsOf(store.machine);
    expirations.listener = new Deadlines(expirations, { now: () => 0 } as never);
    const delays = [delayOf(store, 'held', 1000), delayOf(store, 'other', 1000), delayOf(store, 'unknown', 30_000)];
    expect(delays).toEqual([hourMs - 7000, 3000, 23_000]);
  });

  it('waits less than the default TTL if all locks have had shorter ones', async () => {
    const store = new Store();
    store.grant('l', 2000);
    await takeOver(store);
    await takeOver(store);
    expect([delayOf(store, 'l', 2000), delayOf(store, 'other', 500)]).toEqual([2000, 2000]);
  });

  it('does not restart the TTL of a lease at a second takeover', async () => {
    const store = new Store();
    const id = store.grant('l', hourMs);
    await takeOver(store);
    const { index } = store;
    await takeOver(store);
    expect(expirationsOf(store.machine).get(id)!.renewedIndex).toBe(index);
    expect(store.holders()).toEqual([]);
    expect(store.query({ type: 'lockDelay', id, hasPredecessor: false }).delayMs).toBeUndefined();
  });

  it('waits as a founder, whose command version is still 0', async () => {
    const store = new Store({ isUpgraded: false });
    await takeOver(store);
    store.machine.upgraded(1);
    expect([delayOf(store, 'short', 500), delayOf(store, 'long', 30_000)]).toEqual([10_000, 30_000]);
  });
});

describe.each([1, 4, 5])('a store that is restored at command version %d', (version) => {
  async function restored(longestTtlMs: number, hasPredecessor = false): Promise<Store> {
    const store = new Store();
    store.machine.upgraded(version);
    store.apply({ revokeLease: { id: store.grant('released', longestTtlMs) } });
    store.grant('held', longestTtlMs);
    store.machine.recovered((store.index += 1000), { hasPredecessor, isRestored: true });
    await store.restart();
    return store;
  }

  const delaysOf = (store: Store): unknown[] => [
    delayOf(store, 'held', 1000),
    delayOf(store, 'other', 1000),
    delayOf(store, 'unknown', 30_000),
  ];

  it.each([false, true])('delays all locks for the longest TTL (predecessor: %s)', async (hasPredecessor) => {
    expect(delaysOf(await restored(hourMs, hasPredecessor))).toEqual([hourMs, hourMs, hourMs]);
    expect(delaysOf(await restored(20_000, hasPredecessor))).toEqual([20_000, 20_000, 30_000]);
  });

  it.each([2000, hourMs, Number.MAX_SAFE_INTEGER])(
    'ends a delay of %d ms when the listed holder of the marker is revoked',
    async (ttlMs) => {
      const store = await restored(ttlMs);
      const [marker] = store.query({ type: 'listLocks' }).locks;
      expect(readable(marker)).toMatchObject({ name: '__recovery', holders: [{ token: store.index }] });
      store.apply({ revokeLease: { id: store.index } });
      expect([delaysOf(store), store.holders().length]).toEqual([[0, 0, 0], 3]);
    },
  );
});

it('a new store that begins at the latest version delays locks after a sign of a predecessor', async () => {
  const store = new Store();
  store.machine.upgraded(store.machine.commandVersions.latest);
  store.machine.recovered((store.index += 1000), { hasPredecessor: false });
  await store.restart();
  const id = store.grant('l', 30_000);
  const delays = [false, true].map((hasPredecessor) => store.query({ type: 'lockDelay', id, hasPredecessor }).delayMs);
  expect(delays).toEqual([0, 30_000]);
});
