// The consensus, the codec and the log by themselves, each in batches of 64 entries of 256 bytes:
//   pnpm bench:micro [--json] [--build DIRECTORY]     --build measures the packages of another checkout
// Time is given as a multiple of that of a fixed loop, which takes turns with them, so that a slow or busy machine changes little. Of many short
// samples the shortest counts: other work only ever makes one longer. Beside it stands how much memory an entry takes for a moment, which no machine
// changes. tests/process/micro.test.ts compares both with those of an earlier commit.
import { crc32 } from 'node:zlib';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { measure } from 'mitata';
import { startCluster } from '../packages/core/bench/cluster.mjs';

const { values: flags } = parseArgs({
  args: process.argv.slice(2).filter((argument) => argument !== '--'),
  options: {
    json: { type: 'boolean', default: false },
    build: { type: 'string', default: join(import.meta.dirname, '..') },
  },
});
const load = async (path) => import(resolve(flags.build, path));
const { Raft } = await load('packages/core/dist/consensus/index.js');
const { decodeEnvelope, encodeEnvelope } = await load('proto/dist/index.js');
const { batchBytesBound, WriteEncoder } = await load('packages/storage-file/dist/append/write-encoder.js');

const batch = 64;
const rounds = 30;
/** Single calls, so that some are not disturbed. */
const sampling = { min_samples: 100, max_samples: 100, batch_threshold: 0, gc: false };
/** Calls of each function before the first that counts, so that V8 has compiled it. */
const warmUps = 3000;

const data = new Uint8Array(256).fill(7);
const entries = Array.from({ length: batch }, (_, at) => ({ index: at + 1, term: 1, type: 1, data }));
const message = {
  type: 'appendEntries',
  from: '1',
  to: '2',
  term: 1,
  prevLogIndex: 0,
  prevLogTerm: 0,
  leaderCommit: 0,
  round: 1,
  entries,
  quiesce: false,
};
const encoder = new WriteEncoder(7);
const cluster = startCluster(Raft, batch);

const subjects = {
  core: () => cluster.turn(),
  codec: () => decodeEnvelope(encodeEnvelope('group', [message])),
  log() {
    encoder.begin(1, 0, 0);
    encoder.batch(new Uint8Array(8), entries, 1, batchBytesBound(8, entries));
  },
};

/** What all of them do most: make small objects, look them up, copy bytes and check them. */
function reference() {
  const copy = new Uint8Array(batch * data.length);
  const seen = new Map();
  for (const entry of entries) {
    copy.set(entry.data, (entry.index - 1) * data.length);
    seen.set(entry.index, { ...entry, index: entry.index + 1 });
  }
  let sum = crc32(copy);
  for (const { index } of entries) sum += seen.get(index).index;
  if (sum === 0) throw new Error('the checksum of data is not zero');
}

const all = { reference, ...subjects };
const shortest = Object.fromEntries(Object.keys(all).map((name) => [name, Number.POSITIVE_INFINITY]));
for (const run of Object.values(all)) for (let i = 0; i < warmUps; i++) run();
for (let round = 0; round < rounds; round++)
  for (const [name, run] of Object.entries(all))
    shortest[name] = Math.min(shortest[name], (await measure(run, { ...sampling })).min);

const results = Object.entries(subjects).map(([name, run]) => ({
  name,
  ratio: Number((shortest[name] / shortest.reference).toFixed(2)),
  bytes: Math.round(allocatedBytes(run) / batch),
}));
if (flags.json) console.log(JSON.stringify(results));
else
  for (const { name, ratio, bytes } of results) {
    const us = (shortest[name] / 1000 / batch).toFixed(2);
    console.log(`${name.padEnd(5)} ${String(ratio).padStart(5)} × the reference, ${us} µs and ${bytes} bytes an entry`);
  }

/** Bytes of heap that one run takes, of many between two collections. */
function allocatedBytes(run) {
  const runs = 20;
  const found = [];
  for (let round = 0; round < 50; round++) {
    const before = process.memoryUsage().heapUsed;
    for (let i = 0; i < runs; i++) run();
    found.push((process.memoryUsage().heapUsed - before) / runs);
  }
  // A collection within a round makes it small or negative.
  return found.toSorted((a, b) => a - b)[Math.floor(found.length / 2)];
}
