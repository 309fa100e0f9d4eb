import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { count, someOf } from './harness/flags.mjs';
import { startWorker } from './harness/instances.mjs';
import { freeAddresses, kill, residentMiB, waitFor } from './harness/processes.mjs';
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
  cost    write latency on a follower, resident memory, and the time to a single instance's first write

After the cron job, a holder with maxBlockedMs ${maxBlockedMs} blocks until another process should have its lock.

Fails if there is an election, the job does not run exactly once, another process's writes pause for ${maxPauseMs} ms, or
the hung holder keeps its lock.`;

export const flags = {
  scenarios: someOf(['block', 'shared', 'cost'], 'the scenarios to run'),
  seconds: count(30, 'how long the cron job blocks'),
  rounds: count(5, 'paired rounds for the cost'),
  writes: count(3000, 'writes per round'),
  ...warmUpFlags,
};

/**
 * @param {Values} values
 * @param {string} directory
 */
export async function run(values, directory) {
  const blocks = [];
  for (const name of values.scenarios.filter((one) => one !== 'cost'))
    blocks.push(await block(name, values, directory));
  const costs = values.scenarios.includes('cost') ? await cost(values, directory) : [];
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

/** @type {(options: object) => ReturnType<typeof startWorker<Commands>>} */
const startInstance = (options) => startWorker('blocking-instance', options);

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
  /** @type {{ coldMs: number[], writeMs: number[], startMs: number[], idleMiB: number[] }[]} */
  const samples = clusters.map(() => ({ coldMs: [], writeMs: [], startMs: [], idleMiB: [] }));
  for (const [at, [, follower]] of clusters.entries()) {
    samples[at].coldMs.push(await follower.call('medianWriteMs', Math.min(500, writes)));
    await warmUp(values, (load) => follower.call('write', load));
  }
  for (let round = 0; round < rounds; round++) {
    for (const [at, [, follower]] of clusters.entries()) {
      samples[at].writeMs.push(await follower.call('medianWriteMs', writes));
      const single = await startInstance({ ephemeral: true, thread: at === 1 });
      await single.call('ready');
      samples[at].startMs.push((await single.call('state')).startMs);
      samples[at].idleMiB.push(residentMiB(single.child));
      await kill([single.child]);
    }
  }
  await kill(clusters.flat().map(({ child }) => child));
  const names = /** @type {const} */ ([
    ['writeMs', 'median write on a follower, ms'],
    ['startMs', 'import to first write, ms'],
    ['idleMiB', 'resident memory after the start, MiB'],
    ['coldMs', 'cold: median write on a follower, ms'],
  ]);
  return names.map(([key, measure]) => {
    const [without, threaded] = samples.map((sample) => median(sample[key]));
    return { measure, without, 'with thread': threaded, ratio: threaded / without };
  });
}
