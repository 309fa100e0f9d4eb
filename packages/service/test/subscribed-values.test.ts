import { checked, defineObjects, defineStateMachine, defineTables, silent, startNode, table } from '@raft/core';
import type { Codec, RaftNode } from '@raft/core';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { virtualClock } from '../../../tests/support/virtual-clock.js';
import { connect, nodeService } from '../src/index.js';
import { watch } from './fakes/outcome.js';

type Caller = Pick<RaftNode<unknown, unknown, unknown, unknown>, 'propose' | 'subscribe'>;

/** One node and its client, in virtual time. */
async function setUp(stateMachine: () => object) {
  const clock = virtualClock({ holdDeferred: true });
  const { transport, connector } = memoryNetwork({ clock });
  async function done<T>(promise: Promise<T>): Promise<T> {
    const outcome = watch(promise);
    await clock.until(() => outcome.settled, 'the call ends');
    return promise;
  }
  const common = { clock, logger: silent, stateMachine: stateMachine as never };
  const own = { id: 'a', bootstrap: { a: 'a' }, storage: memoryStorage(), transport, service: nodeService };
  const node = await done(startNode({ ...common, ...own }));
  const client = connect({ ...common, peers: ['a'], connector: connector() });
  onTestFinished(() => (client.close(), done(node.stop())));
  await done(node.barrier());
  const callers = { node, client } as unknown as Record<'node' | 'client', Caller>;
  async function write(command: unknown): Promise<void> {
    await done(callers.node.propose(command));
    await clock.advance(100);
  }
  return { ...callers, clock, write, stop: () => done(node.stop()) };
}

class Money {
  readonly #cents: number;
  readonly unit = 'ct';
  constructor(cents: number) {
    this.#cents = cents;
  }
  toString(): string {
    return String(this.#cents);
  }
}

class Count {
  readonly count: number;
  constructor(count: number) {
    this.count = count;
  }
  toString(): string {
    return String(this.count);
  }
}

const { Instant } = Reflect.get(globalThis, 'Temporal') as { Instant: new (nanoseconds: bigint) => object };
const buffer = new Uint8Array(1);
/** Reuses its buffer, as a codec may. */
const byte: Codec<number> = { encode: (value) => buffer.fill(value), decode: (bytes) => bytes[0]! };

describe.each<[string, (count: number) => unknown, boolean]>([
  ['a Temporal value', (count) => new Instant(BigInt(count)), false],
  ['a class with public fields', (count) => new Count(count), false],
  ['a URL', (count) => new URL(`x:${count}`), true],
  ['a class with a private field', (count) => new Money(count), true],
])('a subscription to %s', (_, make, isOpaque) => {
  async function changesSeen(caller: 'node' | 'client', hasCodec: boolean): Promise<string[]> {
    let count = 0;
    const t = await setUp(() => ({
      codec: byte,
      queryCodec: byte,
      ...(hasCodec && {
        answerCodec: { encode: () => byte.encode(count), decode: (bytes: Uint8Array) => [make(byte.decode(bytes))] },
      }),
      apply: (entries: { command: number }[]) => entries.map(({ command }) => void (count += command)),
      query: () => [make(count)],
      snapshot: async function* () {},
      restore: expect.unreachable,
    }));
    const seen: string[] = [];
    t[caller].subscribe(0, (value, previous) => seen.push(`${String(previous)}>${String(value)}`));
    await t.clock.advance(100);
    for (const step of [1, 0, 1]) await t.write(step);
    return seen.slice(1);
  }
  const change = (from: number, to: number): string => `${String(make(from))}>${String(make(to))}`;

  test.each(['node', 'client'] as const)('reports exactly its changes to a %s', async (caller) => {
    expect(await changesSeen(caller, true)).toEqual([change(0, 1), change(1, 2)]);
  });

  test(`reports ${isOpaque ? 'every rerun' : 'exactly its changes'} without an answerCodec`, async () => {
    const unchanged = isOpaque ? [change(1, 1)] : [];
    expect(await changesSeen('node', false)).toEqual([change(0, 1), ...unchanged, change(1, 2)]);
  });
});

describe('a query that reads the clock', () => {
  let runs = 0;
  const queries = {
    isDue: () => (runs++, Date.now() >= 5),
    isDueChecked: checked([], () => Date.now() >= 5),
    constant: () => (runs++, 1),
  };
  const definitions = {
    defineTables: defineTables({ version: 1, tables: { a: table() }, commands: {}, queries }),
    defineObjects: defineObjects({ initial: {}, commands: {}, queries }),
    defineStateMachine: defineStateMachine({ initial: {}, commands: {}, queries }),
  };

  test.each(Object.entries(definitions))('is rerun without a write in %s', async (name, definition) => {
    const now = vi.spyOn(Date, 'now').mockReturnValue(0);
    onTestFinished(() => now.mockRestore());
    const { client, clock, node } = await setUp(definition);
    const key = name === 'defineObjects' ? ['key'] : [];
    const seen: unknown[][] = [[], []];
    node.subscribe(['isDue', ...key], (value) => seen[0]!.push(value));
    client.subscribe(['isDueChecked', ...key], (value) => seen[1]!.push(value));
    await clock.advance(2500);
    now.mockReturnValue(5);
    await clock.advance(1000);
    expect(seen).toEqual([
      [false, true],
      [false, true],
    ]);
  });

  test('costs one timer, and only while it has a subscription', async () => {
    const { clock, node, stop } = await setUp(definitions.defineTables);
    runs = 0;
    const ends = ['constant', 'isDue', 'isDue'].map((name) => node.subscribe([name], () => {}));
    await clock.advance(3500);
    expect(runs).toBe(1 + 2 * 4);
    const { timers } = clock;
    expect(ends.toReversed().map((end) => (end(), timers - clock.timers))).toEqual([0, 1, 1]);
    node.subscribe(['isDue'], () => {});
    await stop();
    expect(clock.timers).toBe(0);
  });
});
