import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { counts } from './harness/flags.mjs';
import { cpuMs, freeAddresses, kill, startWorker, waitFor } from './harness/processes.mjs';
import { failuresOf, median, sum } from './harness/report.mjs';

/** @import { Commands } from './workers/cron-instance.mjs' */

const maxKbPerJob = 5;
const maxEntriesPerRun = 4;
/** With fewer jobs, the code that is compiled on first use outweighs them. */
const minJobsForMemory = 1000;
const idleMs = 5000;

export const description = `Registers the same cron jobs on three processes that have directories, and lets all be due at once.

Reports the heap per idle job, the CPU time of an idle instance, the log entries per run, and the delay of the starts.

Fails unless every job starts exactly once, with no election and no warning, at most ${maxEntriesPerRun} log entries per run
and, from ${minJobsForMemory} jobs on, at most ${maxKbPerJob} KB per idle job.`;

export const flags = { jobs: counts([100, 1000, 10_000], 'the numbers of jobs') };

/**
 * @param {import('./harness/flags.mjs').Values<typeof flags>} values
 * @param {string} directory
 */
export async function run({ jobs }, directory) {
  const outcomes = [];
  for (const count of jobs) outcomes.push(await measure(count, directory));
  return { results: outcomes.map(({ row }) => row), failures: outcomes.flatMap(({ failures }) => failures) };
}

/**
 * @param {number} count
 * @param {string} directory
 */
async function measure(count, directory) {
  const peers = Object.fromEntries((await freeAddresses(3)).map((address, at) => [at + 1, address]));
  /** @type {Awaited<ReturnType<typeof startWorker<Commands>>>[]} */
  const all = await Promise.all(
    Object.keys(peers).map((id) =>
      startWorker('cron-instance', { id, peers, directory: mkdtempSync(join(directory, 'node-')) }),
    ),
  );
  const states = () => Promise.all(all.map(({ call }) => call('state')));
  const heapBytes = async () => sum(await Promise.all(all.map(({ call }) => call('heapBytes')))) / all.length;
  const cpu = () => sum(all.map(({ child }) => cpuMs(child))) / all.length;
  const quiet = () =>
    waitFor('the log to stop growing', async () => {
      const [{ lastIndex }] = await states();
      await sleep(1000);
      return (await states())[0].lastIndex === lastIndex && lastIndex;
    });

  await Promise.all(all.map(({ call }) => call('ready')));
  const [{ term }] = await states();
  const emptyBytes = await heapBytes();
  // This leaves time to create the records, and then to watch the idle instances.
  const dueAt = new Date(Date.now() + 7000 + 3 * count + idleMs);
  const pattern = `${dueAt.getUTCSeconds()} ${dueAt.getUTCMinutes()} * * * *`;
  await Promise.all(all.map(({ call }) => call('register', { count, pattern })));
  const idleIndex = await quiet();
  // The instances that did not create a record may still be reading it.
  await sleep(Math.max(0, dueAt.getTime() - idleMs - 3000 - Date.now()));
  const kbPerJob = ((await heapBytes()) - emptyBytes) / count / 1000;
  const cpuBefore = cpu();
  await sleep(idleMs);
  const idleCpuMs = cpu() - cpuBefore;
  const wasIdle = Date.now() < dueAt.getTime() - 1000;

  await sleep(dueAt.getTime() - Date.now());
  await waitFor('all jobs to start', async () => sum((await states()).map(({ started }) => started)) >= count);
  const entriesPerRun = ((await quiet()) - idleIndex) / count;
  const starts = (await Promise.all(all.map(({ call }) => call('starts')))).flat();
  const last = await states();
  await kill(all.map(({ child }) => child));

  const delays = starts.map(({ delayMs }) => delayMs);
  const warnings = last.flatMap((state) => state.warnings);
  const row = {
    jobs: count,
    'heap per idle job, KB': kbPerJob,
    'idle CPU, %': (100 * idleCpuMs) / idleMs,
    'log entries per run': entriesPerRun,
    'median delay, ms': median(delays),
    'longest delay, ms': Math.max(...delays),
    elections: last[0].term - term,
    warnings: warnings.length,
  };
  const failures = failuresOf({
    'the jobs were due before the idle measurement had ended': !wasIdle,
    'a job started twice': starts.length > new Set(starts.map(({ job }) => job)).size,
    'there was an election': row.elections > 0,
    [`warned: ${warnings[0]}`]: warnings.length > 0,
    'too many log entries per run': entriesPerRun > maxEntriesPerRun,
    'too much memory per job': count >= minJobsForMemory && kbPerJob > maxKbPerJob,
  });
  return { row, failures: failures.map((failure) => `${count} jobs: ${failure}`) };
}
