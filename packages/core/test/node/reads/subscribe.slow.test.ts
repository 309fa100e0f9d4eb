import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { afterEach, describe, expect, expectTypeOf, test } from 'vitest';
import { deepEqual } from '../../../src/serializer/deep-equal.js';
import { defineObjects, defineStateMachine, defineTables, startNode, table } from '../../../src/index.js';
import type { StateMachine } from '../../../src/index.js';
import { testCluster } from '../support/cluster.js';
import type { Member, TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';
import { recorder } from '../support/recorder.js';
import type { Ask } from '../support/recorder.js';

describe('a subscription', () => {
  let cluster: TestCluster;
  afterEach(() => cluster.end());

  /** Records each call of the listener as `previous>value`. */
  function subscribe({ node }: Member, query: Ask = 'all'): { calls: string[]; unsubscribe: () => void } {
    const calls: string[] = [];
    const unsubscribe = node.subscribe(query, (value, previous) =>
      calls.push(`${previous?.join('')}>${value.join('')}`),
    );
    return { calls, unsubscribe };
  }

  async function write(...commands: string[]): Promise<void> {
    for (const command of commands) {
      watch(cluster.member('1').node.propose(command));
      await cluster.clock.advance(10);
    }
  }

  test.each(['all', 'later'] as const)(
    'reports the current result and each change until it ends (%s)',
    async (query) => {
      cluster = testCluster();
      const leader = await cluster.elect();
      await write('a');
      const { calls, unsubscribe } = subscribe(cluster.member('2'), query);
      await cluster.clock.settle();
      await write('b');
      // This entry does not change the result.
      watch(leader.node.registerSession());
      await cluster.clock.advance(10);
      await write('c');
      unsubscribe();
      await write('d');
      expect(calls).toEqual(['undefined>a', 'a>ab', 'ab>abc']);
    },
  );

  test('does not replay history after a restart, however long the node takes to catch up', async () => {
    cluster = testCluster();
    await cluster.elect();
    await write('a', 'b');
    cluster.network.isolate('3');
    const restarted = await cluster.recreate('3');
    const { calls } = subscribe(restarted);
    await restarted.node.start();
    await write('c');
    await cluster.clock.advance(12_000);
    expect(calls).toEqual([]);
    cluster.network.heal();
    await cluster.clock.advance(2000);
    expect(calls).toEqual(['undefined>abc']);
  });

  test('reports the state of an installed snapshot', async () => {
    cluster = testCluster({ options: { retainedEntries: 0 } });
    const leader = await cluster.elect();
    const { calls } = subscribe(cluster.member('3'));
    await cluster.clock.settle();
    cluster.network.isolate('3');
    await write('a', 'b');
    await cluster.clock.advance(3000);
    watch(leader.node.snapshot());
    await cluster.clock.advance(100);
    cluster.network.heal();
    await cluster.clock.advance(2000);
    expect(cluster.member('3').machine.batches).toEqual([]);
    expect(calls).toEqual(['undefined>', '>ab']);
  });

  test('notices changes to a result that is part of the state', async () => {
    const machine = recorder();
    const state: string[] = [];
    const query = (): string[] => Object.assign(state, machine.query('all'));
    cluster = testCluster({ ids: ['1'], options: { stateMachine: { ...machine, query } } });
    const { calls } = subscribe(await cluster.elect());
    await cluster.clock.settle();
    await write('a', 'b');
    expect(calls).toEqual(['undefined>', '>a', 'a>ab']);
  });

  test('logs the errors of its listener and its query, and continues', async () => {
    cluster = testCluster();
    const leader = await cluster.elect();
    leader.node.subscribe('all', () => Promise.reject(new Error('boom')));
    subscribe(leader, 'throw');
    await cluster.clock.settle();
    await write('a');
    const errors = leader.log.filter(({ level }) => level === 'error').map(({ message }) => message);
    expect(errors.toSorted()).toEqual([
      'a listener passed to subscribe threw an error',
      'a listener passed to subscribe threw an error',
      expect.stringContaining('no such query'),
    ]);
    expect(() => leader.node.subscribe('all', undefined as never)).toThrow('invalid listener');
  });

  test.each(['throws', 'rejects'])('passes each new error to an onError that %s, and continues', async (how) => {
    const machine = recorder();
    const result = ['same'];
    const query = (): string[] => {
      const last = (machine.query('all') as readonly string[]).at(-1);
      if (last?.startsWith('E')) throw Object.assign(new Error('gone'), { code: last });
      return result;
    };
    cluster = testCluster({ ids: ['1'], options: { stateMachine: { ...machine, query } } });
    const leader = await cluster.elect();
    const seen: unknown[] = [];
    const onError = (error: unknown): unknown => {
      seen.push((error as { code: string }).code);
      return how === 'throws' ? expect.unreachable() : Promise.reject(new Error('boom'));
    };
    leader.node.subscribe('all', (value, previous) => seen.push(`${previous?.[0]}>${value[0]}`), { onError });
    const { calls } = subscribe(leader);
    await cluster.clock.settle();
    await write('E1', 'E1', 'E2', 'a', 'b', 'E2');
    expect(seen).toEqual(['undefined>same', 'E1', 'E2', 'same>same', 'E2']);
    expect(calls).toEqual(['undefined>same']);
    const events = leader.log.filter(({ level }) => level === 'error').map(({ message }) => message);
    expect(events.toSorted()).toEqual([
      ...Array(2).fill('a subscribed query failed: gone'),
      ...Array(3).fill('the onError passed to subscribe threw an error'),
    ]);
  });

  test('rejects invalid options, and warns about a misspelled one', async () => {
    cluster = testCluster();
    const { node, log } = await cluster.elect();
    expect(() => node.subscribe('all', () => {}, { onError: 'log' as never })).toThrow('invalid onError');
    expect(() => node.subscribe('all', () => {}, 7 as never)).toThrow('invalid options');
    const extras = [null, { onError: null }, { onerror() {} }];
    let calls = 0;
    for (const extra of extras) node.subscribe('all', () => calls++, extra as never);
    await cluster.clock.settle();
    expect(calls).toBe(extras.length);
    expect(log.filter(({ level }) => level === 'warn').map(({ message }) => message)).toEqual([
      expect.stringContaining('use onError'),
    ]);
  });

  const noLinks: Record<string, string | undefined> = {};
  const depth = (parentOf: (id: string) => string | undefined, id: string | undefined): number =>
    id === undefined ? 0 : 1 + depth(parentOf, parentOf(id));

  test.each([
    [
      'defineTables',
      defineTables({
        version: 1,
        tables: { links: table<{ to: string | undefined }>() },
        commands: { link: (db, _key: string, id: string, to?: string) => void db.links.set(id, { to }) },
        queries: { depth: (db, _key: string) => depth((id) => db.links.get(id)?.to, 'a') },
      }),
    ],
    [
      'defineObjects',
      defineObjects({
        version: 1,
        initial: noLinks,
        commands: { link: (links, id: string, to?: string) => void (links[id] = to) },
        queries: { depth: (links) => depth((id) => links[id], 'a') },
      }),
    ],
  ])('reports a stack overflow in a query of %s, and recovers', async (_, definition) => {
    const stateMachine = definition() as StateMachine<never, never, never, never>;
    cluster = testCluster({ ids: ['1'], options: { stateMachine } });
    const { node } = await cluster.elect();
    const seen: unknown[] = [];
    const link = async (...ids: string[]): Promise<void> => {
      watch(node.propose(['link', 'key', ...ids] as never));
      await cluster.clock.advance(100);
    };
    await link('a', 'b');
    node.subscribe(['depth', 'key'] as never, (value) => seen.push(value), { onError: (error) => seen.push(error) });
    await cluster.clock.advance(100);
    await link('b', 'a');
    await link('b');
    await link('b', 'c');
    expect(seen).toEqual([2, expect.any(RangeError), 2, 3]);
  });
});

test('a subscription to a defined state machine has the type of its query', async () => {
  const counter = defineStateMachine({
    initial: { count: 0 },
    commands: { add: (state, by: number) => (state.count += by) },
    queries: { exceeds: (state, limit: number) => state.count > limit, count: (state) => state.count },
  });
  await using node = await startNode({
    id: '1',
    bootstrap: { 1: 'one' },
    storage: memoryStorage(),
    transport: memoryNetwork().transport({ nodeId: '1', address: 'one' }),
    stateMachine: counter(),
  });
  const values: boolean[] = [];
  node.subscribe(['exceeds', 1], (value, previous) => {
    expectTypeOf(previous).toEqualTypeOf<boolean | undefined>();
    values.push(value);
  });
  await expect.poll(() => values).toEqual([false]);
  for (let i = 0; i < 3; i++) await node.propose(['add', 1]);
  expect(values).toEqual([false, true]);
});

test('results are compared by their data', () => {
  const cycle = (): object => {
    const value = { self: {} };
    return Object.assign(value, { self: value });
  };
  const values = (): unknown[] =>
    [
      [
        undefined,
        null,
        Number.NaN,
        1,
        '1',
        {},
        [],
        [undefined],
        { a: undefined },
        { b: undefined },
        { a: [1] },
        { a: [2] },
      ],
      [new Date(1), new Date(2), new Map([[1, {}]]), new Map([[1, []]]), new Set([1]), new Set([2]), /a/, /b/],
      [Uint8Array.of(1), Uint8Array.of(2), Uint8Array.of(1, 0), Int8Array.of(1), cycle()],
    ].flat();
  for (const [i, a] of values().entries())
    for (const [j, b] of values().entries()) expect(deepEqual(a, b), `${i} and ${j}`).toBe(i === j);
  expect(deepEqual({ a: 1, b: 2 }, { b: 2, a: 1 })).toBe(true);
});
