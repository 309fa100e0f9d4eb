// The baselines for tables. Both keep rows as JSON texts, so a caller gets its own copy, as with tables.
import { DatabaseSync } from 'node:sqlite';

/**
 * @typedef {object} JsonStore
 * @property {(key: string, row: object) => unknown} set
 * @property {(key: string) => object} get
 * @property {(keys: string[]) => unknown} list The keys are consecutive.
 */

/** @returns {JsonStore} */
export function mapStore() {
  const map = new Map();
  return {
    set: (key, row) => map.set(key, JSON.stringify(row)),
    get: (key) => JSON.parse(map.get(key)),
    list: (keys) => keys.map((key) => ({ key, row: JSON.parse(map.get(key)) })),
  };
}

/** @returns {JsonStore} */
export function sqliteStore() {
  const db = new DatabaseSync(':memory:');
  db.exec('create table rows (key text primary key, row text) without rowid');
  const set = db.prepare('insert or replace into rows values (?, ?)');
  const get = db.prepare('select row from rows where key = ?');
  const list = db.prepare('select key, row from rows where key >= ? order by key limit ?');
  return {
    set: (key, row) => set.run(key, JSON.stringify(row)),
    get: (key) => JSON.parse(String(get.get(key)?.row)),
    list: (keys) => list.all(keys[0], keys.length).map(({ key, row }) => ({ key, row: JSON.parse(String(row)) })),
  };
}
