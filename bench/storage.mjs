import { closeSync, fdatasync, fsyncSync, openSync, rmSync, write, writeSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { fileStorage } from '@raft/storage-file';
import { levelStorage } from '@raft/storage-level';
import { count, oneOf, positive } from './harness/flags.mjs';
import { median } from './harness/report.mjs';
import { singleCallerCalls } from './harness/warm-up.mjs';

export const description = `Measures durable appends of 256-byte entries, alternating with plain write and fdatasync calls of the same
size on a preallocated file. Then measures how long a large log takes to open and to read. Set TMPDIR to choose the disk.`;

export const flags = {
  storage: oneOf(['simplefile', 'level'], 'storage backend'),
  rounds: count(11, 'rounds for each batch size'),
  seconds: positive(0.4, 'duration of each measurement'),
  entries: count(1_000_000, 'entries in the large log'),
  'warm-up-calls': count(singleCallerCalls, 'single appends and plain writes before the first measurement'),
};

/** @typedef {() => Promise<import('@raft/core').Storage>} OpenLog */
/** @typedef {{ seconds?: number, calls?: number }} Extent */

const data = new Uint8Array(256).fill(7);

/** @type {(firstIndex: number, length: number) => { entries: import('@raft/core').Entry[] }} */
const batch = (firstIndex, length) => ({
  entries: Array.from({ length }, (_, offset) => ({ index: firstIndex + offset, term: 1, type: 1, data })),
});

/**
 * @param {import('./harness/flags.mjs').Values<typeof flags>} values
 * @param {string} parentDirectory
 */
export async function run({ storage, rounds, seconds, entries, 'warm-up-calls': warmUpCalls }, parentDirectory) {
  const directory = join(parentDirectory, 'log');
  /** @type {OpenLog} */
  const open = async () => {
    const log = storage === 'level' ? levelStorage({ directory }) : fileStorage({ directory });
    await log.open({ clusterId: 'bench', nodeId: '1', groupId: 'bench' });
    return log;
  };
  const rawPath = join(parentDirectory, 'raw');
  await appendRate(open, 1, { calls: warmUpCalls });
  rmSync(directory, { recursive: true });
  await diskRate(rawPath, data.length, { calls: warmUpCalls });
  const appends = [];
  for (const batchEntries of [1, 16, 256]) {
    const rates = [];
    const ratios = [];
    for (let round = 0; round < rounds; round++) {
      const rate = await appendRate(open, batchEntries, { seconds });
      rmSync(directory, { recursive: true });
      rates.push(rate);
      // The size of such a batch in the file backend, with its headers.
      ratios.push(rate / (await diskRate(rawPath, 272 * batchEntries + 56, { seconds })));
    }
    appends.push({ batchEntries, batchesPerSecond: median(rates), ratioToDisk: median(ratios) });
  }
  const replay = await measureReplay(open, entries);
  return { results: [...appends, replay], tables: [appends, [replay]] };
}

/** @type {(open: OpenLog, batchEntries: number, extent: Extent) => Promise<number>} */
async function appendRate(open, batchEntries, extent) {
  const log = await open();
  // The first append creates the files.
  await log.append(batch(1, batchEntries));
  const rate = await callsPerSecond(extent, (call) => log.append(batch(1 + (call + 1) * batchEntries, batchEntries)));
  await log.close();
  return rate;
}

/** @type {(path: string, bytes: number, extent: Extent) => Promise<number>} */
async function diskRate(path, bytes, extent) {
  const blocks = Math.floor(2 ** 24 / bytes);
  const block = Buffer.alloc(bytes, 7);
  const [writeAt, sync] = [promisify(write), promisify(fdatasync)];
  const fd = openSync(path, 'w');
  writeSync(fd, Buffer.alloc(blocks * bytes));
  fsyncSync(fd);
  const rate = await callsPerSecond(extent, async (call) => {
    await writeAt(fd, block, 0, bytes, (call % blocks) * bytes);
    await sync(fd);
  });
  closeSync(fd);
  return rate;
}

/** @type {(extent: Extent, work: (call: number) => Promise<unknown>) => Promise<number>} */
async function callsPerSecond({ seconds = 0, calls: minCalls = 0 }, work) {
  const startedAt = performance.now();
  let calls = 0;
  while (calls < minCalls || performance.now() - startedAt < 1000 * seconds) await work(calls++);
  return (1000 * calls) / (performance.now() - startedAt);
}

/**
 * @param {OpenLog} open
 * @param {number} entries
 */
async function measureReplay(open, entries) {
  let log = await open();
  for (let next = 1; next <= entries; next += 1000) await log.append(batch(next, Math.min(1000, entries - next + 1)));
  await log.close();
  const startedAt = performance.now();
  log = await open();
  const openedAt = performance.now();
  for (let next = 1; next <= entries;) next += (await log.entries(next, entries, 2 ** 20)).length;
  const readMs = performance.now() - openedAt;
  await log.close();
  return { entries, openMs: openedAt - startedAt, readMs, peakMiB: process.resourceUsage().maxRSS / 1024 };
}
