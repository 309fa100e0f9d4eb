import { expect, test } from 'vitest';
import { createDb } from '../../src/definitions/tables/db.js';
import type { Row } from './support.js';

function dbOf(count: number) {
  const names = Array.from({ length: count }, (_, n) => `t${n}`);
  const opened: string[] = [];
  const tables = new Map(names.map((name) => [name, { name } as never]));
  return { names, opened, db: createDb(tables, ({ name }) => (opened.push(name), { name })) as Row };
}

test('a call opens only the tables that it uses if there are many', () => {
  const { db, opened } = dbOf(1000);
  expect([db.t7 === db.t7, db.t3, db.missing, String(db)]).toEqual([
    true,
    { name: 't3' },
    undefined,
    '[object Object]',
  ]);
  expect(opened).toEqual(['t7', 't3']);
});

test.each<[string, (db: Row) => unknown]>([
  ['keys', (db) => Object.keys(db).slice(0, 3)],
  ['spread', (db) => ({ ...db }).t2],
  ['in', (db) => ['t2' in db, 'missing' in db]],
  ['hasOwn', (db) => Object.hasOwn(db, 't2')],
  ['assignment', (db) => [(db.t1 = 5), (db.helper = 6), db.t1, db.helper, db.t2]],
  ['delete', (db) => [delete db.t1, db.t1, db.t2]],
  ['freeze', (db) => Object.freeze(db).t2],
  ['inheritance', (db) => Object.create(db).t2],
  ['identity', (db) => db.t1 === Object.values(db)[1]],
])('db behaves like a plain object with many tables: %s', (_, use) => {
  const [few, many] = [3, 100].map((count) => dbOf(count).db);
  expect(many.t1).toEqual(few.t1);
  expect(use(many)).toEqual(use(few));
});
