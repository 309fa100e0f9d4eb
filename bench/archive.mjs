import { join } from 'node:path';
import { readArchive, startArchiver } from './harness/archive.mjs';
import { count } from './harness/flags.mjs';
import { freeAddresses, kill, startWorker } from './harness/processes.mjs';
import { failuresOf, sum } from './harness/report.mjs';

/** @typedef {import('./workers/archive-node.mjs').Commands} Commands */

export const description = `Measures the time and peak memory of readChanges and writeBackup on the archive of a large table, each in a new process.

A day of history is one backup and the updates that follow it. The first table compares one day with several. In the second, one consumer
reads the initial rows, a day of updates, and a migration that adds a field to every row. Its peak memory includes the earlier causes.

Fails if a feed has a gap, or lacks an update or a row. "pnpm bench transfers --archive" measures the archiver.`;

export const flags = {
  records: count(300_000, 'rows of about 80 bytes'),
  updates: count(100_000, 'updates of a random row per day'),
  days: count(7, 'days of the long history'),
};

/** @type {(values: import('./harness/flags.mjs').Values<typeof flags>, directory: string) => Promise<import('./harness/report.mjs').Report>} */
export async function run({ days, records, updates }, directory) {
  const peers = { 1: (await freeAddresses(1))[0] };
  /** @type {(migrates: boolean) => ReturnType<typeof startWorker<Commands>>} */
  const start = (migrates) =>
    startWorker('archive-node', { peers, records, migrates, directory: join(directory, 'node') });
  let node = await start(false);
  await node.call('fill');

  const history = [];
  const failures = [];
  let archiver = await startArchiver(peers, join(directory, 'history'));
  for (let day = 1; day <= days; day++) {
    console.error(`day ${day} of ${days}`);
    if (day > 1) await archiver.backUp();
    await node.call('write', updates);
    const { bytes } = await archiver.catchUp();
    if (day !== 1 && day !== days) continue;
    const { calls, causes } = await readArchive(archiver.directory, 'feed');
    const restore = await readArchive(archiver.directory, 'restore');
    history.push({
      days: day,
      'archive, MiB': bytes / 2 ** 20,
      'feed, s': sum(Object.values(causes).map(({ seconds }) => seconds)),
      'feed, peak RSS, MiB': Math.max(...Object.values(causes).map(({ peakMiB }) => peakMiB)),
      'restore, s': restore.seconds,
      'restore, peak RSS, MiB': restore.peakMiB,
    });
    const isIncomplete = 'gap' in causes || calls.visit !== day * updates;
    failures.push(...failuresOf({ [`the feed up to day ${day} is incomplete`]: isIncomplete }));
  }
  await archiver.stop();

  console.error('migration');
  archiver = await startArchiver(peers, join(directory, 'migration'));
  await node.call('write', updates);
  await archiver.catchUp();
  await kill([node.child]);
  node = await start(true);
  await node.call('migrated');
  await archiver.catchUp();
  // The feed has the migration only after the next backup.
  await archiver.backUp();
  await Promise.all([archiver.stop(), kill([node.child])]);
  const { causes } = await readArchive(archiver.directory, 'feed');
  const consumer = Object.entries({ initial: records, call: updates, migration: records }).map(([cause, expected]) => {
    const { rows, seconds, peakMiB } = causes[cause] ?? {};
    failures.push(...failuresOf({ [`expected ${expected} rows with the cause ${cause}`]: rows !== expected }));
    return { cause, rows, 'time, s': seconds, 'peak RSS, MiB': peakMiB };
  });
  return { results: [...history, ...consumer], tables: [history, consumer], failures };
}
