import { expect, expectTypeOf, test } from 'vitest';
import { z } from 'zod';
import { checked, defineObjects, defineStateMachine, defineTables, table } from '../../src/index.js';
import type { FunctionsNode } from '../../src/index.js';

// The compiler checks this file. The functions with mistakes are never called.

const wallets = table<{ cents: bigint; at: Date; isOpen: boolean; closesAt: Date | null }>()
  .index('byTime', (wallet) => [wallet.isOpen, wallet.at])
  .index('byCents', (wallet) => [wallet.cents]);
const empty = { version: 1, tables: { wallets }, commands: {}, queries: {} };

const shop = defineTables({
  version: 1,
  tables: { wallets },
  commands: {
    add: checked([z.string(), z.bigint(), z.number().default(1)], (db, id, cents, times) => {
      expectTypeOf([id, cents, times] as const).toEqualTypeOf<readonly [string, bigint, number]>();
      return (db.wallets.get(id)!.cents += cents);
    }),
    open: checked([z.string()], function (db, id) {
      db.wallets.set(id, { cents: 0n, at: new Date(this.now), isOpen: true, closesAt: null });
    }),
    // @ts-expect-error -- There is no such table.
    lose: checked([z.string()], (db, id) => db.purses.get(id)),
  },
  queries: {
    older: checked([z.coerce.date<string>()], (db, before) =>
      db.wallets.count({ index: 'byTime', match: [true], before }),
    ),
    rich: (db) => db.wallets.count({ index: 'byCents', from: 5n }),
    // @ts-expect-error -- A number is not a bigint.
    byNumber: (db) => db.wallets.count({ index: 'byCents', from: 5 }),
    // @ts-expect-error -- A string is not a Date.
    byText: (db) => db.wallets.count({ index: 'byTime', match: [true], before: '2020-01-01' }),
  },
  alarms: { wallets: { at: (wallet) => wallet.closesAt, run() {} } },
});

type Functions = NonNullable<ReturnType<typeof shop>['functions']>;

async function calls(node: FunctionsNode<Functions['commands'], Functions['queries']>) {
  expectTypeOf(await node.propose(['add', 'a', 5n])).toEqualTypeOf<bigint>();
  expectTypeOf(await node.read(['older', '2020-01-01'])).toEqualTypeOf<number>();
  // @ts-expect-error -- A string is not a bigint.
  await node.propose(['add', 'a', '5n']);
  // @ts-expect-error -- Only an argument with a default is optional.
  await node.propose(['add', 'a']);
}

function deadlines() {
  // @ts-expect-error -- A string is not a deadline.
  defineTables({ ...empty, alarms: { wallets: { at: (wallet) => wallet.at.toISOString(), run() {} } } });
}

function promises() {
  // @ts-expect-error -- A command must be synchronous.
  defineTables({ ...empty, commands: { close: async (db) => db.wallets.delete('a') } });
  // @ts-expect-error -- So must a checked one.
  defineTables({ ...empty, commands: { close: checked([], async (db) => db.wallets.delete('a')) } });
  // @ts-expect-error -- So must a query.
  defineObjects({ initial: { n: 0 }, commands: {}, queries: { n: (state) => state.n && Promise.resolve(1) } });
  // @ts-expect-error -- So must the command of a single state.
  defineStateMachine({ initial: { n: 0 }, commands: { add: async (state) => state.n++ }, queries: {} });
  defineTables({
    ...empty,
    commands: { any: () => JSON.parse('1'), unknown: (): unknown => 1, never: () => expect.unreachable() },
  });
}

const register = <Value>(value: Value) =>
  defineStateMachine({
    initial: { value },
    commands: { set: (state, next: Value) => (state.value = next) },
    queries: { get: (state) => state.value },
  });

function times() {
  defineTables({
    ...empty,
    queries: {
      now() {
        // @ts-expect-error -- A query has no time.
        return this.now;
      },
      checkedNow: checked([], function () {
        // @ts-expect-error -- Neither has a checked one.
        return this.now;
      }),
    },
  });
  defineObjects({
    version: 1,
    initial: {},
    commands: {},
    queries: {
      now() {
        // @ts-expect-error -- Neither has the query of an object.
        return this.now;
      },
    },
  });
}

function versions() {
  const previous = defineTables({
    version: 1,
    tables: { orders: table<{ cents: number }>() },
    commands: { close: (db) => db.orders.delete('a') },
    queries: { order: (db) => db.orders.get('a') },
  });
  const tables = { orders: table<{ total: bigint }>() };
  const migrate = { orders: ({ cents }: { cents: number }) => ({ total: BigInt(cents) }) };
  const next = { version: 2, previous, tables, migrate, commands: {}, queries: {} };
  // @ts-expect-error -- Until the switch, the query returns the old row.
  defineTables({ ...next, queries: { order: (db) => db.orders.get('a') } });
  // @ts-expect-error -- The old command returns a boolean.
  defineTables({ ...next, commands: { close: (db) => db.orders.count() } });
  defineTables({
    ...next,
    commands: {
      close() {
        throw new Error('retired');
      },
    },
  });
  defineTables({ ...next, queries: { newOrder: (db) => db.orders.get('a') } });
  defineTables({
    ...next,
    queries: { order: (db): { total: bigint } | { cents: number } | undefined => db.orders.get('a') },
  });
  defineTables({
    ...next,
    // @ts-expect-error -- The rows of orders have changed.
    migrate: {},
  });
}

test('the types of definitions', () => {
  expect([shop, calls, deadlines, promises, register, times, versions]).not.toContain(undefined);
});
