import { CommandRejectedError } from '@raft/core';
import type { ListOptions, Page } from '@raft/core';
import { untagged } from '../../../packages/testkit/src/simulator/node/clients/tagged.js';
import { MAX_STEP_BACK_MS, parse } from '../versions/model.js';
import type { Reference } from '../../../packages/testkit/src/simulator/versions/replay.js';
import { commands, indexes, migrateOrder, refund, show, splitWallet } from './shop.js';
import type { Order, Row, ShopArguments, ShopTable } from './shop.js';

type Parts = readonly (string | number)[];

function compare(a: Parts, b: Parts): number {
  const at = a.findIndex((part, position) => part !== b[position]);
  return at < 0 ? 0 : a[at]! < b[at]! ? -1 : 1;
}

/** Has no indexes, and sorts all rows for each list. */
export class PlainTable<Of extends Row> implements ShopTable<Of> {
  readonly rows: Map<string, Of> = new Map();

  constructor(original?: PlainTable<Of>, copy: (row: Of) => Of = (row) => ({ ...row })) {
    for (const [key, row] of original?.rows ?? []) this.set(key, copy(row));
  }

  get(key: string): Of | undefined {
    return this.rows.get(key);
  }

  set(key: string, row: Of): Of {
    this.rows.set(key, row);
    return row;
  }

  delete(key: string): boolean {
    return this.rows.delete(key);
  }

  list({ from, index, limit, match = [], reverse = false }: ListOptions): Page<Of> {
    const found: { key: string; row: Of; parts: Parts }[] = [];
    for (const [key, row] of this.rows) {
      const value = index === undefined ? [] : indexes[index]!(row as Row as Order);
      if (
        value !== false &&
        compare(match as Parts, value) === 0 &&
        (from === undefined || from === null || value[match.length]! >= (from as Parts[number]))
      )
        found.push({ key, row, parts: [...value, key] });
    }
    found.sort((a, b) => compare(a.parts, b.parts) * (reverse ? -1 : 1));
    return { items: found.slice(0, limit).map(({ key, row }) => ({ key, row })) };
  }
}

export function noSnapshots(): never {
  throw new Error('the model has no snapshots');
}

/** The shop without `defineTables`. It migrates all rows at the switch, and runs each command on a copy of the tables. */
export function createModel(saw: (situation: 'commandsRolledBack' | 'alarmsFired') => void): Reference {
  let db = { wallets: new PlainTable<Row>(), orders: new PlainTable<Order>(), coupons: new PlainTable<Row>() };
  let [version, now] = [0, 0];

  function alarm(key: string): void {
    const order = db.orders.get(key);
    if (order === undefined || order.payBy > now) return;
    refund(db, order, key);
    saw('alarmsFired');
  }

  function execute([name, ...args]: [keyof typeof commands | '$alarm', ...ShopArguments]): unknown {
    if (name === '$alarm') return alarm(args[0].slice('orders/'.length));
    const copy = { ...db, wallets: new PlainTable(db.wallets), orders: new PlainTable(db.orders) };
    try {
      const result = commands[name].call({ now }, copy, ...args);
      db = copy;
      return result;
    } catch (error) {
      saw('commandsRolledBack');
      return new CommandRejectedError(error);
    }
  }

  function split(): void {
    for (const [user, old] of db.wallets.rows) {
      const { coupons, wallets } = splitWallet(old);
      db.wallets.set(user, wallets);
      if (coupons !== undefined) db.coupons.set(user, coupons);
    }
  }

  return {
    machine: {
      apply: (entries) =>
        entries.map(({ command, index }) => ({ index, result: execute(parse(untagged(command)) as never) })),
      query: (query) => show(version, db, (query as string[])[1]!),
      snapshot: noSnapshots,
      restore: noSnapshots,
    },
    recordTime(_index, time) {
      if (time > now || time < now - MAX_STEP_BACK_MS) now = time;
    },
    switchTo(_index, target) {
      for (; version < target; version++) {
        if (version === 0) split();
        if (version === 1) for (const [key, old] of db.orders.rows) db.orders.set(key, migrateOrder(old));
      }
    },
  };
}
