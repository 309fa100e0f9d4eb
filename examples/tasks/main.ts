// Places an order for each argument, and runs tasks until it is stopped.
import { joinCluster } from '@raft/embedded';
import type { Worker } from '@raft/tasks';
import { charge, sendEmail } from './providers.ts';
import { shop, tasks } from './shop.ts';

const { RESTORE_FROM: restoreFrom, RUN_TASKS } = process.env;
const { app, close } = await joinCluster({ directory: '.data', stateMachine: shop, restoreFrom });

let worker: Worker | undefined;
// A staging copy of the data has the same tasks, and must not run them.
if (RUN_TASKS === 'true')
  worker = tasks.work(app, {
    charge: ({ cents }, { id, signal }) => charge(cents, id, signal),
    email: ({ to, text }, { id }) => sendEmail(to, text, id),
  });

async function stop(): Promise<void> {
  await worker?.stop();
  await close();
}
for (const name of ['SIGINT', 'SIGTERM']) process.once(name, () => void stop());

for (const customer of process.argv.slice(2)) await app.propose(['place', customer, 1999n]);
console.log('tasks:', JSON.stringify(await app.read(['taskStats'])));
