// Releases of a shop. The second version adds an index.
import { randomUUID } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { defineTables, table } from '@raft/core';

/** @typedef {{ user: string, price: number, cancelAt?: number }} Order */
/** @typedef {import('@raft/core').Database<typeof tables>} Db */
/** @typedef {import('@raft/core').ReadonlyDatabase<typeof tables>} ReadonlyDb */

const tables = {
  wallets: /** @type {import('@raft/core').Table<{ balance: number }>} */ (table()),
  orders: /** @type {import('@raft/core').Table<Order>} */ (table()).index('byUser', (order) => [order.user]),
};

/** @type {(db: Db, user: string, amount: number) => number} */
const deposit = (db, user, amount) =>
  ((db.wallets.get(user) ?? db.wallets.set(user, { balance: 0 })).balance += amount);

const commands = {
  deposit,
  /** @type {(db: Db, id: string, user: string, price: number) => void} */
  buy(db, id, user, price) {
    db.orders.set(id, { user, price });
    if (deposit(db, user, -price) < 0) throw Object.assign(new Error('insufficient funds'), { code: 'NO_FUNDS' });
  },
  /** @type {(this: { now: number }, db: Db, id: string, afterMs: number) => void} */
  cancel(db, id, afterMs) {
    const order = db.orders.get(id);
    if (order !== undefined) order.cancelAt = this.now + afterMs;
  },
  /** @type {(db: Db, id: string, path: string) => void} */
  diverge(db, id, path) {
    try {
      mkdirSync(path);
      db.orders.delete(id);
    } catch {
      // Only the first member to apply the command deletes the order.
    }
  },
};

const queries = {
  // The random number makes every rerun visible to a subscriber, even from another thread.
  /** @type {(db: ReadonlyDb, user: string) => object} */
  wallet: (db, user) => ({ ...db.wallets.get(user), run: Math.random() }),
  /** @type {(db: ReadonlyDb, user: string, after?: string) => object} */
  ordersOf: (db, user, after) => db.orders.list({ index: 'byUser', match: [user], after, limit: 2 }),
};

const alarms = {
  orders: {
    at: (/** @type {Order} */ order) => order.cancelAt,
    /** @type {(db: Db, order: Order, id: string) => void} */
    run(db, order, id) {
      deposit(db, order.user, order.price);
      db.orders.delete(id);
    },
  },
};

export const shop = defineTables({ version: 1, replicate: 'commands', tables, commands, queries, alarms });

export const indexedShop = defineTables({
  version: 2,
  previous: shop,
  replicate: 'commands',
  tables: { ...tables, orders: tables.orders.index('byPrice', (order) => [order.price]) },
  commands,
  queries: {
    ...queries,
    cheapest: (db) => db.orders.list({ index: 'byPrice', limit: 10 }).items.map(({ key }) => key),
  },
  alarms,
});

/** @type {(db: Db, user: string) => string} */
const setVoucher = (db, user) => Object.assign(db.wallets.get(user) ?? {}, { voucher: randomUUID() }).voucher;

/** The command is not deterministic, which `replicate: 'commands'` would not allow. @param {number} bonus */
const rewarding = (bonus) => ({
  ...commands,
  /** @type {(db: Db, user: string) => { balance: number, voucher: string }} */
  reward: (db, user) => ({ balance: deposit(db, user, bonus), voucher: setVoucher(db, user) }),
});

export const rowsShop = defineTables({
  version: 1,
  tables,
  commands: rewarding(1),
  queries,
  alarms,
});

/** Edits a command, and adds an index and a table, without a version. */
export const editedRowsShop = defineTables({
  version: 1,
  tables: { ...tables, orders: tables.orders.index('byPrice', (order) => [order.price]), notes: table() },
  commands: { ...rewarding(10), note: (db, /** @type {string} */ key) => void db.notes.set(key, {}) },
  queries: {
    ...queries,
    cheapest: (db) => db.orders.list({ index: 'byPrice', limit: 10 }).items.map(({ key }) => key),
    hasNote: (db, /** @type {string} */ key) => db.notes.get(key) !== undefined,
  },
  alarms,
});

export const movedShop = defineTables({
  version: 2,
  previous: shop,
  tables,
  commands: rewarding(1),
  queries,
  alarms,
});
