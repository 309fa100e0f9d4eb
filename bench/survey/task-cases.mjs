// The cases for `@raft/tasks`. The baseline keeps each task as a JSON text, which it writes twice and reads twice.
import { order, range } from './inputs.mjs';
import { localNode } from './interfaces.mjs';
import { mapStore } from './json-stores.mjs';
import { patient } from './measuring.mjs';

/** @type {Record<string, (at: number) => object>} */
const enqueueOptions = {
  tasks: () => ({}),
  'tasks with ten serial keys': (at) => ({ serialKey: `${at % 10}` }),
  'tasks with dedupe keys': (at) => ({ dedupeKey: `${at}` }),
  'tasks that are due together': () => ({ runAt: Date.now() + 1 }),
};

/** @param {import('./measuring.mjs').Survey} survey */
export async function taskCases(survey) {
  const { defineTables } = await survey.load('core');
  const { defineTasks, task } = await survey.load('tasks');
  const tasks = defineTasks({ send: task() });
  const queue = tasks.queue({});
  /** @type {(db: unknown, items: [object, object][]) => void} */
  const add = (db, items) => items.forEach(([payload, options]) => tasks.enqueue(db, 'send', payload, options));
  const node = await localNode(survey, defineTables({ version: 1, ...queue, commands: { ...queue.commands, add } }));
  let left = 0;
  let done = Promise.withResolvers();
  tasks.work(node, { send: () => void (--left === 0 && done.resolve(undefined)) }, { concurrency: 500 });

  const store = mapStore();
  for (const [name, optionsOf] of Object.entries(enqueueOptions))
    await survey.measure(`enqueue and run N ${name}`, [20, 2000], (size) => ({
      ours() {
        [left, done] = [size, Promise.withResolvers()];
        const items = range(size, (at) => [order(at), optionsOf(at)]);
        return Promise.all([node.propose(['add', items], patient), done.promise]);
      },
      baseline() {
        for (let at = 0; at < size; at++) {
          store.set(`${at}`, { state: 'ready', payload: order(at) });
          store.set(`${at}`, Object.assign(store.get(`${at}`), { state: 'running' }));
          store.get(`${at}`);
        }
      },
    }));
}
