import { randomBytes, randomInt } from 'node:crypto';
import { createWriteStream, existsSync, readdirSync, statfsSync, statSync } from 'node:fs';
import { cp, mkdir, open, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { checkoutsOf, pairedRatios, rotated } from './harness/compare.mjs';
import { count, counts, text, UsageError } from './harness/flags.mjs';
import { cpuMs, freeAddresses, importFrom, kill, peakMiB, root, startWorker, waitFor } from './harness/processes.mjs';
import { failuresOf, median, sum } from './harness/report.mjs';

/** @import { Commands, MemberOptions } from './workers/sqlite-member.mjs' */
/** @typedef {import('../scripts/child.mjs').Child<Commands>} Member */
/** @typedef {import('./harness/flags.mjs').Values<typeof flags>} Values */
/** @typedef {Awaited<ReturnType<typeof measureSize>>[number]} Measurement */

export const description = `Runs the database of examples/sqlite in three processes with default options. Measures log compaction, a backup
and a new member while a client updates random rows of 16 kB, and then restores the backup to a new cluster. Peaks are those
of the worst member, and diskRatio is its directory's size divided by the database's. Fails after an election, a failed write,
or a diskRatio of 1.3 while compacting 1,000 MB or more. Needs Linux and Node.js 22.18 or newer.
cpuSeconds is the total of the members and the client, and fullGCs counts only the members. With --against, the builds
alternate, each with its own example and client, and a ratio is the median of the rounds' ratios.`;

export const flags = {
  megabytes: counts([100, 1000], 'database sizes'),
  rate: count(100, 'target writes per second during the backup and while the member joins'),
  compactions: count(3, 'compactions to wait for on each member'),
  against: text('COMMIT|DIRECTORY', 'compare the backup, new member and restore with a commit or a built checkout'),
  rounds: count(3, 'rounds with --against'),
};

const rowBytes = 16_000;
const writers = 16;
/** Writes per second that reach the default snapshot threshold every few seconds. */
const compactionRate = 1000;
const founders = ['1', '2', '3'];

/**
 * @param {Values} values
 * @param {string} directory
 */
export async function run(values, directory) {
  if (!Reflect.get(process.features, 'typescript')) throw new UsageError('sqlite needs Node.js 22.18 or newer');
  // Four databases, their snapshots, the backup, and the logs.
  const neededMB = 10 * Math.max(...values.megabytes) + 2000;
  const { bavail, bsize } = statfsSync(directory);
  if (bavail * bsize < neededMB * 1e6) throw new UsageError(`sqlite needs ${neededMB} MB in ${directory}; set TMPDIR`);

  if (values.against?.includes(',')) throw new UsageError('--against takes one commit or directory in this benchmark');
  const [, , earlier] = checkoutsOf(values.against, directory).values();
  /** @type {[Measurement[], Measurement[]]} */
  const [results, earlierResults] = [[], []];
  const builds = [{ checkout: root, rows: results }, ...(earlier ? [{ checkout: earlier, rows: earlierResults }] : [])];
  for (const megabytes of values.megabytes) {
    for (let round = 0; round < (earlier ? values.rounds : 1); round++) {
      for (const { checkout, rows } of rotated(builds, round)) {
        rows.push(...(await measureSize(checkout, megabytes, values, join(directory, 'run'))));
        await rm(join(directory, 'run'), { recursive: true });
      }
    }
  }
  const failures = failuresOf({
    'a leader was replaced': results.some(({ elections }) => elections > 0),
    'a write failed': results.some((row) => 'failedWrites' in row && row.failedWrites !== 0),
    'compaction used 1.3 times the size of the database': results.some(
      ({ phase, megabytes, diskRatio }) => phase === 'compaction' && megabytes >= 1000 && diskRatio >= 1.3,
    ),
  });
  return {
    results: earlier ? values.megabytes.flatMap((size) => compare(size, results, earlierResults)) : results,
    failures,
  };
}

/**
 * @param {number} megabytes
 * @param {Measurement[][]} builds This build and the earlier one.
 */
function compare(megabytes, ...builds) {
  return /** @type {const} */ (['seconds', 'cpuSeconds', 'fullGCs', 'pauseMs', 'memoryMiB']).flatMap((figure) =>
    ['backup', 'new member', 'restore'].map((phase) => {
      const [own, other] = builds.map((rows) =>
        rows.filter((row) => row.megabytes === megabytes && row.phase === phase).map((row) => row[figure]),
      );
      return {
        megabytes,
        figure,
        phase,
        this: median(own),
        against: median(other),
        ratio: median(pairedRatios(own, other)),
      };
    }),
  );
}

/**
 * @param {string} checkout
 * @param {number} megabytes
 * @param {Values} values
 * @param {string} directory
 */
async function measureSize(checkout, megabytes, { rate, compactions, against }, directory) {
  const rows = Math.ceil((megabytes * 1e6) / rowBytes);
  const directories = [...founders, '4'].map((id) => join(directory, id));
  const databaseBytes = await createDatabases(directories.slice(0, 3), rows);
  const backupPath = join(directory, 'backup');
  const addresses = await freeAddresses(4);
  const peers = Object.fromEntries(founders.map((id, at) => [id, addresses[at]]));
  /** @type {Member[]} */
  const members = [];
  const usage = () => Promise.all(members.map(({ call }) => call('usage')));
  const caughtUp = () => Promise.all(members.map(({ call }) => call('barrier')));
  const totalCpuMs = () =>
    sum(members.map(({ child }) => cpuMs(child))) + sum(Object.values(process.cpuUsage())) / 1000;
  const stopAll = () => kill(members.splice(0).map(({ child }) => child));

  /** @type {(id: string, backup?: string) => Promise<void>} */
  const start = async (id, backup) => {
    const [listen, bootstrap] = [addresses[Number(id) - 1], id in peers ? peers : undefined];
    members.push(await startMember({ checkout, id, listen, bootstrap, backup, directory: join(directory, id) }));
  };

  /**
   * @param {string} phase
   * @param {() => Promise<unknown>} work
   */
  async function measure(phase, work) {
    console.error(`${megabytes} MB: ${phase}`);
    await Promise.all(members.map(({ call }) => call('reset')));
    let diskBytes = 0;
    const sample = () => (diskBytes = Math.max(diskBytes, ...directories.map(bytesIn)));
    const sampler = setInterval(sample, 50);
    const cpuMsBefore = totalCpuMs();
    const startedAt = performance.now();
    await work().finally(() => clearInterval(sampler));
    const seconds = (performance.now() - startedAt) / 1000;
    const used = await usage();
    return {
      megabytes,
      phase,
      seconds,
      cpuSeconds: (totalCpuMs() - cpuMsBefore) / 1000,
      fullGCs: sum(used.map(({ fullGCs }) => fullGCs)),
      compactionMs: phase === 'compaction' ? median(used.flatMap(({ compactionsMs }) => compactionsMs)) : undefined,
      diskRatio: sample() / databaseBytes,
      memoryMiB: Math.max(...members.map(({ child }) => peakMiB(child))),
      pauseMs: Math.max(...used.map(({ pauseMs }) => pauseMs)),
      // A restored cluster has to elect its first leader.
      elections: Math.max(0, sum(used.map(({ elections }) => elections)) - (phase === 'restore' ? 1 : 0)),
    };
  }

  await Promise.all(founders.map((id) => start(id)));
  await caughtUp();
  const { Codecs } = await import('../examples/sqlite/protocol.ts');
  /** @type {typeof import('@raft/service')} */
  const { connect } = await importFrom('@raft/service', checkout);
  /** @type {typeof import('@raft/transport-tcp')} */
  const { tcpConnector } = await importFrom('@raft/transport-tcp', checkout);
  const client = connect({ peers, connector: tcpConnector(), stateMachine: new Codecs() });
  const write = async () => {
    const values = [randomBytes(rowBytes / 2).toString('hex'), 1 + randomInt(rows)];
    const outcome = await client.propose({ sql: 'UPDATE items SET body = ? WHERE id = ?', values });
    if ('error' in outcome) throw new Error(outcome.error);
  };
  // A comparison only needs a compacted log, so that the new member gets a snapshot.
  const wanted = against === undefined ? compactions : 1;
  const hasCompacted = async () => (await usage()).every(({ compactionsMs }) => compactionsMs.length >= wanted);
  const phases = {
    compaction: () => waitFor('compactions', hasCompacted, 180_000),
    backup: () => pipeline(client.backup(), createWriteStream(backupPath)),
    'new member': async () => {
      await start('4');
      await members[0].call('add', { 4: addresses[3] });
      await caughtUp();
    },
  };
  const results = [];
  for (const [phase, work] of Object.entries(phases)) {
    const stopWrites = startWrites(write, phase === 'compaction' ? compactionRate : rate);
    results.push({ ...(await measure(phase, work)), ...(await stopWrites()) });
  }
  client.close();
  await stopAll();

  for (const path of directories) await rm(path, { recursive: true });
  const restored = await measure('restore', () =>
    Promise.all(founders.map((id) => start(id, backupPath))).then(caughtUp),
  );
  const check = async () => {
    if (!(await members[0].call('isEqual'))) throw new Error('the check of the restored members failed');
  };
  const checked = against === undefined ? [await measure('check', check)] : [];
  await stopAll();
  return [...results, restored, ...checked];
}

/**
 * Generates one database, copies it to the other directories, and returns its size in bytes.
 * @param {string[]} directories
 * @param {number} rows
 */
async function createDatabases(directories, rows) {
  const { DatabaseSync } = await import('node:sqlite');
  const [first, ...copies] = directories.map((directory) => join(directory, 'database.sqlite'));
  await mkdir(directories[0], { recursive: true });
  const database = new DatabaseSync(first);
  database.exec(`CREATE TABLE items (id INTEGER PRIMARY KEY, body TEXT);
    WITH ids (id) AS (SELECT 1 UNION ALL SELECT id + 1 FROM ids LIMIT ${rows})
    INSERT INTO items SELECT id, hex(randomblob(${rowBytes / 2})) FROM ids`);
  database.close();
  for (const copy of copies) {
    await cp(first, copy);
    // Otherwise the first fsync of the measurement would write the whole copy.
    const handle = await open(copy, 'r+');
    try {
      await handle.sync();
    } finally {
      await handle.close();
    }
  }
  return statSync(first).size;
}

/**
 * Returns a function that stops the writes and reports on them.
 * @param {() => Promise<void>} write
 * @param {number} rate
 */
function startWrites(write, rate) {
  const stopped = new AbortController();
  const startedAt = performance.now();
  let [writes, failedWrites, slowestWriteMs] = [0, 0, 0];
  const loops = Array.from({ length: writers }, async () => {
    while (!stopped.signal.aborted) {
      const pause = sleep((1000 * writers) / rate);
      const sentAt = performance.now();
      try {
        await write();
        writes++;
      } catch (error) {
        if (failedWrites++ === 0) console.error(error);
      }
      slowestWriteMs = Math.max(slowestWriteMs, performance.now() - sentAt);
      await pause;
    }
  });
  return async () => {
    stopped.abort();
    await Promise.all(loops);
    return { writesPerSecond: (1000 * writes) / (performance.now() - startedAt), slowestWriteMs, failedWrites };
  };
}

/** @param {string} directory */
function bytesIn(directory) {
  const names = existsSync(directory) ? readdirSync(directory, { recursive: true, encoding: 'utf8' }) : [];
  return 512 * sum(names.map((name) => statSync(join(directory, name), { throwIfNoEntry: false })?.blocks ?? 0));
}

/** @type {(options: MemberOptions) => ReturnType<typeof startWorker<Commands>>} */
const startMember = (options) => startWorker('sqlite-member', options);
