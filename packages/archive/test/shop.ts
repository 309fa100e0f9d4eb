import { type Database, defineTables, table } from '@raft/core';

export interface Order {
  price: number;
  note?: string;
  label?: string;
}

export const tables = { orders: table<Order>(), users: table<{ name: string }>() };
type Db = Database<typeof tables>;

export const commands = {
  put: (db: Db, key: string, price: number, note?: string) =>
    void db.orders.set(key, note === undefined ? { price } : { price, note }),
  /** A row with a long note is logged as a patch. */
  reprice: (db: Db, key: string, price: number) => void (db.orders.get(key)!.price = price),
  annotate: (db: Db, key: string, label: string) => void (db.orders.get(key)!.label = label),
  remove: (db: Db, key: string) => void db.orders.delete(key),
  register: (db: Db, key: string) => void db.users.set(key, { name: key }),
  fill(db: Db, count: number, price: number, noteLength = 0): void {
    for (let n = 0; n < count; n++) db.orders.set(`o${n}`, { price, note: String(price).repeat(noteLength) });
  },
  fail(db: Db, key: string): void {
    db.orders.set(key, { price: -1 });
    throw new Error('out of stock');
  },
};

export const longNote = 'a long note '.repeat(40);

const logArguments = ['put', 'reprice'] as const;

export const shop = defineTables({ version: 1, tables, commands, queries: {}, logArguments });

/** Converts the prices to cents. */
export const centsShop = defineTables({
  version: 2,
  previous: shop,
  replicate: 'rows',
  tables,
  migrate: { orders: (order) => ({ ...order, price: order.price * 100 }) },
  commands,
  queries: {},
  logArguments,
});

export const commandsShop = defineTables({ version: 1, replicate: 'commands', tables, commands, queries: {} });
