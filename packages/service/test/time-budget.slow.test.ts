import { ChannelError, defineStateMachine, seededRandom, startNode } from '@raft/core';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { expect, onTestFinished, test, vi } from 'vitest';
import { busyClock } from '../../../tests/support/busy-clock.js';
import { connect, nodeService } from '../src/index.js';
import { watch } from './fakes/outcome.js';
import { connectWorld } from './fakes/world.js';

const times = <T>(count: number, make: (index: number) => T): T[] => Array.from({ length: count }, (_, at) => make(at));

/** A node and its client on one event loop, as with `cluster.app`. */
async function start({ maxPending, maxInFlight }: { maxPending?: number; maxInFlight?: number } = {}) {
  const clock = busyClock();
  const network = memoryNetwork({ clock });
  const stateMachine = defineStateMachine({
    initial: { n: 0 },
    commands: { add: (state) => ++state.n },
    queries: {
      page: (state, _viewer?: number) => (clock.work(1), state.n),
      odd(state) {
        if (state.n % 2 === 0) throw new Error(`${state.n} is even`);
        return state.n;
      },
    },
  });
  const common = { clock, random: seededRandom(1), stateMachine };
  const parts = { storage: memoryStorage(), transport: network.transport, service: nodeService, logger() {} };
  const node = await clock.done(startNode({ ...common, ...parts, maxPending, id: '1', bootstrap: { 1: '1' } }));
  const logged: unknown[] = [];
  const client = connect({
    ...common,
    peers: ['1'],
    maxInFlight,
    connector: network.connector(),
    logger: (level, _, fields) => void (level === 'warn' && logged.push(fields)),
  });
  onTestFinished(() => (client.close(), clock.done(node.stop())));
  await clock.done(client.propose(['add']));

  /** Subscribes listeners that take 1 ms each, and returns what each has received. */
  async function view(count: number, viewer = 0) {
    const seen = times(count, () => [] as number[]);
    const ends = seen.map((list) => client.subscribe(['page', viewer], (n) => void (clock.work(1), list.push(n))));
    await clock.until(() => seen.every((list) => list.length > 0), 'every listener has a result');
    return Object.assign(seen, { ends });
  }
  return { clock, client, logged, network, node, view };
}

test("a client's local reads are queued, unlike local reads on the node itself", async () => {
  const { clock, client } = await start();
  const results = await clock.done(Promise.all(times(500, () => client.read(['page'], { level: 'local' }))));
  expect(results).toEqual(times(500, () => 1));
  expect(clock.takeLongestMs()).toBeLessThan(110);
});

test.each([{ maxInFlight: 2000 }, { maxPending: 2000 }])(
  'waiting reads keep out neither writes nor subscriptions at %o',
  async (limit) => {
    const { clock, client, node, view } = await start(limit);
    const target = 'maxPending' in limit ? node : client;
    const reads: { readonly code: string }[] = [];
    /** Fills the slots of the reads that have been served. */
    const flood = (): void =>
      void reads.push(...times(reads.length === 0 ? 2001 : 300, () => watch(target.read(['page']))));
    for (const call of [() => target.propose(['add']), () => node.barrier(), () => view(1)]) {
      flood();
      await clock.done<unknown>(call());
    }
    const count = (code: string): number => reads.filter((read) => read.code === code).length;
    expect(count('RAFT_OVERLOADED')).toBeGreaterThan(0);
    expect(count('done')).toBeLessThan(1500);
  },
);

test.each([{ maxInFlight: 10 }, { maxPending: 10 }])('waiting writes do not keep out reads at %o', async (limit) => {
  const { clock, client, node } = await start(limit);
  const target = 'maxPending' in limit ? node : client;
  const writes = times(11, () => watch(target.propose(['add'])));
  await clock.done(target.read(['page']));
  await clock.until(() => writes.every(({ settled }) => settled), 'the writes end');
  expect(writes.at(-1)!.code).toBe('RAFT_OVERLOADED');
});

test.each([
  [1000, 2000],
  [1500, 1500 + 1000],
])(
  '%i reads that wait for 3 s take %i requests, so that their retries cannot fill the connection',
  async (reads, requests) => {
    const request = vi.fn(
      (_: Uint8Array, { timeoutMs }: { timeoutMs: number }) =>
        new Promise((_resolve, reject) =>
          clock.setTimer(clock.now() + timeoutMs, () =>
            reject(new ChannelError('RAFT_TIMEOUT', 'no response', 'maybe')),
          ),
        ),
    );
    const connector = { connect: () => ({ closed: false, request, close() {} }) };
    const { clock, client } = connectWorld({ peers: ['a'], connector: connector as never });
    times(reads, () => watch(client.read('page')));
    clock.advanceSync(2500);
    await clock.settle();
    clock.advanceSync(500);
    client.close();
    expect(request).toHaveBeenCalledTimes(requests);
  },
);

test('within the budget, all listeners of a query get a result together', async () => {
  const { clock, logged, node, view } = await start();
  const seen = await view(45);
  await clock.done(node.propose(['add']));
  await clock.until(() => seen[0]!.length === 2, 'the first listener has the write');
  expect([[...seen], logged]).toEqual([times(45, () => [1, 2]), []]);
});

test('beyond the budget, listeners take turns with writes, none starves, and the client logs that once', async () => {
  const { clock, logged, node, view } = await start();
  const [popular, rare] = [await view(500), await view(1, 1)];
  let n = 1;
  while (popular.some((list) => list.length < 4) || rare[0]!.length < 4) {
    n = await clock.done(node.propose(['add']));
    expect(n).toBeLessThan(1000);
  }
  await clock.until(() => [...popular, ...rare].every((list) => list.at(-1) === n), 'all have the last result');
  for (const list of popular) expect(list).toEqual([...new Set(list)].toSorted((a, b) => a - b));
  expect(clock.takeLongestMs()).toBeLessThan(60);
  expect(logged).toEqual([{ event: 'subscriptions_behind', query: 'page' }]);
});

test('a queued result that lacks the writes of an asynchronous listener is not passed to it', async () => {
  const { clock, client, network, node, view } = await start();
  const others = await view(1000);
  const seen: number[] = [];
  const { promise, resolve: finish } = Promise.withResolvers<void>();
  client.subscribe(['page', 0], (n) => (seen.push(n), promise));
  await clock.until(() => seen.length === 1, 'the first result');
  await clock.done(node.propose(['add']));
  await clock.pass(2000);
  await clock.done(node.propose(['add']));
  await clock.until(() => others[0]!.at(-1) === 3, 'the result is queued for the other listeners');
  network.cut('client', '1');
  await clock.done(node.propose(['add']));
  finish();
  await clock.until(() => others.every((list) => list.at(-1) === 3), 'the queue is served');
  await clock.pass(100);
  network.heal();
  await clock.until(() => seen.length === 2, 'the next result');
  expect(seen).toEqual([1, 4]);
});

test('a queued listener is not called after its subscription has ended', async () => {
  const { clock, node, view } = await start();
  const seen = await view(500);
  await clock.done(node.propose(['add']));
  await clock.until(() => seen[0]!.length === 2, 'the first listener has the write');
  seen.ends[400]!();
  await clock.until(() => seen[499]!.length === 2, 'the last listener has the write');
  expect(seen[400]).toEqual([1]);
});

test('close() first passes the received results to queued listeners, for up to 500 ms', async () => {
  const { clock, client, node, view } = await start();
  const seen = await view(1000);
  await clock.done(node.propose(['add']));
  await clock.until(() => seen[0]!.length === 2, 'the first listener has the write');
  const served = () => seen.filter((list) => list.length === 2).length;
  const before = served();
  client.close();
  await clock.pass(1000);
  expect(served() - before).toBe(500);
});

test('an error does not replace the queued result of a listener that has no onError', async () => {
  const { clock, client, node } = await start();
  const seen = times(2000, () => 0);
  const errors: unknown[] = [];
  client.subscribe(['odd'], () => {}, { onError: (error) => void errors.push(error) });
  for (const at of seen.keys()) client.subscribe(['odd'], (n) => void (clock.work(1), (seen[at] = n)));
  await clock.until(() => seen[0] === 1, 'the first listener has a result');
  await clock.done(node.propose(['add']));
  await clock.until(() => errors.length > 0, 'the error is reported');
  expect(new Set(seen)).toEqual(new Set([1]));
});
