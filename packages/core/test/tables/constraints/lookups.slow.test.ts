import { expect, test } from 'vitest';
import { seed } from '../../../../../tests/support/seed.js';
import { seededRandom, structuredCodec, table } from '../../../src/index.js';
import type { IndexValue } from '../../../src/index.js';
import { rows, startRows } from '../rows/support.js';
import { script } from '../support.js';
import type { Db, Row } from '../support.js';

const times = <T>(length: number, each: (n: number) => T) => Array.from({ length }, (_, n) => each(n));
const release = (a: object, own = {}) => rows({ tables: { a, b: table() }, ...own });
const byUser = table<Row>().index('byUser', (row: Row) => [row.user, row.at]);
const ofUser = (user: string) => ({ index: 'byUser', match: [user] as const });

const indexes: Record<string, (row: Row) => IndexValue | false> = {
  flat: (row) => [row.n],
  // Which fields it reads depends on the row.
  either: (row) => !row.isOff && [row.m ?? row.n],
  nested: (row) => [row.inner.list.length],
  listing: (row) => [Object.keys(row).length],
  testing: (row) => ['m' in row ? 1 : 0],
  sorting: (row) => row.inner.list.sort().slice(0, 1),
};

test.each([
  ['JSON', {}],
  ['structuredCodec', { codec: structuredCodec() }],
  ['logged commands', { replicate: 'commands' }],
])(`lookups in a long command see every change in place, with %s (seed ${seed})`, async (_, own) => {
  const a = Object.entries(indexes).reduce<Row>((each, [name, of]) => each.index(name, of), table());
  const t = await startRows(release(a, own), ['1']);
  const random = seededRandom(seed);
  const below = (limit: number) => Math.floor(random() * limit);
  const create = () => ({ n: below(3), inner: { list: [below(3)] } });
  const changes: ((row: Row, n: number) => unknown)[] = [
    (row, n) => (row.n = n),
    (row, n) => (row.m = n),
    (row) => delete row.m,
    (row) => (row.isOff = !row.isOff),
    (row, n) => row.inner.list.push(n) > 3 && row.inner.list.splice(0, 2),
    (row, n) => (row.inner = { list: [n] }),
  ];
  const model = new Map<string, Row>();
  const command = (db: Db) => {
    const held = new Map<string, Row>();
    for (let step = 0; step < 400; step++) {
      const [key, kind, n] = [`k${below(12)}`, below(10), below(3)];
      if (kind === 0) [db.a, held, model].forEach((each) => each.delete(key));
      else if (kind === 1 || !model.has(key)) {
        model.set(key, create());
        held.set(key, db.a.set(key, structuredClone(model.get(key))));
      } else {
        const change = changes[below(changes.length)]!;
        for (const row of [held.getOrInsertComputed(key, db.a.get), model.get(key)]) change(row, n);
      }
      const [index, of] = Object.entries(indexes)[below(6)]!;
      const expected = [...model.keys()].filter((each) => Object(of(structuredClone(model.get(each))))[0] === n);
      const range = { index, match: [n] as const };
      expect(db.a.count(range)).toBe(expected.length);
      if (step % 3 === 0) expect(new Set(db.a.all(range).map((item) => item.key))).toEqual(new Set(expected));
    }
  };
  for (let round = 0; round < 3; round++) await t.propose('1', command);
  expect(new Map(await t.read('1', (db) => db.a.all().map(({ key, row }) => [key, row])))).toEqual(model);
});

test('loops of thousands of hits, misses and ranges are accepted, and index each row only a few times', async () => {
  let calls = 0;
  const a = table<Row>()
    .unique('byEmail', (row: Row) => (calls++, [row.email]))
    .index('byUser', (row: Row) => [row.user]);
  const t = await startRows(release(a), ['1']);
  const user = (n: number) => ({ email: `${n}@x`, user: `u${n % 6000}`, address: { city: 'Bern' } });
  await t.propose('1', (db) => void times(3000, (n) => db.a.insert(`${2 * n}`, user(2 * n))));
  calls = 0;
  await t.propose('1', (db) => {
    for (let n = 0; n < 6000; n++) {
      const found = db.a.find('byEmail', `${n}@x`);
      if (found === undefined) db.a.insert(`${n}`, user(n));
      else found.row.isSeen = true;
    }
  });
  expect(calls).toBeLessThanOrEqual(3 * 6000);
  const seen = (db: Db) => times(6000, (n) => db.a.all(ofUser(`u${n}`))[0]!.row.isSeen).filter(Boolean).length;
  expect(await t.propose('1', seen)).toBe(3000);
});

test('a loop that has to recheck whole rows ends at the limit', async () => {
  const t = await startRows(release(table<Row>().index('n', (row: Row) => Object.values<number>(row))), ['1']);
  const loop = (db: Db) => void times(2001, (n) => (db.a.set(`${n}`, { n }), db.a.count({ index: 'n' })));
  await expect(t.propose('1', loop)).rejects.toThrow('a command cannot call count this often');
});

test('a row counts as one recheck, however many objects the index reads', async () => {
  const t = await startRows(release(table<Row>().index('n', (row: Row) => [row.p.n, row.q.n, row.r.n])), ['1']);
  const put = (db: Db, n: number) => db.a.set(`${n}`, { p: { n }, q: { n }, r: { n } });
  await t.propose('1', (db) => void times(1200, (n) => (put(db, n), db.a.list({ index: 'n', limit: 1 }))));
  expect(await t.read('1', (db) => db.a.count())).toBe(1200);
});

test('all returns a range that is longer than any page, and never a part of one', async () => {
  const t = await startRows(release(table()), ['1']);
  const fill = (from: number, length: number) =>
    t.propose('1', (db) => void times(length, (n) => db.a.insert(`${from + n}`, {})));
  await fill(0, 10_001);
  expect(await t.read('1', (db) => db.a.all().length)).toBe(10_001);
  await fill(10_001, 90_000);
  await expect(t.read('1', (db) => db.a.all().length)).rejects.toThrow('more than 100000 rows');
  expect(await t.read('1', (db) => [db.a.count(), db.a.count({ from: '99990' })])).toEqual([100_001, 10]);
});

test('count follows uncommitted writes as they commit', async () => {
  const t = await startRows(release(byUser));
  const leader = t.leader();
  const counts = (db: Db) => [db.a.count(), db.a.count(ofUser('ada')), db.a.count({ from: 'y', before: 'x' })];
  const move = (key: string, user?: string) => (db: Db) => {
    if (user === undefined) db.a.delete(key);
    else db.a.set(key, { user, at: 1 });
    return [counts(db), [db.a.all().length, db.a.all(ofUser('ada')).length, 0]];
  };
  const random = seededRandom(seed);
  const pick = <T>(...list: T[]) => list[Math.floor(random() * list.length)]!;
  const calls = [];
  for (let step = 0; step < 100; step++) {
    calls.push(t.call(leader, move(pick('x', 'y', 'z'), pick('ada', 'bob', undefined))));
    await t.clock.advance(pick(0, 0, 1, 2));
  }
  for (const [counted, listed] of await t.run(Promise.all(calls))) expect(counted).toEqual(listed);
});

test('count reads no rows, and its subscription runs only if a row enters, leaves or moves', async () => {
  let [reads, runs] = [0, 0];
  const t = await startRows(release(table<Row>().index('byUser', (row: Row) => (reads++, [row.user, row.at]))), ['1']);
  await t.propose('1', (db) => db.a.insert('x', { user: 'ada', at: 1 }));
  const results: unknown[] = [];
  reads = 0;
  const query = script((db) => (runs++, db.a.count(ofUser('ada'))));
  t.node('1').subscribe(query, (count) => void results.push(count));
  await t.clock.advance(100);
  expect([reads, runs]).toEqual([0, 1]);
  const write = (code: (db: Db) => unknown) => t.propose('1', code).then(() => t.clock.advance(100));
  await write((db) => ((db.a.get('x').note = 1), db.a.insert('y', { user: 'bob', at: 1 })));
  expect(runs).toBe(1);
  await write((db) => (db.a.get('y').user = 'ada'));
  await write((db) => db.a.delete('x'));
  expect([runs, results]).toEqual([3, [1, 2, 1]]);
});

test('subscriptions to find and all follow their rows', async () => {
  const t = await startRows(release(byUser.unique('byAt', (row: Row) => [row.at])), ['1']);
  const results: unknown[] = [];
  const queries = [(db: Db) => db.a.find('byAt', 1)?.row.n ?? 'none', (db: Db) => `${db.a.all(ofUser('ada')).length}`];
  for (const query of queries) t.node('1').subscribe(script(query), (result) => void results.push(result));
  const writes = [
    () => 0,
    (db: Db) => db.a.insert('x', { user: 'bob', at: 1, n: 5 }),
    (db: Db) => db.a.get('x').n++,
    (db: Db) => (db.a.get('x').user = 'ada'),
    (db: Db) => db.a.get('x').at++,
  ];
  for (const write of writes) await t.propose('1', write).then(() => t.clock.advance(100));
  expect(results).toEqual(['none', '0', 5, 6, '1', 'none']);
});

test.each(['rows', 'commands'])(
  'count and all fail if the index lacks a row of their range, with %s',
  async (replicate) => {
    const t = await startRows(rows({ replicate }), ['1']);
    await t.propose('1', (db) => db.a.insert('old', { user: 'bob' }));
    await t.restart('1', release(byUser, { replicate }));
    for (const call of [t.read, t.propose])
      for (const method of ['all', 'count'] as const) {
        await expect(call('1', (db) => db.a[method](ofUser('bob')))).rejects.toThrow('the index cannot hold a["old"]');
        expect(await call('1', (db) => db.a[method](ofUser('ada')))).toEqual(method === 'all' ? [] : 0);
      }
    expect(await t.propose('1', (db) => ((db.a.get('old').at = 1), db.a.count(ofUser('bob'))))).toBe(1);
  },
);
