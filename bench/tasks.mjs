import { setTimeout as sleep } from 'node:timers/promises';
import { rotated } from './harness/compare.mjs';
import { count, positive, text, toggle } from './harness/flags.mjs';
import { requirePostgres } from './harness/postgres.mjs';
import { importFrom } from './harness/processes.mjs';
import { failuresOf, median, medianAndRange } from './harness/report.mjs';
import { startBoss, startGraphile, startRaft } from './harness/task-queues.mjs';

/** @typedef {import('./harness/flags.mjs').Values<typeof flags>} Values */
/** @typedef {import('./harness/task-queues.mjs').TaskQueue} TaskQueue */

export const description = `Measures durable tasks on three servers, with one more process that enqueues and works: tasks per second from 64 callers,
the time from the enqueue of a single task to its start, and the rate at which a backlog drains. The systems take turns in each round.

The peers are not dependencies of this project. Install graphile-worker, pg-boss and pg in an empty directory, and pass it as --peers.
They use Debian's PostgreSQL, as a primary that waits for one of two standbys.

With --scaling, it instead compares the CPU time of draining the backlog and a tenth of it, and fails above a factor of 12.`;

export const flags = {
  peers: text('DIRECTORY', 'compare with the graphile-worker and pg-boss that are installed there'),
  scaling: toggle('measure how the CPU time grows with the backlog'),
  backlog: count(100_000, 'tasks in the backlog'),
  concurrency: count(1000, 'concurrency of our worker'),
  seconds: positive(3, 'duration of the load from 64 callers'),
  rounds: count(3, 'measurements of each system'),
};

let last = 0;
const nextPayload = () => ({ n: ++last, to: 'someone@example.com', template: 'order-confirmation' });

/** @type {(values: Values, directory: string) => Promise<import('./harness/report.mjs').Report>} */
export async function run(values, directory) {
  if (values.scaling) return measureScaling(values, directory);
  if (values.peers !== undefined) requirePostgres();
  const systems = [{ name: 'this', queue: await startRaft(directory, values.concurrency) }];
  if (values.peers !== undefined) {
    systems.push({ name: 'graphile-worker', queue: await startGraphile(directory, values.peers) });
    systems.push({ name: 'pg-boss', queue: await startBoss(directory, values.peers) });
  }
  console.error('warming up');
  for (const { queue } of systems) await measure(queue, { ...values, backlog: 20_000 });
  /** @type {({ system: string } & Awaited<ReturnType<typeof measure>>)[]} */
  const results = [];
  for (let round = 0; round < values.rounds; round++)
    for (const { name, queue } of rotated(systems, round))
      results.push({ system: name, ...(await measure(queue, values)) });
  for (const { queue } of systems) await queue.stop();
  const table = systems.map(({ name }) => {
    const own = results.filter(({ system }) => system === name);
    return {
      system: name,
      'tasks/s': medianAndRange(own.map((each) => each.perSecond)),
      'median start, ms': medianAndRange(own.map((each) => each.startMs)),
      'drain, tasks/s': medianAndRange(own.map((each) => each.drainPerSecond)),
    };
  });
  return { results, tables: [table] };
}

/** @type {(queue: TaskQueue, values: Values) => Promise<{ perSecond: number, startMs: number, drainPerSecond: number }>} */
async function measure(queue, { backlog, seconds }) {
  let waiting = 0;
  let onStart = () => {};
  const stop = await queue.work(() => (waiting--, onStart()));
  const [first, startedAt] = [last, performance.now()];
  async function produce() {
    for (; performance.now() < startedAt + 1000 * seconds;) await (waiting++, queue.add(nextPayload()));
  }
  await Promise.all(Array.from({ length: 64 }, produce));
  await untilDone(queue, () => waiting <= 0);
  const perSecond = (1000 * (last - first)) / (performance.now() - startedAt);

  const latencies = [];
  while (latencies.length < 100) {
    await sleep(15);
    const sentAt = performance.now();
    const started = new Promise((resolve) => (onStart = () => resolve(performance.now() - sentAt)));
    await queue.add(nextPayload());
    latencies.push(await started);
  }
  await stop();
  await fill(queue, backlog);
  return { perSecond, startMs: median(latencies), drainPerSecond: (1000 * backlog) / (await drain(queue, backlog)).ms };
}

/** @type {(queue: TaskQueue, size: number, serialKey?: string) => Promise<void>} */
async function fill(queue, size, serialKey) {
  for (let left = size; left > 0; left -= 1000)
    await queue.addMany(Array.from({ length: Math.min(left, 1000) }, nextPayload), serialKey);
  await queue.prepare?.();
}

/** @type {(queue: TaskQueue, size: number, handler?: () => void) => Promise<{ ms: number, cpuMs: number }>} */
async function drain(queue, size, handler) {
  let started = 0;
  const [usedBefore = 0, startedAt] = [await queue.cpuMicros?.(), performance.now()];
  const stop = await queue.work(() => (started++, handler?.()));
  await untilDone(queue, () => started >= size);
  const result = { ms: performance.now() - startedAt, cpuMs: (((await queue.cpuMicros?.()) ?? 0) - usedBefore) / 1000 };
  await stop();
  return result;
}

/**
 * Asks the store only after the last handler has started, because that query is slow on PostgreSQL.
 * @type {(queue: TaskQueue, haveStarted: () => boolean) => Promise<void>}
 */
async function untilDone(queue, haveStarted) {
  for (const deadline = performance.now() + 120_000; !haveStarted() || !(await queue.isIdle()); await sleep(5))
    if (performance.now() > deadline) throw new Error('the tasks have not finished after 120 s');
}

/** @type {(values: Values, directory: string) => Promise<import('./harness/report.mjs').Report>} */
async function measureScaling({ backlog, concurrency }, directory) {
  const { TaskError } = await importFrom('@raft/tasks');
  /** @param {object} options */
  const throwing = (options) => () => {
    throw new TaskError('on purpose', options);
  };
  /** @type {Record<string, (queue: TaskQueue, size: number) => Promise<unknown>>} */
  const neighbors = {
    none: async () => {},
    'as many on a blocked key': (queue, size) =>
      fill(queue, size, 'key').then(() => drain(queue, 1, throwing({ retryInMs: 1e9 }))),
    'as many dead': (queue, size) => fill(queue, size).then(() => drain(queue, size, throwing({ retry: false }))),
  };
  const results = [];
  for (const [name, add] of Object.entries(neighbors)) {
    const cpuMs = [];
    for (const size of [Math.ceil(backlog / 10), backlog]) {
      const queue = await startRaft(directory, concurrency);
      await fill(queue, 40_000).then(() => drain(queue, 40_000));
      await add(queue, size);
      await fill(queue, size);
      cpuMs.push((await drain(queue, size)).cpuMs);
      await queue.stop();
    }
    results.push({
      'other tasks': name,
      'CPU, a tenth, ms': cpuMs[0],
      'CPU, all, ms': cpuMs[1],
      factor: cpuMs[1] / cpuMs[0],
    });
  }
  const failures = failuresOf({
    'the CPU time grows faster than the backlog': results.some(({ factor }) => factor > 12),
  });
  return { results, tables: [results], failures };
}
