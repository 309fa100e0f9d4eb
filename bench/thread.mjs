import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { count, someOf } from './harness/flags.mjs';
import { freeAddresses, kill, residentMiB, startWorker, waitFor } from './harness/processes.mjs';
import { median } from './harness/report.mjs';
import { warmUp, warmUpFlags } from './harness/warm-up.mjs';

/** @import { Commands } from './workers/blocking-instance.mjs' */
/** @typedef {import('./harness/flags.mjs').Values<typeof flags>} Values */

const maxPauseMs = 300;
const maxBlockedMs = 2000;
const defaultTtlMs = 10_000;

export const description = `Measures what thread: true protects and what it costs, with three processes that have directories.

  block   the leader computes inside a cron job with the default TTL, while the others write every 10 ms
  shared  the same, and the leader's member has a second process, which writes too
  cost    write latency on a follower
  start   a single instance's time from the import to its first write, and its resident memory

After the cron job, a holder with maxBlockedMs ${maxBlockedMs} blocks until another process should have its lock.

Fails if there is an election, the job does not run exactly once, another process's writes pause for ${maxPauseMs} ms, or
the hung holder keeps its lock.`;

export const flags = {
  scenarios: someOf(['block', 'shared', 'cost', 'start'], 'the scenarios to run'),
  seconds: count(30, 'how long the cron job blocks'),
  rounds: count(5, 'paired rounds for cost and start'),
  writes: count(3000, 'writes per round'),
  ...warmUpFlags,
};

/**
 * @param {Values} values
 * @param {string} directory
 */
export async function run(values, directory) {
  const blocks = [];
  for (const name of values.scenarios.filter((one) => one === 'block' || one === 'shared'))
    blocks.push(await block(name, values, directory));
  const costs = values.scenarios.includes('cost') ? await cost(values, directory) : [];
  if (values.scenarios.includes('start')) costs.push(...(await startup(values)));
  const failures = blocks
    .filter(
      (row) =>
        row.elections > 0 ||
        row.runs !== 1 ||
        row['longest pause, ms'] >= maxPauseMs ||
        row['lock passed on'] === 'no' ||
        row['isHeld afterward'] === 'true',
    )
    .map((row) => `${row.scenario}: a target was missed`);
  return { results: [...blocks, ...costs], tables: [blocks, costs].filter((rows) => rows.length > 0), failures };
}

/** @param {object} options */
async function startInstance(options) {
  /** @type {import('../scripts/child.mjs').Child<Commands>} */
  const worker = await startWorker('blocking-instance', options);
  return { ...worker, options };
}

/**
 * Returns the leader, followed by the followers.
 * @param {object} options
 * @param {string} directory
 */
async function startThree(options, directory) {
  const peers = Object.fromEntries((await freeAddresses(3)).map((address, at) => [at + 1, address]));
  const all = await Promise.all(
    Object.keys(peers).map((id) =>
      startInstance({ ...options, id, peers, directory: mkdtempSync(join(directory, 'node-')) }),
    ),
  );
  await Promise.all(all.map(async ({ call }) => Promise.all([call('watchLeadership'), call('ready')])));
  const leader = await waitFor('a leader', async () => {
    const states = await Promise.all(all.map(({ call }) => call('state')));
    return all[states.findIndex(({ isLeader }) => isLeader)];
  });
  return [leader, ...all.filter((one) => one !== leader)];
}

/**
 * @param {string} scenario
 * @param {Values} values
 * @param {string} directory
 */
async function block(scenario, { seconds }, directory) {
  const shared = scenario === 'shared';
  const [leader, ...others] = await startThree({ thread: true, shared }, directory);
  if (shared) others.push(await startInstance(leader.options));
  await Promise.all(others.map(({ call }) => call('ready')));
  const at = new Date(Date.now() + 4000);
  const job = { pattern: `${at.getUTCSeconds()} ${at.getUTCMinutes()} * * * *`, blockMs: 1000 * seconds };
  await leader.call('cron', job);
  // The leader has the job's lock by then, and the others stand by to take the run over.
  await sleep(1500);
  await Promise.all(others.flatMap(({ call }) => [call('cron', { ...job, blockMs: 0 }), call('keepWriting')]));
  await sleep(job.blockMs + defaultTtlMs / 2);
  const states = await Promise.all([leader, ...others].map(({ call }) => call('state')));
  await kill([leader, ...others].map(({ child }) => child));

  const [hung, next, third] = await startThree({ thread: true, shared, maxBlockedMs }, directory);
  const blockMs = maxBlockedMs + defaultTtlMs + 2000;
  const [{ isHeld, endedAt }, lockedAt] = await Promise.all([
    hung.call('blockWithLock', blockMs),
    next.call('takeOver'),
  ]);
  await kill([hung.child, next.child, third.child]);
  return {
    scenario,
    elections: Math.max(...states.map(({ roleChanges }) => roleChanges)),
    runs: states.reduce((total, { runs }) => total + runs, 0),
    'longest pause, ms': Math.round(Math.max(...states.map(({ longestPauseMs }) => longestPauseMs))),
    'lock passed on': lockedAt < endedAt ? 'yes' : 'no',
    'isHeld afterward': String(isHeld),
  };
}

/**
 * @param {Values} values
 * @param {string} directory
 */
async function cost({ rounds, writes, ...values }, directory) {
  const clusters = [await startThree({}, directory), await startThree({ thread: true }, directory)];
  for (const [, follower] of clusters) await warmUp(values, (load) => follower.call('write', load));
  /** @type {number[][]} */
  const writeMs = [[], []];
  for (let round = 0; round < rounds; round++) {
    for (const [at, [, follower]] of clusters.entries()) writeMs[at].push(await follower.call('medianWriteMs', writes));
  }
  await kill(clusters.flat().map(({ child }) => child));
  return [rowOf('median write on a follower, ms', writeMs)];
}

/** @param {Values} values */
async function startup({ rounds }) {
  /** @type {Record<string, number[][]>} */
  const { startMs, idleMiB } = { startMs: [[], []], idleMiB: [[], []] };
  for (let round = 0; round < rounds; round++) {
    for (const [at, thread] of [false, true].entries()) {
      const { child, call } = await startInstance({ ephemeral: true, thread });
      await call('ready');
      startMs[at].push((await call('state')).startMs);
      idleMiB[at].push(residentMiB(child));
      await kill([child]);
    }
  }
  return [rowOf('import to first write, ms', startMs), rowOf('resident memory after the start, MiB', idleMiB)];
}

/**
 * @param {string} measure
 * @param {number[][]} samples Without a thread, then with one.
 */
function rowOf(measure, samples) {
  const [without, threaded] = samples.map(median);
  return { measure, without, 'with thread': threaded, ratio: threaded / without };
}
