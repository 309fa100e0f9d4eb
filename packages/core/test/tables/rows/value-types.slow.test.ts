// The types that the default codec holds besides JSON: when a cluster may first use them, and how versions with other formats treat them.
/// <reference lib="esnext.temporal" />
import { describe, expect, test, vi } from 'vitest';
import { defineObjects, defineStateMachine, structuredCodec, table } from '../../../src/index.js';
import type { Codec, FunctionsStateMachine } from '../../../src/index.js';
import { formatOf } from '../../../src/definitions/format.js';
import { withoutReply } from '../../../src/definitions/log/row-entries.js';
import { decodeThrown, encodeThrown } from '../../../src/internal.js';
import { traitsOf } from '../../../src/node/machine/traits.js';
import { startTickets } from '../../node/support/tickets.js';
import type { Tickets } from '../../node/support/tickets.js';
import { scripted } from '../support.js';
import type { Db, Row } from '../support.js';

const date = new Date(5);
const day = new Temporal.PlainDate(2027, 1, 2);
const bytes = Buffer.from('hi');

const common = {
  echo: (_: unknown, value: unknown) => value,
  fail(_: unknown, value: unknown): never {
    throw Object.assign(new Error('later'), { value });
  },
};
const tables = (own: object = {}) =>
  scripted({
    tables: { a: table(), b: table<Row>().index('by', (row) => ['x', 1, row['day'] ? day : row['part']]) },
    commands: {
      ...common,
      put: (db: Db, value: unknown) => void db.a.set('k', { value }),
      index: (db: Db, row: object) => void db.b.set('k', row),
    },
    queries: { get: (db: Db) => db.a.get('k')?.value },
    ...own,
  });
const ofState = {
  initial: {},
  commands: { ...common, put: (state: Row, value: unknown) => void (state.value = value) },
  queries: { get: (state: Row) => state.value },
};
const definitions: [name: string, release: () => object, key: string[]][] = [
  ['defineTables', tables(), []],
  ['defineObjects', defineObjects(ofState), ['k']],
  ['defineStateMachine', defineStateMachine(ofState), []],
];

const waits = (id: string) => ({
  cause: { code: 'RAFT_COMMAND_VERSION', message: expect.stringContaining(`supported on node ${id};`) },
});

/** The new learner never starts, so it has no record. */
async function addAbsentLearner(t: Tickets): Promise<void> {
  await t.run(t.node('1').barrier());
  await t.run(t.node(t.leader()).changeMembership({ learners: ['9'], addresses: { 9: '9' } }));
}

async function withoutTemporal<Result>(work: () => Promise<Result>): Promise<Result> {
  vi.stubGlobal('Temporal', undefined);
  try {
    return await work();
  } finally {
    vi.unstubAllGlobals();
  }
}

describe.for(definitions)('%s', ([, release, key]) => {
  test('the first command of a new cluster can store every type', async () => {
    const t = await startTickets(release);
    const value = { date, day, bytes, big: 5n, map: new Map([[1n, new Set([Uint8Array.of(1)])]]) };
    await t.propose('1', 'put', ...key, value);
    expect(await t.readAll('get', ...key)).toStrictEqual([value, value, value]);
  });

  test('a member without a record holds back stored values and results, but not JSON', async () => {
    const t = await startTickets(release, ['1']);
    await addAbsentLearner(t);
    for (const value of [date, 5n, bytes, new Set(), day])
      for (const name of ['put', 'echo'])
        await expect(t.propose('1', name, ...key, value)).rejects.toMatchObject(waits('9'));
    await t.propose('1', 'put', ...key, ['\0Date', '["\0Temporal.']);
    await t.run(t.node('1').changeMembership({ remove: ['9'] }));
    await t.propose('1', 'put', ...key, date);
  });

  test('after the first use, a new member holds back only the types that have not been used', async () => {
    const t = await startTickets(release, ['1']);
    await t.propose('1', 'put', ...key, date);
    await t.propose('1', 'put', ...key, 'plain');
    await t.run(t.node('1').snapshot());
    await t.restart('1', release);
    await addAbsentLearner(t);
    await t.propose('1', 'put', ...key, [5n, '["\0Temporal.']);
    await expect(t.propose('1', 'put', ...key, day)).rejects.toMatchObject(waits('9'));
  });

  test('a runtime without Temporal cannot start once the cluster has stored a Temporal value', async () => {
    const t = await startTickets(release, ['1']);
    await t.propose('1', 'put', ...key, day);
    await t.propose('1', 'put', ...key, 'plain');
    await t.run(t.node('1').snapshot());
    await expect(withoutTemporal(() => t.restart('1', release))).rejects.toThrow('this runtime lacks Temporal');
  });
});

test('a member without Temporal holds back only Temporal values, until it has been replaced', async () => {
  const t = await startTickets(tables());
  await t.propose('1', 'put', 'plain');
  await withoutTemporal(() => t.deploy(tables(), ['3']));
  await t.propose('1', 'put', date);
  await expect(t.propose('1', 'put', day)).rejects.toMatchObject(waits('3'));
  await expect(t.propose('1', 'index', { day: true })).rejects.toMatchObject(waits('3'));
  await t.deploy(tables(), ['3']);
  await t.propose('1', 'put', day);
});

test('a first use waits briefly for the members', async () => {
  const t = await startTickets(tables(), ['1']);
  await addAbsentLearner(t);
  const outcome = t
    .node('1')
    .propose(['echo', date])
    .catch((error: unknown) => error);
  await t.clock.advance(300);
  await t.run(t.node('1').changeMembership({ remove: ['9'] }));
  expect(await t.run(outcome)).toEqual(date);
});

test('first uses of different types share one wait', async () => {
  const t = await startTickets(tables(), ['1']);
  await addAbsentLearner(t);
  const calls = [date, day, date, day, 'plain'].map((value) => t.node('1').propose(['echo', value]));
  const outcomes = Promise.allSettled(calls);
  await t.clock.advance(1500);
  expect(await Promise.race([calls.at(-1)!, Promise.resolve('waiting')])).toBe('plain');
  expect((await outcomes).filter(({ status }) => status === 'rejected')).toHaveLength(4);
});

test('a first use keeps the mark that stops earlier readers when it loses its result', () => {
  const entry = (result: string) =>
    `\x01["$rows","put",0,{"upgrade":"\\u0000upgrade the library to read this entry","types":1${result}},"a/k",[{"at":["\\u0000Date",5]}]]`;
  expect(String(Buffer.from(withoutReply(formatOf(undefined), Buffer.from(entry(',"result":7')))))).toBe(entry(''));
});

const json: Codec<unknown> = {
  encode: (value) => Buffer.from(JSON.stringify(value)),
  decode: (text) => JSON.parse(Buffer.from(text).toString()),
};

test.for([undefined, structuredCodec(), json])('a boolean in an index counts as a use: codec %#', async (codec) => {
  const t = await startTickets(tables({ codec }), ['1']);
  await addAbsentLearner(t);
  await t.propose('1', 'index', { part: 'b' });
  await expect(t.propose('1', 'index', { part: true })).rejects.toMatchObject(waits('9'));
  await t.run(t.node('1').changeMembership({ remove: ['9'] }));
  await t.propose('1', 'index', { part: true });
  await addAbsentLearner(t);
  await t.propose('1', 'index', { part: false });
});

test('a rejection keeps its values, and is not a use, even with logged arguments', async () => {
  const t = await startTickets(tables({ logArguments: ['fail'] }), ['1']);
  await expect(t.propose('1', 'fail', date)).rejects.toMatchObject({ cause: { value: date } });
  const stored = t.cluster.member('1').storage.appends.flatMap(({ entries }) => entries);
  expect(stored.map(({ data }) => Buffer.from(data)).join()).not.toContain('Date');
  await addAbsentLearner(t);
  await expect(t.propose('1', 'put', date)).rejects.toMatchObject(waits('9'));
});

test('a remote error keeps Temporal values and Buffers, except where a session stores it', () => {
  const error = Object.assign(new Error('later'), { day, bytes, date });
  const sent = (isStored: boolean) => ({
    ...(decodeThrown(encodeThrown(error, 'later', isStored), 'later') as object),
  });
  expect(sent(false)).toStrictEqual({ day, bytes, date });
  expect(sent(true)).toStrictEqual({ bytes: new Uint8Array(bytes), date });
});

describe('a custom codec that rounds Temporal values', () => {
  const codec: Codec<unknown> = {
    encode: json.encode,
    decode: (text) =>
      JSON.parse(Buffer.from(text).toString(), (key, value) =>
        key === 'value' ? Temporal.Instant.from(value).round('second') : value,
      ),
  };
  const at = (ms: number) => ({ value: Temporal.Instant.fromEpochMilliseconds(ms) });
  const ofTables = (own: object) =>
    tables({ codec, commands: { put: (db: Db, ms: number) => void db.a.set('k', at(ms)) }, ...own });
  const single = (own: object) =>
    defineStateMachine({
      ...ofState,
      codec,
      commands: { put: (state: Row, ms: number) => void Object.assign(state, at(ms)) },
      ...own,
    });

  test.for([ofTables, single])('rejects a command whose rows are logged: %#', async (define) => {
    const t = await startTickets(define({}), ['1']);
    await t.propose('1', 'put', 1000);
    await expect(t.propose('1', 'put', 1750)).rejects.toThrow('store only values that the codec preserves');
  });

  test.for([ofTables, single])('still works with logged commands and their snapshots: %#', async (define) => {
    const t = await startTickets(define({ replicate: 'commands' }), ['1']);
    await t.propose('1', 'put', 1750);
    await t.run(t.node('1').snapshot());
  });

  test('still works in a migration', async () => {
    const t = await startTickets(ofTables({}), ['1']);
    await t.propose('1', 'put', 1000);
    await t.deploy(ofTables({ version: 2, previous: ofTables({}), migrate: { a: () => at(1750) } }));
    expect(String(await t.read('1', 'get'))).toBe('1970-01-01T00:00:02Z');
  });

  test('gives the hashes of earlier releases, which cannot see inside the values', async () => {
    const hashesOf = async (own: object, ms: number) => {
      const previous = single({ ...own, initial: at(ms) });
      const { initial, versions } = traitsOf(single({ ...own, version: 1, previous, initial: at(0) })());
      return [initial!.hashes[0], await versions!.digestMigration(1, () => false)];
    };
    expect(await hashesOf({}, 1000)).toEqual([-1891376430, { '0:427473942': 427473942 }]);
    const [one, other] = [await hashesOf({ codec: undefined }, 1000), await hashesOf({ codec: undefined }, 2000)];
    for (const index of [0, 1]) expect(one[index]).not.toEqual(other[index]);
  });
});

describe('versions with different formats', () => {
  const structured = { codec: structuredCodec() };
  const logged = { replicate: 'commands' };
  const next = (before: object, own: object) => tables({ version: 2, previous: tables(before), ...own });
  const zero = { n: 0 };

  test.for<[object, object, unknown, string]>([
    [{}, structured, bytes, 'row.value is a Buffer, but is restored as a Uint8Array'],
    [{}, { ...structured, migrate: { a: (row: Row) => ({ ...row }) } }, bytes, 'row.value is a Buffer, but'],
    [{}, structured, day, 'which structuredCodec cannot hold'],
    [{}, logged, date, 'row.value is a Date, which JSON cannot hold'],
    [structured, {}, Number.NaN, 'row.value is NaN'],
    [structured, {}, [zero, zero], 'a shared reference'],
  ])('the rehearsal refuses a version that would change a row: %#', async ([before, own, value, message]) => {
    const t = await startTickets(tables(before), ['1']);
    await t.propose('1', 'put', value);
    await expect(t.restart('1', next(before, own))).rejects.toThrow(message);
  });

  test.for<[object, object]>([
    [{}, structured],
    [structured, {}],
  ])('a kept row need not satisfy the constraints of its table: %#', async ([before, own]) => {
    const validate = () => ({ issues: [{ message: 'required' }] });
    const strict = { a: table({ '~standard': { version: 1, validate } }), b: table() };
    const t = await startTickets(tables(before), ['1']);
    await t.propose('1', 'put', 1);
    await t.deploy(next(before, { ...own, tables: strict }));
    expect([t.versions(), await t.read('1', 'get')]).toEqual([[2], 1]);
  });

  test.for(definitions.slice(1))('a split of %s must not lose a Buffer', async ([, previous, key]) => {
    const t = await startTickets(previous, ['1']);
    await t.propose('1', 'put', ...key, bytes);
    const split = (old: Row) => (key.length > 0 ? { a: old } : { a: [['k', old]], b: [] });
    await expect(t.restart('1', tables({ ...structured, previous, split }))).rejects.toThrow('row.value is a Buffer');
  });

  test('a migration can convert a Buffer for structuredCodec(), or create one', async () => {
    const t = await startTickets(tables(), ['1']);
    await t.propose('1', 'put', bytes);
    await t.propose('1', 'index', { part: 1 });
    const migrate = {
      a: ({ value }: { value: Buffer }) => ({ value: new Uint8Array(value) }),
      b: () => ({ part: 1, bytes }),
    };
    await t.deploy(next({}, { ...structured, migrate }));
    expect([t.versions(), await t.read('1', 'get')]).toStrictEqual([[2], new Uint8Array(bytes)]);
  });

  test('a version can remove structuredCodec(), and then holds the other types', async () => {
    const t = await startTickets(tables(structured));
    await t.propose('1', 'put', new Map([[1n, date]]));
    await t.deploy(next(structured, {}));
    expect(t.versions()).toEqual([2, 2, 2]);
    expect(await t.read('2', 'get')).toStrictEqual(new Map([[1n, date]]));
    expect(await t.propose('2', 'echo', [day, bytes])).toStrictEqual([day, bytes]);
    await expect(t.propose('2', 'echo', Number.NaN)).rejects.toMatchObject({ code: 'RAFT_INVALID_ARGUMENT' });
    expect(await t.run(t.node(t.leader()).check())).toMatchObject({ ok: true });
  });

  test('the first use is remembered in the next version', async () => {
    const t = await startTickets(tables(), ['1']);
    await t.propose('1', 'put', date);
    await t.deploy(next({}, {}));
    await addAbsentLearner(t);
    await t.propose('1', 'put', 5n);
  });

  const toDate = () => ({ value: date });
  const creating = {
    rows: next({}, { migrate: { a: toDate } }),
    index: next({}, { tables: { a: table().index('by', () => [true]), b: table() } }),
    objects: defineObjects({ ...ofState, version: 1, previous: defineObjects(ofState), migrate: toDate }),
    state: defineStateMachine({ ...ofState, version: 1, previous: defineStateMachine(ofState), migrate: toDate }),
  };

  test.for<[() => object, () => object, string[]]>([
    [tables(), creating.rows, []],
    [tables(), creating.index, []],
    [tables(), tables({ version: 3, automatic: false, previous: creating.rows }), []],
    [defineObjects(ofState), creating.objects, ['k']],
    [defineStateMachine(ofState), creating.state, []],
  ])('a migration that creates a type is its first use: %#', async ([before, after, key]) => {
    const t = await startTickets(before, ['1']);
    await t.propose('1', 'put', ...key, 1);
    await t.deploy(after);
    // This replays the switch.
    await t.restart('1', after);
    await addAbsentLearner(t);
    await t.propose('1', 'echo', ...key, 5n);
    await expect(t.propose('1', 'echo', ...key, day)).rejects.toMatchObject(waits('9'));
  });

  test('a migration that keeps to JSON is not a use', async () => {
    const t = await startTickets(tables(), ['1']);
    await t.propose('1', 'put', 1);
    await t.deploy(next({}, { migrate: { a: () => ({ value: '\0Date' }) } }));
    await addAbsentLearner(t);
    await expect(t.propose('1', 'put', date)).rejects.toMatchObject(waits('9'));
  });

  test('a switch that records a type waits for a member that lacks it, even if its own rehearsal passes', async () => {
    const t = await startTickets(tables());
    await t.propose('1', 'put', 'day');
    await withoutTemporal(() => t.deploy(tables(), ['3']));
    const release = next({}, { migrate: { a: (row: Row) => (row.value === 'day' ? { value: day } : row) } });
    await t.deploy(release, ['1', '2']);
    await t.propose('1', 'put', 'plain');
    await t.clock.advance(1000);
    await withoutTemporal(() => t.restart('3', release));
    await t.clock.advance(10_000);
    expect(t.versions()).toEqual([1, 1, 1]);
    expect(t.node(t.leader()).status().stateMachineVersion?.error).toContain('supported on node 3;');
    await t.deploy(release, ['3']);
    await t.clock.advance(30_000);
    expect(t.versions()).toEqual([2, 2, 2]);
  });

  test('calls and results have the encoding of the active version', async () => {
    const t = await startTickets(tables(structured), ['1']);
    await t.propose('1', 'put', 1);
    await t.deploy(next(structured, { automatic: false }));
    const [old, { codecs }] = [tables(structured)() as FunctionsStateMachine<Row, Row>, t.node('1')];
    for (const value of [date, bytes, Number.NaN, { gone: undefined }]) {
      expect(codecs.codec!.encode(['put', value])).toEqual(old.codec.encode(['put', value]));
      expect(codecs.resultCodec!.encode(value)).toEqual(old.resultCodec!.encode(value));
      expect(codecs.answerCodec!.encode(value)).toEqual(old.answerCodec!.encode(value));
    }
    const client = next(structured, {})() as typeof old;
    expect(client.codec.encode(['put', date])).toEqual(old.codec.encode(['put', date]));
    expect(client.codec.decode(client.codec.encode(['put', bytes]))).toStrictEqual(['put', bytes]);
    // `fail` stores nothing, so only the leader's check of the arguments can refuse it.
    await expect(t.propose('1', 'fail', day)).rejects.toThrow('which structuredCodec cannot hold');
  });

  test.for([structured, { ...structured, ...logged }])(
    "the active version decides the type of a client's Buffer: %#",
    async (before) => {
      const client = next(before, {})() as FunctionsStateMachine<Row, Row>;
      const [command, query] = [client.codec.encode(['put', bytes]), client.queryCodec!.encode(['get', bytes])];
      // Earlier releases know only this prefix and this tag.
      expect(String(Buffer.from(command))).toBe('\x01["put",["\\u0000bytes","aGk=","Buffer"]]');
      const t = await startTickets(tables(before), ['1']);
      await t.propose('1', 'put', 1);
      const received = () => {
        const { codec, queryCodec } = t.node('1').codecs;
        return [codec!.decode(command), queryCodec!.decode(query)].map((call) => (call as unknown[])[1]);
      };
      const plain = new Uint8Array(bytes);
      expect(received()).toStrictEqual([plain, plain]);
      await t.deploy(next(before, { automatic: false }));
      expect(received()).toStrictEqual([plain, plain]);
      await t.deploy(next(before, {}));
      expect(received()).toStrictEqual([bytes, bytes]);
    },
  );

  test('a first command with a Buffer is not logged before the version that keeps one', async () => {
    const t = await startTickets(next({ ...structured, ...logged }, { automatic: false }), ['1']);
    await t.propose('1', 'put', bytes);
    expect([t.versions(), await t.read('1', 'get')]).toStrictEqual([[2], bytes]);
  });

  test('the new types stay out of the log until a version that logs rows is active', async () => {
    const t = await startTickets(tables(logged));
    await t.propose('1', 'put', 1);
    await t.deploy(next(logged, {}), ['1']);
    await expect(t.propose('1', 'echo', date)).rejects.toMatchObject({ code: 'RAFT_COMMAND_VERSION' });
    await t.propose('1', 'put', 2);
    await t.deploy(next(logged, {}), ['2', '3']);
    expect(await t.propose('1', 'echo', date)).toEqual(date);
  });

  test('a call cannot have the new types if it may reach a version that logs commands', async () => {
    const t = await startTickets(tables(), ['1']);
    await t.propose('1', 'put', 1);
    await t.deploy(next({}, { ...logged, automatic: false }));
    await expect(t.propose('1', 'echo', date)).rejects.toMatchObject({ code: 'RAFT_INVALID_ARGUMENT' });
  });
});

test('the default codec keeps rows as trees of finite numbers, and logged commands as JSON', async () => {
  const t = await startTickets(tables(), ['1']);
  for (const value of [Number.NaN, Number.POSITIVE_INFINITY, new Date(Number.NaN)])
    await expect(t.propose('1', 'put', value)).rejects.toThrow('which the built-in codec cannot hold');
  const commands = { put: (db: Db) => void db.a.set('k', { date }) };
  const other = await startTickets(tables({ replicate: 'commands', commands }), ['1']);
  await expect(other.propose('1', 'put')).rejects.toThrow('is a Date, which JSON cannot hold');
});
