import { createWriteStream, rmSync } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { counts } from './harness/flags.mjs';
import { clientProgram, freeAddresses, kill, runNode, startWorker, waitFor } from './harness/processes.mjs';
import { failuresOf, sum } from './harness/report.mjs';

/** @typedef {import('./workers/import-member.mjs').Commands} Commands */

export const description = `Imports rows of about 80 bytes with raft-client call --lines, into a table with a unique index.
Each size gets three new servers with file storage and the default timeouts. The benchmark fails if an import
causes an election, or takes more than 1.5 times the CPU time per row of the first size.`;

export const flags = { rows: counts([100_000, 1_000_000], 'rows of each import') };

/** Makes a process print its CPU time as its last line. */
const printCpu = `data:text/javascript,process.on('exit', () => console.log(JSON.stringify(process.cpuUsage())))`;

/**
 * @param {import('./harness/flags.mjs').Values<typeof flags>} values
 * @param {string} directory
 */
export async function run({ rows }, directory) {
  const results = [];
  for (const count of rows) results.push(await measure(count, directory));
  const [first] = results;
  const failures = failuresOf({
    'rows are missing': results.some((each) => each.stored !== each.rows),
    'an import caused an election': results.some((each) => each.elections > 0),
    'the CPU time per row grew': results.some((each) => each['CPU per row, µs'] > 1.5 * first['CPU per row, µs']),
  });
  return { results, failures };
}

/** @param {number} rows */
function* linesOf(rows) {
  for (let n = 0; n < rows; n++) {
    // Neither the keys nor the emails arrive in order.
    const [key, name] = [0x9e3779b1, 0x85ebca6b].map((odd) => (Math.imul(n, odd) >>> 0).toString(36));
    yield `${JSON.stringify({ key, row: { email: `${name}@example.com`, name: `User ${n}`, cents: n } })}\n`;
  }
}

/**
 * @param {number} rows
 * @param {string} directory
 */
async function measure(rows, directory) {
  const [file, data] = [join(directory, 'users.jsonl'), join(directory, 'data')];
  await pipeline(linesOf(rows), createWriteStream(file));
  const addresses = await freeAddresses(3);
  const peers = Object.fromEntries(addresses.map((address, at) => [at + 1, address]));
  /** @type {(id: string) => ReturnType<typeof startWorker<Commands>>} */
  const start = (id) => startWorker('import-member', { id, peers, directory: join(data, id) });
  const members = await Promise.all(Object.keys(peers).map(start));
  const report = () => Promise.all(members.map((member) => member.call('report')));
  await waitFor('a leader', async () => (await report()).every(({ hasLeader }) => hasLeader));

  const [before, startedAt] = [await report(), performance.now()];
  const call = ['call', 'insert', '--lines', '--file', file, '--peers', addresses.join(), '--transport', 'tcp'];
  const output = await runNode(['--import', printCpu, clientProgram, ...call]);
  const seconds = (performance.now() - startedAt) / 1000;
  // This read also waits until each member has applied the import.
  const stored = Math.min(...(await Promise.all(members.map((member) => member.call('count')))));
  const after = await report();
  await kill(members.map(({ child }) => child));
  rmSync(data, { recursive: true });

  /** @type {NodeJS.CpuUsage} */
  const { user, system } = JSON.parse(output.trim().split('\n').at(-1) ?? '');
  const serverMicros = sum(after.map(({ cpuMicros }, at) => cpuMicros - before[at].cpuMicros));
  return {
    rows,
    stored,
    'time, s': seconds,
    'server CPU, s': serverMicros / 1e6,
    'client CPU, s': (user + system) / 1e6,
    'CPU per row, µs': (serverMicros + user + system) / rows,
    elections: Math.max(...after.map(({ term }, at) => term - before[at].term)),
  };
}
