import { AsyncLocalStorage } from 'node:async_hooks';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { busyClock } from '../../../../../tests/support/busy-clock.js';
import type { BusyClock } from '../../../../../tests/support/busy-clock.js';
import {
  defineObjects,
  defineStateMachine,
  defineTables,
  seededRandom,
  startNode,
  structuredCodec,
  table,
} from '../../../src/index.js';
import type { Codec, RaftNode } from '../../../src/index.js';
import { watch } from '../support/outcome.js';
import { recorder } from '../support/recorder.js';

// oxlint-disable-next-line typescript/no-explicit-any -- Each test has its own definition.
type Result = any;
type AnyNode = RaftNode<unknown, unknown, unknown, Result>;

/** The budget, the longest step, and the step that crosses the limit. */
const BLOCK_MS = 52;

let clock: BusyClock;
let runs: number;
let warnings: { message: string; fields: unknown }[];
beforeEach(() => {
  clock = busyClock();
  runs = 0;
  warnings = [];
});

/** A query that takes `ms` milliseconds. */
const costing = <T>(ms: number, result: T): T => (runs++, clock.work(ms), result);
const times = <T>(count: number, make: (index: number) => T): T[] => Array.from({ length: count }, (_, at) => make(at));

const counter = (codec?: Codec<unknown>) =>
  defineStateMachine({
    ...(codec && { codec }),
    initial: { n: 0 },
    commands: { add: (state) => ++state.n },
    queries: {
      page: (state, _viewer?: unknown) => costing(1, { n: state.n }),
      report: (state) => costing(300, state.n),
      echo: (_, value: unknown) => costing(1, `${typeof value} ${Object.is(value, -0) ? '-0' : JSON.stringify(value)}`),
      broken(state): never {
        throw costing(1, new Error(`failed at ${state.n}`));
      },
    },
  });

async function startCluster(create: () => object, size = 1, options: object = {}) {
  const network = memoryNetwork({ clock });
  const bootstrap = Object.fromEntries(times(size, (at) => [String(at + 1), String(at + 1)]));
  const start = (id: string) =>
    startNode({
      id,
      bootstrap,
      clock,
      random: seededRandom(Number(id)),
      transport: network.transport,
      storage: memoryStorage(),
      stateMachine: create() as never,
      logger: (level, message, fields) => void (level === 'warn' && warnings.push({ message, fields })),
      electionTimeoutMs: { min: 200, max: 400 },
      heartbeatIntervalMs: 50,
      ...options,
    }) as Promise<AnyNode>;
  const nodes = await clock.done(Promise.all(Object.keys(bootstrap).map(start)));
  onTestFinished(async () => void (await clock.done(Promise.all(nodes.map((node) => node.stop())))));
  await clock.done(Promise.all(nodes.map((node) => node.barrier())));
  const isLeader = (node: AnyNode) => Number(node.status().role === 'leader');
  return { network, nodes: nodes.toSorted((a, b) => isLeader(b) - isLeader(a)) as [AnyNode, AnyNode, AnyNode] };
}

const start = async (create: () => object = counter(), options?: object) =>
  (await startCluster(create, 1, options)).nodes[0];

/** Subscribes, and returns the latest result of each viewer once all have one. */
async function view(node: AnyNode, count: number, queryOf: (viewer: number) => unknown) {
  const seen: Result[] = times(count, () => undefined);
  const ends = times(count, (at) => node.subscribe(queryOf(at), (value) => void (seen[at] = value)));
  await clock.until(() => !seen.includes(undefined), 'every viewer has a result');
  await clock.pass(5);
  runs = 0;
  return Object.assign(seen, { ends });
}

const pending = (calls: { end: string }[]) => calls.filter(({ end }) => end === 'hanging').length;
const personal = (viewer: number) => ['page', viewer];
const allSee = (seen: { n: number }[], n: number) =>
  clock.until(() => seen.every((value) => value.n === n), `every viewer sees ${n}`);

/** A node whose `apply` waits for `applyMs` when it is half done. */
async function startAsynchronous(applyMs = 10) {
  const state = { isHalfDone: false };
  const machine = recorder(async () => {
    state.isHalfDone = true;
    await new Promise<void>((resolve) => clock.setTimer(clock.now() + applyMs, resolve));
    state.isHalfDone = false;
  });
  const query = () => costing(1, { ...state, n: machine.applied.length });
  return { node: await start(() => ({ ...machine, query })), state };
}

describe('within the budget', () => {
  test('every listener has run, with its own query, when propose resolves', async () => {
    const node = await start();
    const seen = await view(node, 50, () => ['page']);
    for (let n = 1; n <= 20; n++) {
      const behind = node.propose(['add']).then(() => seen.filter((value) => value.n !== n).length);
      expect(await clock.done(behind)).toBe(0);
    }
    expect([runs, warnings]).toEqual([20 * 50, []]);
  });

  test('one slow query does not use it up', async () => {
    const node = await start();
    await view(node, 1, () => ['report']);
    const seen = await view(node, 40, personal);
    expect(await clock.done(node.propose(['add']).then(() => seen.every(({ n }) => n === 1)))).toBe(true);
  });

  test('any number of reads that need not wait run within the call, even behind queued reads', async () => {
    const node = await start();
    const queued = times(300, (at) => watch(node.read(personal(at))));
    await clock.until(() => runs > 0, 'the reads are confirmed');
    runs = 0;
    for (const level of ['local', { atLeast: 1 }, { boundedStalenessMs: 5000 }] as const)
      for (let count = 0; count < 100; count++) watch(node.read(['page'], { level }));
    expect([runs, pending(queued) > 0]).toEqual([300, true]);
  });
});

describe('beyond the budget, a subscription', () => {
  const machines = {
    defineStateMachine: [counter(), ['add'], personal],
    defineObjects: [
      defineObjects({
        initial: { n: 0 },
        commands: { add: (state) => ++state.n },
        queries: { page: (state, _viewer: number) => costing(1, { n: state.n }) },
      }),
      ['add', 'room'],
      (viewer: number) => ['page', 'room', viewer],
    ],
    defineTables: [
      defineTables({
        version: 1,
        replicate: 'rows',
        tables: { sales: table<{ at: number }>() },
        commands: {
          add: (db) => void db.sales.set(String(db.sales.list({ limit: 100 }).items.length + 1e6), { at: 0 }),
        },
        queries: { page: (db, _viewer: number) => costing(1, { n: db.sales.list({ limit: 100 }).items.length }) },
      }),
      ['add'],
      personal,
    ],
  } as const;

  describe.each(Object.entries(machines))('of %s', (_, [create, add, queryOf]) => {
    test.each(['equal', 'personal'])('lets writes pass, and follows them, with %s queries', async (kind) => {
      const node = await start(create);
      const seen = await view(node, 400, (viewer) => queryOf(kind === 'equal' ? 0 : viewer));
      const order = times(400, () => [] as number[]);
      for (const [at, list] of order.entries())
        node.subscribe(queryOf(kind === 'equal' ? 0 : at), ({ n }) => void (clock.work(0.5), list.push(n)));
      await clock.until(() => order.every((list) => list.length > 0), 'the newcomers have a result');
      clock.takeLongestMs();
      const startedAt = clock.now();
      for (let count = 0; count < 40; count++) await clock.done(node.propose(add));
      expect(clock.now() - startedAt).toBeLessThan(40 * BLOCK_MS);
      await allSee(seen, 40);
      await clock.until(() => order.every((list) => list.at(-1) === 40), 'the newcomers have the last result');
      expect(clock.takeLongestMs()).toBeLessThanOrEqual(BLOCK_MS + 2);
      for (const list of order) expect(list).toEqual([...new Set(list)].toSorted((a, b) => a - b));
    });

    test('shares a run, and reruns if the state has changed before it got the result', async () => {
      const node = await start(create);
      const seen = times(1000, () => ({ n: -1 }));
      const second: Promise<unknown>[] = [];
      for (const at of seen.keys()) {
        node.subscribe(queryOf(0), (value) => {
          clock.work(1);
          seen[at] = value;
          if (value.n === 1 && at === 100) second.push(node.propose(add));
        });
      }
      await allSee(seen, 0);
      runs = 0;
      await clock.done(node.propose(add));
      await allSee(seen, 2);
      expect(runs).toBeLessThan(40);
    });
  });

  test('that shares a run follows the rows that this run has read', async () => {
    const node = await start(
      defineTables({
        version: 1,
        tables: { cells: table<{ text: string }>() },
        commands: { set: (db, key: string, text: string) => void db.cells.set(key, { text }) },
        queries: { pointed: (db) => costing(1, db.cells.get(db.cells.get('pointer')?.text ?? 'a')?.text ?? 'empty') },
      }),
    );
    const seen = await view(node, 200, () => ['pointed']);
    for (const [key, text, expected] of [
      ['b', 'first', 'empty'],
      ['pointer', 'b', 'first'],
      ['b', 'second', 'second'],
    ]) {
      await clock.done(node.propose(['set', key, text]));
      await clock.pass(100);
      expect(new Set(seen)).toEqual(new Set([expected]));
    }
  });

  test('gets its own copy, made in the context of the node, and is called in its own context', async () => {
    const context = new AsyncLocalStorage<unknown>();
    const decodedIn = new Set();
    const codec = {
      encode: (value: unknown) => Buffer.from(JSON.stringify(value)),
      decode: (bytes: Uint8Array) => (decodedIn.add(context.getStore()), JSON.parse(Buffer.from(bytes).toString())),
    };
    const node = await context.run('node', () => start(counter(codec)));
    const calls: unknown[] = [];
    for (let viewer = 0; viewer < 200; viewer++) {
      const listener = (value: { n: number }) => void calls.push([value.n++, context.getStore() === viewer]);
      context.run(viewer, () => node.subscribe(['page'], listener));
    }
    decodedIn.clear();
    await clock.until(() => calls.length === 200, 'every viewer has a result');
    expect([calls, decodedIn]).toEqual([times(200, () => [0, true]), new Set(['node'])]);
    expect(runs).toBeLessThan(60);
  });

  test('shares a cyclic or a huge result without blocking for more than one copy', async () => {
    const inner = structuredCodec();
    const decode = (bytes: Uint8Array) => (clock.work(bytes.length > 100_000 ? 30 : 0), inner.decode(bytes));
    const ring = () => {
      const value = { text: 'x'.repeat(200_000), self: {} };
      return costing(1, Object.assign(value, { self: value }));
    };
    const codec = { encode: inner.encode, decode };
    const node = await start(defineStateMachine({ codec, initial: {}, commands: {}, queries: { ring } }));
    const seen = await view(node, 30, () => ['ring']);
    expect(seen.every((value) => value.self === value)).toBe(true);
    expect(new Set(seen).size).toBe(30);
    expect(clock.takeLongestMs()).toBeLessThan(BLOCK_MS + 3 * 31);
  });

  test('does not share with a query that only looks the same, or that its caller has modified', async () => {
    const node = await start();
    const values = [1, '1', 0, -0, null, undefined, 'null', true, 'true', { a: 1 }, { a: 2 }, [1], '1,'];
    times(600, (at) => node.subscribe(personal(at), () => {}));
    await clock.until(() => runs > 0, 'the queue is in use');
    const modified = ['echo', 1];
    const queries = [...values.map((value) => ['echo', value]), modified, ['echo', 1]];
    const seen: unknown[] = [];
    for (const [at, query] of queries.entries()) node.subscribe(query, (value) => void (seen[at] = value));
    await clock.done(node.barrier());
    modified[1] = 2;
    await clock.pass(1000);
    expect(seen).toEqual(await Promise.all(queries.map((query) => node.read(query, { level: 'local' }))));
  });

  test('does not share an error', async () => {
    const node = await start();
    const errors = new Set();
    times(200, () => node.subscribe(['broken'], () => {}, { onError: (error) => void errors.add(error) }));
    await clock.pass(500);
    expect([errors.size, runs]).toEqual([200, 200]);
  });

  test('does not share a run if a wrapper has replaced query', async () => {
    const wrapped = () => {
      const inner = counter()();
      return { ...inner, query: (query: never) => inner.query(query) };
    };
    const node = await start(wrapped);
    const seen = await view(node, 200, () => ['page']);
    await clock.done(node.propose(['add']));
    await allSee(seen, 1);
    expect(runs).toBe(200);
  });

  test('that is new starts with the writes before its call, although an equal run is being handed out', async () => {
    const node = await start();
    let served = 0;
    times(1000, () => node.subscribe(['page'], () => void (clock.work(1), served++)));
    await clock.until(() => served > 100, 'the run has started');
    await clock.done(node.propose(['add']));
    const first: unknown[] = [];
    node.subscribe(['page'], (value) => void first.push(value));
    await clock.until(() => first.length > 0, 'the newcomer has a result');
    expect(first).toEqual([{ n: 1 }]);
  });

  test('that is new does not wait for the reruns of the others', async () => {
    const node = await start();
    const seen = await view(node, 1000, personal);
    await clock.done(node.propose(['add']));
    await view(node, 1, () => ['page']);
    expect(seen.at(-1)).toEqual({ n: 0 });
  });

  test('never sees half of an asynchronous apply, and is not starved by constant ones', async () => {
    const { node } = await startAsynchronous();
    const seen: { isHalfDone: boolean; n: number }[] = [];
    times(200, () => node.subscribe('all', (value) => void seen.push(value)));
    await clock.until(() => seen.length === 200, 'every viewer has a result');
    let written = 0;
    while (seen.length < 1000) {
      watch(node.propose('write'));
      clock.work(1);
      expect(++written).toBeLessThan(2000);
      await clock.iterate();
    }
    expect(seen.filter((value) => value.isHalfDone)).toEqual([]);
  });

  test.each([
    { applyMs: 10, stale: 0 },
    { applyMs: 1000, stale: expect.toSatisfy((count) => count > 100) },
  ])('gets its result at a stop during an apply of $applyMs ms, if it ends in time', async ({ applyMs, stale }) => {
    const { node, state } = await startAsynchronous(applyMs);
    const seen = await view(node, 200, String);
    await clock.done(node.propose('acknowledged').then(() => void watch(node.propose('half done'))));
    await clock.until(() => state.isHalfDone, 'the second write is being applied');
    const stoppedAt = clock.now();
    await clock.done(node.stop());
    expect(clock.now() - stoppedAt).toBeLessThan(510);
    expect(seen.filter(({ n }) => n === 0).length).toEqual(stale);
    expect(seen.filter((value) => value.isHalfDone)).toEqual([]);
  });

  test.each([personal, (viewer: number) => ['page', { viewer }]])(
    'that has ended is not called, and leaves nothing in the queue (%#)',
    async (queryOf) => {
      const node = await start();
      const seen = await view(node, 400, (viewer) => queryOf(viewer % 300));
      await clock.done(node.propose(['add']).then(() => seen.ends.forEach((end) => end())));
      await clock.pass(100);
      expect(seen.filter(({ n }) => n === 1)).toHaveLength(51);
      // A slice that found anything in the queue would log that the subscriptions are behind.
      expect(warnings).toEqual([]);
    },
  );

  test.each([
    [0, 1],
    [8, 8],
    [100, 20],
  ])('that waits next to other work of %i ms gets slices of %i ms', async (otherMs, sliceMs) => {
    const node = await start();
    await view(node, 1000, personal);
    await clock.done(node.propose(['add']));
    await clock.pass(10);
    runs = 0;
    for (let count = 0; count < 10; count++) {
      clock.work(otherMs);
      await clock.iterate();
    }
    expect(runs).toBe(10 * sliceMs);
  });

  test.each([
    [300, 300],
    [2000, 550],
  ])('of %i gets its last result when the node stops, for up to 500 ms', async (count, served) => {
    const node = await start();
    const seen = await view(node, count, personal);
    await clock.done(node.propose(['add']).then(() => node.stop()));
    await clock.pass(100);
    expect(seen.filter(({ n }) => n === 1).length).toBeCloseTo(served, -1);
  });

  test('is logged once per episode, with the costliest query', async () => {
    const node = await start();
    await view(node, 60, () => ['echo', {}]);
    await view(node, 200, personal);
    const write = () => clock.done(node.propose(['add'])).then(() => clock.pass(1000));
    const logged = () => warnings.filter(({ message }) => message.includes('falling behind'));
    expect(logged()).toEqual([]);
    await write();
    await write();
    const fields = { event: 'subscriptions_behind', query: 'page' };
    expect(logged()).toMatchObject([
      { message: expect.stringContaining('page and its listeners took 200 of 260 ms'), fields },
    ]);
    clock.work(60_000);
    await write();
    expect(logged()).toHaveLength(2);
  });
});

describe('beyond the budget, a read', () => {
  test('takes turns with writes, and runs its own query', async () => {
    const node = await start();
    const reads = times(1000, () => watch(node.read(['page'])));
    await clock.done(node.propose(['add']));
    expect(pending(reads)).toBeGreaterThan(500);
    await clock.until(() => pending(reads) === 0, 'the reads are done');
    expect(runs).toBe(1000);
    expect(clock.takeLongestMs()).toBeLessThanOrEqual(BLOCK_MS);
  });

  test('gets slices of 50 ms, so that the queue keeps up with what the node served before', async () => {
    const node = await start();
    times(1000, () => watch(node.read(['page'])));
    await clock.until(() => runs > 0, 'the reads are queued');
    runs = 0;
    for (let count = 0; count < 10; count++) await clock.iterate();
    expect(runs).toBe(500);
  });

  test('does not see half of an asynchronous apply, and is not starved by constant ones', async () => {
    const { node } = await startAsynchronous();
    const reads = times(1000, () => watch(node.read('all')));
    await clock.until(() => runs > 0, 'the reads are queued');
    for (let written = 0; pending(reads) > 0; written++) {
      expect(written).toBeLessThan(2000);
      watch(node.propose('write'));
      clock.work(1);
      await clock.iterate();
    }
    expect(new Set(reads.map(({ value }) => value?.isHalfDone))).toEqual(new Set([false]));
    expect(reads.filter(({ value }) => value.n > 0).length).toBeGreaterThan(500);
  });

  test('gets enough time between slow asynchronous batches', async () => {
    const { node } = await startAsynchronous(500);
    const calls: { end: string }[] = [];
    for (let sent = clock.now(), end = sent + 15_000; sent < end; await clock.iterate()) {
      for (; sent < clock.now(); sent += 2) calls.push(watch(node.read('all')));
      if (calls.length % 20 === 0) calls.push(watch(node.propose('write')));
    }
    await clock.until(() => pending(calls) === 0, 'all calls have ended');
    expect(new Set(calls.map(({ end }) => end))).toEqual(new Set(['done']));
    expect(node.status().appliedIndex).toBeGreaterThan(50);
    expect(clock.takeLongestMs()).toBeLessThan(160);
  });

  test('delays the next asynchronous batch only in proportion to the last one', async () => {
    const { node } = await startAsynchronous(10);
    const reads = times(4000, () => watch(node.read('all')));
    await clock.until(() => runs > 0, 'the reads are queued');
    for (let count = 0; count < 3; count++) await clock.done(node.propose('write'));
    expect(pending(reads)).toBeGreaterThan(2000);
  });

  test('does not delay a barrier', async () => {
    const node = await start();
    const reads = times(1000, () => watch(node.read(['page'])));
    await clock.done(node.barrier());
    expect(pending(reads)).toBeGreaterThan(500);
  });

  test('is skipped once it has timed out or is aborted', async () => {
    const node = await start();
    const controller = new AbortController();
    const first = times(500, () => watch(node.read(['page'])));
    await clock.until(() => runs > 0, 'the first reads are queued');
    const late = times(500, () => watch(node.read(['report'], { timeoutMs: 200 })));
    const aborted = times(500, () => watch(node.read(['report'], { signal: controller.signal })));
    await clock.done(node.barrier());
    controller.abort();
    await clock.pass(1000);
    expect([first, late, aborted].map((reads) => [...new Set(reads.map(({ end }) => end))])).toEqual([
      ['done'],
      ['RAFT_TIMEOUT'],
      ['RAFT_ABORTED'],
    ]);
    expect([runs, late[0]!.error]).toMatchObject([500, { message: expect.stringContaining('behind other queries') }]);
  });

  test('counts toward maxPending, which bounds the queue', async () => {
    const node = await start(counter(), { maxPending: 500 });
    times(500, () => watch(node.read(['page'])));
    await clock.until(() => runs > 0, 'the reads are queued');
    const more = times(500, () => watch(node.read(['page'])));
    await clock.iterate();
    expect(more.filter(({ end }) => end === 'RAFT_OVERLOADED').length).toBeGreaterThan(300);
  });

  test('that is queued when the node stops still gets its result', async () => {
    const node = await start();
    const reads = times(300, () => watch(node.read(['page'])));
    await clock.until(() => runs > 0, 'the reads are queued');
    await clock.done(node.stop());
    expect(new Set(reads.map(({ end }) => end))).toEqual(new Set(['done']));
  });

  test('that was confirmed under a lease stays valid after the lease, but a new one is not served', async () => {
    const { network, nodes } = await startCluster(counter(), 3);
    const [leader, other] = nodes;
    await clock.done(leader.propose(['add']));
    await clock.done(leader.read(['page'], { level: 'lease' }));
    const reads = times(3000, () => watch(leader.read(['page'], { level: 'lease' })));
    await clock.until(() => runs > 1, 'the reads are queued');
    network.isolate(leader.id);
    await clock.until(() => ![undefined, leader.id].includes(other.status().leaderId), 'another node leads');
    await clock.done(other.propose(['add']));
    expect(pending(reads)).toBeGreaterThan(500);
    const later = watch(leader.read(['page'], { level: 'lease' }));
    await clock.pass(6000);
    expect([reads.map(({ value }) => value), later.end]).toEqual([times(3000, () => ({ n: 1 })), 'RAFT_TIMEOUT']);
  });

  test('that has waited for a snapshot is queued, and so is such a subscription', async () => {
    let restore: (() => void) | undefined;
    const create = () => {
      const inner = counter()();
      const held = async (chunks: AsyncIterable<Uint8Array>) => {
        await new Promise<void>((resolve) => (restore = resolve));
        await inner.restore(chunks);
      };
      return { ...inner, restore: held };
    };
    const { network, nodes } = await startCluster(create, 3, { retainedEntries: 0, bootstrapFromClock: false });
    const [leader, follower] = nodes;
    const seen = await view(follower, 300, personal);
    network.isolate(follower.id);
    await clock.done(leader.propose(['add']));
    await clock.pass(1000);
    await clock.done(leader.snapshot());
    network.heal();
    await clock.until(() => restore !== undefined, 'the restore begins');
    const reads = times(300, (at) => watch(follower.read(personal(at), { level: 'local' })));
    const expired = times(300, () => watch(follower.read(['report'], { level: 'local', timeoutMs: 10 })));
    await clock.pass(20);
    clock.takeLongestMs();
    restore!();
    await allSee(seen, 1);
    await clock.until(() => reads.every(({ end }) => end === 'done'), 'the reads are done');
    expect(clock.takeLongestMs()).toBeLessThanOrEqual(3 * BLOCK_MS);
    expect([runs, reads[299]!.value, expired[0]!.end]).toEqual([600, { n: 1 }, 'RAFT_TIMEOUT']);
  });
});
