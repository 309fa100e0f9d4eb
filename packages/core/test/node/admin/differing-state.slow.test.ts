import { afterEach, expect, test } from 'vitest';
import { StorageError } from '../../../src/index.js';
import { watch } from '../support/outcome.js';
import { type Shop, startCommandShop } from '../support/shop.js';

let shop: Shop;
let saved: Uint8Array[][];
let failure: Error | undefined;
afterEach(() => shop.cluster.end());

/** Starts a cluster in which node 3 has charged `fee`, and the others 1. */
async function startWithFee(fee: number): Promise<void> {
  shop = await startCommandShop({ retainedEntries: 0, autoCheck: false });
  [saved, failure] = [[], undefined];
  async function saveDifferingState(backup: AsyncIterable<Uint8Array>): Promise<string> {
    const chunks: Uint8Array[] = [];
    for await (const chunk of backup) chunks.push(chunk);
    if (failure !== undefined) throw failure;
    return `copy-${saved.push(chunks)}`;
  }
  Object.assign(shop.cluster.member('3').storage, { saveDifferingState });
  await shop.restart('3');
  shop.fees[3] = fee;
  await shop.order();
  await shop.read('3');
  delete shop.fees[3];
  await shop.run(shop.node('1').check());
}

/** Compacts an entry that node 3 lacks, so that it needs a snapshot. */
async function fallBehind({ restarts = false } = {}): Promise<void> {
  shop.cluster.network.isolate('3');
  await shop.order();
  await shop.clock.advance(5000);
  await shop.run(shop.node('1').snapshot());
  if (restarts) await shop.restart('3');
  shop.cluster.network.heal();
  await shop.order();
  await shop.clock.advance(3000);
}

async function restoredFees(chunks: Uint8Array[]): Promise<unknown> {
  await shop.cluster.end();
  shop = await startCommandShop({
    ids: ['1'],
    async *restoreFrom() {
      yield* chunks;
    },
  });
  return shop.read('1');
}

test.each([false, true])(
  'a member that differs saves its state before it catches up by snapshot (restarts: %s)',
  async (restarts) => {
    await startWithFee(2);
    await fallBehind({ restarts });
    expect(await shop.read('3')).toEqual([1, 1, 1]);
    expect(shop.logged('state_saved')).toMatchObject([
      { id: '3', level: 'warn', message: expect.stringContaining('copy-1') },
    ]);
    expect(await restoredFees(saved[0]!)).toEqual([2]);
  },
);

test('a repair saves the state that it replaces', async () => {
  await startWithFee(2);
  expect(await shop.run(shop.node('1').check({ repair: true }))).toMatchObject({ ok: true, repaired: ['3'] });
  expect(saved).toHaveLength(1);
  expect(await restoredFees(saved[0]!)).toEqual([2]);
});

test('a member that agrees saves nothing', async () => {
  await startWithFee(1);
  await fallBehind();
  expect(shop.node('3').status().snapshotIndex).toBeGreaterThan(0);
  expect(saved).toEqual([]);
});

test('a member keeps its state until its disk has space for the copy', async () => {
  await startWithFee(2);
  failure = new StorageError('RAFT_STORAGE_FULL', 'the disk is full');
  await fallBehind();
  expect(shop.logged('snapshot_refused')[0]?.message).toMatch(/cannot save this node's state.*the disk is full/);
  const local = watch(shop.node('3').read(['fees', 'key'] as never, { level: 'local' }));
  await shop.clock.advance(10);
  expect(local).toMatchObject({ value: [2] });
  failure = undefined;
  await shop.clock.advance(20_000);
  expect(await shop.read('3')).toEqual([1, 1, 1]);
  expect(saved).toHaveLength(1);
});

test('a member whose state cannot be read catches up without a copy, and logs an error', async () => {
  await startWithFee(2);
  failure = new Error('cannot encode the state');
  await fallBehind();
  expect(await shop.read('3')).toEqual([1, 1, 1]);
  expect(shop.logged('state_not_saved')).toMatchObject([{ id: '3', level: 'error' }]);
});
