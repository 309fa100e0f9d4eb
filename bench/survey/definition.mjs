// The survey's tables. `thread: true` needs the URL of a module, so the settings are the parameters of that URL.
import { importFrom } from '../harness/processes.mjs';

/** @typedef {{ n: number, user: string, at: number, value: number, items: unknown[] }} Row */
/** @typedef {keyof typeof tables} Name */

const { checkout, codec, replicate } = Object.fromEntries(new URL(import.meta.url).searchParams);
/** @type {typeof import('@raft/core')} */
const { defineTables, structuredCodec, table } = await importFrom('@raft/core', checkout);

/** @type {() => import('@raft/core').Table<Row>} */
const plain = table;

/** @param {number} count */
function indexed(count) {
  let result = plain();
  for (let at = 0; at < count; at++) result = result.index(`i${at}`, (row) => [at, row.n]);
  return result;
}

/** @type {ReturnType<typeof plain>} */
const listed = plain().index('byUser', (row) => [row.user]);
/** @type {ReturnType<typeof plain>} */
const typed = plain().index('byValue', (row) => [row.value]);

const tables = {
  rows: plain(),
  listed,
  two: indexed(2),
  eight: indexed(8),
  due: plain(),
  typed,
};

export default defineTables({
  version: 1,
  replicate: replicate === 'commands' ? 'commands' : 'rows',
  ...(codec === 'structured' && { codec: structuredCodec() }),
  tables,
  commands: {
    set: (db, /** @type {Name} */ name, /** @type {string} */ key, /** @type {Row} */ row) =>
      void db[name].set(key, row),
    update(db, /** @type {Name} */ name, /** @type {string} */ key) {
      /** @type {Row} */ (db[name].get(key)).n++;
    },
    append(db, /** @type {string} */ key) {
      const { items } = /** @type {Row} */ (db.rows.get(key));
      items.push(items.shift());
    },
    setMany(db, /** @type {Name} */ name, /** @type {[string, Row][]} */ items) {
      for (const [key, row] of items) db[name].set(key, row);
    },
    clear(db, /** @type {Name} */ name, /** @type {number} */ limit) {
      for (const { key } of db[name].list({ limit }).items) db[name].delete(key);
    },
  },
  queries: {
    get: (db, /** @type {Name} */ name, /** @type {string} */ key) => db[name].get(key),
    list: (db, /** @type {Name} */ name, /** @type {{ limit: number }} */ options) => db[name].list(options),
  },
  alarms: { due: { at: (row) => row.at, run: (db, _row, key) => void db.due.delete(key) } },
});
