import { defineObjects, defineStateMachine, defineTables, table } from '@raft/core';
import type { ListOptions, Page } from '@raft/core';
import type { AnyMachine } from '../../../packages/testkit/src/simulator/node/clients/tagged.js';

// The application of the level `node-tables`. Version 1 splits a single state or objects into tables. Version 2 migrates the
// orders, adds an index to them, and drops the coupons. Version 3 adds an index to the wallets, and inherits the other
// indexes, which may be unfinished. The model runs the same functions on its own tables.

export const NEWEST = 3;
export const USERS: readonly string[] = 'a b c d e f g h i j'.split(' ');
/** The version that introduced each command. */
export const SINCE = { deposit: 0, order: 1, cancel: 1, collect: 1, audit: 1, discount: 2, roundUp: 3 } as const;

export interface Row {
  amount: number;
}

export interface Order extends Row {
  readonly user: string;
  readonly payBy: number;
}

export interface ShopTable<Of> {
  get(key: string): Of | undefined;
  set(key: string, row: Of): Of;
  delete(key: string): boolean;
  list(options: ListOptions): Page<Of>;
}

export interface Shop {
  readonly wallets: ShopTable<Row>;
  readonly orders: ShopTable<Order>;
  readonly coupons: ShopTable<Row>;
}

export type ShopArguments = [user: string, amount: number, id: string, delayMs: number];
type ShopCommand = (this: { readonly now: number }, db: Shop, ...args: ShopArguments) => unknown;

export const indexes: Readonly<Record<string, (row: Order) => (string | number)[] | false>> = {
  byAmount: ({ amount }) => [amount],
  byUser: ({ user, payBy }) => [user, payBy],
  odd: ({ amount }) => amount % 2 === 1 && [amount],
};

/** Throws after the change, and callers have usually changed other rows by then. */
function credit({ wallets }: Shop, user: string, amount: number): number {
  const wallet = wallets.get(user) ?? wallets.set(user, { amount: 0 });
  wallet.amount += amount;
  if (wallet.amount < 0) throw new Error(`${user} lacks ${-wallet.amount}`);
  return wallet.amount;
}

/** Also the alarm of an order. */
export function refund(db: Shop, order: Order, key: string): number {
  db.orders.delete(key);
  return credit(db, order.user, order.amount);
}

/** Recurses until the stack overflows, usually inside `db`. The padding makes that take only a few hundred calls. */
function descend(db: Shop, user: string, ..._padding: unknown[]): never {
  db.orders.list({ index: 'byUser', match: [user], limit: 1 });
  db.wallets.get(user)!.amount++;
  return descend(db, user, ...PADDING);
}
const PADDING = Array.from({ length: 200 });

export const commands: Readonly<Record<keyof typeof SINCE, ShopCommand>> = {
  deposit: credit,
  order(db, user, amount, id, delayMs) {
    db.orders.set(id, { user, amount, payBy: this.now + delayMs });
    return [credit(db, user, -amount), this.now];
  },
  cancel: (db, user) =>
    db.orders.list({ index: 'byUser', match: [user], limit: 2 }).items.map(({ key, row }) => refund(db, row, key)),
  collect(db, user, amount) {
    credit(db, user, amount);
    const { items } = db.wallets.list({ index: 'byAmount', reverse: true, limit: 3 });
    return items.map(({ key }) => [key, credit(db, key, -2 * amount)]);
  },
  audit(db, user) {
    credit(db, user, 1);
    return descend(db, user);
  },
  discount(db, user, amount) {
    const { items } = db.orders.list({ index: 'byAmount', from: amount, limit: 3 });
    for (const { row } of items) row.amount -= amount;
    return [items, credit(db, user, -amount)];
  },
  roundUp: (db) => db.wallets.list({ index: 'odd', limit: 2 }).items.map(({ key, row }) => [key, ++row.amount]),
};

export const splitWallet = ({ amount }: Row): { wallets: Row; coupons: Row | undefined } => ({
  wallets: { amount: amount + 1 },
  coupons: amount % 2 === 0 ? { amount } : undefined,
});

export const migrateOrder = (old: Order): Order => ({ ...old, amount: (7 * old.amount) % 20 });

/** The arguments of the query `show`, and the versions in which they list a table or an index. */
export const VIEWS: Readonly<Record<string, readonly number[]>> = {
  coupons: [1],
  orders: [1, 2, 3],
  'orders.byUser': [1, 2, 3],
  'orders.byAmount': [2, 3],
  'wallets.byAmount': [1, 2, 3],
  'wallets.odd': [3],
};

/** Returns a view, or else the balance of the user with that name. */
export function show(version: number, db: Shop, view: string): string | number {
  if (VIEWS[view]?.includes(version) !== true) return db.wallets.get(view)?.amount ?? 0;
  const [name, index] = view.split('.') as [keyof Shop, string?];
  const { items } = db[name].list({ ...(index !== undefined && { index }), limit: 100 });
  return items.map(({ key, row }) => `${key}:${row.amount}`).join();
}

const noWallets: Record<string, Row> = {};

/** The fields `previous` and `split` of version 1. */
const origins = {
  state: {
    previous: defineStateMachine({
      replicate: 'commands',
      initial: noWallets,
      commands: {
        deposit: (state, user: string, amount: number) => ((state[user] ??= { amount: 0 }).amount += amount),
      },
      queries: { show: (state, user: string) => state[user]?.amount ?? 0 },
    }),
    split(old: Record<string, Row>): object {
      const pairsOf = (name: 'wallets' | 'coupons'): unknown[] =>
        Object.entries(old)
          .map(([user, wallet]) => [user, splitWallet(wallet)[name]])
          .filter(([, row]) => row !== undefined);
      return { wallets: pairsOf('wallets'), coupons: pairsOf('coupons'), orders: [] };
    },
  },
  objects: {
    previous: defineObjects({
      replicate: 'commands',
      initial: { amount: 0 },
      commands: { deposit: (wallet, amount: number) => (wallet.amount += amount) },
      queries: { show: (wallet) => wallet.amount },
    }),
    split: splitWallet,
  },
};

export type Origin = 'state' | 'objects';

const tableWith = (...names: string[]): unknown =>
  names.reduce((result, name) => result.index(name, indexes[name]!), table<Order>());

export function createShop(release: number, origin: Origin): AnyMachine {
  const [wallets, orders] = [tableWith('byAmount'), tableWith('byUser', 'byAmount')];
  const steps = [
    { tables: { wallets, orders: tableWith('byUser'), coupons: tableWith() }, ...origins[origin] },
    { tables: { wallets, orders }, migrate: { orders: migrateOrder, coupons: 'drop' } },
    { tables: { wallets: tableWith('byAmount', 'odd'), orders } },
  ];
  let definition = origins[origin].previous as () => unknown;
  for (let version = 1; version <= release; version++)
    definition = defineTables({
      version,
      previous: definition,
      replicate: 'commands',
      commands: Object.fromEntries(
        Object.entries(commands).filter(([name]) => SINCE[name as keyof typeof SINCE] <= version),
      ),
      queries: { show: (db: Shop, view: string) => show(version, db, view) },
      alarms: { orders: { at: ({ payBy }: Order) => payBy, run: refund } },
      ...steps[version - 1],
    } as never);
  return definition() as AnyMachine;
}
