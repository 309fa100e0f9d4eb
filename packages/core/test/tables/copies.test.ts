// These tests count the steps that dominate the CPU time of calls on large rows.
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { structuredCodec, table } from '../../src/index.js';
import { attempt } from '../../src/util/thrown.js';
import { startTickets } from '../node/support/tickets.js';
import { keysOf, script, scripted } from './support.js';
import type { Db, Row } from './support.js';

const range = (length: number) => Array.from({ length }, (_, at) => at);

async function start(definition: object, fill: (db: Db) => unknown) {
  const t = await startTickets(scripted({ tables: { a: table() }, ...definition }), ['1']);
  onTestFinished(() => t.cluster.end());
  await t.propose('1', ...script((db) => void fill(db)));
  return t;
}

/** Returns the first argument of each call that `work` makes to a built-in function. */
async function argumentsOf<Holder extends object>(holder: Holder, name: keyof Holder, work: () => unknown) {
  const spy = vi.spyOn(holder as Record<string, (first: Row) => unknown>, name as string);
  try {
    await work();
    return spy.mock.calls.map(([first]): Row => first);
  } finally {
    spy.mockRestore();
  }
}

/** Each copy of an object lists its keys. */
const countVisits = async (key: string, work: () => unknown) =>
  (await argumentsOf(Object, 'keys', work)).filter((object) => Object.hasOwn(object, key)).length;

describe.each([
  ['the default codec', undefined],
  ['structuredCodec', structuredCodec()],
])('with %s', (_, codec) => {
  const history = () => range(100).map((step) => ({ step }));

  test('indexes and alarms do not copy the large fields that they do not read', async () => {
    const indexed = range(8).reduce((all, at) => all.index(`i${at}`, (row: Row) => [row.n]) as never, table<Row>());
    const alarms = { b: { at: (row: Row) => row.n < 0 && 1, run() {} } };
    const t = await start({ codec, tables: { a: table(), b: indexed }, alarms }, (db) =>
      [db.a, db.b].map((each) => each.set('k', { n: 0, ticket: { history: history() } })),
    );
    const visits = (name: 'a' | 'b') =>
      countVisits('step', async () => {
        await t.propose('1', ...script((db) => void db[name].get('k').n++));
        await t.clock.advance(100);
      });
    expect(await visits('b')).toBe(await visits('a'));
  });

  test('an index function can read, change and replace a large field without changing the row', async () => {
    const a = table<Row>().index('last', (row: Row) => {
      row.history[0].step += 100;
      row.others = row.history;
      return [structuredClone(row).others[0].step];
    });
    const row = { history: history(), others: range(100) };
    const t = await start({ codec, tables: { a } }, (db) => db.a.set('k', row));
    const list = script((db) => db.a.list({ index: 'last', match: [100], limit: 9 }).items);
    expect(await t.read('1', ...list)).toEqual([{ key: 'k', row }]);
  });

  test('a subscription validates a result once, and gives its listener a separate previous one', async () => {
    const t = await start({ codec }, (db) => db.a.set('k', { n: 0, history: history() }));
    const seen: unknown[] = [];
    t.node('1').subscribe(
      script((db) => db.a.get('k')),
      (value: Row, previous: Row) => {
        seen.push([value.n, previous?.n, previous?.history[0].step]);
        value.n = value.history[0].step = -1;
      },
    );
    const checked = await argumentsOf(Reflect, 'ownKeys', () => t.clock.advance(100));
    await t.propose('1', ...script((db) => void db.a.get('k').n++));
    await t.clock.advance(100);
    expect(checked.filter((value) => value.length === 100).length).toBe(1);
    expect(seen).toEqual([
      [0, undefined, undefined],
      [1, 0, 0],
    ]);
  });

  test('a row of many fields keeps their order, and a field named __proto__', async () => {
    const entries = [...range(2000).map((at) => [`field${2000 - at}`, at]), ['__proto__', { n: 1 }]];
    const t = await start({ codec }, (db) => db.a.set('k', Object.fromEntries(entries)));
    await t.propose('1', ...script((db) => void (db.a.get('k').last = 1)));
    const row: Row = await t.read('1', ...script((db) => db.a.get('k')));
    expect([Object.getPrototypeOf(row), Object.entries(row)]).toEqual([Object.prototype, [...entries, ['last', 1]]]);
  });
});

describe('an index function', () => {
  const stored = () => ({ n: 1, other: 0, tags: ['b', 'a'], at: new Date(5) });
  const list = script((db) => db.a.list({ index: 'i', limit: 9 }).items);

  test.each<[string, (row: Row, key: string) => unknown, number]>([
    ['a field that it reads only for some rows', (row) => (row.n > 0 ? row.other : 9), 7],
    ['its key', (row, key) => (key === 'k' ? row.other : 9), 7],
    ['the presence of a field', (row) => Number('extra' in row), 1],
    ['the number of fields', (row) => Object.keys(row).length, 5],
    ['a nested value', (row) => row.tags.length, 3],
    ['a field of a clone, whose errors it catches', (row) => attempt(() => structuredClone(row).other) ?? 9, 7],
  ])('follows a change of %s', async (_, of, value) => {
    const a = table<Row>().index('i', (row: Row, key: string) => [of(row, key) as number]);
    const t = await start({ tables: { a } }, (db) => db.a.set('k', stored()));
    await t.read('1', ...list);
    await t.propose('1', ...script((db) => void Object.assign(db.a.get('k'), { other: 7, extra: 1 }).tags.push('c')));
    const counts = script((db) => [db.a.count({ index: 'i' }), db.a.count({ index: 'i', match: [value] })]);
    expect([await t.read('1', ...counts), t.errors()]).toEqual([[1, 1], []]);
  });

  test.each<(row: Row) => unknown>([
    (row) => row.n++,
    (row) => delete row.n,
    (row) => row.tags.push('c'),
    (row) => row.at.setTime(9),
    (row) => Object.defineProperty(row, 'n', { value: 2 }),
    (row) => Object.getOwnPropertyDescriptor(row, 'tags')!.value.pop(),
    (row) => row.valueOf().tags.pop(),
    (row) => (row.tags.pop(), row.n++, row.tags.pop()),
    (row) => Object.setPrototypeOf(row, null),
    (row) => Object.freeze(row),
  ])('cannot change the row with %s, during its call or later', async (change) => {
    const valueOf = (row: Row) => (change(row), JSON.stringify([row.n, row.tags, row.at]));
    const kept: Row[] = [];
    const a = table<Row>()
      .index('i', (row: Row) => [valueOf(row)])
      .index('keeps', (row: Row) => (kept.push(row), [row.n]));
    const t = await start({ tables: { a } }, (db) => db.a.set('k', stored()));
    for (const row of kept) attempt(() => change(row));
    const found = await t.read('1', ...script((db) => db.a.list({ index: 'i', match: [valueOf(stored())], limit: 9 })));
    expect([found, t.errors()]).toStrictEqual([{ items: [{ key: 'k', row: stored() }] }, []]);
  });
});

test('structuredCodec reads and updates a row without encoding it', async () => {
  const row = { n: 0, photo: new Uint8Array(999), at: new Date(1), tags: new Set('ab'), sums: new Map([[1, 2n]]) };
  const a = table<Row>().index('n', (each: Row) => [each.n]);
  const t = await start({ codec: structuredCodec(), tables: { a } }, (db) => db.a.set('k', row));
  let result: unknown;
  const texts = await argumentsOf(JSON, 'stringify', async () => {
    await t.propose('1', ...script((db) => void db.a.get('k').n++));
    result = await t.read('1', ...script((db) => db.a.get('k')));
  });
  expect(texts.filter((value) => JSON.stringify(value).includes('photo'))).toEqual([]);
  expect(result).toEqual({ ...row, n: 1 });
});

test('an index function sees that a large field shares an object with a small one', async () => {
  const a = table<Row>().index('step', (row: Row) => [row.steps.indexOf(row.current)]);
  const steps = range(100).map((step) => ({ step }));
  const t = await start({ codec: structuredCodec(), tables: { a } }, (db) =>
    db.a.set('k', { steps, current: steps[7] }),
  );
  expect(await t.read('1', ...script((db) => keysOf(db.a.list({ index: 'step', match: [7], limit: 9 }))))).toEqual([
    'k',
  ]);
});
