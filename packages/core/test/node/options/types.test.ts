import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { describe, expect, expectTypeOf, test } from 'vitest';
import { createNode, defineStateMachine, startNode } from '../../../src/index.js';
import type { Applied, Codec, RaftNode, RaftNodeOptions, StateMachine } from '../../../src/index.js';
import { textCodec } from '../support/recorder.js';

// The compiler checks these tests: it reports an error if a line marked with `@ts-expect-error` compiles.

const lengthCodec: Codec<number> = {
  encode: (length) => textCodec.encode(String(length)),
  decode: (bytes) => Number(textCodec.decode(bytes)),
};

/** Counts the characters of its commands. */
class Lengths {
  apply = (entries: readonly Applied<string>[]): number[] => entries.map(({ command }) => command.length);
  query = (): number => 0;
  snapshot = (): AsyncIterable<Uint8Array> => new ReadableStream();
  restore = async (): Promise<void> => {};
}

class EncodedLengths extends Lengths {
  readonly codec = textCodec;
}

class KeptLengths extends EncodedLengths {
  readonly resultCodec = lengthCodec;
}

const base = (): Pick<RaftNodeOptions<never, never, never, never>, 'id' | 'storage' | 'transport'> => ({
  id: '1',
  storage: memoryStorage(),
  transport: memoryNetwork().transport({ nodeId: '1' }),
});

describe('commands that are not bytes require a codec', () => {
  test('in a state machine', () => {
    // @ts-expect-error Property 'codec' is missing
    const without: StateMachine<string, number, undefined, number> = new Lengths();
    const encoded: StateMachine<string, number, undefined, number> = new EncodedLengths();
    expect([without.codec, encoded.codec]).toEqual([undefined, textCodec]);
  });

  test('in the options of a node', () => {
    // @ts-expect-error Property 'codec' is missing
    createNode({ ...base(), stateMachine: new Lengths() });
    const node = createNode({ ...base(), stateMachine: new EncodedLengths() });
    const propose: (command: string) => Promise<number> = (command) => node.propose(command);
    expect(propose).toBeTypeOf('function');
  });

  test('except when the command type is Uint8Array or unknown', () => {
    const { apply, query, snapshot, restore } = new Lengths();
    const bytes: StateMachine<Uint8Array, number, undefined, number> = {
      query,
      snapshot,
      restore,
      apply: (entries) => entries.map(({ command }) => command.length),
    };
    const any: StateMachine<unknown, unknown, unknown, unknown> = { apply: () => [], query, snapshot, restore };
    expect([bytes.codec, any.codec, apply([])]).toEqual([undefined, undefined, []]);
  });

  test('a state machine may be generic in its command type', () => {
    class Generic<Command> extends Lengths implements StateMachine<Command, number, undefined, number> {
      readonly codec?: Codec<Command>;
      override apply = (entries: readonly Applied<unknown>[]): number[] => entries.map(() => 0);
    }
    const wrap = <C, R, Q, A>(machine: StateMachine<C, R, Q, A>): StateMachine<C, R, Q, A> => ({ ...machine });
    expect(wrap(new Generic()).codec).toBeUndefined();
  });
});

describe('sessions require a resultCodec for results that are not bytes', () => {
  test('without one openSession cannot be called', async () => {
    const node = createNode({ ...base(), stateMachine: new EncodedLengths() });
    // @ts-expect-error 'this' is not assignable to "the state machine needs a resultCodec"
    await expect(node.openSession()).rejects.toThrow('node 1 is stopped');
    // The node is still assignable to the general RaftNode type.
    const same: RaftNode<string, number, unknown, number> = node;
    expect(same).toBe(node);
  });

  test('with one openSession can be called', async () => {
    const node = createNode({ ...base(), stateMachine: new KeptLengths() });
    await expect(node.openSession({ timeoutMs: 1 })).rejects.toThrow('node 1 is stopped');
  });

  test('a missing resultCodec is detected with satisfies StateMachine, but not with a type annotation', async () => {
    const { codec, apply, query, snapshot, restore } = new EncodedLengths();
    type Machine = StateMachine<string, number, undefined, number>;
    const seen = { codec, apply, query, snapshot, restore } satisfies Machine;
    // @ts-expect-error 'this' is not assignable to "the state machine needs a resultCodec"
    await expect(createNode({ ...base(), stateMachine: seen }).openSession()).rejects.toThrow('node 1 is stopped');
    // The declared type has an optional `resultCodec`, so the compiler has to allow `openSession`.
    const declared: Machine = seen;
    await expect(createNode({ ...base(), stateMachine: declared }).openSession()).rejects.toThrow('node 1 is stopped');
  });

  test('results that are bytes, undefined or unknown need no resultCodec', async () => {
    const { query, snapshot, restore } = new Lengths();
    const parts = { query, snapshot, restore };
    const echo = { ...parts, apply: (entries: readonly Applied<Uint8Array>[]) => entries.map((each) => each.command) };
    const silent = { ...parts, apply: (entries: readonly Applied<Uint8Array>[]) => entries.map(() => undefined) };
    const opened = [
      createNode({ ...base(), stateMachine: echo }).openSession(),
      createNode({ ...base(), stateMachine: silent }).openSession(),
      createNode<Uint8Array, unknown, unknown, unknown>({ ...base(), stateMachine: echo }).openSession(),
    ];
    for (const each of opened) await expect(each).rejects.toThrow('node 1 is stopped');
  });
});

// These functions are never called.
describe('this in an inline state machine', () => {
  const { snapshot, restore } = new Lengths();

  test('has the methods of a state machine, also where a result is inferred', () => {
    expectTypeOf(async () => {
      const created = createNode({
        ...base(),
        stateMachine: {
          snapshot,
          restore,
          apply: (entries) => entries.map(() => 1),
          query() {
            return this.snapshot();
          },
        },
      });
      const started = await startNode({
        ...base(),
        stateMachine: {
          snapshot,
          restore,
          apply: (entries: readonly Applied<Uint8Array>[]) => entries.map(() => 1),
          query() {
            return this.snapshot();
          },
        },
      });
      for (const node of [created, started]) {
        expectTypeOf(await node.propose(new Uint8Array())).toEqualTypeOf<number>();
        expectTypeOf(await node.read(undefined)).toEqualTypeOf<AsyncIterable<Uint8Array>>();
      }
    }).toBeFunction();
  });

  test('has its own fields, which a method can return if it declares its return type', () => {
    expectTypeOf(async () => {
      const node = createNode({
        ...base(),
        stateMachine: {
          count: 0,
          snapshot,
          apply(entries): number[] {
            return entries.map(() => ++this.count);
          },
          query(): number {
            return this.count;
          },
          async restore() {
            expectTypeOf(this.apply([])).toEqualTypeOf<number[]>();
            // @ts-expect-error -- There is no such field.
            this.total = 0;
          },
        },
      });
      expectTypeOf(await node.read(undefined)).toEqualTypeOf<number>();
    }).toBeFunction();
  });

  test('is the instance in a copy of a definition’s instance', () => {
    const counter = defineStateMachine({ initial: { n: 0 }, commands: { add: (state) => ++state.n }, queries: {} });
    expectTypeOf(async () => {
      const node = await startNode({
        ...base(),
        stateMachine: {
          ...counter(),
          upgraded() {
            this.codec.encode(['add']);
            // @ts-expect-error -- There is no such command.
            this.codec.encode(['subtract']);
          },
        },
      });
      expectTypeOf(await node.propose(['add'])).toEqualTypeOf<number>();
    }).toBeFunction();
  });
});

// These functions are never called.
describe('a promise among the results of apply', () => {
  const { query, snapshot, restore } = new Lengths();
  const parts = { query, snapshot, restore };
  type Entries = readonly Applied<Uint8Array>[];

  test('is a compile error', () => {
    const all = { ...parts, apply: (entries: Entries) => entries.map(async ({ index }) => index) };
    const some = {
      ...parts,
      apply: async (entries: Entries) => entries.map(({ index }) => index || Promise.resolve()),
    };
    expectTypeOf(() => {
      // @ts-expect-error Property 'apply must not return promises as results' is missing
      createNode({ ...base(), stateMachine: all });
      // @ts-expect-error the same
      void startNode({ ...base(), stateMachine: all });
      // @ts-expect-error the same
      void startNode({ ...base(), stateMachine: some });
      // @ts-expect-error the same
      void startNode({ ...base(), stateMachine: { ...parts, apply: (entries) => entries.map(async () => 1) } });
    }).toBeFunction();
  });

  test('is not assumed for an asynchronous apply, or for a result type that is generic, unknown or any', () => {
    expectTypeOf(<C, R, Q, A>(generic: StateMachine<C, R, Q, A>, unknown: StateMachine, json: string) => {
      createNode({ ...base(), stateMachine: generic });
      void startNode({ ...base(), stateMachine: generic });
      void startNode({ ...base(), stateMachine: unknown });
      void startNode({ ...base(), stateMachine: { ...parts, apply: () => [JSON.parse(json)] } });
      void startNode({
        ...base(),
        stateMachine: { ...parts, apply: async (entries: Entries) => entries.map(() => 1) },
      });
    }).toBeFunction();
  });
});
