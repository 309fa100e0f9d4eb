import { afterEach, describe, expect, test } from 'vitest';
import { defineObjects, defineStateMachine, defineTables, table } from '../../../src/index.js';
import type { Logger } from '../../../src/index.js';
import { traitsOf, withTraits } from '../../../src/node/machine/traits.js';
import { instrumentsOf } from '../../../src/node/instruments/instruments.js';
import type { Options } from '../support/cluster.js';
import { startTickets } from '../support/tickets.js';
import type { Tickets } from '../support/tickets.js';

const SECRET = 'hunter2';

let t: Tickets;
let records: { level: string; message: string; fields: Record<string, unknown> }[];
/** The time that calls have taken. It moves the nodes' clock without running timers, as a blocked event loop does. */
let spentMs: number;
afterEach(() => t.cluster.end());

/** The last argument is the duration, because `defineObjects` takes the first one as the key. */
const work = (...args: unknown[]): void => void (spentMs += args.at(-1) as number);
function fail(...args: unknown[]): never {
  work(...args);
  throw new Error(SECRET);
}
const common = { commands: { sell: work, reprice: work, fail }, queries: { report: work, fail } };
const tables = { ...common, version: 1, tables: { rows: table<{ due: number }>() } };
const single = defineStateMachine({ ...common, initial: {} });

const logger: Logger = (level, message, fields = {}) => void records.push({ level, message, fields });

async function start(release: () => object, ids = ['1'], options: Partial<Options> = {}): Promise<void> {
  records = [];
  spentMs = 0;
  t = await startTickets(
    release,
    ids,
    { snapshotThresholdEntries: 0, snapshotThresholdBytes: 0, logger, ...options },
    () => spentMs,
  );
}
const logged = (event = 'slow_call') => records.filter(({ fields }) => fields['event'] === event);
const fieldsOf = () => logged().map(({ fields }) => fields);

/** Maps each call that has run to its count and its total time. */
function costsOf(id = '1'): Record<string, number[]> {
  const used = instrumentsOf(t.node(id))!
    .callCosts()
    .filter(({ runs }) => runs > 0);
  return Object.fromEntries(
    used.map(({ kind, name, runs, totalMs }) => [`${kind} ${name}`, [runs, Math.round(totalMs)]]),
  );
}

describe.each([
  ['tables that log commands', defineTables({ ...tables, replicate: 'commands' })],
  ['tables that log rows', defineTables(tables)],
  ['objects', defineObjects({ ...common, initial: {} })],
  ['one state', single],
  ['one state with a version', defineStateMachine({ ...common, version: 1, initial: {} })],
])('with %s', (_, release) => {
  test('the slow command of a batch and a slow query are logged by name, without their arguments', async () => {
    await start(release);
    await t.run(
      t.node('1').proposeMany([
        ['sell', SECRET, 1],
        ['reprice', SECRET, 300],
        ['sell', SECRET, 1],
      ]),
    );
    await t.read('1', 'report', SECRET, 260);
    expect(logged()).toMatchObject([
      { level: 'warn', message: expect.stringMatching(/^the command reprice blocked this member/) },
      { level: 'warn', message: expect.stringMatching(/^the query report blocked this member for 260 ms/) },
    ]);
    expect(fieldsOf()).toMatchObject([
      { command: 'reprice', blockedMs: 300 },
      { query: 'report', blockedMs: 260 },
    ]);
    expect(JSON.stringify(records)).not.toContain(SECRET);
  });

  test('each command and query has a count and a total time, also if it throws', async () => {
    await start(release);
    await t.run(
      t.node('1').proposeMany([
        ['sell', 'key', 2],
        ['reprice', 'key', 7],
        ['sell', 'key', 3],
      ]),
    );
    await expect(t.propose('1', 'fail', 'key', 4)).rejects.toThrow(SECRET);
    await expect(t.read('1', 'fail', 'key', 6)).rejects.toThrow(SECRET);
    for (const ms of [10, 20]) await t.read('1', 'report', 'key', ms);
    expect(costsOf()).toMatchObject({
      'command sell': [2, 5],
      'command reprice': [1, 7],
      'command fail': [1, 4],
      'query fail': [1, 6],
      'query report': [2, 30],
    });
    expect(logged()).toEqual([]);
  });
});

test('the runs of a subscription and the replay count', async () => {
  const release = defineStateMachine({ ...common, replicate: 'commands', initial: {} });
  await start(release);
  await t.run(t.node('1').barrier());
  t.node('1').subscribe(['report', 3], () => {});
  await t.clock.advance(1000);
  const [runs = 0] = costsOf()['query report']!;
  await t.propose('1', 'sell', 5);
  expect(costsOf()['query report']).toEqual([runs + 1, 3 * (runs + 1)]);
  await t.restart('1', release);
  await t.run(t.node('1').barrier());
  expect(costsOf()).toEqual({ 'command sell': [1, 5] });
});

test('with rows, only the leader counts a command, and every member counts storing its rows', async () => {
  const ids = ['1', '2', '3'];
  await start(defineTables({ ...tables, replicate: 'rows' }), ids);
  await t.propose('2', 'sell', 5);
  await t.clock.advance(1000);
  for (const id of ids)
    expect(costsOf(id)).toEqual({ 'command $rows': [1, 0], ...(id === t.leader() && { 'command sell': [1, 5] }) });
});

test.each(['commands', 'rows'] as const)('a slow alarm is logged when tables log %s', async (replicate) => {
  const release = defineTables({
    ...tables,
    replicate,
    commands: { hold: (db) => void db.rows.set(SECRET, { due: 1 }) },
    alarms: { rows: { at: ({ due }) => due, run: (db, _row, key) => void (work(300), db.rows.delete(key)) } },
  });
  await start(release);
  await t.propose('1', 'hold');
  await t.clock.advance(2000);
  expect(fieldsOf()).toMatchObject([{ command: '$alarm' }]);
  expect(JSON.stringify(records)).not.toContain(SECRET);
});

test('a slow trial run, which finds out whether a call needs an index, is logged', async () => {
  const machine = defineTables(tables)();
  await start(() => machine);
  await t.run(t.node('1').barrier());
  await traitsOf(machine).indexWaits!.ofQuery(['report', 300]);
  expect(fieldsOf()).toMatchObject([{ query: 'report', blockedMs: 300 }]);
});

test('only the definition decides which names are listed', async () => {
  const release = defineTables({ ...tables, replicate: 'rows' });
  // This wrapper lets an unknown command reach the leader, as a caller with another release can.
  const encode = (command: unknown): Uint8Array => new TextEncoder().encode(JSON.stringify(command));
  await start(() => {
    const machine = release();
    return { ...machine, codec: { ...machine.codec, encode } };
  });
  await expect(t.propose('1', SECRET)).rejects.toThrow('does not define');
  await expect(t.read('1', SECRET)).rejects.toThrow('unknown function');
  const names = instrumentsOf(t.node('1'))!
    .callCosts()
    .map(({ name }) => name);
  expect(names).toEqual(['sell', 'reprice', 'fail', '$rows', 'report', 'fail']);
});

test.each([
  [500, 250],
  [4000, 2000],
  [120, 100],
])('with an election timeout of %i ms, a call is slow from %i ms', async (min, thresholdMs) => {
  await start(single, ['1'], { heartbeatIntervalMs: 50, electionTimeoutMs: { min, max: 2 * min } });
  await t.read('1', 'report', thresholdMs - 1);
  await t.read('1', 'report', thresholdMs);
  expect(fieldsOf()).toMatchObject([{ blockedMs: thresholdMs }]);
});

test('each name is logged once per minute, unless a run takes twice as long', async () => {
  await start(single);
  for (const ms of [300, 300, 599, 600, 700]) await t.read('1', 'report', ms);
  await t.propose('1', 'sell', 280);
  await t.clock.advance(50_000);
  await t.read('1', 'report', 260);
  await t.clock.advance(10_000);
  await t.read('1', 'report', 270);
  expect(fieldsOf().map(({ blockedMs }) => blockedMs)).toEqual([300, 600, 280, 270]);
});

test('the warning for a call that is usually cheap says that it may have been interrupted', async () => {
  await start(single);
  for (const ms of [0.5, 0.5, 300]) await t.read('1', 'report', ms);
  for (const ms of [200, 300]) await t.propose('1', 'sell', ms);
  expect(logged().map(({ message }) => message)).toEqual([
    expect.stringMatching(/took 0\.5 ms on average.*garbage collection/),
    expect.stringMatching(/make it faster/),
  ]);
});

describe('a handwritten state machine', () => {
  const handwritten = () => ({
    codec: { encode: ([, ms]: [string, number]) => Uint8Array.of(ms / 10), decode: ([tens]: Uint8Array) => 10 * tens! },
    apply: (entries: { command: number }[]) => entries.map(({ command }) => work(command)),
    query: ([, ms]: [string, number]) => work(ms),
    async *snapshot() {},
    async restore() {},
  });
  async function callBoth(): Promise<void> {
    for (const ms of [240, 300]) for (const call of [t.propose, t.read]) await call('1', SECRET, ms);
  }

  test('is logged with the method that blocked', async () => {
    await start(handwritten);
    await callBoth();
    expect(fieldsOf()).toMatchObject([
      { method: 'apply', blockedMs: 300 },
      { method: 'query', blockedMs: 300 },
    ]);
    expect(costsOf()).toEqual({});
  });

  test('is not timed if it is built in', async () => {
    await start(() => withTraits(handwritten(), { identity: {}, isBuiltIn: true }));
    await callBoth();
    expect(logged()).toEqual([]);
  });
});

test('a leader that a slow query deposes names the query in the warning about its event loop', async () => {
  await start(single, ['1', '2', '3']);
  await t.propose('1', 'sell', 0);
  await t.read(t.leader(), 'report', 3000);
  await t.clock.advance(3000);
  expect(logged('event_loop_blocked')).toMatchObject([
    { message: expect.stringMatching(/lost leadership; the query report was running/), fields: { query: 'report' } },
  ]);
});

test('a block is not blamed on a call that accounts for less than half of it', async () => {
  await start(single, ['1', '2', '3']);
  await t.propose('1', 'sell', 0);
  void t.node(t.leader()).read(['report', 1000], { level: 'local' });
  work(2000);
  await t.clock.advance(3000);
  expect(logged()).toHaveLength(1);
  expect(logged('event_loop_blocked')).toMatchObject([{ message: expect.stringContaining('CPU throttling') }]);
});
