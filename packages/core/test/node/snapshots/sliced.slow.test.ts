import { afterEach, expect, test } from 'vitest';
import type { StateMachine } from '../../../src/index.js';
import { watch } from '../support/outcome.js';
import { type Shop, commandShops, startShop } from '../support/shop.js';

let shop: Shop;
let isEncoding = false;
afterEach(async () => {
  await shop.run(Promise.all(shop.cluster.members.map(({ node }) => node.stop())));
  await shop.cluster.end();
});

type Machine = StateMachine<unknown>;

/** Starts a cluster whose leader takes three seconds to encode its state: 100 slices of 30 ms, with other work in between. */
async function start(wrap = (inner: Machine): object => inner, otherWorkMs = 5) {
  shop = await startShop({
    autoCheck: false,
    quiesce: false,
    machine: (fee) => wrap(commandShops.defineStateMachine(fee)),
  });
  const { clock } = shop;
  const defer = clock.defer.bind(clock);
  // Virtual time does not advance while tasks are deferred, so a slice has to wait for a timer.
  clock.defer = (task) => {
    if (isEncoding) clock.setTimer(clock.now() + otherWorkMs, task);
    else defer(task);
    isEncoding = false;
  };
  const plain = () => ({ text: 'x'.repeat(33_000) });
  const slice = () =>
    new Proxy(plain(), {
      getPrototypeOf(target) {
        clock.stall(30);
        isEncoding = true;
        return Reflect.getPrototypeOf(target);
      },
    });
  for (const id of ['1', '2', '3']) shop.fees[id] = Array.from({ length: 100 }, id === '1' ? slice : plain);
  await shop.order();
  Object.assign(shop.fees, { 1: 1, 2: 1, 3: 1 });
  return shop.node('1');
}

const forwarding = (inner: Machine): Machine => ({
  codec: inner.codec!,
  apply: (entries) => inner.apply(entries),
  query: (query) => inner.query(query),
  snapshot: () => inner.snapshot(),
  restore: (chunks) => inner.restore(chunks),
});

async function storedText(): Promise<string> {
  const reader = (await shop.cluster.member('1').storage.openSnapshot())!;
  let text = '';
  for await (const chunk of reader.chunks()) text += Buffer.from(chunk).toString('latin1');
  await reader.close();
  return text.replaceAll(/x{100,}/g, '');
}

test.each([
  ['snapshot', 'plain', undefined],
  ['check', 'plain', undefined],
  ['snapshot', 'wrapped', forwarding],
] as const)('a %s of a %s state holds commands without a stall, and warns once', async (method, _, wrap) => {
  const node = await start(wrap);
  const { term } = node.status();
  for (const count of [2, 3]) {
    const operation = node[method]({ timeoutMs: 60_000 });
    await shop.clock.advance(200);
    const command = node.propose(['order'] as never, { timeoutMs: 60_000 });
    const outcome = watch(command);
    await shop.clock.advance(2000);
    expect(outcome.end).toBe('hanging');
    expect(node.status()).toMatchObject({ healthy: true, commitIndex: node.status().appliedIndex + 1 });
    expect(await shop.run(command)).toBe(count);
    expect(await shop.run<object>(operation)).toMatchObject(method === 'check' ? { ok: true } : { term });
  }
  expect(node.status()).toMatchObject({ term, role: 'leader' });
  expect(shop.logged('state_too_large').filter(({ id }) => id === '1')).toMatchObject([
    { message: expect.stringContaining('defineObjects') },
  ]);
});

test('commands do not wait for the disk', async () => {
  const node = await start();
  const { storage } = shop.cluster.member('1');
  const create = storage.createSnapshot.bind(storage);
  storage.createSnapshot = (meta) =>
    new Promise((resolve) => shop.clock.setTimer(shop.clock.now() + 20_000, () => resolve(create(meta))));
  const snapshot = node.snapshot({ timeoutMs: 30_000 });
  await shop.clock.advance(200);
  expect([await shop.order(), node.status().snapshotIndex]).toEqual([2, 0]);
  await shop.run(snapshot);
  expect(await storedText()).toContain('{"text":""}]]}');
});

test('a stop continues the encoding in progress', async () => {
  const node = await start();
  const startedAt = shop.clock.now();
  watch(node.snapshot());
  await shop.clock.advance(200);
  await shop.run(node.stop());
  expect(shop.clock.now() - startedAt).toBeLessThan(4000);
  expect(node.status().snapshotIndex).toBe(node.status().appliedIndex);
});

test('slices grow on a busy event loop, so that the pause stays short', async () => {
  const node = await start(undefined, 50);
  const startedAt = shop.clock.now();
  await shop.run(node.snapshot({ timeoutMs: 60_000 }));
  expect(shop.clock.now() - startedAt).toBeLessThan(5000);
  expect(node.status().role).toBe('leader');
});

test('a direct call of apply finishes the encoding first', async () => {
  const node = await start();
  const snapshot = node.snapshot();
  await shop.clock.advance(200);
  expect(shop.cluster.member('1').machine.apply([{ index: 0, term: 0, command: ['order'] as never }])).toEqual([2]);
  await shop.run(snapshot);
  expect(await storedText()).toContain('{"text":""}]]}');
});

test('commands continue after an encoding has failed', async () => {
  const node = await start();
  shop.fees[1] = new Date(0);
  await shop.order();
  const snapshot = watch(node.snapshot());
  await shop.clock.advance(200);
  expect(await shop.order()).toBe(3);
  expect(String(snapshot.error)).toContain('state.fees[1] is a Date');
});

test.each([false, true])(
  "a wrapper's own state matches the one chunk that it gets (hidden codec: %s)",
  async (isHidden) => {
    const node = await start((inner) => {
      let count = 0;
      return {
        ...forwarding(inner),
        ...(isHidden && { codec: Object.fromEntries(Object.entries(inner.codec!)) }),
        apply: (entries: never[]) => ((count += entries.length), inner.apply(entries)),
        async *snapshot() {
          let orders = 0;
          for await (const chunk of inner.snapshot()) orders = JSON.parse(Buffer.from(chunk).toString()).fees.length;
          yield Buffer.from(`${orders} of ${count} orders`);
        },
      };
    });
    const snapshot = node.snapshot();
    await shop.clock.advance(200);
    await shop.order();
    await shop.run(snapshot);
    expect(await storedText()).toContain('1 of 1 orders');
  },
);
