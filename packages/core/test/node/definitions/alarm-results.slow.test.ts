import { describe, expect, onTestFinished, test } from 'vitest';
import { defineObjects, defineStateMachine, defineTables, table } from '../../../src/index.js';
import type { Alarm } from '../../../src/index.js';
import { EPOCH, startTickets } from '../support/tickets.js';

// The compiler's libraries for this target lack it.
declare const Temporal: { Instant: { fromEpochMilliseconds(ms: number): never } };

interface Order {
  isPaid: boolean;
  runs: number;
}

type At = Alarm<Readonly<Order>>['at'];

const run = (order: Order): void => void Object.assign(order, { isPaid: true, runs: order.runs + 1 });

const ofValue = (at: At) => ({
  version: 1,
  initial: { isPaid: true, runs: 0 },
  commands: { place: (order: Order) => void (order.isPaid = false), touch: (order: Order) => order.runs-- },
  queries: { runs: (order: Order) => order.runs },
  alarm: { at, run },
});

const ofTable = (at: At) =>
  defineTables({
    version: 1,
    tables: { orders: table<Order>() },
    commands: {
      place: (db, key: string) => void db.orders.set(key, { isPaid: false, runs: 0 }),
      touch: (db, key: string) => db.orders.get(key)!.runs--,
    },
    queries: { runs: (db, key: string) => db.orders.get(key)?.runs },
    alarms: { orders: { at, run: (_db, order) => run(order) } },
  });

describe.each<[string, (at: At) => () => object]>([
  ['a table', ofTable],
  ['an object', (at) => defineObjects(ofValue(at))],
  ['a single state', (at) => defineStateMachine(ofValue(at))],
])('the alarm of %s', (_, define) => {
  async function start(at: At) {
    const t = await startTickets(define(at), ['1']);
    onTestFinished(() => t.cluster.end());
    return t;
  }

  async function placeOrder(at: At) {
    const t = await start(at);
    await t.propose('1', 'place', 'x');
    await t.clock.advance(5000);
    return { runs: await t.read('1', 'runs', 'x'), errors: t.errors() };
  }

  test.each([0, 1])('has no deadline if at returns false, but has one if it returns %d', async (deadline) => {
    expect(await placeOrder((order) => !order.isPaid && deadline)).toEqual({ runs: 1, errors: [] });
  });

  test.each<[string, (ms: number) => Date]>([
    ['a Date', (ms) => new Date(ms)],
    ['an Instant', (ms) => Temporal.Instant.fromEpochMilliseconds(ms)],
  ])('runs at %s, and not before', async (_, momentOf) => {
    const t = await start((order) => !order.isPaid && momentOf(EPOCH + 60_000));
    await t.propose('1', 'place', 'x');
    await t.clock.advance(59_000 - t.clock.now());
    expect(await t.read('1', 'runs', 'x')).toBe(0);
    await t.clock.advance(2000);
    expect([await t.read('1', 'runs', 'x'), t.errors()]).toEqual([1, []]);
  });

  test.each([
    [true, 'milliseconds since 1970, false or undefined, not true'],
    ['2030-01-01', 'not string'],
    [new Date(Number.NaN), 'must return a valid Date'],
    [EPOCH / 1000 + 3600, 'looks like seconds'],
    [new Date(EPOCH / 1000), 'looks like seconds'],
  ])('rejects a command that makes at return %o', async (deadline, message) => {
    const t = await start((order) => !order.isPaid && (deadline as never));
    await expect(t.propose('1', 'place', 'x')).rejects.toMatchObject({
      code: 'RAFT_COMMAND_REJECTED',
      message: expect.stringContaining(message),
    });
    await t.clock.advance(5000);
    expect((await t.read('1', 'runs', 'x')) ?? 0).toBe(0);
  });

  test('reports a stored deadline that an edited at makes invalid, and accepts changes of its row', async () => {
    const t = await start(() => false);
    await t.propose('1', 'place', 'x');
    await t.restart(
      '1',
      define((order) => !order.isPaid as never),
    );
    await t.propose('1', 'touch', 'x');
    await t.clock.advance(5000);
    expect([await t.read('1', 'runs', 'x'), t.errors()]).toEqual([-1, [expect.stringContaining('not true')]]);
  });
});
