// Durable writes and linearizable reads against callers: three servers and their load on this machine, values of 256 bytes.
//   pnpm bench:table [--quick] [--against COMMIT] [--etcd] [--bare] [--tls] [--transport tcp] [--storage simplefile] [--callers 1,16,64,256,1000] [--rounds 3]
//                    [--seconds 4] [--warm-up 10] [--output reports/bench]
// --against builds the servers of another commit in a temporary directory; the client is always this one's. --etcd takes etcd from the PATH,
// --bare is three processes without a consensus, and --tls is this one with mutual TLS. All are
// measured in turns, so that what else the machine does meets all of them; the tables have medians with the least and the most, and the ratio of
// this one to each other, turn by turn.
// Writes OUTPUT.md, OUTPUT.json and OUTPUT.svg. --quick takes half a minute, and is for a first look.
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, cpus, release, tmpdir, type } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { build } from './build.mjs';
import { startBare, startEtcd, startRaft } from './bench/clusters.mjs';
import { fail, isCount, readFlags } from './bench/flags.mjs';
import { chart, table } from './bench/report.mjs';
import { buildEarlier, knowsCommit } from './earlier.mjs';

const { values: flags } = readFlags({
  options: {
    quick: { type: 'boolean', default: false },
    against: { type: 'string' },
    etcd: { type: 'boolean', default: false },
    bare: { type: 'boolean', default: false },
    tls: { type: 'boolean', default: false },
    transport: { type: 'string', default: 'tcp' },
    storage: { type: 'string', default: 'simplefile' },
    callers: { type: 'string' },
    rounds: { type: 'string' },
    seconds: { type: 'string' },
    'warm-up': { type: 'string' },
    output: { type: 'string', default: 'reports/bench' },
  },
});
const callers = (flags.callers ?? (flags.quick ? '1,64,256' : '1,16,64,256,1000')).split(',').map(Number);
const rounds = Number(flags.rounds ?? (flags.quick ? 1 : 3));
const seconds = Number(flags.seconds ?? (flags.quick ? 1.5 : 4));
const warmUpSeconds = Number(flags['warm-up'] ?? (flags.quick ? 1 : 10));
const operations = ['writes', 'reads'];

if (flags.against !== undefined && !knowsCommit(flags.against)) fail(`this clone has no commit ${flags.against}`);
if (![...callers, rounds].every(isCount)) fail('--callers and --rounds are whole numbers above 0');
if (!(seconds > 0 && warmUpSeconds > 0)) fail('--seconds and --warm-up are numbers above 0');
if (!['tcp', 'grpc'].includes(flags.transport)) fail('--transport is tcp or grpc');
if (!['simplefile', 'level', 'inmemory'].includes(flags.storage)) fail('--storage is simplefile, level or inmemory');
if (flags.etcd && spawnSync('etcd', ['--version']).error !== undefined)
  fail('--etcd needs etcd on the PATH (Debian package etcd-server)');
if (!build({ quiet: true })) process.exit(1);

const directory = mkdtempSync(join(tmpdir(), 'raft-bench-'));
const { transport, storage } = flags;
/** Functions that start a cluster in a directory, by the names of the clusters. */
const clusters = new Map([['this', (place) => startRaft({ directory: place, transport, storage })]]);
try {
  if (flags.against !== undefined) {
    console.error(`Building ${flags.against} …`);
    const root = join(directory, 'against');
    buildEarlier(flags.against, root);
    clusters.set(flags.against, (place) => startRaft({ root, directory: place, transport, storage }));
  }
  if (flags.tls) clusters.set('with TLS', (place) => startRaft({ directory: place, transport, storage, tls: true }));
  if (flags.etcd) clusters.set('etcd', (place) => startEtcd({ directory: place }));
  if (flags.bare) clusters.set('no consensus', (place) => startBare({ directory: place }));
  const results = [];
  for (let round = 1; round <= rounds; round++)
    // The machine may get faster or slower, so they take turns to be first.
    for (const [name, start] of round % 2 === 1 ? clusters : [...clusters].toReversed())
      results.push(...(await measure(name, round, start)));
  write(results);
} finally {
  rmSync(directory, { recursive: true, force: true });
}

/**
 * Returns a result for each operation and number of callers. Only this cluster runs meanwhile: of two that are the same, one can be half as fast
 * with a single caller for as long as both run.
 */
async function measure(name, round, start) {
  const place = join(directory, 'data');
  const cluster = await start(place);
  const results = [];
  try {
    // Programs are slow until the compiler has seen what they do often: for each entry, and with few callers for each batch.
    for (const operation of operations) await cluster.measure({ callers: 64, seconds: 1, warmUp: 0, operation });
    for (const operation of operations) {
      await cluster.measure({ callers: 4, seconds: warmUpSeconds, warmUp: 0, operation });
      for (const count of callers) {
        const found = await cluster.measure({ callers: count, seconds, warmUp: flags.quick ? 0.5 : 1, operation });
        results.push({ name, operation, callers: count, round, ...found });
        const rate = `${Math.round(found.perSecond)} ${operation}/s`;
        console.error(`round ${round} of ${rounds}, ${count} callers: ${name} ${rate}, p99 ${found.p99Ms} ms`);
      }
    }
    return results;
  } finally {
    await cluster.stop();
    rmSync(place, { recursive: true, force: true });
  }
}

function write(results) {
  const names = [...clusters.keys()];
  const machine = `${availableParallelism()} × ${cpus()[0]?.model.trim()}, ${type()} ${release()}, Node.js ${process.version}`;
  const how = `${flags.transport} with ${flags.storage}, three servers and the load on one machine, values of 256 bytes, ${rounds} × ${seconds} s after ${warmUpSeconds} s of warm-up`;
  const tables = operations.map((operation) => table({ results, names, callers, operation }));
  const file = resolve(flags.output);
  mkdirSync(dirname(file), { recursive: true });
  const command = ['pnpm bench:table', ...process.argv.slice(2)].join(' ');
  const text = `\`${command}\`: ${how}; medians (least–most).\n${machine}.\n\n${tables.join('\n\n')}\n`;
  writeFileSync(`${file}.md`, text);
  writeFileSync(`${file}.json`, `${JSON.stringify({ command, machine, how, results }, undefined, 2)}\n`);
  writeFileSync(`${file}.svg`, chart({ results, names, callers, operations }));
  console.log(`${text}\nThe same is in ${flags.output}.md, .json and .svg.`);
}
