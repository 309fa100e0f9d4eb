import { deserialize, serialize } from 'node:v8';
import { memoryStorage } from '@raft/storage-memory';
import { afterEach, expect, test, vi } from 'vitest';
import { createNode, defineStateMachine, seededRandom, structuredCodec } from '../../../src/index.js';
import type { Message } from '../../../src/index.js';
import { recorder } from '../support/recorder.js';
import { commandShops, type Shop, shopDefinition, shops, startCommandShop, startShop } from '../support/shop.js';

let shop: Shop;
afterEach(() => {
  vi.restoreAllMocks();
  return shop.cluster.end();
});

const HOUR = 3_600_000;
const definition = shopDefinition(() => 1);
const withDigest = (digest: (id: string) => unknown) => ({
  autoCheck: true,
  machine: (fee: () => unknown, id: string) => ({ ...shops.defineStateMachine(fee), digest: () => digest(id) }),
});

test.each(Object.entries(commandShops))(
  '%s: logs a difference once, and shows it on every member',
  async (_, machine) => {
    shop = await startShop({ machine });
    shop.fees[3] = 2;
    await shop.order();
    await shop.clock.advance(15_000);
    expect(shop.differing()).toEqual([['3'], ['3'], ['3']]);
    const first = shop.node('2').status().lastCheck!.index;
    await shop.run(shop.node('1').transferLeadership('2'));
    await shop.order();
    await shop.clock.advance(30_000);
    expect(shop.node('2').status().lastCheck!.index).toBeGreaterThan(first);
    expect(shop.logged('replicas_differ')).toMatchObject([
      { level: 'error', message: expect.stringMatching(/node 3 .*--repair/) },
    ]);
  },
);

test('a difference is not only blamed on the application, because a reverted disk causes one too', async () => {
  shop = await startCommandShop();
  shop.fees['3'] = 2;
  await shop.order();
  await shop.clock.advance(15_000);
  expect(shop.logged('replicas_differ')[0]?.message).toMatch(/outdated copy of its disk.*back up each state first/);
});

const DEFAULTS = Object.freeze({ tags: ['a'] });
const withV8 = (fee: () => unknown) =>
  defineStateMachine({
    ...shopDefinition(fee),
    replicate: 'commands',
    codec: { encode: serialize, decode: deserialize },
  })();

test.each([
  ['a frozen constant', commandShops.defineStateMachine, () => DEFAULTS],
  ['a shallow copy', commandShops.defineStateMachine, () => ({ ...DEFAULTS })],
  ['a constant in an object', commandShops.defineObjects, () => DEFAULTS],
  ['a constant and a custom codec', withV8, () => DEFAULTS.tags],
])('%s is not a difference, and does not hide one', async (_, make, constant) => {
  shop = await startShop({ autoCheck: true, machine: (fee) => make(() => [constant(), fee()]) });
  await shop.order();
  await shop.restart('3');
  await shop.order();
  await shop.clock.advance(30_000);
  expect(shop.differing()).toEqual([[], [], []]);
  expect(await shop.run(shop.node('1').check({ repair: true }))).toMatchObject({ ok: true, repaired: [] });
  shop.fees[2] = 2;
  await shop.order();
  await shop.clock.advance(60_000);
  expect(shop.differing()).toEqual([['2'], ['2'], ['2']]);
});

test('prints a difference without a logger', async () => {
  const printed = vi.spyOn(console, 'error').mockImplementation(() => {});
  shop = await startCommandShop({ logger: undefined });
  shop.fees[3] = 2;
  await shop.order();
  await shop.clock.advance(15_000);
  expect(printed.mock.calls).toEqual([[expect.stringContaining('[replicas_differ]')]]);
});

test.each([
  ['structuredCodec', true, () => defineStateMachine({ ...definition, codec: structuredCodec() })()],
  [
    'a custom codec',
    false,
    () => defineStateMachine({ ...definition, codec: { encode: serialize, decode: deserialize } })(),
  ],
  ['a digest', false, () => defineStateMachine({ ...definition, digest: () => '' })()],
  ['an assigned digest', false, () => Object.assign(defineStateMachine(definition)(), { digest: () => '' })],
  ['a copy', true, () => ({ ...defineStateMachine(definition)() })],
  ['a derived object', true, () => Object.create(defineStateMachine(definition)()) as object],
])('the default with %s is %s, and autoCheck overrides it', async (_, isDefault, machine) => {
  for (const autoCheck of [undefined, !isDefault]) {
    shop = await startShop({ machine, autoCheck });
    await shop.order();
    await shop.clock.advance(30_000);
    expect('lastCheck' in shop.node('1').status()).toBe(autoCheck ?? isDefault);
    await shop.cluster.end();
  }
});

test('sends nothing before the first command, and nothing after its check', async () => {
  shop = await startShop();
  for (const settleMs of [2000, 12_000]) {
    await shop.clock.advance(settleMs);
    const { sent } = shop.cluster.network.stats;
    await shop.clock.advance(3 * HOUR);
    expect(shop.cluster.network.stats.sent).toBe(sent);
    await shop.order();
  }
});

test('checks less and less often, but soon after a member starts', async () => {
  const seconds: number[] = [];
  shop = await startShop(withDigest((id) => (id === '1' && seconds.push(shop.clock.now() / 1000), '')));
  const start = shop.clock.now() / 1000;
  for (let checks = 1; checks <= 12; checks++) {
    await shop.order();
    await shop.clock.until(() => seconds.length === checks, 'the next check', 2 * HOUR);
  }
  const intervals = seconds.map((at, i) => at - (seconds[i - 1] ?? start));
  for (const [i, expected] of [10, 10, 20, 40, 80, 160, 320, 640, 1280, 2560, 3600, 3600].entries())
    expect(intervals[i]! / expected).toBeCloseTo(1, 1);
  await shop.clock.advance(1000);
  await shop.restart('3');
  await shop.clock.advance(20_000);
  expect(seconds).toHaveLength(13);
});

test('checks a member that missed a check when it returns, and keeps it listed while it is away', async () => {
  shop = await startCommandShop();
  shop.fees[3] = 2;
  await shop.order();
  shop.cluster.network.isolate('3');
  await shop.clock.advance(20_000);
  expect(shop.differing()).toEqual([[], [], undefined]);
  shop.cluster.network.heal();
  await shop.clock.advance(30_000);
  expect(shop.differing()).toEqual([['3'], ['3'], ['3']]);
  shop.cluster.network.isolate('3');
  await shop.run(shop.node('1').check());
  expect(shop.differing()[0]).toEqual(['3']);
  await shop.run(shop.node('1').changeMembership({ remove: ['3'] }));
  expect(shop.differing()[0]).toEqual([]);
});

test.each([
  ['the result of a repair', (message: Message) => 'admin' in message && /"checked"/.test(message.admin ?? '')],
  ['a whole repair', () => true],
])('an idle member that missed %s stops reporting the difference', async (_, isLost) => {
  shop = await startCommandShop({ ids: ['1', '2', '3', '4', '5'] });
  shop.fees[3] = 2;
  await shop.order();
  await shop.clock.advance(15_000);
  const unblock = shop.cluster.network.block((message) => message.to === '2' && isLost(message));
  await shop.run(shop.node('1').check({ repair: true }));
  expect(shop.differing()).toEqual([[], ['3'], [], [], []]);
  unblock();
  await shop.clock.advance(60_000);
  expect(shop.differing()).toEqual([[], [], [], [], []]);
});

test('checks again when a removal ends a tie', async () => {
  shop = await startCommandShop({ ids: ['1', '2', '3', '4'] });
  shop.fees[3] = shop.fees[4] = 2;
  await shop.order();
  await shop.clock.advance(15_000);
  await shop.run(shop.node('1').changeMembership({ remove: ['4'] }));
  expect(shop.differing()[0]).toEqual(['1', '2', '3']);
  await shop.clock.advance(60_000);
  expect(shop.differing()[0]).toEqual(['3']);
});

test('stays idle while a difference remains, also with a member that checks skip', async () => {
  const digest = (id: string) => (id === '3' ? Promise.reject(new Error('no digest')) : id);
  shop = await startShop(withDigest(digest));
  await shop.order();
  await shop.clock.advance(HOUR);
  expect(shop.differing()[2]).toEqual(['1', '2']);
  const { sent } = shop.cluster.network.stats;
  await shop.clock.advance(3 * HOUR);
  expect(shop.cluster.network.stats.sent).toBe(sent);
});

test.each(['snapshot', 'check'] as const)('a manual %s does not wait for an automatic check', async (method) => {
  let calls = 0;
  shop = await startShop(withDigest(() => (++calls <= 3 ? new Promise(() => {}) : 'same')));
  await shop.order();
  await shop.clock.until(() => calls === 3, 'all members compute a digest', 30_000);
  const result = await shop.run<object>(shop.node('2')[method]({ timeoutMs: 1000 }));
  expect(result).toMatchObject(method === 'check' ? { ok: true } : { term: shop.node('2').status().term });
  expect(shop.logged('check_skipped')).toEqual([]);
});

test.each(Object.entries(commandShops))(
  '%s: says once that a value is too large, and can still be checked manually',
  async (_, machine) => {
    shop = await startShop({ machine });
    shop.fees[3] = 'x'.repeat(17e6);
    for (let checks = 0; checks < 2; checks++) {
      await shop.order();
      delete shop.fees[3];
      await shop.clock.advance(60_000);
    }
    expect(shop.logged('check_skipped')).toMatchObject([{ id: '3', level: 'warn' }]);
    expect(shop.node('3').status()).toMatchObject({
      autoCheckError: expect.stringContaining('too large'),
      lastCheck: { differing: [] },
    });
    await shop.run(shop.node('1').check());
    expect(shop.differing()[0]).toEqual(['3']);
  },
);

test('gives up on a slow encoding before it causes an election, and retries it', async () => {
  shop = await startCommandShop();
  let costMs = 0.2;
  const slow = () => new Proxy({}, { ownKeys: () => (shop.clock.stall(costMs), []) });
  shop.fees[1] = Array.from({ length: 10_000 }, slow);
  await shop.order();
  const { term } = shop.node('1').status();
  await shop.clock.advance(30_000);
  expect(shop.node('1').status()).toMatchObject({ term, autoCheckError: expect.stringContaining('within 167 ms') });
  costMs = 0;
  await shop.clock.advance(100_000);
  expect(shop.node('1').status().autoCheckError).toBeUndefined();
  expect(shop.differing()[0]).toEqual(['1']);
});

test.each([
  ['blocks the event loop', () => (shop.clock.stall(600), '')],
  ['takes more than 45 s', () => new Promise(() => {})],
])('skips a member whose own digest %s', async (reason, digest) => {
  shop = await startShop(withDigest((id) => (id === '3' ? digest() : '')));
  for (let checks = 0; checks < 2; checks++) {
    await shop.order();
    await shop.clock.advance(100_000);
  }
  expect(shop.node('3').status().autoCheckError).toContain(reason);
});

test('checks every group, within 1% of the time of the slowest member', async () => {
  shop = await startShop();
  const { clock, cluster } = shop;
  const ids = ['1', '2', '3'];
  const random = seededRandom(1);
  let busyMs = 0;
  const digest = (id: string) =>
    id === '3'
      ? new Promise<string>((resolve) => ((busyMs += 100), clock.setTimer(clock.now() + 100, () => resolve(''))))
      : '';
  const groups = Array.from({ length: 20 }, (_, group) =>
    ids.map((id) =>
      createNode({
        id,
        groupId: `g${group}`,
        bootstrap: { 1: 'a', 2: 'b', 3: 'c' },
        clock,
        random,
        priority: id === ids[group % 3] ? 2 : 1,
        quiesce: true,
        autoCheck: true,
        storage: memoryStorage(),
        transport: cluster.transport(id),
        stateMachine: { ...recorder(), digest: () => digest(id) },
      }),
    ),
  );
  await Promise.all(groups.flat().map((node) => node.start()));
  await shop.run(Promise.all(groups.map(([node]) => node!.propose('a'))));
  await clock.advance(110_000);
  // Each of the three leaders starts one check before it learns the cost.
  expect(busyMs).toBeLessThanOrEqual(1000 + 300);
  await clock.advance(200_000);
  expect(groups.flat().filter((node) => node.status().lastCheck === undefined)).toHaveLength(0);
  await Promise.all(groups.flat().map((node) => node.stop()));
});
