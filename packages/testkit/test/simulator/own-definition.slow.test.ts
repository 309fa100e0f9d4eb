import { defineObjects, defineStateMachine, defineTables, InvalidArgumentError, table } from '@raft/core';
import { describe, expect, test } from 'vitest';
import { simulate, stateMachineSuite, testStateMachine } from '../../src/index.js';
import { testSuite } from '../../src/vitest.js';

const HOUR_MS = 3_600_000;

interface Account {
  balance: number;
  feeAt?: number;
}

let fees = 0;

function book(account: Account, amount: number, now: number): number[] {
  if (account.balance + amount < 0) throw new Error('insufficient funds');
  account.feeAt ??= now + HOUR_MS;
  return [(account.balance += amount), now];
}

const alarm = {
  at: ({ feeAt }: Account): number | undefined => feeAt,
  run(this: { readonly now: number }, account: Account): void {
    fees++;
    account.balance >>= 1;
    account.feeAt = this.now + HOUR_MS;
  },
};
const initial: Account = { balance: 0 };

const state = defineStateMachine({
  version: 1,
  previous: defineStateMachine({ initial, commands: {}, queries: {} }),
  automatic: false,
  initial,
  commands: {
    book(account, _name: string, amount: number) {
      return book(account, amount, this.now);
    },
  },
  queries: { show: (account, _name: string) => account },
  alarm,
});

const objects = defineObjects({
  version: 1,
  initial,
  commands: {
    book(account, amount: number) {
      return book(account, amount, this.now);
    },
  },
  queries: { show: (account) => account },
  alarm,
});

const tables = defineTables({
  // @ts-expect-error -- The simulator does not interpret the result of `show`.
  version: 2,
  previous: objects,
  split: (old) => ({ accounts: old }),
  tables: { accounts: table<Account>().index('byBalance', ({ balance }) => [balance]) },
  commands: {
    book(db, name: string, amount: number) {
      return book(db.accounts.get(name) ?? db.accounts.set(name, initial), amount, this.now);
    },
  },
  queries: { show: (db, _name: string) => db.accounts.list({ index: 'byBalance', limit: 2 }).items },
  alarms: {
    accounts: {
      at: alarm.at,
      run(_db, account) {
        alarm.run.call(this, account);
      },
    },
  },
});

const calls = {
  commands: ['ada', 'bob'].flatMap((name) => [5, -7, 20, -3, 1].map((amount) => ['book', name, amount] as const)),
  queries: [['show', 'ada'] as const, ['show', 'bob'] as const],
};

test.for(Object.entries({ state, objects, tables }))(
  'simulates versioned %s with times and alarms',
  async ([, create]) => {
    fees = 0;
    for (let seed = 23; seed < 33 && fees === 0; seed++) {
      const { failure } = await simulate({ seed, nodes: 3, stateMachine: { ...calls, create } });
      expect(failure, `seed ${seed}`).toBeUndefined();
    }
    expect(fees).toBeGreaterThan(0);
  },
);

test('detects a logged command that reads Date instead of this.now', async () => {
  const create = defineObjects({
    version: 1,
    replicate: 'commands',
    initial,
    commands: { book: (account, amount: number) => book(account, amount, Date.now()) },
    queries: { show: (account) => account },
  });
  const { failure } = await simulate({ seed: 1, nodes: 3, stateMachine: { ...calls, create } });
  expect(failure?.message).toContain('has a different result');
});

describe('a query that throws', () => {
  const run = (fail: (db: unknown) => unknown, queries: readonly (readonly string[])[] = [['show', 'nobody']]) => {
    const create = defineTables({
      version: 1,
      tables: { accounts: table<Account>() },
      commands: { book: (db, name: string, balance: number) => void db.accounts.set(name, { balance }) },
      queries: { show: (db, name: string) => db.accounts.get(name) ?? fail(db) },
    });
    return simulate({ seed: 1, nodes: 3, stateMachine: { ...calls, queries: [...calls.queries, ...queries], create } });
  };

  test.each([Error, InvalidArgumentError])('passes if every replica throws the same $name', async (type) => {
    const { failure } = await run(() => {
      throw new type('not found');
    });
    expect(failure).toBeUndefined();
  });

  test.each<[string, (db: never) => unknown]>([
    ["reading 'balance'", (db: { missing: Account }) => db.missing.balance],
    ['JSON', () => JSON.parse('{')],
    ['the result of show', () => new URL('a:')],
    [
      'no index typo',
      (db: { accounts: { list(options: object): unknown } }) => db.accounts.list({ index: 'typo', limit: 1 }),
    ],
    ['limit', (db: { accounts: { list(options: object): unknown } }) => db.accounts.list({ limit: 0 })],
    ['must not change', (db: { accounts: Map<string, Account> }) => db.accounts.set('a', { balance: 0 })],
  ])('fails for a bug: %s', async (message, fail) => {
    expect((await run(fail as () => unknown)).failure?.message).toContain(message);
  });

  test('fails if the errors differ, or if the query is unknown', async () => {
    let count = 0;
    const changing = await run(() => {
      throw new Error(`not found ${count++}`);
    });
    expect(changing.failure?.message).toContain('not found');
    expect((await run(() => null, [['typo']])).failure?.message).toContain('unknown function typo');
  });
});

test('rejects on-disk state for a versioned definition', async () => {
  const run = simulate({ seed: 1, stateOnDisk: true, stateMachine: { ...calls, create: tables } });
  await expect(run).rejects.toThrow('cannot use stateOnDisk or checkpoints');
});

testSuite(stateMachineSuite({ ...calls, name: 'tables', create: tables }));

test('testStateMachine splits objects into tables, and runs the alarms of the rows', async () => {
  const old = testStateMachine(objects);
  await old.propose(['book', 'ada', 8]);
  const bank = await old.upgrade(tables);
  await bank.advance(2 * HOUR_MS);
  expect(await bank.read(['show', ''])).toMatchObject([{ key: 'ada', row: { balance: 2 } }]);
});
