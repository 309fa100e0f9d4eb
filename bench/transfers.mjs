import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { readArchive, startArchiver } from './harness/archive.mjs';
import { againstWithoutControlFlag, checkoutsOf, pairedRatios, rotated } from './harness/compare.mjs';
import { count, counts, positive, someOf, toggle, UsageError } from './harness/flags.mjs';
import { requirePostgres, startPostgres } from './harness/postgres.mjs';
import { freeAddresses, kill, root, startWorker } from './harness/processes.mjs';
import { failuresOf, median, medianAndRange } from './harness/report.mjs';
import { warmUp, warmUpFlags } from './harness/warm-up.mjs';

/** @typedef {import('./harness/flags.mjs').Values<typeof flags>} Values */
/** @typedef {import('./workers/transfers-load.mjs').Commands} Commands */
/** @typedef {{ target: object, cpuMicros?: () => Promise<number>, term?: () => Promise<number>, stop(): Promise<void> }} Servers */

export const description = `Measures durable transfers between random accounts, from one client process. Each build runs defineTables on three
processes with file storage and default options, and is called through connect(). A system with "rows" in its name logs
rows, and the others log commands. PostgreSQL is a primary that waits for one
of two standbys. It gets one call of a stored function per transfer, on up to 50 connections.

The ratio compares each system with this build: another build in the same mode, and anything else with the first system.

With --archive, a second cluster of this build logs rows, and an archiver on this machine copies them. The second table compares
that cluster with "rows". The archive's bytes include its backups. With --schema, a cluster of this build checks each row with zod.

The systems take turns in each round. Fails if a transfer fails, if the total balance changes, or if the archive lacks a transfer.`;

export const flags = {
  against: againstWithoutControlFlag,
  postgres: toggle("compare with the PostgreSQL of Debian's packages"),
  archive: toggle('compare with a cluster that has an archiver'),
  schema: toggle('compare with a cluster whose table has a zod schema'),
  replicate: someOf(['commands', 'rows'], 'modes of the tables'),
  accounts: count(100_000, 'the number of accounts'),
  work: positive(0, 'extra CPU time of each transfer in defineTables, in milliseconds'),
  callers: counts([1, 50, 1000], 'concurrent callers'),
  seconds: positive(1.5, 'duration of a measurement'),
  rounds: count(5, 'measurements of each system and number of callers'),
  ...warmUpFlags,
};

const archived = 'archived, rows';

/** @type {(values: Values, directory: string) => Promise<import('./harness/report.mjs').Report>} */
export async function run(values, directory) {
  if (values.postgres) requirePostgres();
  if ((values.archive || values.schema) && !values.replicate.includes('rows'))
    throw new UsageError('--archive and --schema need --replicate rows');
  const { work } = values;
  /** @type {(Awaited<ReturnType<typeof startLoad>> & { archiver?: Awaited<ReturnType<typeof startArchiver>> })[]} */
  const systems = [];
  for (const [name, checkout] of checkoutsOf(values.against, directory, { control: false })) {
    if (values.replicate.includes('commands'))
      systems.push(
        await startLoad(name, await startCluster(checkout, directory, { work, replicate: 'commands' }), values),
      );
    if (!values.replicate.includes('rows')) continue;
    const cluster = await startCluster(checkout, directory, { work, replicate: 'rows' });
    systems.push(await startLoad(name === 'this' ? 'rows' : `${name}, rows`, cluster, values));
  }
  if (values.schema) {
    const cluster = await startCluster(root, directory, { work, replicate: 'rows', hasSchema: true });
    systems.push(await startLoad('zod, rows', cluster, values));
  }
  if (values.archive) {
    const cluster = await startCluster(root, directory, { work, replicate: 'rows' });
    const load = await startLoad(archived, cluster, values);
    systems.push({ ...load, archiver: await startArchiver(cluster.peers, join(directory, 'archive')) });
  }
  if (values.postgres) systems.push(await startLoad('PostgreSQL', await startPostgres(directory), values));
  console.error('warming up');
  await Promise.all(systems.map(({ call }) => warmUp(values, (load) => call('run', load))));

  /** @type {({ system: string, callers: number, cpuMicros: number | undefined, elections: number | undefined, archiverMicros?: number, archiveBytes?: number } & import('./harness/cluster.mjs').LoadResult)[]} */
  const results = [];
  const { seconds } = values;
  for (const callers of values.callers) {
    for (let round = 0; round < values.rounds; round++) {
      for (const { name, call, cpuMicros, term, archiver } of rotated(systems, round)) {
        const before = await archiver?.catchUp();
        const termBefore = await term?.();
        const [usedBefore, transfersBefore] = [await cpuMicros?.(), await call('transfers')];
        const result = await call('run', { callers, seconds, warmUp: seconds / 5 });
        // The servers' CPU time must include sending the rest of the log.
        const after = await archiver?.catchUp();
        const transfers = (await call('transfers')) - transfersBefore;
        const used = cpuMicros && usedBefore && ((await cpuMicros()) - usedBefore) / transfers;
        const elections = term && termBefore && (await term()) - termBefore;
        const archiving = before &&
          after && {
            archiverMicros: (1000 * (after.cpuMs - before.cpuMs)) / transfers,
            archiveBytes: (after.bytes - before.bytes) / transfers,
          };
        results.push({ system: name, callers, cpuMicros: used, elections, ...archiving, ...result });
      }
    }
  }
  const failures = [];
  /** @type {import('./harness/report.mjs').Row | undefined} */
  let totals;
  for (const { name, call, stop, archiver } of systems) {
    failures.push(...failuresOf({ [`the total balance of ${name} has changed`]: !(await call('isBalanced')) }));
    if (archiver) {
      totals = await checkArchive(archiver, await call('transfers'));
      failures.push(...failuresOf({ 'the archive is incomplete': totals['lost calls'] !== 0 || totals.gaps !== 0 }));
    }
    await stop();
  }

  /** @type {(callers: number) => (name: string, figure: Exclude<keyof (typeof results)[number], 'system'>) => number[]} */
  const samplesOf = (callers) => (name, figure) =>
    results.filter((each) => each.system === name && each.callers === callers).flatMap((each) => each[figure] ?? []);
  const table = values.callers.flatMap((callers) => {
    const samples = samplesOf(callers);
    /** @param {string} name */
    const baseOf = (name) => (name.endsWith(', rows') ? 'rows' : systems[0].name);
    return systems.map(({ name }) => ({
      callers,
      system: name,
      'transfers/s': medianAndRange(samples(name, 'perSecond')),
      'this / system': medianAndRange(pairedRatios(samples(baseOf(name), 'perSecond'), samples(name, 'perSecond'))),
      'p50, ms': median(samples(name, 'p50Ms')),
      'p99, ms': median(samples(name, 'p99Ms')),
      'CPU of all members, µs': name === 'PostgreSQL' ? undefined : median(samples(name, 'cpuMicros')),
      elections: name === 'PostgreSQL' ? undefined : samples(name, 'elections').reduce((a, b) => a + b),
    }));
  });
  if (totals === undefined) return { results, tables: [table], failures };
  const costs = values.callers.map((callers) => {
    const samples = samplesOf(callers);
    const ratios = pairedRatios(samples(archived, 'cpuMicros'), samples('rows', 'cpuMicros'));
    return {
      callers,
      'CPU of the members, archived / rows': medianAndRange(ratios),
      'CPU of the archiver, µs': median(samples(archived, 'archiverMicros')),
      'archive, bytes per transfer': median(samples(archived, 'archiveBytes')),
    };
  });
  return { results: [...results, totals], tables: [table, costs, [totals]], failures };
}

/**
 * Stops the archiver, and counts the transfers in its feed.
 * @param {Awaited<ReturnType<typeof startArchiver>>} archiver
 * @param {number} acknowledged
 */
async function checkArchive(archiver, acknowledged) {
  const { peakMiB } = await archiver.catchUp();
  await archiver.stop();
  const { calls, causes } = await readArchive(archiver.directory, 'feed');
  return {
    'acknowledged transfers': acknowledged,
    'lost calls': acknowledged - (calls.transfer ?? 0),
    gaps: causes.gap?.count ?? 0,
    'peak RSS of the archiver, MiB': peakMiB,
  };
}

/**
 * @param {string} checkout
 * @param {string} parent
 * @param {import('./workers/bank.mjs').BankOptions} bank
 * @returns {Promise<Servers & { peers: Record<string, string> }>}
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
  const term = async () => Math.max(...(await Promise.all(members.map(({ call }) => call('term')))));
  return { target: { checkout, peers }, peers, cpuMicros, term, stop: () => kill(members.map(({ child }) => child)) };
}

/**
 * Each system has its own client process, so that they do not share optimized code.
 * @param {string} name
 * @param {Servers} servers
 * @param {Values} values
 */
async function startLoad(name, { target, cpuMicros, term, stop }, { accounts }) {
  /** @type {import('../scripts/child.mjs').Child<Commands>} */
  const { call, child } = await startWorker('transfers-load', { ...target, accounts });
  return { name, call, cpuMicros, term, stop: () => kill([child]).then(stop) };
}
