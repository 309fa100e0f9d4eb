import { type } from 'arktype';
import * as v from 'valibot';
import { describe, expect, test } from 'vitest';
import { z } from 'zod';
import { structuredCodec, table } from '../../../src/index.js';
import type { StandardSchema } from '../../../src/index.js';
import { rows, startRows } from '../rows/support.js';
import type { Db, Row } from '../support.js';
import { violationOf } from './support.js';

const release = (schema: unknown, own = {}) =>
  rows({ tables: { a: table(schema as StandardSchema<object>), b: table() }, ...own });
const get = (key: string) => (db: Db) => db.a.get(key);
const set = (key: string, row: object) => (db: Db) => void db.a.set(key, row);
const throwing = (site: string) => JSON.parse(site) !== null;

const libraries = {
  zod: {
    order: z.object({ cents: z.number(), lines: z.array(z.object({ sku: z.string() })) }),
    converting: [
      z.object({ n: z.coerce.number() }),
      z.object({ n: z.string(), m: z.number().default(1) }),
      z.object({ n: z.string().trim() }),
    ],
    throwing: z.object({ site: z.string().refine(throwing) }),
    quoting: z.object({
      pin: z.string({ error: ({ input }) => `bad pin ${JSON.stringify(input)}` }).regex(/^\d$/),
    }),
    rich: z.object({ at: z.date(), n: z.bigint(), tags: z.set(z.string()), by: z.map(z.string(), z.number()) }),
  },
  valibot: {
    order: v.object({ cents: v.number(), lines: v.array(v.object({ sku: v.string() })) }),
    converting: [
      v.object({ n: v.pipe(v.string(), v.transform(Number)) }),
      v.object({ n: v.string(), m: v.optional(v.number(), 1) }),
      v.object({ n: v.pipe(v.string(), v.trim()) }),
    ],
    throwing: v.object({ site: v.pipe(v.string(), v.check(throwing)) }),
    quoting: v.object({ pin: v.pipe(v.string(), v.toUpperCase(), v.regex(/^\d$/)) }),
    rich: v.object({ at: v.date(), n: v.bigint(), tags: v.set(v.string()), by: v.map(v.string(), v.number()) }),
  },
  arktype: {
    order: type({ cents: 'number', lines: type({ sku: 'string' }).array() }).onDeepUndeclaredKey('delete'),
    converting: [
      type({ n: type('string').pipe(Number) }),
      type({ n: 'string', m: 'number = 1' }),
      type({ n: 'string.trim' }),
    ],
    throwing: type({ site: type('string').narrow(throwing) }),
    quoting: type({ pin: "/^\\d$/ | number < 10 | 'none'" }),
    rich: type({ at: 'Date', n: 'bigint', tags: 'Set', by: 'Map' }),
  },
};

describe.each(Object.entries(libraries))('%s', (_, schemas) => {
  test('an invalid row rejects its whole command, and a caller on a follower learns the field', async () => {
    const t = await startRows(release(schemas.order));
    const [follower] = t.followers();
    await t.propose(follower, set('x', { lines: [{ sku: 'a' }], cents: 1 }));
    const wrong = (db: Db) => (db.b.set('k', {}), db.a.get('x').lines.push({ sku: 7 }));
    const cause = await violationOf(t.propose(follower, wrong));
    expect(cause).toMatchObject({ code: 'RAFT_INVALID_ROW', table: 'a', key: 'x', path: ['lines', '1', 'sku'] });
    expect(cause.message).toMatch(/^invalid row a\["x"]: lines\.1\.sku: .*string/);
    expect(await t.read(follower, (db) => [db.a.get('x').lines.length, db.b.count()])).toEqual([1, 0]);
    // A row has to be valid only when the command ends.
    await t.propose(follower, (db) => void Object.assign(db.a.set('y', {}), { cents: 2, lines: [] }));
    await t.expectHealthy();
  });

  test('a row that the schema would convert or complete is invalid', async () => {
    for (const schema of schemas.converting) {
      const t = await startRows(release(schema), ['1']);
      const { code, message } = await violationOf(t.propose('1', set('x', { n: ' 5' })));
      expect([code, message]).toEqual(['RAFT_INVALID_ROW', expect.stringContaining('store the result of parsing')]);
    }
  });

  test('only an unknown property that the stored row had is kept', async () => {
    const t = await startRows(rows(), ['1']);
    await t.propose('1', set('x', { cents: 1, locale: 'de', lines: [{ sku: 'a', size: { eu: 40 } }] }));
    await t.restart('1', release(schemas.order));
    await t.propose('1', (db) => db.a.get('x').lines.unshift({ sku: 'b' }));
    const stored = { cents: 1, locale: 'de', lines: [{ sku: 'b' }, { sku: 'a', size: { eu: 40 } }] };
    const mistakes: [string[], (db: Db) => unknown][] = [
      [['password'], (db) => (db.a.get('x').password = 'hunter2')],
      [['locale'], (db) => (db.a.get('x').locale = 'fr')],
      [['lines', '1', 'size'], (db) => db.a.get('x').lines[1].size.eu++],
      [['size'], (db) => (db.a.get('x').size = { eu: 40 })],
      [['lines', '0', 'locale'], (db) => (db.a.get('x').lines[0].locale = 'de')],
      [['locale'], set('y', { cents: 1, lines: [], locale: 'de' })],
    ];
    for (const [path, mistake] of mistakes) expect(await violationOf(t.propose('1', mistake))).toMatchObject({ path });
    expect(await t.read('1', get('x'))).toEqual(stored);
    expect(t.logged('rows_invalid')).toEqual([]);
  });

  test('a check that throws makes the row invalid, and its message stays out of the log', async () => {
    const t = await startRows(release(schemas.throwing), ['1']);
    await t.propose('1', set('x', { site: '1' }));
    const { code, message } = await violationOf(t.propose('1', set('x', { site: 'hunter2' })));
    expect([code, message]).toEqual(['RAFT_INVALID_ROW', expect.stringContaining('a check of the schema threw')]);
    expect(JSON.stringify(t.entries())).not.toContain('hunter2');
  });

  test('a rejected value of any type stays out of the log', async () => {
    const t = await startRows(release(schemas.quoting), ['1']);
    const long = `hunter2${'x'.repeat(5000)}`;
    for (const pin of ['hunter2', 'say "hunter2"\n', 424_242, [424_242], { old: 'hunter2' }, long])
      expect(await violationOf(t.propose('1', set('x', { pin })))).toMatchObject({ path: ['pin'] });
    expect(t.entries()).toHaveLength(6);
    expect(JSON.stringify(t.entries())).not.toMatch(/hunter2|424242/i);
  });

  test('rows of structuredCodec are checked too', async () => {
    const t = await startRows(release(schemas.rich, { codec: structuredCodec() }), ['1']);
    const row = { at: new Date(1), n: 1n, tags: new Set(['a']), by: new Map([['a', 1]]) };
    await t.propose('1', set('x', row));
    expect(await violationOf(t.propose('1', (db) => (db.a.get('x').n = 1)))).toMatchObject({ path: ['n'] });
    expect(await t.read('1', get('x'))).toEqual(row);
  });
});

test('a message keeps its own words and limits', async () => {
  const t = await startRows(release(z.object({ n: z.number().positive(), word: z.string() })), ['1']);
  const { message } = await violationOf(t.propose('1', set('x', { n: 0, word: 'expect' })));
  expect(message).toBe('invalid row a["x"]: n: Too small: expected number to be >0');
});

test('a message that quotes another field reaches the caller, but not the log', async () => {
  const schema = type({ pw: 'string', again: 'string' }).narrow(
    (row, ctx) => row.pw === row.again || ctx.mustBe(row.pw),
  );
  const t = await startRows(release(schema), ['1']);
  const { message } = await violationOf(t.propose('1', set('x', { pw: 'hunter2', again: 'hunter3' })));
  expect(message).toBe('invalid row a["x"]: must be hunter2');
  expect(JSON.stringify(t.entries())).not.toContain('hunter');
});

test('an invalid row is reported as such if a lookup finds it first', async () => {
  const a = table(z.object({ email: z.string() })).unique('byEmail', (user) => [user.email.toLowerCase()]);
  const t = await startRows(rows({ tables: { a } }), ['1']);
  const cause = await violationOf(t.propose('1', (db) => (db.a.insert('x', { email: 5 }), db.a.find('byEmail', 'y'))));
  expect(cause).toMatchObject({ code: 'RAFT_INVALID_ROW', key: 'x', path: ['email'] });
  expect(t.logged('state_machine_bug')).toEqual([]);
});

test('an issue whose path has an object is reported for an older row', async () => {
  const own = { codec: structuredCodec() };
  const t = await startRows(rows(own), ['1']);
  await t.propose('1', set('x', { by: new Map([[Object.create(null), 1]]) }));
  await t.restart('1', release(v.object({ by: v.map(v.string(), v.number()) }), own));
  expect(t.logged('rows_invalid')).toMatchObject([{ message: expect.stringContaining('a["x"]: by.…: ') }]);
});

test('keeping the unknown properties of many elements takes linear work', async () => {
  let encodings = 0;
  const encode = (value: unknown) => (encodings++, Buffer.from(JSON.stringify(value)));
  const own = { codec: { encode, decode: (bytes: Uint8Array) => JSON.parse(Buffer.from(bytes).toString()) } };
  const t = await startRows(rows(own), ['1']);
  await t.propose(
    '1',
    set('x', { cents: 1, lines: Array.from({ length: 300 }, (_, eu) => ({ sku: 'a', size: { eu } })) }),
  );
  await t.restart('1', release(libraries.zod.order, own));
  encodings = 0;
  expect(await t.propose('1', (db) => db.a.get('x').lines.unshift({ sku: 'b' }))).toBe(301);
  expect(encodings).toBeLessThan(3 * 300);
});

test('an asynchronous schema rejects every row, and its failure is handled', async () => {
  const t = await startRows(release(z.object({}).refine(() => Promise.reject(new Error('late')))), ['1']);
  expect((await violationOf(t.propose('1', set('x', {})))).message).toContain('is asynchronous');
});

test('a schema cannot change the row that it checks', async () => {
  const validate = (row: Row) => ((row.n = 2), { value: { n: 1 } });
  const t = await startRows(release({ '~standard': { version: 1, validate } }), ['1']);
  await t.propose('1', set('x', { n: 1 }));
  expect(await t.read('1', get('x'))).toEqual({ n: 1 });
});

test('older invalid rows are reported by the leader, and can be read, repaired and deleted', async () => {
  const t = await startRows();
  await t.propose('1', (db) => {
    for (const key of ['p', 'q', 'r']) db.a.set(key, { cents: 'hunter2', lines: [] });
    db.a.set('valid', { cents: 1, lines: [] });
  });
  await t.deploy(release(libraries.valibot.order));
  const before = t.logged('rows_invalid').length;
  const [next] = t.followers();
  await t.lead(next);
  expect(t.logged('rows_invalid').slice(before)).toMatchObject([
    {
      id: next,
      message: expect.stringMatching(/rejects 3 stored rows.*a\["p"]: cents: the schema rejects this value$/),
    },
  ]);
  expect(await t.propose(next, (db) => db.a.all().length)).toBe(4);
  expect(await violationOf(t.propose(next, (db) => db.a.get('p').lines.push({ sku: 'a' })))).toMatchObject({
    key: 'p',
  });
  await t.propose(next, (db) => ((db.a.get('p').cents = 1), db.a.delete('q'), db.a.delete('r')));
  await t.lead(t.followers()[0]);
  expect(t.logged('rows_invalid')).toHaveLength(before + 1);
  await t.expectHealthy();
});

test('a member with a schema stores what a leader without it has written', async () => {
  const t = await startRows();
  const [follower] = t.followers();
  await t.restart(follower, release(libraries.zod.order));
  await t.propose(follower, set('x', { cents: '1' }));
  expect(await t.read(follower, get('x'))).toEqual({ cents: '1' });
  await t.expectHealthy();
});

test('constraints are refused where they could not be checked', () => {
  const unique = table<Row>().unique('n', (row: Row) => [row.n]);
  for (const a of [table(z.object({})), unique])
    expect(() => rows({ replicate: 'commands', tables: { a } })).toThrow('the table a has a schema or a unique index');
  expect(() => table(undefined as never)).toThrow('must be a Standard Schema');
});

test('the error for a property that only a later member of a union has explains the order', async () => {
  const [small, large] = [z.object({ team: z.string() }), z.object({ team: z.string(), folder: z.string() })];
  const t = await startRows(release(z.union([small, large])), ['1']);
  const grant = set('x', { team: 'red', folder: 'plans' });
  await expect(t.propose('1', grant)).rejects.toThrow(/folder: .* a union uses its first matching member/);
  await t.restart('1', release(z.union([large, small])));
  await t.propose('1', grant);
});

test.each(['constructor', 'prototype', '__proto__'])(
  'a record can have the key %s, which valibot skips, and its value is checked',
  async (key) => {
    const counts = v.record(v.pipe(v.string(), v.maxLength(key.length)), v.number());
    const t = await startRows(release(v.object({ counts })), ['1']);
    await t.propose('1', set('x', { counts: { [key]: 1 } }));
    expect(Object.entries((await t.read('1', get('x'))).counts)).toEqual([[key, 1]]);
    const pathOf = async (row: object) => (await violationOf(t.propose('1', set('x', row)))).path;
    expect(await pathOf({ counts: { [key]: 'one' } })).toEqual(['counts', key]);
    expect(await pathOf({ counts: {}, [key]: 1 })).toEqual([key]);
    expect(await pathOf({ counts: { [key]: 2 }, password: 'x' })).toEqual(['password']);
  },
);
