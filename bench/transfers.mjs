import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { againstWithoutControlFlag, checkoutsOf, pairedRatios, rotated } from './harness/compare.mjs';
import { count, counts, positive, toggle } from './harness/flags.mjs';
import { requirePostgres, startPostgres } from './harness/postgres.mjs';
import { freeAddresses, kill, root, startWorker } from './harness/processes.mjs';
import { failuresOf, median, medianAndRange } from './harness/report.mjs';
import { warmUp, warmUpFlags } from './harness/warm-up.mjs';

/** @typedef {import('./harness/flags.mjs').Values<typeof flags>} Values */
/** @typedef {import('./workers/transfers-load.mjs').Commands} Commands */

export const description = `Measures durable transfers between random accounts, from one client process. Each build runs defineTables on three
processes with file storage and default options, and is called through connect(). The system "rows" is this build with
replicate: 'rows', and the other builds log commands. PostgreSQL is a primary that waits for one
of two standbys. It gets one call of a stored function per transfer, on up to 50 connections.

The systems take turns in each round. Fails if a transfer fails, or if the total balance changes.`;

export const flags = {
  against: againstWithoutControlFlag,
  postgres: toggle("compare with the PostgreSQL of Debian's packages"),
  accounts: count(100_000, 'the number of accounts'),
  work: positive(0, 'extra CPU time of each transfer in defineTables, in milliseconds'),
  callers: counts([1, 50, 1000], 'concurrent callers'),
  seconds: positive(1.5, 'duration of a measurement'),
  rounds: count(5, 'measurements of each system and number of callers'),
  ...warmUpFlags,
};

/** @type {(values: Values, directory: string) => Promise<import('./harness/report.mjs').Report>} */
export async function run(values, directory) {
  if (values.postgres) requirePostgres();
  const { work } = values;
  /** @type {Awaited<ReturnType<typeof startLoad>>[]} */
  const systems = [];
  for (const [name, checkout] of checkoutsOf(values.against, directory, { control: false }))
    systems.push(await startLoad(name, await startCluster(checkout, directory, { work }), values));
  systems.push(await startLoad('rows', await startCluster(root, directory, { work, replicate: 'rows' }), values));
  if (values.postgres) systems.push(await startLoad('PostgreSQL', await startPostgres(directory), values));
  console.error('warming up');
  await Promise.all(systems.map(({ call }) => warmUp(values, (load) => call('run', load))));

  /** @type {({ system: string, callers: number, cpuMicros: number | undefined } & import('./harness/cluster.mjs').LoadResult)[]} */
  const results = [];
  const { seconds } = values;
  for (const callers of values.callers) {
    for (let round = 0; round < values.rounds; round++) {
      for (const { name, call, cpuMicros } of rotated(systems, round)) {
        const [usedBefore, transfersBefore] = [await cpuMicros?.(), await call('transfers')];
        const result = await call('run', { callers, seconds, warmUp: seconds / 5 });
        const transfers = (await call('transfers')) - transfersBefore;
        const used = cpuMicros && usedBefore && ((await cpuMicros()) - usedBefore) / transfers;
        results.push({ system: name, callers, cpuMicros: used, ...result });
      }
    }
  }
  const failures = [];
  for (const { name, call, stop } of systems) {
    failures.push(...failuresOf({ [`the total balance of ${name} has changed`]: !(await call('isBalanced')) }));
    await stop();
  }

  const table = values.callers.flatMap((callers) => {
    /** @type {(name: string, figure: 'perSecond' | 'p50Ms' | 'p99Ms' | 'cpuMicros') => number[]} */
    const samples = (name, figure) =>
      results.filter((each) => each.system === name && each.callers === callers).flatMap((each) => each[figure] ?? []);
    return systems.map(({ name }) => ({
      callers,
      system: name,
      'transfers/s': medianAndRange(samples(name, 'perSecond')),
      'this / system': medianAndRange(pairedRatios(samples('this', 'perSecond'), samples(name, 'perSecond'))),
      'p50, ms': median(samples(name, 'p50Ms')),
      'p99, ms': median(samples(name, 'p99Ms')),
      'CPU of all members, µs': name === 'PostgreSQL' ? undefined : median(samples(name, 'cpuMicros')),
    }));
  });
  return { results, tables: [table], failures };
}

/**
 * @param {string} checkout
 * @param {string} parent
 * @param {import('./workers/bank.mjs').BankOptions} bank
 * @returns {Promise<{ target: object, cpuMicros?: () => Promise<number>, stop(): Promise<void> }>}
 */
async function startCluster(checkout, parent, bank) {
  const peers = Object.fromEntries((await freeAddresses(3)).map((address, at) => [at + 1, address]));
  /** @type {import('../scripts/child.mjs').Child<import('./workers/transfers-member.mjs').Commands>[]} */
  const members = await Promise.all(
    Object.keys(peers).map((id) =>
      startWorker('transfers-member', { checkout, id, peers, bank, directory: mkdtempSync(join(parent, 'node-')) }),
    ),
  );
  const cpuMicros = async () =>
    (await Promise.all(members.map(({ call }) => call('cpuMicros')))).reduce((a, b) => a + b);
  return { target: { checkout, peers }, cpuMicros, stop: () => kill(members.map(({ child }) => child)) };
}

/**
 * Each system has its own client process, so that they do not share optimized code.
 * @param {string} name
 * @param {Awaited<ReturnType<typeof startCluster>>} servers
 * @param {Values} values
 */
async function startLoad(name, { target, cpuMicros, stop }, { accounts }) {
  /** @type {import('../scripts/child.mjs').Child<Commands>} */
  const { call, child } = await startWorker('transfers-load', { ...target, accounts });
  return { name, call, cpuMicros, stop: () => kill([child]).then(stop) };
}
