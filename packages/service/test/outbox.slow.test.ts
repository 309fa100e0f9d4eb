import { defineTables, seededRandom, startNode, table } from '@raft/core';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { expect, it, onTestFinished } from 'vitest';
import { seed } from '../../../tests/support/seed.js';
import { isLong } from '../../../tests/support/tier.js';
import { virtualClock } from '../../../tests/support/virtual-clock.js';
import { connect, nodeService, type ServiceOptions } from '../src/index.js';
import { watch } from './fakes/outcome.js';

/** Three nodes in virtual time. Node 3 leads. */
async function setUp(options: ServiceOptions = {}) {
  const counts = { queries: 0 };
  const responses = { delay: Promise.resolve(), release: () => {} };
  const stateMachine = defineTables({
    version: 1,
    tables: { outbox: table<object>() },
    commands: {
      add: (db, id: string) => void db.outbox.set(id, {}),
      sent: (db, id: string) => db.outbox.delete(id),
    },
    queries: {
      pending: (db, limit: number) => (counts.queries++, db.outbox.list({ limit }).items.map(({ key }) => key)),
    },
  });
  const clock = virtualClock({ holdDeferred: true });
  const network = memoryNetwork({ clock });
  async function done<T>(promise: Promise<T>): Promise<T> {
    const outcome = watch(promise);
    await clock.until(() => outcome.settled, 'the call ends', 60_000);
    return promise;
  }
  const start = (id: string) =>
    startNode({
      id,
      clock,
      random: seededRandom(Number(id)),
      priority: id === '3' ? 1 : 0,
      bootstrap: { 1: '1', 2: '2', 3: '3' },
      storage: memoryStorage(),
      transport: network.transport,
      stateMachine: stateMachine(),
      service(node) {
        const serve = nodeService(node, options);
        return (call) => {
          const respond = call.respond.bind(call);
          serve(
            Object.assign(call, { respond: (bytes: Uint8Array) => void responses.delay.then(() => respond(bytes)) }),
          );
        };
      },
      logger() {},
    });
  const nodes = await Promise.all(['1', '2', '3'].map(start));
  onTestFinished(async () => void (await done(Promise.all(nodes.map((node) => node.stop())))));
  const leader = nodes[2]!;
  await done(leader.barrier());
  function connected(peers: string[]) {
    const client = connect({
      peers,
      connector: network.connector(),
      clock,
      random: seededRandom(1),
      stateMachine,
      logger() {},
    });
    onTestFinished(() => client.close());
    return client;
  }
  const sleep = (ms: number) => new Promise<void>((resolve) => clock.setTimer(clock.now() + ms, resolve));
  /** Keeps new entries from a node, which still hears its leader. */
  const lag = (id: string) =>
    network.block((message) => message.to === id && 'entries' in message && message.entries.length > 0);
  return { clock, network, nodes, leader, counts, responses, done, connected, sleep, lag };
}

const seeds = Array.from({ length: isLong ? 60 : 12 }, (_, offset) => seed + offset);

it.each(seeds)('an outbox delivers each item exactly once (seed %i)', async (each) => {
  const random = seededRandom(each);
  const below = (limit: number) => Math.floor(random() * limit);
  const { clock, network, nodes, leader, done, connected, sleep, lag } = await setUp({
    maxSubscriptions: random() < 0.15 ? 0 : 10,
  });
  const client = connected(random() < 0.5 ? ['1', '2', '3'] : ['3', '2', '1']);
  const writers = [client, connected(['3']), leader, await done(nodes[below(3)]!.openSession())];
  const writer = writers[each % writers.length]!;
  const [limit, isParallel] = [1 + below(5), random() < 0.5];
  const ids = Array.from({ length: 12 }, (_, at) => `invoice-${String(at).padStart(2, '0')}`);
  const deliveries: string[] = [];
  async function deliver(id: string): Promise<void> {
    if (random() < 0.7) await sleep(below(20));
    deliveries.push(id);
    await writer.propose(['sent', id]);
  }
  client.subscribe(['pending', limit], async (pending) => {
    if (isParallel) await Promise.all(pending.map(deliver));
    else for (const id of pending) await deliver(id);
  });
  const viewed: string[][] = [];
  client.subscribe(['pending', limit], (pending) => void viewed.push(pending));

  let wasCut = false;
  for (const id of ids) {
    await done(leader.propose(['add', id]));
    if (random() < 0.5) continue;
    const catchUp = lag(String(1 + below(2)));
    // The client may move to the member that lags.
    if (random() < 0.2) {
      network.cut('client', String(1 + below(2)));
      wasCut = true;
    }
    await clock.advance(below(60));
    catchUp();
    network.heal();
  }
  await clock.until(() => new Set(deliveries).size === ids.length, 'every item is delivered', 60_000);
  // A cut silently drops the response to a poll, and the client polls again after 15 s.
  await clock.advance(wasCut ? 17_500 : 2500);
  expect(deliveries.toSorted()).toEqual(ids);
  expect(viewed.at(-1)).toEqual([]);
});

it.each(['before', 'after'])(
  'skips a stale result that a lagging member sends %s the listener has finished',
  async (when) => {
    const { clock, leader, done, connected, lag, responses } = await setUp();
    await done(leader.propose(['add', 'a']));
    const seen: string[][] = [];
    const { promise, resolve: finish } = Promise.withResolvers<void>();
    connected(['1']).subscribe(['pending', 5], (pending) => (seen.push(pending), promise));
    await clock.until(() => seen.length === 1, 'the first result');
    const { promise: delay, resolve: respond } = Promise.withResolvers<void>();
    responses.delay = delay;
    await done(leader.propose(['add', 'b']));
    await clock.advance(100);
    const catchUp = lag('1');
    await done(leader.propose(['sent', 'a']));
    for (const step of when === 'before' ? [respond, finish, catchUp] : [finish, respond, catchUp]) {
      step();
      await clock.advance(100);
    }
    await clock.until(() => seen.length > 1, 'the next result');
    expect(seen).toEqual([['a'], ['b']]);
  },
);

it('skips the result of a restart that began before the listener had finished', async () => {
  const { clock, leader, done, connected, responses } = await setUp();
  await done(leader.propose(['add', 'a']));
  const seen: string[][] = [];
  const { promise, resolve: finish } = Promise.withResolvers<void>();
  const client = connected(['3']);
  client.subscribe(['pending', 5], (pending) => (seen.push(pending), promise));
  await clock.until(() => seen.length === 1, 'the first result');
  await done(leader.propose(['add', 'b']));
  const { promise: delay, resolve: respond } = Promise.withResolvers<void>();
  responses.delay = delay;
  client.subscribe(['pending', 5], () => {});
  await clock.advance(100);
  await done(leader.propose(['sent', 'a']));
  finish();
  await clock.settle();
  respond();
  await clock.until(() => seen.length > 1, 'the next result');
  expect(seen).toEqual([['a'], ['b']]);
});

it('keeps calling asynchronous and synchronous listeners of a query under constant writes', async () => {
  const { clock, leader, connected, sleep } = await setUp();
  const client = connected(['1']);
  const calls = [0, 0, 0, 0];
  for (const [at, ms] of [0, 1, 3, 7].entries())
    client.subscribe(['pending', 1000], () => (calls[at]!++, ms === 0 ? undefined : sleep(ms)));
  for (let n = 0; n < 100; n++) {
    watch(leader.propose(['add', String(n)]));
    await clock.advance(2);
  }
  expect(Math.min(...calls)).toBeGreaterThanOrEqual(10);
});

it('a synchronous listener does not wait for the refresh of an asynchronous one', async () => {
  const { clock, network, leader, done, connected, sleep } = await setUp();
  const client = connected(['1']);
  const lengths: number[] = [];
  client.subscribe(['pending', 5], (pending) => void lengths.push(pending.length));
  client.subscribe(['pending', 5], () => sleep(1));
  await clock.advance(100);
  network.block(({ type }) => type === 'readIndex');
  for (const id of ['a', 'b', 'c']) {
    await done(leader.propose(['add', id]));
    await clock.advance(150);
  }
  expect(lengths).toEqual([0, 1, 2, 3]);
});

it('refreshes hundreds of queries together, not in rounds', async () => {
  const { clock, leader, counts, done, connected, sleep, responses } = await setUp();
  const client = connected(['3']);
  for (let limit = 1; limit <= 200; limit++) client.subscribe(['pending', limit], () => sleep(1));
  await clock.advance(100);
  await done(leader.propose(['add', 'a']));
  await clock.advance(100);
  const step = async (): Promise<void> => {
    const held = responses.release;
    ({ promise: responses.delay, resolve: responses.release } = Promise.withResolvers<void>());
    held();
    await clock.advance(100);
  };
  await step();
  await done(leader.propose(['add', 'b']));
  await clock.advance(100);
  counts.queries = 0;
  await step();
  responses.release();
  // The result with a limit of 1 has not changed.
  expect(counts.queries).toBeGreaterThanOrEqual(199);
});

it.each([
  ['is synchronous', () => {}, 1],
  ['is async but awaits nothing', async () => {}, 1],
  ['has awaited something', async () => void (await Promise.resolve(), await Promise.resolve()), 3],
])('refreshes only for a change, and only if the listener has waited: it %s', async (_, listener, queries) => {
  const { clock, leader, counts, done, connected } = await setUp();
  connected(['3']).subscribe(['pending', 5], listener);
  await clock.advance(100);
  expect(counts.queries).toBe(2);
  await done(leader.propose(['add', 'a']));
  await clock.advance(100);
  expect(counts.queries).toBe(2 + queries);
});
