import { randomUUID } from 'node:crypto';
import { defineObjects, defineStateMachine, defineTables, table } from '@raft/core';
import type { Database, ReadonlyDatabase } from '@raft/core';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { simulate, stateMachineSuite, testStateMachine } from '../src/index.js';
import { testSuite } from '../src/vitest.js';

interface Ticket {
  readonly code: string;
  readonly luck: number;
  readonly soldAt: number;
  readonly expiresAt: number;
}

const HOUR_MS = 3_600_000;
const tables = { tickets: table<Ticket>() };
type Db = Database<typeof tables>;
let runs = 0;

const shared = {
  tables,
  queries: { all: (db: ReadonlyDatabase<typeof tables>) => db.tickets.list({ limit: 100 }).items },
  alarms: {
    tickets: {
      at: ({ expiresAt }: Ticket) => expiresAt,
      run: (db: Db, _ticket: Ticket, seat: string) => void db.tickets.delete(seat),
    },
  },
};

const random = {
  sell(this: { readonly now: number }, db: Db, seat: string, padding = 0) {
    runs++;
    if (db.tickets.get(seat) !== undefined) throw Object.assign(new Error(`${seat} is sold`), { code: 'SOLD' });
    const code = randomUUID() + 'x'.repeat(padding);
    db.tickets.set(seat, { code, luck: Math.random(), soldAt: Date.now(), expiresAt: this.now + HOUR_MS });
    return db.tickets.get(seat)!.luck;
  },
};

const fixed = {
  sell(this: { readonly now: number }, db: Db, seat: string, padding = 0) {
    const code = seat + 'x'.repeat(padding);
    db.tickets.set(seat, { code, luck: 0, soldAt: this.now, expiresAt: this.now + HOUR_MS });
    return 0;
  },
};

const first = defineTables({ ...shared, version: 1, replicate: 'commands', commands: fixed });
const second = defineTables({ ...shared, version: 2, previous: first, commands: random });
const third = defineTables({ ...shared, version: 3, previous: second, replicate: 'commands', commands: fixed });

const commands = Array.from('abcdabefgh', (seat) => ['sell', seat] as const);
const options = { name: 'tickets', create: second, commands, queries: [['all'] as const] };

afterEach(() => void vi.restoreAllMocks());

describe('testStateMachine', () => {
  test('runs a random command once, without a warning', async () => {
    const warnings = [vi.spyOn(console, 'warn'), vi.spyOn(console, 'error'), vi.spyOn(process, 'emitWarning')];
    const machine = testStateMachine(second);
    runs = 0;
    const luck = await machine.propose(['sell', 'a']);
    expect(runs).toBe(1);
    expect(await machine.read(['all'])).toMatchObject([{ row: { luck, expiresAt: machine.now + HOUR_MS } }]);
    await expect(machine.propose(['sell', 'a'])).rejects.toMatchObject({ cause: { code: 'SOLD' } });
    for (const warning of warnings) expect(warning).not.toHaveBeenCalled();
  });

  test('runs an alarm at its deadline', async () => {
    const machine = testStateMachine(second);
    await machine.propose(['sell', 'a']);
    await machine.advance(HOUR_MS - 1);
    expect(await machine.read(['all'])).toHaveLength(1);
    await machine.advance(1);
    expect(await machine.read(['all'])).toEqual([]);
  });

  test('rejects changes and commands above the default maxEntryBytes', async () => {
    const machine = testStateMachine(second);
    const limit = 4 * 1024 * 1024;
    await expect(machine.propose(['sell', 'a', limit])).rejects.toThrow(`maxEntryBytes is ${limit}`);
    await expect(machine.propose(['sell', 'a'.repeat(limit)])).rejects.toThrow('the command is too large');
    await machine.propose(['sell', 'a', limit - 1000]);
  });

  test('upgrades from commands to rows, and back', async () => {
    const one = testStateMachine(first);
    await one.propose(['sell', 'a']);
    const two = await one.upgrade(second);
    const luck = await two.propose(['sell', 'b']);
    const three = await two.upgrade(third);
    await three.propose(['sell', 'c']);
    expect((await three.read(['all'])).map(({ row }) => row.luck)).toEqual([0, luck, 0]);
  });

  test('lets a command list an index that the upgrade has added', async () => {
    const old = testStateMachine(second);
    const luck = await old.propose(['sell', 'a']);
    const machine = await old.upgrade(
      defineTables({
        version: 3,
        previous: second,
        alarms: undefined,
        tables: { tickets: table<Ticket>().index('byLuck', (ticket) => [ticket.luck]) },
        commands: { draw: (db) => db.tickets.list({ index: 'byLuck', limit: 1 }).items[0]?.row.luck },
        queries: {},
      }),
    );
    expect(await machine.propose(['draw'])).toBe(luck);
  });
});

testSuite(stateMachineSuite(options));
testSuite(stateMachineSuite({ ...options, name: 'tickets after a return to commands', create: third }));

test('the suite reports a query that depends on the clock', async () => {
  const queries = { all: () => Date.now() };
  const create = defineTables({ version: 1, tables, commands: random, queries });
  const { cases } = stateMachineSuite({ ...options, create });
  await expect(cases.find(({ name }) => name.includes('clock'))!.run()).rejects.toThrow('a query or an index');
});

test('simulate accepts random commands, and a seed reproduces their results', async () => {
  const create = defineTables({
    version: 1,

    tables: { draws: table<{ luck: number; at: number }>() },
    commands: { draw: (db) => db.draws.set('last', { luck: Math.random(), at: Date.now() }) },
    queries: { last: (db) => db.draws.get('last') },
  });
  const stateMachine = { create, commands: [['draw']], queries: [['last']] };
  const run = (): ReturnType<typeof simulate> => simulate({ seed: 1, nodes: 1, stateMachine, onlyFaults: [] });
  const { counts, failure, hash } = await run();
  expect(failure).toBeUndefined();
  expect(counts.writesAcknowledged).toBeGreaterThan(10);
  expect((await run()).hash).toBe(hash);
});

describe.for([
  ['defineStateMachine', undefined],
  ['defineStateMachine', 1],
  ['defineObjects', undefined],
  ['defineObjects', 1],
] as const)('%s with version %s', ([api, version]) => {
  const define = (api === 'defineObjects' ? defineObjects : defineStateMachine) as typeof defineStateMachine;
  const create = define({
    version,
    initial: { draws: [] as number[] },
    commands: {
      draw(state, ...args: string[]) {
        state.draws = [...state.draws.slice(-3), Math.random() + Date.now()];
        if (args.includes('fail')) throw new Error('no luck');
        return state.draws;
      },
    },
    queries: { draws: (state, _key: string) => state.draws },
  });
  const calls = {
    commands: Array.from({ length: 10 }, (_, at) => ['draw', 'a', at % 3 === 2 ? 'fail' : 'pass'] as const),
    queries: [['draws', 'a'] as const],
  };

  test('testStateMachine keeps a random result, and nothing of a command that throws', async () => {
    const machine = testStateMachine(create);
    const draws = await machine.propose(['draw', 'a']);
    await expect(machine.propose(['draw', 'a', 'fail'])).rejects.toThrow('no luck');
    expect(await machine.read(['draws', 'a'])).toEqual(draws);
    const next = define({
      version: 2,
      previous: create,
      initial: {},
      commands: {},
      queries: { all: (state: object) => state },
    } as never);
    expect(await (await machine.upgrade(next)).read(['all', 'a'] as never)).toEqual({ draws });
  });

  testSuite(stateMachineSuite({ ...calls, name: 'draws', create, checkRejections: true }));

  test('simulate runs a command only on the leader', async () => {
    const { failure, operations } = await simulate({
      seed: 1,
      nodes: 3,
      stateMachine: { ...calls, create },
      onlyFaults: [],
    });
    expect(failure).toBeUndefined();
    expect(operations).toBeGreaterThan(10);
  });
});
