import { expect, test } from 'vitest';
import { table } from '../../../src/index.js';
import { internalsOf } from '../../../src/internal.js';
import { keysOf, script } from '../support.js';
import type { Db, Row } from '../support.js';
import { rows, startRows } from './support.js';

// The compiler's libraries for this target lack it.
declare const Temporal: Row;

const release = (own = {}) =>
  rows({
    tables: { a: table<Row>().index('by', ({ group, part }) => (part === undefined ? [group] : [group, part])) },
    ...own,
  });
const range = (options: object) => ({ index: 'by', match: ['g'] as never, ...options });
const list = (options: object) => (db: Db) => keysOf(db.a.list({ ...range(options), limit: 9 }));
const count = (options: object) => (db: Db) => db.a.count(range(options));
const all = (options: object) => (db: Db) => db.a.all(range(options));
const put =
  (key: string, part: unknown, group = 'g') =>
  (db: Db) =>
    void db.a.set(key, { group, part });
const wrong = 'but the rows of a.by have a';

/** Each in ascending order. */
const types: Record<string, unknown[]> = {
  boolean: [false, true],
  moments: [
    new Date(-1e15),
    new Date(-1),
    Temporal.Instant.fromEpochNanoseconds(1n),
    Temporal.ZonedDateTime.from('1970-01-01T00:00-05:00[America/New_York]'),
    new Date(8e15),
  ],
  PlainDate: ['-000001-12-31', '2027-01-31', '2027-02-01[u-ca=hebrew]', '2027-10-01'].map((text) =>
    Temporal.PlainDate.from(text),
  ),
  PlainDateTime: ['2027-01-01T23:59', '2027-01-02T00:00', '2027-01-02T00:00:00.000000001'].map((text) =>
    Temporal.PlainDateTime.from(text),
  ),
  PlainTime: ['00:00', '09:59:59.999', '10:00'].map((text) => Temporal.PlainTime.from(text)),
  PlainYearMonth: ['2026-12', '2027-01'].map((text) => Temporal.PlainYearMonth.from(text)),
  bigint: [-(2n ** 70n), -17n, -16n, -15n, 0n, 15n, 16n, 2n ** 70n],
  number: [-1, 0.5, 2],
  string: ['2020-01-01', 'b'],
};

test.each(Object.entries(types))(
  'an index of %s sorts its rows, and refuses bounds of other types',
  async (name, parts) => {
    const t = await startRows(release(), ['1']);
    const keys = parts.map((_, at) => `${9 - at}`);
    await t.propose('1', (db) => parts.forEach((part, at) => put(keys[at]!, part)(db)));
    const others = Object.keys(types)
      .filter((each) => each !== name)
      .map((each) => types[each]![0]);
    // Only rows with the same `match` count.
    await t.propose('1', (db) => others.forEach((part, at) => put(`other${at}`, part, 'h')(db)));
    for (const call of [t.read, t.propose]) {
      for (const [at, part] of parts.entries()) {
        expect(await call('1', list({ from: part }))).toEqual(keys.slice(at));
        expect(await call('1', list({ before: part, reverse: true }))).toEqual(keys.slice(0, at).toReversed());
      }
      expect(await call('1', count({ from: -Infinity }))).toBe(keys.length);
      for (const options of [
        { from: '' },
        { before: '' },
        { before: -Infinity },
        { from: Infinity },
        { before: Infinity },
      ]) {
        const [[side, bound]] = Object.entries(options) as [[string, unknown]];
        const isValid = typeof bound === name || (side === 'before' && bound === Infinity && name !== 'string');
        const result = await call('1', count(options)).catch(String);
        expect(result).toEqual(isValid ? expect.any(Number) : expect.stringContaining(wrong));
      }
      expect(await call('1', count({ before: name === 'string' ? undefined : Infinity }))).toBe(keys.length);
      for (const bound of others)
        for (const options of [{ from: bound }, { before: bound }, { from: parts[0], before: bound }])
          for (const lookup of [list, count, all]) await expect(call('1', lookup(options))).rejects.toThrow(wrong);
    }
  },
);

test("a later page and an operator's read refuse a bound of the wrong type", async () => {
  const t = await startRows(release(), ['1']);
  await t.propose('1', (db) => [1, 2].forEach((part) => put(`${part}`, part)(db)));
  const { next } = await t.read('1', (db) => db.a.list({ ...range({}), limit: 1 }));
  await expect(t.read('1', list({ after: next, before: '2020' }))).rejects.toThrow(
    'invalid before: it is a string, but the rows of a.by have a number there',
  );
  const options = range({ from: '2020', limit: 1 });
  const read = internalsOf(t.node('1'))!.readTables({
    table: 'a',
    index: 'by',
    run: (browser) => browser!.list('a', options),
  });
  await expect(t.run(read)).rejects.toThrow(wrong);
});

test('any bound is valid while no row has that part, and so is each type of a mixed index', async () => {
  const t = await startRows(release(), ['1']);
  await t.propose('1', put('short', undefined));
  expect(await t.read('1', list({ from: 5n }))).toEqual([]);
  await t.propose('1', put('never', 'never'));
  expect(
    await t.propose('1', (db) => (put('due', 1)(db), [list({ from: 5 })(db), count({ from: 0, before: 'z' })(db)])),
  ).toEqual([['never'], 2]);
  expect(await t.propose('1', (db) => (db.a.delete('due'), list({ from: 0, before: 5 })(db)))).toEqual([]);
  await expect(t.read('1', list({ before: 5 }))).rejects.toThrow(wrong);
});

test('an infinity in a row has no type', async () => {
  const a = table<Row>()
    .index('due', ({ due }) => [due ?? Infinity])
    .index('low', ({ n }) => [n ?? -Infinity]);
  const t = await startRows(release({ tables: { a } }), ['1']);
  const due = (options: object) => t.read('1', (db) => db.a.count({ index: 'due', ...options }));
  const low = (options: object) => t.read('1', (db) => db.a.count({ index: 'low', ...options }));
  await t.propose('1', (db) => void db.a.set('never', {}));
  expect([await due({ before: new Date(9) }), await due({ before: 9 }), await low({ from: 9n })]).toEqual([0, 0, 1]);
  await t.propose('1', (db) => void db.a.set('later', { due: new Date(10), n: -Number.MAX_VALUE }));
  await expect(due({ before: 9 })).rejects.toThrow('but the rows of');
  await expect(t.read('1', (db) => db.a.list({ index: 'due', from: 9, limit: 9 }))).rejects.toThrow('but the rows of');
  await expect(low({ from: 9n })).rejects.toThrow('but the rows of');
  expect([await due({ from: Infinity }), await due({ before: Infinity }), await low({ before: 0 })]).toEqual([1, 1, 2]);
});

test('a command sees the types of the rows that it has written', async () => {
  const t = await startRows(release(), ['1']);
  await expect(t.propose('1', (db) => (put('x', 1)(db), all({ before: 'a' })(db)))).rejects.toThrow(wrong);
});

test('a subscription fails when the first row has another type than its bound', async () => {
  const t = await startRows(release(), ['1']);
  const seen: unknown[] = [];
  t.node('1').subscribe(script(count({ before: new Date() })), (value) => seen.push(value), {
    onError: (error) => seen.push(String(error)),
  });
  await t.clock.advance(100);
  await t.propose('1', put('x', 1));
  await t.clock.advance(100);
  expect(seen).toEqual([0, expect.stringContaining(wrong)]);
});

test('a logged command keeps its result, because a replay must not change it', async () => {
  const t = await startRows(release({ replicate: 'commands' }), ['1']);
  await t.propose('1', put('x', 1));
  expect(await t.propose('1', list({ before: '2020' }))).toEqual(['x']);
  await expect(t.read('1', list({ before: '2020' }))).rejects.toThrow(wrong);
});
