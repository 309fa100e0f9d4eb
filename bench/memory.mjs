import { randomBytes } from 'node:crypto';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { startChild } from '../scripts/child.mjs';
import { buildFlag, count, counts, oneOf, positive } from './harness/flags.mjs';
import { freeAddresses, importFrom, kill, peakMiB, root, track, workerProgram } from './harness/processes.mjs';
import { failuresOf } from './harness/report.mjs';

export const description = `Measures the peak resident memory and the longest event-loop pause of one server with file storage.

  keys    Writes keys of 116 bytes, including the value, in random order, and then overwrites some during a snapshot.
          Fails above 1.7 times the data plus 150 MiB, or after a pause of more than 50 ms.
  large   Does the same with 1 MiB values and no memory flags. Fails if the data does not fit.
  churn   Fills the store to --max-memory, deletes half of the keys, and repeats with other value sizes. Fails above
          1.5 times the limit plus 200 MiB.

Requires Linux. The default sizes need 12 GB of memory and 20 GB of disk space.`;

export const flags = {
  only: oneOf(['all', 'keys', 'large', 'churn'], 'workload'),
  keys: counts([1_000_000, 10_000_000], 'numbers of small keys'),
  gigabytes: positive(5, 'size of the store with large values'),
  'max-memory': count(1024, 'memory limit during churn, in MiB'),
  rounds: count(6, 'times that churn fills the store'),
  build: buildFlag,
};

const KiB = 1024;
const MiB = 1024 * KiB;
const keyBytes = 16;
const maxPauseMs = 50;
/** The smallest and largest value of each round. Each round's values fit poorly in the gaps that the previous left. */
const churnSizes = [
  [100, 16 * KiB],
  [16 * KiB, 128 * KiB],
  [128 * KiB, MiB],
  [100, MiB],
];
const noise = randomBytes(MiB);

/** @typedef {import('@raft/kv').KvClient} Client */
/** @typedef {{ name: string, serverFlags?: (string | number)[], load: (client: Client) => Promise<number> }} Workload */

/**
 * @param {import('./harness/flags.mjs').Values<typeof flags>} values
 * @param {string} directory
 */
export async function run({ only, keys, gigabytes, 'max-memory': limitMiB, rounds, build = root }, directory) {
  /** @param {string} name */
  const isSelected = (name) => only === 'all' || only === name;
  const results = [];
  const failures = [];
  for (const total of isSelected('keys') ? keys : []) {
    const name = `${total.toLocaleString('en')} keys`;
    const row = await measure({ name, load: (client) => fill(client, total, 100) }, build, directory);
    results.push({ ...row, boundMiB: 1.7 * row.dataMiB + 150 });
    failures.push(...failuresOf({ [`${name}: a pause exceeded ${maxPauseMs} ms`]: row.longestPauseMs > maxPauseMs }));
  }
  if (isSelected('large')) {
    /** @type {Workload['load']} */
    const load = (client) => fill(client, Math.ceil((gigabytes * 1e9) / MiB), MiB);
    results.push({ ...(await measure({ name: `${gigabytes} GB`, load }, build, directory)), boundMiB: undefined });
  }
  if (isSelected('churn')) {
    /** @type {Workload} */
    const workload = {
      name: 'churn',
      serverFlags: ['--max-memory', limitMiB],
      load: (client) => churn(client, rounds),
    };
    const row = await measure(workload, build, directory);
    results.push({ ...row, boundMiB: 1.5 * limitMiB + 200, peakOverLimit: row.peakMiB / limitMiB });
  }
  for (const row of results) {
    if (row.peakMiB > (row.boundMiB ?? Infinity)) failures.push(`${row.workload}: the peak memory exceeded its bound`);
  }
  return { results, failures };
}

/**
 * Runs a workload on a new server. Its `load` resolves with the largest size of the data in bytes.
 * @param {Workload} workload
 * @param {string} checkout
 * @param {string} directory
 */
async function measure({ name, serverFlags = [], load }, checkout, directory) {
  const { KvClient } = await importFrom('@raft/kv');
  const { tcpConnector } = await importFrom('@raft/transport-tcp');
  const [address] = await freeAddresses(1);
  const data = join(directory, 'data');
  const program = join(checkout, 'apps/server/dist/main.js');
  const cluster = ['--id', 1, '--peers', `1=${address}`, '--transport', 'tcp', '--log-level', 'error'];
  const args = [...cluster, '--storage', 'simplefile', '--data', data, ...serverFlags];
  const { child, call } = startChild(program, args.map(String), { execArgv: ['--import', workerProgram('pauses')] });
  const server = track(child);
  /** @type {Client} */
  const client = new KvClient({ peers: [address], connector: tcpConnector(), timeoutMs: 120_000 });
  // Fail the pending calls now, instead of retrying them until they time out.
  server.on('exit', () => client.close());
  const longestPauseMs = async () => Number(await call('longestPauseMs'));
  try {
    await client.set('ready', '');
    // Discard the pauses of startup.
    await longestPauseMs();
    const startedAt = performance.now();
    const dataMiB = (await load(client)) / MiB;
    const seconds = (performance.now() - startedAt) / 1000;
    return { workload: name, seconds, longestPauseMs: await longestPauseMs(), dataMiB, peakMiB: peakMiB(server) };
  } finally {
    await kill([server]);
    rmSync(data, { recursive: true, force: true });
  }
}

/**
 * @param {Client} client
 * @param {number} total
 * @param {number} valueBytes
 */
async function fill(client, total, valueBytes) {
  const value = noise.subarray(0, valueBytes);
  let next = 0;
  await repeat(callersFor(valueBytes), () => next < total && client.set(keyOf(next++), value));
  let isSaving = true;
  await Promise.all([
    client.snapshot('1').finally(() => (isSaving = false)),
    repeat(Math.ceil(callersFor(valueBytes) / 16), () => isSaving && client.set(keyOf(randomBelow(total)), value)),
  ]);
  return total * (keyBytes + valueBytes);
}

/**
 * @param {Client} client
 * @param {number} rounds
 */
async function churn(client, rounds) {
  /** @type {Map<string, number>} */
  const sizes = new Map();
  let next = 0;
  let mostBytes = 0;
  for (let round = 0; round < rounds; round++) {
    const [least, most] = churnSizes[round % churnSizes.length];
    const before = sizes.size;
    let isFull = false;
    const write = async () => {
      // One write in four goes to an earlier key of this round, with a different size.
      const key = keyOf(Math.random() < 0.25 ? Math.max(0, next - 1 - randomBelow(sizes.size - before)) : next++);
      const length = Math.floor(least * (most / least) ** Math.random());
      try {
        await client.set(key, noise.subarray(0, length));
        sizes.set(key, keyBytes + length);
      } catch (error) {
        if (/** @type {{ code?: string }} */ (error).code !== 'RAFT_MEMORY_FULL') throw error;
        isFull = true;
      }
    };
    await repeat(callersFor(most), () => !isFull && write());
    let bytes = 0;
    for (const size of sizes.values()) bytes += size;
    mostBytes = Math.max(mostBytes, bytes);
    const deleted = [...sizes.keys()].filter(() => Math.random() < 0.5);
    await repeat(callersFor(0), () => {
      const key = deleted.pop();
      return key !== undefined && sizes.delete(key) && client.delete(key);
    });
  }
  return mostBytes;
}

/**
 * Keeps `callers` calls in flight until `call` returns false.
 * @param {number} callers
 * @param {() => false | Promise<unknown>} call
 */
async function repeat(callers, call) {
  const caller = async () => {
    for (let pending = call(); pending !== false; pending = call()) await pending;
  };
  await Promise.all(Array.from({ length: callers }, caller));
}

/**
 * At most 8 MiB of values are in flight.
 * @param {number} valueBytes
 */
const callersFor = (valueBytes) => Math.min(512, Math.floor((8 * MiB) / valueBytes));

/**
 * Multiplying by an odd number permutes the 32-bit integers, so the keys are distinct and arrive out of order.
 * @param {number} number
 */
const keyOf = (number) => String(Math.imul(number, 0x9e3779b1) >>> 0).padStart(keyBytes, '0');

/** @param {number} limit */
const randomBelow = (limit) => Math.floor(Math.random() * limit);
