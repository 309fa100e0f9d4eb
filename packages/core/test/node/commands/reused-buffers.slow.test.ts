import { describe, expect, onTestFinished, test } from 'vitest';
import { defineObjects, defineStateMachine, defineTables, structuredCodec, table } from '../../../src/index.js';
import type { Codec, StateMachine } from '../../../src/index.js';
import { traitsOf } from '../../../src/internal.js';
import { encodeCommands } from '../../../src/node/commands/encode-command.js';
import { mayReuse } from '../../../src/util/reused-buffers.js';
import { startTickets } from '../support/tickets.js';

/** Like a FlatBuffers builder, it returns a view that its next call overwrites. */
function reusingCodec(buffer: Uint8Array = new Uint8Array(4096)): Codec<unknown> {
  return {
    encode: (value) => buffer.subarray(0, new TextEncoder().encodeInto(JSON.stringify(value), buffer).written),
    decode: (bytes) => JSON.parse(new TextDecoder().decode(bytes)),
  };
}

function handwritten(codec: Codec<unknown>): StateMachine<unknown> {
  let list: unknown[] = [];
  return {
    codec,
    resultCodec: codec,
    apply: (entries) => entries.map(({ command }) => list.push((command as unknown[]).at(-1))),
    query: () => list,
    async *snapshot() {
      const { encode } = reusingCodec();
      for (const item of list.slice()) yield encode(item);
    },
    async restore(chunks) {
      let digits = '';
      for await (const chunk of chunks) digits += new TextDecoder().decode(chunk);
      list = Array.from(digits, Number);
    },
  };
}

type List = { list: unknown[] };
type Reader = { rows: { get(key: string): List | undefined } };
type Db = Reader & { rows: { set(key: string, row: List): List } };
const plain = {
  initial: { list: [] },
  commands: { add: (state: List, ...args: unknown[]) => state.list.push(args.at(-1)) },
  queries: { list: (state: List) => state.list },
};
const tables = {
  version: 1,
  tables: { rows: table<List>() },
  commands: {
    add: (db: Db, key: string, item: unknown) => (db.rows.get(key) ?? db.rows.set(key, { list: [] })).list.push(item),
  },
  queries: { list: (db: Reader, key: string) => db.rows.get(key)?.list },
};

describe.each<[string, () => object]>([
  ['a handwritten state machine', () => handwritten(reusingCodec())],
  ['a handwritten state machine with a Buffer', () => handwritten(reusingCodec(Buffer.alloc(4096)))],
  ['one state', defineStateMachine({ ...plain, codec: reusingCodec() })],
  ['objects', defineObjects({ ...plain, codec: reusingCodec() })],
  ['tables that log commands', defineTables({ ...tables, codec: reusingCodec() })],
  ['tables that log rows', defineTables({ ...tables, replicate: 'rows', codec: reusingCodec() })],
  [
    'a wrapper that replaces the encoder of a definition',
    () => {
      const machine = defineStateMachine(plain)();
      return { ...machine, codec: { ...machine.codec, encode: reusingCodec().encode } };
    },
  ],
])('an encoder that reuses its buffer, in %s,', (_, release) => {
  test('changes no command, cached result or snapshot', async () => {
    const t = await startTickets(release);
    onTestFinished(() => t.cluster.end());
    await t.run(t.node('1').barrier());
    await t.clock.advance(1000);
    const node = t.node(t.leader());
    const add = (item: number): [string, ...unknown[]] => ['add', 'key', item];
    await t.run(Promise.all([node.propose(add(1)), node.proposeMany([add(2), add(3)]), node.propose(add(4))]));
    const session = await t.run(node.openSession());
    expect(await t.run(Promise.all([session.propose(add(5)), session.propose(add(6))]))).toEqual([5, 6]);
    const id = await t.run(node.registerSession());
    const addOnce = (sequence: number) =>
      t.run(t.node('1').propose(add(6 + sequence), { session: { id, sequence, firstUnacknowledged: 1 } }));
    expect([await addOnce(1), await addOnce(2), await addOnce(1)]).toEqual([7, 8, 7]);
    const list = [1, 2, 3, 4, 5, 6, 7, 8];
    expect(await t.readAll('list', 'key')).toEqual([list, list, list]);
    await t.run(t.node('1').snapshot());
    await t.restart('1', release);
    expect([await t.read('1', 'list', 'key'), await addOnce(1), t.errors()]).toEqual([list, 7, []]);
  });
});

test.each([false, true])(
  'a snapshot keeps a chunk whose buffer a later command overwrites (isolated: %s)',
  async (hasIsolatedSnapshots) => {
    function release(): StateMachine<unknown> {
      const codec = reusingCodec();
      let last: unknown;
      return {
        codec,
        hasIsolatedSnapshots,
        apply: (entries) => entries.map(({ command }) => void (last = command)),
        query: () => last,
        async *snapshot() {
          yield codec.encode(last);
        },
        async restore(chunks) {
          for await (const chunk of chunks) last = codec.decode(chunk);
        },
      };
    }
    const t = await startTickets(release, ['1']);
    onTestFinished(() => t.cluster.end());
    await t.propose('1', 'first');
    const { storage } = t.cluster.member('1');
    const createSnapshot = storage.createSnapshot.bind(storage);
    storage.createSnapshot = async (meta) => {
      // The disk is slow, and the application encodes another command meanwhile.
      await new Promise<void>((resolve) => t.clock.setTimer(t.clock.now() + 5, resolve));
      t.node('1').codecs.codec!.encode(['other']);
      return createSnapshot(meta);
    };
    await t.run(t.node('1').snapshot());
    await t.restart('1', release);
    expect(await t.read('1', 'last')).toEqual(['first']);
  },
);

test('the bytes of the built-in encoders are not copied', () => {
  const machines = [defineStateMachine(plain)(), defineTables(tables)()];
  for (const machine of machines) expect(traitsOf(machine).hasStableChunks).toBe(true);
  for (const { encode } of [structuredCodec(), ...machines.map(({ codec }) => codec)])
    expect(mayReuse(encode)).toBe(false);
  const bytes = Uint8Array.of(1);
  expect(encodeCommands([bytes], undefined, undefined, 100).data[0]).not.toBe(bytes);
});
