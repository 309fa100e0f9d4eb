// An alarm moves each due reminder into the outbox, which is an index. A job on the leader sends what the outbox holds.
import { setTimeout as sleep } from 'node:timers/promises';
import { defineTables, table } from '@raft/core';
import { joinCluster } from '@raft/embedded';
import { sendEmail } from './email.ts';

type Reminder = { to: string; at: Date; isDue: boolean; failures: number };

const reminders = defineTables({
  version: 1,
  tables: { reminders: table<Reminder>().index('outbox', ({ at, isDue }) => isDue && [at]) },
  commands: {
    add: (db, id: string, to: string, at: Date) => db.reminders.insert(id, { to, at, isDue: false, failures: 0 }),
    sent: (db, id: string) => db.reminders.delete(id),
    // Leave the outbox, so that later emails are not blocked. The alarm puts this one back after 1, 2, 4, ... minutes.
    failed(db, id: string) {
      const reminder = db.reminders.get(id);
      if (reminder === undefined) return;
      reminder.isDue = false;
      reminder.at = new Date(this.now + 60_000 * 2 ** reminder.failures++);
    },
  },
  queries: { next: (db) => db.reminders.list({ index: 'outbox', limit: 1 }).items[0] },
  alarms: {
    reminders: {
      // After 12 failures, which take about 34 hours, a reminder stays in the table and is not retried.
      at: ({ at, isDue, failures }) => !isDue && failures < 12 && at,
      run: (_db, reminder) => void (reminder.isDue = true),
    },
  },
});

const { RESTORE_FROM: restoreFrom, SEND_EMAIL } = process.env;
const { app, whileLeader } = await joinCluster({ directory: '.data', stateMachine: reminders, restoreFrom });
whileLeader(async ({ signal }) => {
  // A staging copy of the data has the same outbox, and must not send it.
  if (SEND_EMAIL !== 'true') return console.warn('not sending email');
  while (!signal.aborted) {
    const next = await app.read(['next']);
    if (next === undefined) await sleep(500);
    else await deliver(next.key, next.row.to);
  }
});

/** The leader can fail between sending and `sent`, so the id also serves as an idempotency key. */
async function deliver(id: string, to: string): Promise<void> {
  try {
    await sendEmail(to, id);
  } catch (error) {
    console.error(`cannot send reminder ${id}`, error);
    return app.propose(['failed', id]);
  }
  await app.propose(['sent', id]);
}
