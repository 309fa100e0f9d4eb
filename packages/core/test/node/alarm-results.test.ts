import { describe, expect, onTestFinished, test } from 'vitest';
import { defineObjects, defineStateMachine, defineTables, table } from '../../src/index.js';
import { startTickets } from './support/tickets.js';

interface Order {
  isPaid: boolean;
  runs: number;
}

type At = (order: Readonly<Order>) => number | false;

const run = (order: Order): void => void Object.assign(order, { isPaid: true, runs: order.runs + 1 });

const ofValue = (at: At) => ({
  version: 1,
  initial: { isPaid: true, runs: 0 },
  commands: { place: (order: Order) => void (order.isPaid = false) },
  queries: { runs: (order: Order) => order.runs },
  alarm: { at, run },
});

const ofTable = (at: At) =>
  defineTables({
    version: 1,
    tables: { orders: table<Order>() },
    commands: { place: (db, key: string) => void db.orders.set(key, { isPaid: false, runs: 0 }) },
    queries: { runs: (db, key: string) => db.orders.get(key)?.runs },
    alarms: { orders: { at, run: (_db, order) => run(order) } },
  });

describe.each<[string, (at: At) => () => object]>([
  ['a table', ofTable],
  ['an object', (at) => defineObjects(ofValue(at))],
  ['a single state', (at) => defineStateMachine(ofValue(at))],
])('the alarm of %s', (_, define) => {
  async function placeOrder(at: At) {
    const t = await startTickets(define(at), ['1']);
    onTestFinished(() => t.cluster.end());
    await t.propose('1', 'place', 'x');
    await t.clock.advance(5000);
    return { runs: await t.read('1', 'runs', 'x'), errors: t.errors() };
  }

  test.each([0, 1])('has no deadline if at returns false, but has one if it returns %d', async (deadline) => {
    expect(await placeOrder((order) => !order.isPaid && deadline)).toEqual({ runs: 1, errors: [] });
  });

  test('fails if at returns true', async () => {
    expect(await placeOrder((order) => !order.isPaid as never)).toEqual({
      runs: 0,
      errors: [expect.stringContaining('at must return milliseconds since 1970, false or undefined, not true')],
    });
  });
});
