import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { count } from './harness/flags.mjs';
import { freeAddresses, kill, startWorker } from './harness/processes.mjs';
import { failuresOf } from './harness/report.mjs';

/** @typedef {import('./workers/objects-member.mjs').Commands} Commands */

const maxBlockMs = 50;

export const description = `Measures snapshots of defineObjects under steady writes, with three processes, file storage and default timeouts.

Each viewer subscribes to a whole object, and half of the writes go to objects with a viewer. Viewers and writes are
spread over the processes, which take one snapshot each, one after the other. A block includes garbage collection.

Fails if a write fails, there is an election, or an event loop blocks for ${maxBlockMs} ms during its snapshot.`;

export const flags = {
  megabytes: count(100, 'the approximate size of all objects as JSON'),
  objects: count(5000, 'the number of objects'),
  viewers: count(300, 'subscriptions in total'),
  rate: count(100, 'writes per second in total'),
};

/**
 * @param {import('./harness/flags.mjs').Values<typeof flags>} values
 * @param {string} directory
 */
export async function run(values, directory) {
  const bootstrap = Object.fromEntries((await freeAddresses(3)).map((address, at) => [at + 1, address]));
  /** @type {(id: string) => ReturnType<typeof startWorker<Commands>>} */
  const start = (id) => startWorker('objects-member', { ...values, id, bootstrap, directory: join(directory, id) });
  const members = await Promise.all(Object.keys(bootstrap).map(start));
  const megabytes = await members[0].call('fill');
  await Promise.all(members.map(({ call }) => call('view')));
  await Promise.all(members.map(({ call }) => call('startWriting')));
  await sleep(2000);
  const snapshots = [];
  for (const { call } of members) snapshots.push(await call('snapshot'));
  const writes = await Promise.all(members.map(({ call }) => call('stopWriting')));
  await kill(members.map(({ child }) => child));
  const results = snapshots.map((snapshot, at) => ({ ...snapshot, 'state, MB': megabytes, ...writes[at] }));
  const failures = failuresOf({
    'a write failed': results.some((row) => row['failed writes'] > 0),
    'there was an election': results.some((row) => row.elections > 0),
    [`an event loop blocked for ${maxBlockMs} ms`]: results.some((row) => row['longest block, ms'] >= maxBlockMs),
  });
  return { results, failures };
}
