import { defineTables, table } from '@raft/core';
import { defineTasks, task } from '@raft/tasks';

// Cases that share a cluster run concurrently, so each has its own kind.
const kinds = ['values', 'buggy', 'idle', 'cancel', 'stop', 'retry', 'serial', 'dedupe', 'poison', 'foreign'];
const options = { attempts: 3, backoffMs: { min: 1, max: 1 } };

export const tasks = defineTasks({
  ...Object.fromEntries(kinds.map((kind) => [kind, task(options)])),
  timeout: task({ attempts: 1, timeoutMs: 1 }),
});

const recorder = (kind, as) => (db, payload, outcome) => {
  if (payload === 'bug') throw new Error('a bug');
  (db.ended.get(kind) ?? db.ended.set(kind, { calls: [] })).calls.push({ as, payload, outcome });
};
const followUps = [...kinds, 'timeout'].map((kind) => [
  kind,
  { done: recorder(kind, 'done'), dead: recorder(kind, 'dead') },
]);
const queue = tasks.queue({ ended: table() }, Object.fromEntries(followUps));

export default defineTables({
  version: 1,
  ...queue,
  commands: {
    ...queue.commands,
    add: (db, kind, payloads, given) => payloads.map((payload) => tasks.enqueue(db, kind, payload, given)),
    cancel: (db, id) => tasks.cancel(db, id),
  },
  queries: { ...queue.queries, ended: (db, kind) => db.ended.get(kind)?.calls ?? [] },
});
