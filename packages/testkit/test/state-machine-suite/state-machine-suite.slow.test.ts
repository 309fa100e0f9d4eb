import assert from 'node:assert/strict';
import { buffer } from 'node:stream/consumers';
import { setImmediate as immediate, setTimeout as delay } from 'node:timers/promises';
import { defineObjects, defineStateMachine } from '@raft/core';
import type { Applied, StateMachine } from '@raft/core';
import { encodeCompareAndSet, encodeDelete, encodeSet, KvStateMachine } from '@raft/kv';
import type { KvAnswer, KvQuery, KvResult } from '@raft/kv';
import { describe, expect, it } from 'vitest';
import { stateMachineSuite } from '../../src/index.js';
import type { StateMachineSuiteOptions } from '../../src/index.js';
import { testSuite } from '../../src/vitest.js';

const key = (name: string): Uint8Array => new TextEncoder().encode(name);

testSuite(
  stateMachineSuite<Uint8Array, KvResult, KvQuery, KvAnswer>({
    name: 'the key-value store',
    create: () => new KvStateMachine(),
    commands: [
      ...Array.from({ length: 8 }, (_, position) => encodeSet(`k${position}`, `v${position}`.repeat(50))),
      encodeDelete('k3'),
      encodeDelete('nothing'),
      encodeCompareAndSet('k4', { value: 'v4'.repeat(50) }, 'swapped'),
      encodeCompareAndSet('k5', { absent: true }, 'refused'),
      encodeSet('k0', ''),
      new Uint8Array([1, 2, 3]),
    ],
    queries: [
      { type: 'list', prefix: new Uint8Array() },
      { type: 'get', key: key('k4') },
    ],
  }),
);

type Sum = StateMachine<string, number, 'sum' | 'all', unknown>;

/** A correct machine that sums numbers and retains them in order. */
function correctMachine(): Sum & { numbers: number[] } {
  const machine: Sum & { numbers: number[] } = {
    numbers: [],
    codec: {
      encode: (text) => new TextEncoder().encode(text),
      decode: (bytes) => new TextDecoder().decode(bytes),
    },
    apply: (entries) => entries.map(({ command }) => machine.numbers.push(Number(command))),
    query: (query) => (query === 'all' ? [...machine.numbers] : machine.numbers.reduce((a, b) => a + b, 0)),
    async *snapshot() {
      const text = JSON.stringify(machine.numbers);
      for (let at = 0; at < text.length; at += 5) yield new TextEncoder().encode(text.slice(at, at + 5));
    },
    async restore(chunks) {
      const parts: Uint8Array[] = [];
      for await (const chunk of chunks) parts.push(chunk);
      machine.numbers = JSON.parse(Buffer.concat(parts).toString()) as number[];
    },
  };
  return machine;
}

const options = (create: () => Sum): StateMachineSuiteOptions<string, number, 'sum' | 'all', unknown> => ({
  name: 'a sum',
  create,
  commands: Array.from({ length: 12 }, (_, position) => String(position * position)),
  queries: ['sum', 'all'],
});

function syncingMachine(): Sum {
  const machine = correctMachine();
  let applied = 0;
  return {
    ...machine,
    appliedIndex: () => applied,
    sync() {},
    apply(entries) {
      applied = entries.at(-1)?.index ?? applied;
      return machine.apply(entries);
    },
    async restore(chunks, index = 0) {
      await machine.restore(chunks);
      applied = index;
    },
  };
}

/** Throws on calls that a node never makes. The suite's commands are two indexes apart, starting at 3. */
function strictMachine(): Sum {
  const machine = correctMachine();
  let applied = 1;
  return {
    ...machine,
    apply(entries) {
      assert.notEqual(entries.length, 0, 'the batch is empty');
      for (const { index } of entries) assert.equal(index, (applied += 2), 'a command was skipped or repeated');
      return machine.apply(entries);
    },
    async restore(chunks, index) {
      assert.ok(index !== undefined, 'restore got no index');
      await machine.restore(chunks);
      applied = index;
    },
  };
}

async function restoreUpToBracket(machine: { numbers: number[] }, chunks: AsyncIterable<Uint8Array>): Promise<void> {
  let text = '';
  for await (const chunk of chunks) {
    text += Buffer.from(chunk).toString();
    if (text.includes(']')) break;
  }
  machine.numbers = JSON.parse(text.slice(0, text.indexOf(']') + 1)) as number[];
}

/** Awaits in every method, and takes no views. That is correct unless it sets a flag. */
function carelessMachine(): Sum {
  const machine = correctMachine();
  return {
    ...machine,
    async *snapshot() {
      yield new TextEncoder().encode('[');
      for (let at = 0; at < machine.numbers.length; at++)
        yield new TextEncoder().encode(`${at > 0 ? ',' : ''}${machine.numbers[at]}`);
      yield new TextEncoder().encode(']');
    },
    query: async (query) => [machine.query(query), await immediate(), machine.query(query)],
    digest: () => immediate().then(() => String(machine.numbers)),
    restore: (chunks) => restoreUpToBracket(machine, chunks).catch(() => undefined),
  };
}

/** Publishes each batch in one step, and every read takes its view first. */
function isolatedMachine(): Sum {
  const machine = correctMachine();
  return {
    ...machine,
    hasIsolatedReads: true,
    apply: (entries) => immediate().then(() => machine.apply(entries)),
    query: (query) => immediate(machine.query(query)),
    digest: () => immediate(String(machine.numbers)),
  };
}

testSuite(stateMachineSuite({ ...options(carelessMachine), name: 'a sum that relies on the node for isolation' }));
testSuite(stateMachineSuite({ ...options(isolatedMachine), name: 'a sum with isolated reads' }));
testSuite(stateMachineSuite({ ...options(strictMachine), name: 'a sum that accepts only the calls of a node' }));
testSuite(stateMachineSuite(options(correctMachine)));
testSuite(stateMachineSuite({ ...options(syncingMachine), name: 'a sum with sync' }));

testSuite(
  stateMachineSuite({
    name: 'a defineStateMachine machine that may reject commands',
    create: defineStateMachine({
      initial: { balance: 0 },
      commands: {
        change(state, amount: number) {
          if (state.balance + amount < 0) throw new Error(`only ${state.balance} left`);
          return (state.balance += amount);
        },
      },
      queries: {
        balance: (state) => state.balance,
        debt(state) {
          if (state.balance >= 0) throw new Error(`no debt, but ${state.balance}`);
          return -state.balance;
        },
      },
    }),
    commands: [1, -5, 3, 4, -9, 5, -2, 6, -30, 7].map((amount) => ['change', amount] as const),
    queries: [['balance'] as const, ['debt'] as const],
  }),
);

testSuite(
  stateMachineSuite({
    name: 'a defineObjects machine',
    create: defineObjects({
      initial: { sum: 0 },
      commands: { add: (state, amount: number) => (state.sum += amount) },
      queries: { sum: (state) => state.sum },
    }),
    commands: ['b', 'a', 'c', 'a', 'b', 'a', 'c', 'b', 'a', 'c'].map((name, at) =>
      at === 4 ? (['$delete', name] as const) : (['add', name, at + 1] as const),
    ),
    queries: [['$keys'] as const, ...['a', 'b', 'c'].map((name) => ['sum', name] as const)],
  }),
);

/** Skips a command if `shouldSkip` returns true. */
function skipping(shouldSkip: () => boolean): Sum {
  const machine = correctMachine();
  return {
    ...machine,
    apply: (entries) => entries.map((entry) => (shouldSkip() ? 0 : (machine.apply([entry]) as number[])[0]!)),
  };
}

/** Faulty state machines, each with a pattern for the name of the case that must detect it. */
const broken: [what: string, caught: RegExp, create: () => Sum][] = [
  ['has sync without appliedIndex', /with sync, appliedIndex/, () => ({ ...correctMachine(), sync() {} })],
  ['does not store its index', /with sync, appliedIndex/, () => ({ ...syncingMachine(), appliedIndex: () => 0 })],
  [
    'loses commands during sync',
    /sync does not affect/,
    () => {
      const machine = correctMachine();
      return { ...machine, sync: async () => void (machine.numbers = await Promise.resolve([...machine.numbers])) };
    },
  ],
  [
    'returns from apply before the commands take effect',
    /as soon as apply completes/,
    () => {
      const machine = correctMachine();
      return {
        ...machine,
        apply(entries) {
          setImmediate(() => void machine.apply(entries));
          return entries.map((_, position) => machine.numbers.length + position + 1);
        },
      };
    },
  ],
  [
    'returns a constant from every query',
    /commands change query results/,
    () => ({ ...correctMachine(), query: () => 0 }),
  ],
  [
    'stores random numbers',
    /the same commands give/,
    () => {
      const machine = correctMachine();
      return { ...machine, apply: (entries) => entries.map(() => machine.numbers.push(Math.random())) };
    },
  ],
  [
    'generates random ids',
    /the same commands give/,
    () => {
      const machine = correctMachine();
      const names: string[] = [];
      return {
        ...machine,
        apply: (entries) => (names.push(crypto.randomUUID()), machine.apply(entries)),
        query: (query) => [names, machine.query(query)],
      };
    },
  ],
  ['occasionally skips a command at random', /depend on Math.random/, () => skipping(() => Math.random() < 0.01)],
  ...[() => Date.now(), () => new Date().getTime(), () => performance.now()].map((now): (typeof broken)[number] => [
    `expires leases using its local clock (${String(now)})`,
    /depend on the clock/,
    () => {
      let leaseEnds = 0;
      return skipping(() => {
        const isHeld = now() < leaseEnds;
        if (!isHeld) leaseEnds = now() + 30_000;
        return isHeld;
      });
    },
  ]),
  [
    'expires data after a month using its local clock',
    /depend on the clock/,
    () => {
      let used = Number.POSITIVE_INFINITY;
      return skipping(() => {
        const isOld = Date.now() - used > 30 * 24 * 60 * 60 * 1000;
        used = Date.now();
        return isOld;
      });
    },
  ],
  [
    'depends on the batch size',
    /how commands are batched/,
    () => {
      const machine = correctMachine();
      return {
        ...machine,
        apply: (entries) => entries.map(({ command }) => machine.numbers.push(Number(command) + entries.length)),
      };
    },
  ],
  [
    'returns too few results',
    /how commands are batched/,
    () => ({ ...correctMachine(), apply: (entries: readonly Applied<string>[]) => entries.slice(1).map(() => 1) }),
  ],
  [
    'changes its state in a query',
    /queries do not change/,
    () => {
      const machine = correctMachine();
      return { ...machine, query: (query) => (machine.numbers.push(1), machine.query(query)) };
    },
  ],
  [
    'returns a reference to its internal state',
    /do not change after they are returned/,
    () => {
      const machine = correctMachine();
      return { ...machine, query: () => machine.numbers };
    },
  ],
  [
    'parses each chunk as a whole snapshot',
    /regardless of chunk size/,
    () => {
      const machine = correctMachine();
      const restore = async (chunks: AsyncIterable<Uint8Array>): Promise<void> => {
        for await (const chunk of chunks) machine.numbers = JSON.parse(Buffer.from(chunk).toString()) as number[];
      };
      return { ...machine, restore };
    },
  ],
  [
    'writes no snapshot when it is empty',
    /empty machine/,
    () => {
      const machine = correctMachine();
      return {
        ...machine,
        async *snapshot() {
          if (machine.numbers.length > 0) yield* machine.snapshot();
        },
      };
    },
  ],
  [
    'omits some of its state from snapshots',
    /same results as the original/,
    () => {
      const machine = correctMachine();
      let count = 0;
      return {
        ...machine,
        apply: (entries) => entries.map(({ command }) => (machine.numbers.push(Number(command)), ++count)),
      };
    },
  ],
  ...(['hasIsolatedSnapshots', 'hasIsolatedReads'] as const).flatMap((flag): typeof broken => [
    [
      `sets ${flag}, but streams its live state`,
      /an isolated snapshot/,
      () => ({ ...carelessMachine(), [flag]: true }),
    ],
    [
      `sets ${flag}, but awaits before its digest`,
      /an isolated digest/,
      () => ({ ...carelessMachine(), [flag]: true }),
    ],
  ]),
  [
    'sets hasIsolatedSnapshots, but shares a buffer between its snapshot and its codec',
    /an isolated snapshot/,
    () => {
      const machine = correctMachine();
      const shared = Buffer.alloc(1024);
      const encode = (text: string): Uint8Array => shared.subarray(0, shared.write(text));
      return {
        ...machine,
        hasIsolatedSnapshots: true,
        codec: { encode, decode: (bytes) => Buffer.from(bytes).toString() },
        async *snapshot() {
          yield encode(JSON.stringify(machine.numbers));
        },
      };
    },
  ],
  ...Object.entries({ 'a promise': async () => {}, 'I/O': () => immediate(), 'a timer': () => delay(1) }).flatMap(
    ([what, pause]): typeof broken => [
      [
        `sets hasIsolatedReads, but awaits ${what} in the middle of a command`,
        /an isolated query/,
        () => {
          const machine = correctMachine();
          const apply = async (entries: readonly Applied<string>[]): Promise<number[]> => {
            const results: number[] = [];
            for (const { command } of entries) {
              await pause();
              results.push(machine.numbers.push(-1));
              await pause();
              machine.numbers[machine.numbers.length - 1] = Number(command);
            }
            return results;
          };
          return { ...machine, hasIsolatedReads: true, apply };
        },
      ],
      [
        `sets hasIsolatedReads, but awaits ${what} in the middle of a query`,
        /an isolated query/,
        () => {
          const machine = correctMachine();
          const query = async (): Promise<unknown> => [machine.query('sum'), await pause(), machine.query('all')];
          return { ...machine, hasIsolatedReads: true, query };
        },
      ],
    ],
  ),
  [
    'runs its commands with Promise.all, although no two of the given ones conflict',
    /finishes each command/,
    () => {
      const counts = new Map<string, number>();
      const count = async ({ command }: Applied<string>): Promise<number> => {
        const next = (await Promise.resolve(counts.get(command) ?? 0)) + 1;
        counts.set(command, next);
        return next;
      };
      return { ...correctMachine(), apply: (entries) => Promise.all(entries.map(count)), query: () => [...counts] };
    },
  ],
  [
    'returns a promise for each command',
    /commands change query results/,
    () => ({ ...correctMachine(), apply: (entries) => entries.map(async () => 1) as never }),
  ],
  [
    'merges a snapshot into its existing state',
    /replaces the whole state/,
    () => {
      const machine = correctMachine();
      return {
        ...machine,
        async restore(chunks) {
          const before = machine.numbers;
          await machine.restore(chunks);
          machine.numbers = [...before, ...machine.numbers];
        },
      };
    },
  ],
  [
    'stores a corrupt snapshot on disk',
    /a corrupt snapshot is not stored/,
    () => {
      const machine = syncingMachine();
      async function* lenient(chunks: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
        yield await buffer(chunks).catch(() => Buffer.from('[]'));
      }
      return { ...machine, restore: (chunks, index) => machine.restore(lenient(chunks), index) };
    },
  ],
  [
    'stops reading a snapshot before the stream ends',
    /regardless of chunk size/,
    () => {
      const machine = correctMachine();
      return {
        ...machine,
        async *snapshot() {
          yield* machine.snapshot();
          yield new TextEncoder().encode('more');
        },
        restore: (chunks) => restoreUpToBracket(machine, chunks),
      };
    },
  ],
  [
    'keeps the chunks from a failed restore',
    /a corrupt snapshot is not stored/,
    () => {
      const machine = correctMachine();
      let parts: Uint8Array[] = [];
      return {
        ...machine,
        async restore(chunks) {
          for await (const chunk of chunks) parts.push(chunk);
          machine.numbers = JSON.parse(Buffer.concat(parts).toString()) as number[];
          parts = [];
        },
      };
    },
  ],
  [
    'stops applying commands after an abandoned snapshot',
    /an abandoned snapshot/,
    () => {
      const machine = correctMachine();
      let reading = 0;
      return {
        ...machine,
        apply: (entries) => (reading > 0 ? [] : machine.apply(entries)),
        async *snapshot() {
          const text = JSON.stringify(machine.numbers);
          reading++;
          yield new TextEncoder().encode(text.slice(0, 1));
          yield new TextEncoder().encode(text.slice(1));
          reading--;
        },
      };
    },
  ],
  [
    'has a lossy resultCodec',
    /resultCodec round-trips/,
    () => ({
      ...correctMachine(),
      resultCodec: { encode: (value) => new Uint8Array([value % 2]), decode: (bytes) => bytes[0] ?? 0 },
    }),
  ],
  [
    'has a codec that decodes the wrong command',
    /^codec round-trips/,
    () => ({ ...correctMachine(), codec: { encode: (text) => new TextEncoder().encode(text), decode: () => '7' } }),
  ],
];

describe('the state machine suite', () => {
  it.each(broken)('detects a machine that %s', async (_, caught, create) => {
    const failed: string[] = [];
    for (const { name, run } of stateMachineSuite(options(create)).cases)
      await run().catch(() => void failed.push(name));
    expect(failed).toEqual(expect.arrayContaining([expect.stringMatching(caught)]));
  });

  it('restores the clock and Math.random, even when a case fails', async () => {
    const globals = (): unknown[] => [Date, performance.now, Math.random];
    const before = globals();
    const throwing = (): Sum => ({ ...correctMachine(), apply: () => assert.fail('never') });
    for (const { run } of stateMachineSuite(options(throwing)).cases) await run().catch(() => undefined);
    expect(globals()).toEqual(before);
  });

  it('rejects too few commands or queries', () => {
    expect(() => stateMachineSuite({ ...options(correctMachine), commands: ['1'] })).toThrow('at least 10 commands');
    expect(() => stateMachineSuite({ ...options(correctMachine), queries: [] })).toThrow('at least one query');
  });

  it('gives each case its own copy of the commands', async () => {
    class Wiping extends KvStateMachine {
      override apply(entries: readonly Applied<Uint8Array>[]): readonly KvResult[] {
        const results = super.apply(structuredClone(entries));
        for (const { command } of entries) command.fill(0);
        return results;
      }
    }
    const commands = Array.from({ length: 12 }, (_, position) => encodeSet(`k${position}`, 'v'));
    const before = structuredClone(commands);
    const suite = stateMachineSuite<Uint8Array, KvResult, KvQuery, KvAnswer>({
      name: 'a store that modifies its commands',
      create: () => new Wiping(),
      commands,
      queries: [{ type: 'list', prefix: new Uint8Array() }],
    });
    for (const { run } of suite.cases) await run();
    expect(commands).toEqual(before);
  });

  it('accepts a codec that returns Buffers, omits undefined fields and adds random bytes', async () => {
    type Command = { readonly bytes: Uint8Array; readonly note?: string | undefined };
    const create = (): StateMachine<Command, number, 'all', unknown> => {
      const machine = correctMachine();
      return {
        ...machine,
        codec: {
          encode: ({ bytes }) => Buffer.concat([Buffer.from([Math.random() * 256]), bytes]),
          decode: (bytes) => ({ bytes: Buffer.from(bytes.subarray(1)) }),
        },
        apply: (entries) => entries.map(({ command }) => machine.numbers.push(command.bytes[0]!)),
      };
    };
    const commands = Array.from({ length: 12 }, (_, position) => ({
      bytes: new Uint8Array([position]),
      note: undefined,
    }));
    const suite = stateMachineSuite({ name: 'a list', create, commands, queries: ['all'] });
    for (const { run } of suite.cases) await run();
  });

  it('has a faulty machine for every case', () => {
    const names = stateMachineSuite(options(correctMachine)).cases.map(({ name }) => name);
    // test-state-machine.test.ts has the definitions that fail `checkRejections`.
    const others = [/^with checkRejections/];
    expect(
      names.filter((name) => ![...broken.map(([, caught]) => caught), ...others].some((caught) => caught.test(name))),
    ).toEqual([]);
  });
});
