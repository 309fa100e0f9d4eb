// The application of the tasks benchmark.
import { importFrom } from '../harness/processes.mjs';

/** @typedef {{ n: number, to: string, template: string, sentAt?: number }} Payload */

/** @type {typeof import('@raft/core')} */
const { defineTables } = await importFrom('@raft/core');
/** @type {typeof import('@raft/tasks')} */
const { defineTasks, task } = await importFrom('@raft/tasks');

/** @type {import('@raft/tasks').Task<Payload, void>} */
const send = task();
export const tasks = defineTasks({ send });
const queue = tasks.queue({});

export const stateMachine = defineTables({
  version: 1,
  ...queue,
  commands: {
    ...queue.commands,
    /** @type {(db: import('@raft/core').Database<typeof queue.tables>, payloads: Payload[], serialKey?: string) => void} */
    add(db, payloads, serialKey) {
      for (const payload of payloads) tasks.enqueue(db, 'send', payload, { serialKey });
    },
  },
});
