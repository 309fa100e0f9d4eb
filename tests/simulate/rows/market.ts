import { defineTables, structuredCodec, table } from '@raft/core';
import type { Codec } from '@raft/core';
import type { AnyMachine } from '../../../packages/testkit/src/simulator/node/clients/tagged.js';
import { indexes, migrateOrder } from '../tables/shop.js';
import type { Order, Row, ShopTable } from '../tables/shop.js';
import { parse, serialize } from '../versions/model.js';
import { census, clubCommands, membersTable } from './club.js';
import type { Members } from './club.js';

// The application of the level `rows`. Each run chooses `replicate` for each of three versions. Version 2 migrates the orders.
// While a version logs rows, its releases differ: in a fee, in an index, in the constraints of `club.ts`, and in a table of notes with its command. The model runs
// the same functions on its own tables.

export const NEWEST = 3;
export const VERSIONS: readonly number[] = [1, 2, 3];
export const MAX_ENTRY_BYTES = 1024;
export const USERS: readonly string[] = ['a', 'b', 'c', 'd', 'e'];
const FILLER = 'x'.repeat(MAX_ENTRY_BYTES);

export interface Wallet extends Row {
  /** The last amounts. Like the other fields, it is changed in place, so that the log has patches of each kind. */
  history: number[];
  text: string;
  prize?: { luck: number };
}

export interface Market {
  readonly wallets: ShopTable<Wallet>;
  readonly orders: ShopTable<Order>;
  readonly members: Members;
  readonly [notes: `notes${number}`]: ShopTable<Row>;
}

/** Everything that a command reads apart from its arguments and the rows. */
export interface Environment {
  readonly now: number;
  /** The constant that releases edit. */
  readonly fee: number;
  /** Stands for `Math.random()` or `Date.now()`: it differs each time that a command runs. */
  readonly luck: number;
  /** The index of the orders by amount, if this release has one. */
  readonly index: string | undefined;
  /** Whether this release has the constraints. */
  readonly isStrict: boolean;
}

export type MarketArguments = [user: string, amount: number, id: string, delayMs: number];
type MarketCommand = (environment: Environment, db: Market, ...args: MarketArguments) => unknown;

/** Throws after the change, and callers have usually changed other rows by then. */
function credit({ wallets }: Market, user: string, amount: number): number {
  const wallet = wallets.get(user) ?? wallets.set(user, { amount: 0, history: [], text: '' });
  wallet.amount += amount;
  if (wallet.history.push(amount) > 8) wallet.history.shift();
  // The model compares the code, because members store nothing else of a rejection.
  if (wallet.amount < 0)
    throw Object.assign(new Error('insufficient funds'), { code: `${user} lacks ${-wallet.amount}` });
  return wallet.amount;
}

/** Also the alarm of an order. */
export function refund({ fee }: Environment, db: Market, order: Order, key: string): number {
  db.orders.delete(key);
  return credit(db, order.user, order.amount + fee);
}

/** Gives the same result with and without the index. */
function largestOrders({ orders }: Market, index: string | undefined, limit: number): { key: string; row: Order }[] {
  if (index !== undefined) return [...orders.list({ index, reverse: true, limit }).items];
  const { items } = orders.list({ reverse: true, limit: 100 });
  return items.toSorted((a, b) => b.row.amount - a.row.amount).slice(0, limit);
}

const deposit: MarketCommand = ({ fee }, db, user, amount) => credit(db, user, amount + fee);

const note =
  (version: number): MarketCommand =>
  (_, db, user, amount) => {
    const notes = db[`notes${version}`]!;
    return [((notes.get(user) ?? notes.set(user, { amount: 0 })).amount += amount), credit(db, user, 1)];
  };

const common = {
  ...clubCommands,
  deposit,
  /** The simulator blocks the leader's process while this runs. */
  slow: deposit,
  order({ fee, now }, db, user, amount, id, delayMs) {
    db.orders.set(id, { user, amount, payBy: now + delayMs });
    return [credit(db, user, -amount - fee), now];
  },
  cancel(environment, db, user) {
    const { items } = db.orders.list({ index: 'byUser', match: [user], limit: 2 });
    return items.map(({ key, row }) => refund(environment, db, row, key));
  },
  discount: ({ fee, index }, db, _user, amount) =>
    largestOrders(db, index, 3).map(({ key, row }) => [key, (row.amount = Math.abs(row.amount - amount - fee))]),
  collect(_, db, user, amount) {
    credit(db, user, amount);
    const { items } = db.wallets.list({ index: 'byAmount', reverse: true, limit: 2 });
    return items.map(({ key }) => [key, credit(db, key, -amount)]);
  },
  raffle({ luck }, db) {
    const winner = USERS[luck % USERS.length]!;
    const balance = credit(db, winner, luck % 7);
    const wallet = db.wallets.get(winner)!;
    if (luck % 3 === 0) delete wallet.prize;
    else wallet.prize = { luck };
    wallet.text = `${wallet.text.slice(0, MAX_ENTRY_BYTES + 40)}${luck}`;
    return [winner, balance];
  },
  /** Only `replicate: 'commands'` can lengthen the text this much. The row's first entry then needs a checksum. */
  inflate(_, db, user) {
    credit(db, user, 1);
    const wallet = db.wallets.get(user)!;
    wallet.text = wallet.text.length < MAX_ENTRY_BYTES ? FILLER + wallet.text : '';
    return wallet.text.length;
  },
} satisfies Record<string, MarketCommand>;

const notesCommands = (versions: readonly number[]): Record<string, MarketCommand> =>
  Object.fromEntries(versions.map((version) => [`note${version}`, note(version)]));

export const commands: Readonly<Record<string, MarketCommand>> = { ...common, ...notesCommands(VERSIONS) };

/** Returns all rows of a table, the keys of the `largest` orders, or the `census`. Every release has the same results, if it has the table. */
export function show(db: Market, index: string | undefined, view: string): string {
  if (view === 'largest') return String(largestOrders(db, index, 5).map(({ key }) => key));
  if (view === 'census') return String(census(db.members));
  const items = view === 'members' ? db.members.all() : (db[view as 'orders']?.list({ limit: 100 }).items ?? []);
  const text = items.map(({ key, row }) => key + JSON.stringify(row)).join();
  return text.replaceAll(FILLER, '...').replaceAll('"', '');
}

export const codecs: Readonly<Record<'json' | 'structured' | 'custom', Codec<unknown> | undefined>> = {
  json: undefined,
  structured: structuredCodec(),
  custom: { encode: serialize, decode: parse },
};

/** What all releases of a run have in common. */
export interface Plan {
  /** The versions that log rows. */
  readonly rowVersions: readonly number[];
  readonly codec: keyof typeof codecs;
}

/** `fee`, `hasIndex` and `isStrict` apply to the versions that log rows, and `hasNotes` only to the newest version, if it logs rows. */
export interface Release {
  readonly version: number;
  readonly fee: number;
  readonly hasIndex: boolean;
  readonly hasNotes: boolean;
  readonly isStrict: boolean;
}

export function createMarket(plan: Plan, release: Release, luck: () => number): AnyMachine {
  let previous: (() => unknown) | undefined;
  for (let version = 1; version <= release.version; version++) {
    const logsRows = plan.rowVersions.includes(version);
    // With a new name, each switch starts a build.
    const index = !logsRows || release.hasIndex ? `byAmount${version}` : undefined;
    const isStrict = logsRows && release.isStrict;
    const environmentOf = ({ now }: { readonly now: number }): Environment =>
      logsRows ? { now, index, isStrict, fee: release.fee, luck: luck() } : { now, index, isStrict, fee: 0, luck: now };
    const lacksNotes = logsRows && version === release.version && !release.hasNotes;
    const notes = VERSIONS.slice(0, lacksNotes ? version - 1 : version);
    const orders = table<Order>().index('byUser', indexes['byUser']!);
    const bound = Object.entries<MarketCommand>({ ...common, ...notesCommands(notes) }).map(([name, command]) => [
      name,
      function (this: { readonly now: number }, db: Market, ...args: MarketArguments): unknown {
        return command(environmentOf(this), db, ...args);
      },
    ]);
    previous = defineTables({
      version,
      ...(previous && { previous }),
      ...(codecs[plan.codec] && { codec: codecs[plan.codec] }),
      ...(version === 2 && { migrate: { orders: migrateOrder } }),
      replicate: logsRows ? 'rows' : 'commands',
      tables: {
        wallets: table<Order>().index('byAmount', indexes['byAmount']!),
        orders: index === undefined ? orders : orders.index(index, indexes['byAmount']!),
        members: membersTable(isStrict),
        ...Object.fromEntries(notes.map((one) => [`notes${one}`, table()])),
      },
      commands: Object.fromEntries(bound),
      queries: { show: (db: Market, view: string) => show(db, index, view) },
      alarms: {
        orders: {
          at: ({ payBy }: Order) => payBy,
          run(this: { readonly now: number }, db: Market, order: Order, key: string): void {
            refund(environmentOf(this), db, order, key);
          },
        },
      },
    } as never);
  }
  return previous!() as AnyMachine;
}
