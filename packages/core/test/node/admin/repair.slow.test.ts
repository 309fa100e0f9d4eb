import { afterEach, expect, test } from 'vitest';
import { watch } from '../support/outcome.js';
import { type Shop, commandShops, startCommandShop } from '../support/shop.js';

let shop: Shop;
afterEach(() => shop.cluster.end());

async function startWithFees(fees: number[], options: Parameters<typeof startCommandShop>[0] = {}): Promise<void> {
  const ids = fees.map((_, at) => String(at + 1));
  shop = await startCommandShop({ ids, ...options });
  for (const [at, id] of ids.entries()) shop.fees[id] = fees[at];
  await shop.order();
  for (const id of ids) delete shop.fees[id];
}

const repair = (id = '1') => shop.run(shop.node(id).check({ repair: true }));

test.each(Object.entries(commandShops))(
  '%s: a repair lasts, updates subscriptions and clears the status',
  async (_, machine) => {
    await startWithFees([1, 1, 2], { machine });
    const seen: unknown[] = [];
    shop.node('3').subscribe(['fees', 'key'] as never, (fees) => seen.push(fees));
    await shop.run(shop.node('1').snapshot());
    const { storeId, votedFor, term, firstIndex, membership } = shop.node('3').status();
    expect(await repair('3')).toMatchObject({ ok: true, repaired: ['3'] });
    expect(shop.node('3').status()).toMatchObject({ storeId, votedFor, term, firstIndex, membership });
    expect(shop.logged('apply_stalled')).toEqual([]);
    expect(seen).toEqual([[2], [1]]);
    expect(shop.differing()).toEqual([[], [], []]);
    shop.fees[3] = 2;
    await shop.restart('3');
    expect(await shop.read('3')).toEqual([1]);
    expect(await repair()).toMatchObject({ ok: true, repaired: [] });
  },
);

test.each([[[5, 6]], [[5, 6, 7]], [[5, 5, 6, 6, 7]]])('repairs the tie %j without failing a write', async (fees) => {
  await startWithFees(fees);
  shop.cluster.network.setFaults({ delayMs: { min: 5, max: 5 } });
  const outcome = watch(shop.node('2').check({ repair: true }));
  const writes: Promise<unknown>[] = [];
  while (outcome.end === 'hanging') {
    for (const { node } of shop.cluster.members) writes.push(node.propose(['order'] as never));
    await shop.clock.advance(4);
  }
  expect(outcome).toMatchObject({ value: { ok: true } });
  await shop.run(Promise.all(writes));
  expect(shop.logged('apply_stalled')).toEqual([]);
  expect(await shop.read(String(fees.length))).toEqual([5, ...writes.map(() => 1)]);
  shop.cluster.network.setFaults(undefined);
  await shop.clock.advance(100);
});

test('acknowledgments of earlier entries do not cancel the transfer', async () => {
  await startWithFees([1, 1, 2]);
  const { storage } = shop.cluster.member('3');
  const { append } = storage;
  const sleep = (ms: number) => new Promise<void>((resolve) => shop.clock.setTimer(shop.clock.now() + ms, resolve));
  storage.append = (batch) => append(batch).then(() => sleep(8));
  const { storage: leaders } = shop.cluster.member('1');
  const { openSnapshot } = leaders;
  leaders.openSnapshot = () => sleep(30).then(openSnapshot);
  const outcome = watch(shop.node('1').check({ repair: true, timeoutMs: 900 }));
  while (outcome.end === 'hanging') {
    watch(shop.node('1').propose(['order'] as never));
    await shop.clock.advance(2);
  }
  await shop.clock.advance(1000);
  expect(outcome).toMatchObject({ value: { ok: true } });
  storage.append = append;
  await shop.clock.advance(10);
});

test('refuses to overwrite the majority, until one of its members leads', async () => {
  await startWithFees([2, 1, 1]);
  await expect(repair()).rejects.toThrow(/nodes 2, 3 agree with each other.*transfer-leader.*discards the writes/);
  await shop.run(shop.node('1').transferLeadership('2'));
  expect(await repair()).toMatchObject({ ok: true, repaired: ['1'] });
  expect(await shop.read('1')).toEqual([1]);
});

test('refuses if a member that is down could decide against the leader', async () => {
  await startWithFees([2, 1, 1]);
  await shop.node('3').stop();
  await expect(repair()).rejects.toThrow(/node 3 could not be checked/);
  expect(await shop.read('2')).toEqual([1]);
});

test.each(['is aborted', 'loses its leader'])('a member serves its own state again if the repair %s', async (fault) => {
  await startWithFees([1, 2, 3]);
  const receivers = new Set<string>();
  const unblock = shop.cluster.network.block(
    (message) => message.type === 'installSnapshot' && !!receivers.add(message.to),
  );
  const abort = new AbortController();
  const outcome = watch(shop.node('3').check({ repair: true, signal: abort.signal }));
  await shop.clock.advance(500);
  expect([...receivers]).toEqual(['2']);
  if (fault === 'is aborted') abort.abort();
  else await shop.node('1').stop();
  await shop.clock.advance(10);
  unblock();
  await shop.clock.advance(5000);
  expect(outcome).toMatchObject({ end: 'RAFT_ABORTED', error: { maybeDone: true } });
  await shop.order('2');
  expect(await shop.read('2')).toEqual([2, 1]);
});

test('a check on a node that has not joined reports no members, and leaves no unhandled rejection', async () => {
  await startWithFees([1]);
  await shop.cluster.join('4', { maxPending: 1 });
  expect(await repair('4')).toEqual({ ok: false, index: 0, members: [], repaired: [] });
  await shop.clock.advance(1000);
});
