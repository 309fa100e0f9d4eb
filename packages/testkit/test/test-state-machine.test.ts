import { defineObjects, defineStateMachine, defineTables, table } from '@raft/core';
import { expect, expectTypeOf, onTestFinished, test, vi } from 'vitest';
import { stateMachineSuite, testStateMachine } from '../src/index.js';
import { testSuite } from '../src/vitest.js';

const DAY_MS = 86_400_000;

const v0 = defineStateMachine({
  initial: { names: [] as string[] },
  commands: { add: (state, name: string) => state.names.push(name) },
  queries: {},
});

const v1With = (own: object = {}) =>
  defineObjects({
    version: 1,
    previous: v0,
    initial: { until: Infinity, runs: [] as number[] },
    split: (old) => old.names.map((name) => [name, { until: Infinity, runs: [] }]),
    commands: {
      remind(user, ms: number) {
        if (ms < 0) throw Object.assign(new Error('negative'), { code: 'NEGATIVE' });
        return (user.until = this.now + ms);
      },
    },
    queries: { runs: (user) => user.runs },
    alarm: {
      at: (user) => user.until,
      run(user) {
        user.until = user.runs.push(this.now) < 3 ? this.now + 365 * DAY_MS : Infinity;
      },
    },
    ...own,
  });
const v1 = v1With();

test('migrates the data, and leaves the old version running', async () => {
  const old = testStateMachine(v0);
  await old.propose(['add', 'ada']);
  const app = await old.upgrade(v1);
  expect(await app.read(['$keys'])).toEqual({ keys: ['ada'] });
  expect(await old.propose(['add', 'bo'])).toBe(2);
  expectTypeOf(await app.propose(['remind', 'ada', 1])).toBeNumber();
  await expect(app.propose(['remind', 'ada', -1])).rejects.toMatchObject({ cause: { code: 'NEGATIVE' } });
  await expect(app.upgrade(v1)).rejects.toThrow('greater than 1');
});

test('rejects a migration that fails on an object which the test never reads', async () => {
  const app = testStateMachine(v1);
  await app.propose(['remind', 'ada', 1]);
  const v2 = defineObjects({
    version: 2,
    previous: v1,
    alarm: undefined,
    initial: {},
    migrate: () => JSON.parse('') as object,
    commands: {},
    queries: {},
  });
  await expect(app.upgrade(v2)).rejects.toThrow('cannot migrate the object "ada" to version 2');
});

test("rejects an upgrade while a table with 'dropIfEmpty' has a row", async () => {
  const previous = defineTables({
    version: 1,
    tables: { old: table<object>() },
    commands: { add: (db) => void db.old.set('x', {}), remove: (db) => db.old.delete('x') },
    queries: {},
  });
  const next = defineTables({
    version: 2,
    previous,
    tables: {},
    migrate: { old: 'dropIfEmpty' },
    commands: {},
    queries: {},
  });
  const app = testStateMachine(previous);
  await app.propose(['add']);
  await expect(app.upgrade(next)).rejects.toThrow('the table old still has rows; deploy the version that moves them');
  await app.propose(['remove']);
  await app.upgrade(next);
});

test('runs each alarm exactly at its deadline, also with fake timers', async ({ onTestFinished }) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const app = testStateMachine(v1, { now: 1000 });
  await app.propose(['remind', 'ada', 2]);
  await app.advance(1);
  expect(await app.read(['runs', 'ada'])).toEqual([]);
  await app.advance(1);
  expect(await app.read(['runs', 'ada'])).toEqual([1002]);
  await app.advance(3650 * DAY_MS);
  expect(await app.read(['runs', 'ada'])).toEqual([1002, 1002 + 365 * DAY_MS, 1002 + 730 * DAY_MS]);
  expect(app.now).toBe(1002 + 3650 * DAY_MS);
});

test.each([
  ['throws', () => JSON.parse('') as void, 'the alarm of "ada" failed: Unexpected end'],
  ['does not move its deadline', () => {}, 'its deadline has not moved after 5 runs'],
  ['moves its deadline back', (user: { until: number }) => void user.until--, 'still in the past after 1000 runs'],
])('rejects if an alarm %s', async (_, run, message) => {
  const app = testStateMachine(v1With({ alarm: { at: (user: { until: number }) => user.until, run } }));
  await app.propose(['remind', 'ada', 1]);
  await expect(app.advance(DAY_MS)).rejects.toThrow(message);
});

const commands = Array.from({ length: 12 }, (_, position) => ['remind', `user${position % 3}`, 9 - position] as const);

testSuite(
  stateMachineSuite({
    name: 'a definition with a version',
    create: v1,
    commands,
    queries: [['$keys'], ['runs', 'user0']],
  }),
);

test.each([
  { version: 1, checkRejections: undefined, fails: true },
  { version: 1, checkRejections: false, fails: false },
  { version: undefined, checkRejections: true, fails: true },
  { version: undefined, checkRejections: undefined, fails: false },
])(
  'the suite reports a command that changes the state and then throws: %o',
  async ({ version, checkRejections, fails }) => {
    const create = defineStateMachine({
      version,
      replicate: 'commands',
      initial: { balance: 5 },
      commands: {
        pay(state) {
          if (--state.balance < 0) throw new Error('overdrawn');
        },
      },
      // The queries miss the change.
      queries: { none: () => null },
    });
    const suite = stateMachineSuite({
      name: '',
      create,
      commands: commands.map(() => ['pay'] as const),
      queries: [['none']],
      checkRejections,
    });
    const run = suite.cases.find(({ name }) => name.includes('checkRejections'))!.run();
    if (fails) await expect(run).rejects.toThrow('commands[5] changed the state and then threw "overdrawn"');
    else await expect(run).resolves.toBeUndefined();
  },
);

test('prints a lost change of a logged command without failing', async () => {
  const printed = vi.spyOn(console, 'error').mockImplementation(() => {});
  onTestFinished(() => printed.mockRestore());
  const machine = testStateMachine(
    defineTables({
      version: 1,
      replicate: 'commands',
      tables: { rows: table<{ n: number }>() },
      commands: {
        lose(db, row: { n: number }) {
          db.rows.set('k', row);
          row.n++;
        },
      },
      queries: {},
    }),
  );
  await machine.propose(['lose', { n: 0 }]);
  expect(printed.mock.calls).toEqual([[expect.stringMatching(/the command lose .*\[change_not_stored]$/)]]);
});
