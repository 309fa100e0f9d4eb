import { afterEach, expect, test } from 'vitest';
import { withTraits } from '../../../src/internal.js';
import { type Shop, startShop } from '../support/shop.js';

const MiB = 2 ** 20;
let shop: Shop;
let taken: Record<string, number[]>;
afterEach(() => shop?.cluster.end());

interface Setup extends NonNullable<Parameters<typeof startShop>[0]> {
  readonly stateBytes?: number;
  readonly onSnapshot?: () => unknown;
  readonly members?: object;
  readonly traits?: object;
}

async function start({ stateBytes = 8, onSnapshot, members, traits, ...options }: Setup = {}): Promise<void> {
  taken = { 1: [], 2: [], 3: [] };
  const machine = (_: unknown, id: string) => ({
    apply: (entries: unknown[]) => entries.map(() => {}),
    query() {},
    async *snapshot() {
      taken[id]!.push(shop.clock.now());
      await onSnapshot?.();
      yield new Uint8Array(stateBytes);
    },
    async restore(chunks: AsyncIterable<Uint8Array>) {
      for await (const chunk of chunks) void chunk;
    },
    ...withTraits({ ...members }, { identity: {}, isIncremental: true, ...traits }),
  });
  shop = await startShop({ ids: ['1'], machine, ...options });
}

async function write(entries: number, bytes = 1): Promise<void> {
  const command = new Uint8Array(bytes) as never;
  await shop.run(Promise.all(Array.from({ length: entries }, () => shop.node('1').propose(command))));
}

const status = (id = '1') => shop.node(id).status();

test('takes an early snapshot after the writes have ended, and compacts only on request', async () => {
  await start({ retainedEntries: 0 });
  await write(12_000);
  expect(status().snapshotIndex).toBe(0);
  await shop.clock.advance(10_100);
  expect(status()).toMatchObject({ snapshotIndex: status().appliedIndex, firstIndex: 1 });
  await shop.run(shop.node('1').snapshot());
  await shop.clock.advance(10);
  expect([taken[1]!.length, status().firstIndex]).toEqual([1, status().appliedIndex + 1]);
});

test('members take turns, and one that lags still catches up from the log', async () => {
  await start({ ids: ['1', '2', '3'] });
  await shop.node('3').stop();
  await write(20_000);
  await shop.clock.advance(20_000);
  expect(taken[2]![0]! - taken[1]![0]!).toBeGreaterThan(3000);
  await shop.restart('3');
  await shop.run(shop.node('3').barrier());
  expect(status('3')).toMatchObject({ snapshotIndex: 0, firstIndex: 1 });
});

test.each([
  ['entry', 40_000, {}],
  ['byte', 12_000, { snapshotThresholdBytes: 30_000 }],
])('a clean stop takes one, and the log that it keeps counts toward the %s threshold', async (_, entries, options) => {
  await start({ retainedEntries: 0, ...options });
  for (let stop = 0; stop < 2; stop++) {
    await write(entries);
    const { appliedIndex } = status();
    await shop.restart('1');
    expect(status()).toMatchObject({ snapshotIndex: appliedIndex, firstIndex: 1 });
  }
  await write(entries);
  await shop.clock.advance(100);
  expect(status().firstIndex).toBeGreaterThan(2 * entries);
});

const slowly = () => new Promise<void>((resolve) => shop.clock.setTimer(shop.clock.now() + 30, resolve));

test.each<[string, number, Setup]>([
  ['a short log', 9000, {}],
  ['an explicit threshold', 12_000, { snapshotThresholdEntries: 100_000 }],
  ['a watch history that does not fit', 12_000, { traits: { attachment: { covers: () => false, save() {} } } }],
  ['on-disk state', 12_000, { members: { appliedIndex: () => 0 } }],
  ["an application's own state machine", 12_000, { traits: { isIncremental: false } }],
  ['a state that takes longer to load than the log', 12_000, { stateBytes: 13 * MiB }],
])('takes none with %s', async (_, entries, setup) => {
  await start(setup);
  await write(1);
  await shop.run(shop.node('1').snapshot());
  taken[1] = [];
  await write(entries);
  await shop.clock.advance(30_000);
  await shop.run(shop.node('1').stop());
  expect(taken[1]).toEqual([]);
});

test.each([false, true])('a definition gets one unless it pauses: %s', async (pauses) => {
  await start({ onSnapshot: () => pauses && slowly(), traits: { isIncremental: false, avoidsReplay: true } });
  await write(1);
  await shop.run(shop.node('1').snapshot());
  await write(12_000);
  await shop.clock.advance(30_000);
  expect(taken[1]).toHaveLength(pauses ? 1 : 2);
  await shop.run(shop.node('1').stop());
});

test.each([false, true])('a large restored state gets one only if it is incremental: %s', async (isIncremental) => {
  await start({ stateBytes: 15e6, traits: { isIncremental, avoidsReplay: true } });
  await write(1);
  await shop.run(shop.node('1').snapshot());
  await shop.run(shop.restart('1'));
  await write(16_000);
  await shop.clock.advance(13_000);
  expect(taken[1]).toHaveLength(1);
  await shop.clock.advance(3000);
  expect(taken[1]).toHaveLength(isIncremental ? 2 : 1);
});

test('reports a failure once, and tries again after further entries', async () => {
  await start({ onSnapshot: () => (taken[1]!.length === 1 ? Promise.reject(new Error('busy')) : undefined) });
  await write(10_000);
  await shop.clock.advance(60_000);
  expect([taken[1]!.length, status().snapshotError]).toEqual([1, 'busy']);
  await write(10_000);
  await shop.clock.advance(100);
  expect([taken[1]!.length, status().snapshotError]).toEqual([2, undefined]);
});

test("a new member's thresholds adapt to the snapshot that it has received", async () => {
  await start({ ids: ['1', '2', '3'], stateBytes: 25 * MiB, retainedEntries: 0 });
  await write(1);
  await shop.run(shop.node('1').snapshot());
  await shop.restart('3', 'wiped');
  await shop.run(shop.node('3').barrier());
  // Its first snapshot is due at a third of the threshold.
  await write(40_000);
  await shop.run(shop.node('3').barrier());
  expect(taken[3]).toEqual([]);
});
