// The application whose archive is in archive.json. Do not edit it.
import { defineTables, table } from '@raft/core';

/** @typedef {{ price: number, note: string }} Order */
/** @typedef {import('@raft/core').Database<typeof tables>} Db */

const tables = { orders: /** @type {typeof table<Order>} */ (table)() };

const commands = {
  /** The long note makes the log store later changes as patches. @type {(db: Db, key: string, price: number) => void} */
  put: (db, key, price) => void db.orders.set(key, { price, note: 'é'.repeat(100) }),
  /** @type {(db: Db, key: string, price: number) => void} */
  reprice: (db, key, price) => void Object.assign(db.orders.get(key) ?? {}, { price }),
  /** @type {(db: Db, key: string) => void} */
  remove: (db, key) => void db.orders.delete(key),
};

export const shop = defineTables({ version: 1, replicate: 'rows', tables, commands, queries: {} });

export const centsShop = defineTables({
  version: 2,
  previous: shop,
  replicate: 'rows',
  tables,
  migrate: { orders: (order) => ({ ...order, price: order.price * 100 }) },
  commands,
  queries: {},
});
