// The tables that record-release.mjs writes with the packages of a release, and that the test reads with the current ones.
import { logsCommands } from './library.mjs';

/** @typedef {{ user: string, price: number, placedAt: number, cancelAt?: number }} Order */

/**
 * Returns two versions of a shop. Only the first is recorded.
 * @param {typeof import('@raft/core')} core
 */
export function shops({ defineTables, table }) {
  const tables = {
    orders: /** @type {import('@raft/core').Table<Order>} */ (table()).index('byUser', (order) => [
      order.user,
      -order.price,
    ]),
    refunds: /** @type {import('@raft/core').Table<{ price: number, at: number }>} */ (table()),
    bookmarks: /** @type {import('@raft/core').Table<{ after: string | undefined }>} */ (table()),
  };
  /** @typedef {import('@raft/core').Database<typeof tables>} Db */
  /** @typedef {import('@raft/core').ReadonlyDatabase<typeof tables>} ReadonlyDb */

  /** @type {(db: ReadonlyDb, after?: string) => { keys: string[], next: string | undefined }} */
  function page(db, after) {
    const { items, next } = db.orders.list({ index: 'byUser', match: ['Zoë'], after, limit: 1 });
    return { keys: items.map(({ key }) => key), next };
  }

  const commands = {
    /** @type {(this: { now: number }, db: Db, id: string, user: string, price: number, cancelAt?: number) => void} */
    place(db, id, user, price, cancelAt) {
      db.orders.set(id, { user, price, placedAt: this.now, ...(cancelAt !== undefined && { cancelAt }) });
      if (price < 0) throw new Error('negative price');
    },
    /** Stores the cursor of the next page. @type {(db: Db, name: string, after?: string) => void} */
    bookmark: (db, name, after) => void db.bookmarks.set(name, { after: page(db, after).next }),
  };
  const queries = {
    page,
    /** @type {(db: ReadonlyDb, name: string) => string[]} */
    resume: (db, name) => page(db, db.bookmarks.get(name)?.after).keys,
    /** @param {ReadonlyDb} db */
    all: (db) => ({
      orders: db.orders.list({ index: 'byUser', limit: 100 }).items,
      refunds: db.refunds.list({ limit: 100 }).items,
      bookmarks: db.bookmarks.list({ limit: 100 }).items,
    }),
  };
  const orders = {
    at: (/** @type {Order} */ order) => order.cancelAt,
    /** @type {(this: { now: number }, db: Db, order: Order, id: string) => void} */
    run(db, { price }, id) {
      db.refunds.set(id, { price, at: this.now });
      db.orders.delete(id);
    },
  };

  const shop = defineTables({ ...logsCommands, version: 1, tables, commands, queries, alarms: { orders } });
  /** Makes the pending alarms due. */
  const nextShop = defineTables({
    ...logsCommands,
    version: 2,
    previous: shop,
    tables,
    migrate: { orders: (order) => (order.cancelAt === undefined ? order : { ...order, cancelAt: 0 }) },
    commands,
    queries,
    alarms: { orders },
  });
  return { shop, nextShop };
}
