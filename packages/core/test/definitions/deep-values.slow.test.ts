import { deserialize, serialize } from 'node:v8';
import { deflateSync, inflateSync } from 'node:zlib';
import * as fc from 'fast-check';
import { describe, expect, onTestFinished, test } from 'vitest';
import { seed } from '../../../../tests/support/seed.js';
import { isLong } from '../../../../tests/support/tier.js';
import { defineObjects, defineStateMachine, defineTables, structuredCodec, table } from '../../src/index.js';
import type { Codec, StateMachine } from '../../src/index.js';
import { copyJson, decodeJson, encodeJson } from '../../src/serializer/json.js';
import { JsonWriter } from '../../src/serializer/json-writer.js';
import { Marker } from '../../src/serializer/marks.js';
import { ValueParts } from '../../src/serializer/value-parts.js';
import { describeThrown } from '../../src/util/thrown.js';
import { startTickets } from '../node/support/tickets.js';
import { startRows } from '../tables/rows/support.js';
import { edited, edits, objectsOf, trees } from './random-values.js';
import { scripted } from './support.js';

// No stack of the main thread allows these depths, whatever the optimizer has done.
const RESULT_LEVELS = 20_000;
const VALUE_LEVELS = 40_000;

const LOGGED_LEVELS = 1600;

function nested(levels: number, wrap = (inner: unknown): unknown => [inner]): unknown {
  let value: unknown = 1;
  for (let level = 0; level < levels; level++) value = wrap(value);
  return value;
}

function levelsOf(root: unknown): number {
  let levels = 0;
  for (let value = root; typeof value === 'object' && value !== null; levels++)
    [value] = value instanceof Map || value instanceof Set ? value.values() : Object.values(value);
  return levels;
}

function outcome(encode: () => unknown): unknown {
  try {
    return encode();
  } catch (error) {
    return `threw ${String(error)}`;
  }
}

describe('the built-in codecs', () => {
  test(`have the same text and the same errors with and without recursion (seed ${seed})`, async () => {
    const extents = fc.constantFrom('call', 'initial', 'state');
    const property = fc.property(trees, edits, extents, fc.boolean(), (tree, changes, extent, structured) => {
      const value = edited(tree, changes);
      // Only the recursive path uses the methods of an array's subclass. The depth selects the path, so members still agree.
      fc.pre(
        [...objectsOf(value)].every((each) => !Array.isArray(each) || Object.getPrototypeOf(each) === Array.prototype),
      );
      const recursive = outcome(() => new Marker('it', extent, structured).stringify(value));
      const iterative = outcome(() => {
        const parts = new ValueParts('it', extent, structured);
        const { value: text } = parts.slices(value, 100, Infinity).next();
        return parts.end() + text;
      });
      expect(iterative).toBe(recursive);
    });
    await fc.assert(property, { seed, numRuns: isLong ? 5000 : 1000 });
  });

  test.each<[string, (inner: unknown) => unknown]>([
    ['arrays', (inner) => [inner]],
    ['frozen objects without a prototype', (inner) => Object.freeze(Object.assign(Object.create(null), { inner }))],
    ['maps', (inner) => new Map([[1, inner]])],
  ])('hold a fixed number of levels of %s', (_, wrap) => {
    const { decode, encode } = structuredCodec();
    const value = nested(VALUE_LEVELS, wrap);
    expect(levelsOf(decode(encode(value)))).toBe(VALUE_LEVELS);
    expect(() => encode(wrap(value))).toThrow('value is too large or too deeply nested to encode: more than 40000');
  });

  test('copy a shared object in a deep call, and reject a long cycle', () => {
    const shared = nested(300);
    const [first, second] = copyJson([shared, shared], 'it', 'call', false) as unknown[];
    expect([levelsOf(first), levelsOf(second), first === second]).toEqual([300, 300, false]);
    const last: unknown[] = [];
    last.push(nested(300, (inner) => [inner === 1 ? last : inner]));
    expect(() => encodeJson(last, 'it', 'call')).toThrow('an object that contains itself');
    expect(decodeJson(encodeJson(last, 'it', 'state'))).toHaveLength(1);
  });

  test('leave a deep row entry to the encoder that does not recurse', () => {
    const writer = new JsonWriter(16 * 1024);
    writer.reset();
    writer.value(nested(LOGGED_LEVELS));
    expect(writer.finish()).toBeUndefined();
  });

  test('copy a deep part of the state for a query', () => {
    const { command, query } = scripted(structuredCodec());
    command((state) => void (state['it'] = nested(5000, (inner) => new Set([inner]))));
    expect(levelsOf(query((state) => [state['it']]))).toBe(5001);
  });
});

test('the message for a deep thrown value does not depend on the stack', () => {
  expect(describeThrown(nested(VALUE_LEVELS))).toBe(describeThrown(nested(600)));
});

interface Counter {
  n: number;
  kept?: unknown;
}
type Reader = { rows: { get(key: string): Counter | undefined } };
type Db = Reader & { rows: { set(key: string, row: Counter): Counter } };

const functionsOf = <State, View>(counterOf: (state: State) => Counter, read: (view: View) => Counter) => ({
  commands: {
    // The key is for `defineObjects`, which passes no key on. The call is short, as it is if the value comes from a row.
    result: (state: State, ...args: unknown[]) => (counterOf(state).n++, nested(args.at(-1) as number)),
    argument: (_: State, ...args: unknown[]) => levelsOf(args.at(-1)),
    keep: (state: State, ...args: unknown[]) => void (counterOf(state).kept = nested(args.at(-1) as number)),
    fail(_: State, ...args: unknown[]) {
      const details = nested(args.at(-1) as number);
      throw Object.assign(new Error('invalid', { cause: details }), { details });
    },
  },
  queries: { counter: (state: View) => [read(state).n, levelsOf(read(state).kept)] },
});
const plain = {
  initial: { n: 0 },
  ...functionsOf(
    (state: Counter) => state,
    (state: Counter) => state,
  ),
};
const tables = {
  version: 1,
  tables: { rows: table<Counter>() },
  ...functionsOf(
    (db: Db) => db.rows.get('key') ?? db.rows.set('key', { n: 0 }),
    (db: Reader) => db.rows.get('key')!,
  ),
};

describe.each<[string, () => object, boolean, number?]>([
  ['tables that log rows', defineTables(tables), true, LOGGED_LEVELS],
  ['rows with structuredCodec', defineTables({ ...tables, codec: structuredCodec() }), true, LOGGED_LEVELS],
  ['tables that log commands', defineTables({ ...tables, replicate: 'commands' }), true],
  ['objects', defineObjects(plain), false, LOGGED_LEVELS],
  ['objects that log commands', defineObjects({ ...plain, replicate: 'commands' }), false],
  ['one state', defineStateMachine(plain), false, LOGGED_LEVELS],
  ['one state that logs commands', defineStateMachine({ ...plain, replicate: 'commands' }), false],
])('with %s', (_, release, hasTables, limit = RESULT_LEVELS) => {
  const isAtomic = hasTables || limit === LOGGED_LEVELS;

  test('every member and every replay accepts the deepest result, and rejects a deeper one', async () => {
    const t = await startRows(release);
    const node = t.node(t.followers()[0]);
    const id = await t.run(node.registerSession());
    const call = (sequence: number, levels: number) =>
      t.run(node.propose(['result', 'key', levels], { session: { id, sequence, firstUnacknowledged: 1 } }));
    // This one is short enough for the leader's fast path.
    expect(levelsOf(await call(1, Math.min(limit, 8000)))).toBe(Math.min(limit, 8000));
    expect(levelsOf(await call(2, limit))).toBe(limit);
    await expect(call(3, limit + 1)).rejects.toThrow(`more than ${limit} levels`);
    await t.restart(t.leader(), release, { isCrash: true });
    expect(levelsOf(await call(2, limit))).toBe(limit);
    for (const member of ['1', '2', '3'])
      expect(await t.run(t.node(member).read(['counter', 'key']))).toEqual([isAtomic ? 2 : 3, 0]);
    await t.expectHealthy();
  });

  test('deep arguments, errors and states stop no member', async () => {
    const t = await startRows(release);
    const propose = (name: string, last: unknown) => t.run(t.node(t.followers()[0]).propose([name, 'key', last]));
    await propose('result', 0);
    expect(await propose('argument', nested(7000))).toBe(7000);
    await expect(propose('argument', nested(VALUE_LEVELS))).rejects.toMatchObject({ code: 'RAFT_INVALID_ARGUMENT' });
    const failure = await propose('fail', 7000).catch((error: unknown) => error);
    expect([failure.message, levelsOf(failure.cause.details)]).toEqual(['invalid', limit < 7000 ? 0 : 7000]);
    if (hasTables) await expect(propose('keep', 7000)).rejects.toThrow('more than 100 levels');
    else await propose('keep', 7000);
    await t.run(t.node('1').snapshot());
    await t.restart('1', release);
    expect(await t.run(t.node('1').read(['counter', 'key']))).toEqual([1, hasTables ? 0 : 7000]);
    await t.expectHealthy();
  });
});

const json: Codec<unknown> = {
  encode: (value) => Buffer.from(JSON.stringify(value)),
  decode: (bytes) => JSON.parse(Buffer.from(bytes).toString()),
};
const recursive: Codec<unknown> = {
  ...json,
  encode: (value) => (Array.isArray(value) ? Buffer.from(recursive.encode(value[0])) : json.encode(value)),
};

test.each([
  ['structuredCodec', structuredCodec()],
  ['a recursive codec', recursive],
])('a result of a handwritten state machine that is too deep for %s fails only a retry', async (_, resultCodec) => {
  const machine = (): Partial<StateMachine<unknown>> => ({
    codec: json,
    resultCodec,
    apply: (entries) => entries.map(({ command }) => nested((command as [number])[0])),
    query: () => undefined,
    async *snapshot() {},
    async restore() {},
  });
  const t = await startTickets(machine);
  onTestFinished(() => t.cluster.end());
  const id = await t.run(t.node('1').registerSession());
  const session = { id, sequence: 1, firstUnacknowledged: 1 };
  const call = () => t.run(t.node('1').propose([100_000] as never, { session }));
  expect(levelsOf(await call())).toBe(100_000);
  await expect(call()).rejects.toMatchObject({ code: 'RAFT_RESULT_FORGOTTEN' });
  expect([t.errors(), t.logged('no_result_codec')]).toEqual([[], []]);
});

describe("with replicate: 'rows' and a custom codec", () => {
  test('no entry is deeper than the limit, even if the codec of the leader could decode it', async () => {
    const seen: Uint8Array[] = [];
    const codec: Codec<unknown> = {
      encode(value) {
        const bytes = deflateSync(json.encode(value));
        if (Array.isArray(value) && value[0] === '$rows') seen.push(bytes);
        return bytes;
      },
      decode: (bytes) => json.decode(inflateSync(bytes)),
    };
    const t = await startRows(defineTables({ ...tables, replicate: 'rows', codec }));
    const propose = (name: string, last: unknown) => t.run(t.node(t.followers()[0]).propose([name, last]));
    const failure = (levels: number) =>
      propose('fail', levels).catch(({ cause }) => [cause.message, levelsOf(cause.details)]);
    expect(levelsOf(await propose('result', LOGGED_LEVELS))).toBe(LOGGED_LEVELS);
    expect(await failure(LOGGED_LEVELS)).toEqual(['invalid', LOGGED_LEVELS]);
    seen.length = 0;
    await expect(propose('result', LOGGED_LEVELS + 1)).rejects.toThrow('more than 1600 levels');
    expect(await failure(LOGGED_LEVELS + 1)).toEqual(['invalid', 0]);
    expect(await propose('argument', nested(LOGGED_LEVELS + 1))).toBe(LOGGED_LEVELS + 1);
    expect(seen.length).toBeGreaterThanOrEqual(3);
    expect(seen.filter((bytes) => inflateSync(bytes).includes('['.repeat(100)))).toEqual([]);
    await t.expectHealthy();
  });

  test("the limit counts the levels in an error's cause", async () => {
    const commands = { wrap: (_: unknown, levels: number) => new Error('invalid', { cause: nested(levels) }) };
    const codec = { encode: serialize, decode: deserialize };
    const t = await startRows(defineTables({ ...tables, commands, replicate: 'rows', codec }));
    const wrap = (levels: number) => t.run(t.node('1').propose(['wrap', levels]));
    expect(levelsOf((await wrap(100)).cause)).toBe(100);
    await expect(wrap(LOGGED_LEVELS)).rejects.toThrow(`more than ${LOGGED_LEVELS} levels`);
  });

  test('a result may have cycles and shared objects', async () => {
    const commands = {
      cycle() {
        const list: unknown[] = [];
        return (list.push(list), list);
      },
      // As a tree, this would have 2 ** 200 objects.
      shared: () => nested(200, (inner) => [inner, inner]),
    };
    const codec = { encode: serialize, decode: deserialize };
    const t = await startRows(defineTables({ ...tables, commands, replicate: 'rows', codec }));
    const node = t.node(t.followers()[0]);
    const cycle = await t.run(node.propose(['cycle']));
    expect([cycle[0] === cycle, levelsOf(await t.run(node.propose(['shared'])))]).toEqual([true, 200]);
  });
});
