import { defineTables, table } from '@raft/core';
import { defineTasks, task } from '@raft/tasks';

type Order = { customer: string; cents: bigint; state: 'paying' | 'paid' | 'failed' };

export const tasks = defineTasks({
  charge: task<{ order: string; cents: bigint }, string>({ attempts: 10 }),
  email: task<{ to: string; text: string }>(),
});

const queue = tasks.queue(
  { orders: table<Order>() },
  {
    charge: {
      // The new state and its email commit together.
      done(db, payload, receipt) {
        const order = db.orders.get(payload.order)!;
        order.state = 'paid';
        tasks.enqueue(db, 'email', { to: order.customer, text: `your receipt is ${receipt}` });
      },
      dead(db, payload, error) {
        const order = db.orders.get(payload.order)!;
        order.state = 'failed';
        tasks.enqueue(db, 'email', { to: order.customer, text: `your payment has failed: ${error}` });
      },
    },
  },
);

export const shop = defineTables({
  version: 1,
  tables: queue.tables,
  commands: {
    ...queue.commands,
    place(db, customer: string, cents: bigint) {
      const order = crypto.randomUUID();
      db.orders.insert(order, { customer, cents, state: 'paying' });
      tasks.enqueue(db, 'charge', { order, cents });
      return order;
    },
  },
  queries: { ...queue.queries, state: (db, order: string) => db.orders.get(order)?.state },
  alarms: queue.alarms,
});
