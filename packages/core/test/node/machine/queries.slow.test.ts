import { describe, expect, test } from 'vitest';
import { virtualClock } from '../../../../../tests/support/virtual-clock.js';
import { Readers } from '../../../src/node/machine/readers.js';
import { watch } from '../support/outcome.js';
import { applySlowly, bank, gate, LIMIT_MS, startBank } from './support.js';
import type { Accounts, Bank, Started } from './support.js';

const local = { level: 'local' } as const;

/** Reads the accounts one after the other. */
async function readSlowly({ accounts }: Bank, pause: () => unknown): Promise<Accounts> {
  const { ada } = accounts;
  await pause();
  return { ada, bob: accounts.bob };
}

test('reads and subscriptions wait for an asynchronous batch', async () => {
  const { opened, open } = gate();
  const { clock, node } = await startBank({
    apply(entries) {
      return applySlowly(this, entries, () => opened);
    },
  });
  void node.propose(1);
  await clock.settle();
  const seen: unknown[] = [];
  for (const level of ['local', 'linearizable', { atLeast: 1 }] as const)
    void node.read('all', { level }).then((accounts) => seen.push(accounts));
  node.subscribe('all', (accounts) => seen.push(accounts));
  await clock.settle();
  expect(seen).toEqual([]);
  open();
  await clock.settle();
  expect(seen).toEqual(Array.from({ length: 4 }, () => ({ ada: -1, bob: 1 })));
});

test('a batch waits for the pending queries, which overlap each other, and later queries wait for it', async () => {
  const { opened, open } = gate();
  let started = 0;
  const { clock, node } = await startBank({
    query() {
      started++;
      return readSlowly(this, () => opened);
    },
  });
  const early = [node.read('all'), node.read('all', local)].map(watch);
  await clock.settle();
  const write = watch(node.propose(1));
  await clock.settle();
  const late = watch(node.read('all', local));
  await clock.settle();
  expect([started, write.end]).toEqual([2, 'hanging']);
  open();
  await clock.settle();
  expect([...early, late].map(({ value }) => value)).toEqual([
    { ada: 0, bob: 0 },
    { ada: 0, bob: 0 },
    { ada: -1, bob: 1 },
  ]);
});

test('neither slow queries nor slow commands starve the other kind', async () => {
  const t: Started = await startBank({
    apply(entries) {
      return applySlowly(this, entries, () => t.sleep(5));
    },
    query() {
      return readSlowly(this, () => t.sleep(20));
    },
  });
  const until = t.clock.now() + 500;
  async function count(delayMs: number, call: () => Promise<unknown>): Promise<number> {
    let calls = 0;
    for (await t.sleep(delayMs); t.clock.now() < until; calls++) await call();
    return calls;
  }
  const loops = [0, 7, 14].flatMap((delayMs) => [
    count(delayMs, () => t.node.read('all', local)),
    count(delayMs, () => t.node.propose(1)),
  ]);
  expect(Math.min(...(await t.run(Promise.all(loops))))).toBeGreaterThanOrEqual(5);
});

test('a query that keeps a batch waiting for the election timeout fails, and the batch continues', async () => {
  const { clock, node } = await startBank({ query: () => new Promise(() => {}) });
  const read = watch(node.read('all', local));
  await clock.advance(2 * LIMIT_MS);
  const write = watch(node.propose(1));
  await clock.advance(LIMIT_MS - 1);
  expect([read.end, write.end]).toEqual(['hanging', 'hanging']);
  await clock.advance(1);
  expect([read.end, write.end]).toEqual(['RAFT_INVALID_ARGUMENT', 'done']);
  expect(String(read.error)).toContain('hasIsolatedReads');
});

test('quick queries that queue for one connection may keep a batch waiting for longer than one query', async () => {
  let connection: Promise<unknown> = Promise.resolve();
  const t: Started = await startBank({ query: () => (connection = connection.then(() => t.sleep(LIMIT_MS / 4))) });
  const reads = Array.from({ length: 10 }, () => t.node.read('all', local));
  await t.run(Promise.all([...reads, t.node.propose(1)]));
  expect(await Promise.all(reads)).toHaveLength(10);
});

test('a batch waits at most three election timeouts for a queue of queries', async () => {
  let connection: Promise<unknown> = Promise.resolve();
  const t: Started = await startBank({ query: () => (connection = connection.then(() => t.sleep(LIMIT_MS / 4))) });
  const reads = Array.from({ length: 30 }, () => watch(t.node.read('all', local)));
  const write = watch(t.node.propose(1));
  await t.clock.advance(3 * LIMIT_MS);
  expect([reads[10]!.end, reads[29]!.end, write.end]).toEqual(['done', 'RAFT_INVALID_ARGUMENT', 'done']);
  await t.run(connection);
});

test('a read that times out does not give the other queries more time', async () => {
  const { clock, node } = await startBank({ query: () => new Promise(() => {}) });
  const reads = [LIMIT_MS / 2, 10 * LIMIT_MS].map((timeoutMs) => node.read('all', { ...local, timeoutMs }));
  const calls = [...reads, node.propose(1)].map(watch);
  await clock.advance(LIMIT_MS);
  expect(calls.map(({ end }) => end)).toEqual(['RAFT_TIMEOUT', 'RAFT_INVALID_ARGUMENT', 'done']);
});

test('a stall of the process excuses a query once', async () => {
  const clock = virtualClock();
  const readers = new Readers({}, {});
  // Every timer fires late.
  readers.clock = { ...clock, now: () => clock.now(), setTimer: (at, task) => clock.setTimer(at + 100, task) };
  readers.limitMs = () => LIMIT_MS;
  const read = watch(readers.query(new Promise(() => {})) as Promise<unknown>);
  void readers.beforeRestore();
  await clock.advance(2 * (LIMIT_MS + 100) - 1);
  expect(read.end).toBe('hanging');
  await clock.advance(1);
  expect(read.end).toBe('RAFT_INVALID_ARGUMENT');
});

test('a query holds up no command once its read has timed out', async () => {
  const { clock, node } = await startBank({ query: () => new Promise(() => {}) });
  const calls = [node.read('all', { ...local, timeoutMs: 50 }), node.propose(1)].map(watch);
  await clock.advance(50);
  expect(calls.map(({ end }) => end)).toEqual(['RAFT_TIMEOUT', 'done']);
});

test('subscriptions that queue for one connection all keep up with the writes', async () => {
  let connection: Promise<unknown> = Promise.resolve();
  let costMs = 0;
  const t: Started = await startBank({
    query() {
      return (connection = connection.then(() => t.sleep(costMs)).then(() => this.accounts.bob));
    },
  });
  const seen: unknown[] = [];
  const errors: unknown[] = [];
  for (let n = 0; n < 60; n++)
    t.node.subscribe(n, (bob) => (seen[n] = bob), { onError: (error) => errors.push(error) });
  await t.clock.advance(100);
  costMs = LIMIT_MS / 10;
  for (let n = 0; n < 40; n++) await t.run(t.node.propose(1).then(() => t.sleep(LIMIT_MS / 2)));
  expect(errors).toEqual([]);
  expect(Math.min(...(seen as number[]))).toBeGreaterThan(0);
  await t.clock.advance(20 * LIMIT_MS);
  expect(seen).toEqual(Array.from({ length: 60 }, () => 40));
});

describe('1,000 asynchronous subscriptions', () => {
  const SUBSCRIPTIONS = 1000;

  /** Each query holds one of the connections for `queryMs`. */
  async function subscribeAll(queryMs: number, connections: number) {
    const pool = Array.from({ length: connections }, () => Promise.resolve());
    let started = 0;
    const t: Started = await startBank({
      query() {
        if (this.accounts.bob === 0) return 0;
        const at = started++ % connections;
        return (pool[at] = pool[at]!.then(() => t.sleep(queryMs))).then(() => this.accounts.bob);
      },
    });
    const seen: unknown[] = [];
    for (let n = 0; n < SUBSCRIPTIONS; n++)
      t.node.subscribe(n, (bob) => (seen[n] = bob), { onError: (error) => expect.soft(error).toBeUndefined() });
    await t.clock.advance(100);
    return { ...t, seen };
  }

  test.each([30, 0.75 * LIMIT_MS])('see a write within ten durations of a query of %i ms', async (queryMs) => {
    const { clock, node, run, seen } = await subscribeAll(queryMs, SUBSCRIPTIONS);
    await run(node.propose(1));
    await clock.advance(10 * queryMs);
    expect(new Set(seen)).toEqual(new Set([1]));
  });

  test.each([
    { queryMs: 30, connections: SUBSCRIPTIONS },
    { queryMs: 20, connections: 10 },
    { queryMs: 4, connections: 1 },
  ])('keep writes fast with $connections connections', async ({ queryMs, connections }) => {
    const { clock, node, run, seen } = await subscribeAll(queryMs, connections);
    for (let n = 0; n < 12; n++) {
      const startedAt = clock.now();
      const tookMs = await run(node.propose(1).then(() => clock.now() - startedAt));
      expect(tookMs).toBeLessThan(200);
      await clock.advance(500);
    }
    await clock.advance(10_000);
    expect(new Set(seen)).toEqual(new Set([12]));
  });
});

test('subscriptions whose queries hang do not keep another from its last result', async () => {
  const { clock, node, run } = await startBank({
    query(query) {
      return query === 'bob' || this.accounts.bob === 0 ? this.accounts.bob : new Promise(() => {});
    },
  });
  for (let n = 0; n < 20; n++) node.subscribe(n, () => {}, { onError() {} });
  let last: unknown;
  node.subscribe('bob', (bob) => (last = bob));
  await clock.settle();
  await run(node.propose(1));
  await clock.advance(2 * LIMIT_MS);
  expect(last).toBe(1);
});

test('many asynchronous subscriptions continue after a snapshot is installed', async () => {
  const t: Started = await startBank(
    {
      query() {
        return t.sleep(LIMIT_MS / 8).then(() => this.accounts.bob);
      },
      async restore(chunks) {
        await t.sleep(LIMIT_MS / 2);
        await bank().restore.call(this, chunks);
      },
    },
    ['1', '2', '3'],
    { retainedEntries: 0 },
  );
  const seen: unknown[] = [];
  for (let n = 0; n < 1500; n++) t.nodeOf('3').subscribe(n, (bob) => (seen[n] = bob));
  await t.clock.advance(LIMIT_MS);
  await t.run(t.node.propose(1));
  await t.clock.advance(LIMIT_MS / 2);
  await t.sendSnapshot();
  await t.clock.advance(40 * LIMIT_MS);
  expect(new Set(seen)).toEqual(new Set([2]));
});

test('a slow subscription rests for as long as commands have waited for it', async () => {
  let runs = 0;
  const t: Started = await startBank({
    query() {
      runs++;
      return readSlowly(this, () => t.sleep(100));
    },
  });
  let last: unknown;
  t.node.subscribe('all', (accounts) => (last = accounts));
  await t.clock.settle();
  for (let n = 0; n < 20; n++) await t.run(t.node.propose(1));
  expect(runs).toBeLessThan(4);
  await t.clock.advance(500);
  expect(last).toEqual({ ada: -20, bob: 20 });
});

test.each([
  [{ hasIsolatedSnapshots: true }, 'hanging'],
  [{ hasIsolatedReads: true }, 'done'],
])('with %o, a command during a query is %s', async (flags, end) => {
  const { clock, node } = await startBank({ ...flags, query: () => new Promise(() => {}) });
  watch(node.read('all', local));
  const write = watch(node.propose(1));
  await clock.settle();
  expect(write.end).toBe(end);
});

test('commands and queries wait for an asynchronous upgraded', async () => {
  const { opened, open } = gate();
  let isUpgrading = false;
  const { clock, node } = await startBank({
    commandVersions: { latest: 1, of: () => 0 },
    // oxlint-disable-next-line typescript/no-misused-promises -- the node awaits it
    async upgraded() {
      isUpgrading = true;
      await opened;
    },
  });
  await clock.until(() => isUpgrading, 'the version rises');
  const calls = [node.propose(1), node.read('all', local)].map(watch);
  await clock.settle();
  expect(calls.map(({ end }) => end)).toEqual(['hanging', 'hanging']);
  open();
  await clock.settle();
  expect(calls.map(({ end }) => end)).toEqual(['done', 'done']);
});

test('a restore waits for a pending query, and for its caller to receive the result', async () => {
  const { opened, open } = gate();
  const t = await startBank(
    {
      query() {
        return opened.then(() => this.accounts);
      },
      restore(chunks) {
        this.accounts.ada = Number.NaN;
        return bank().restore.call(this, chunks);
      },
    },
    ['1', '2', '3'],
    { retainedEntries: 0 },
  );
  let read: Promise<unknown> | undefined;
  await t.sendSnapshot(() => void (read = t.nodeOf('3').read('all', local).then(encodeLater)));
  await t.clock.advance(LIMIT_MS / 2);
  expect(t.nodeOf('3').status().snapshotIndex).toBe(0);
  open();
  expect(await t.run(read!)).toEqual({ ada: 0, bob: 0 });
  await t.clock.advance(100);
  expect(t.logged('snapshot', t.cluster.member('3'))).toEqual([expect.stringContaining('installed')]);
  expect(await t.run(t.nodeOf('3').read('all'))).toEqual({ ada: -1, bob: 1 });
});

/** Like a server, which encodes a result several microtasks after the query. */
async function encodeLater(accounts: unknown): Promise<unknown> {
  for (let n = 0; n < 20; n++) await Promise.resolve();
  return structuredClone(accounts);
}

describe('a result that is a part of the state', () => {
  function query(this: Bank) {
    return this.accounts;
  }

  test('is delivered before the first asynchronous batch', async () => {
    let isAsync = false;
    const t: Started = await startBank({
      query,
      apply(entries) {
        return isAsync ? applySlowly(this, entries, () => t.sleep(1)) : bank().apply.call(this, entries);
      },
    });
    await t.run(t.node.propose(1));
    isAsync = true;
    let read: Promise<unknown> | undefined;
    // This listener runs immediately before the node would apply the entry.
    t.node.on('commit', () => void (read ??= t.node.read('all', local).then(encodeLater)));
    await t.run(t.node.propose(1));
    expect(await read).toEqual({ ada: -1, bob: 1 });
  });

  test('does not keep a local read from running within the call', async () => {
    let runs = 0;
    const { clock, node } = await startBank({
      query() {
        runs++;
        return this.accounts;
      },
    });
    node.on('commit', () => void node.read('all', local));
    for (const write = watch(node.propose(1)); write.end === 'hanging'; await clock.turn()) {
      const before = runs;
      void node.read('all', local);
      expect(runs).toBe(before + 1);
    }
  });

  test('does not starve commands if there is a new one in every iteration', async () => {
    const { clock, node } = await startBank({ query });
    const write = watch(node.propose(1));
    let turns = 0;
    const readAgain = (): void => {
      void node.read('all', local);
      if (write.end === 'hanging' && ++turns < 50) clock.defer(readAgain);
    };
    clock.defer(readAgain);
    await clock.settle();
    expect([write.end, turns < 50]).toEqual(['done', true]);
  });
});
