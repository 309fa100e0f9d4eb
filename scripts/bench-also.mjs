// What `pnpm bench:table` leaves out:
//   pnpm bench:also [transport storage members reads latency values idle core start history restart snapshot] [--against COMMIT]
//                   [--rounds 3] [--seconds 3] [--warm-up 5] [--entries 1000000] [--output reports/bench-also]
// Without names: all but `restart` and `snapshot`, which first write --entries. Three servers and their load on this machine, over tcp with
// simplefile, unless the line says otherwise. Each round has new clusters, and what is compared takes turns. --against also measures the
// servers of another commit, with the client of this one. Writes OUTPUT.md, with medians, the least and the most, and OUTPUT.json.
// `pnpm soak:memory --writes 10000000` shows what memory does.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { build } from './build.mjs';
import { withRaft } from './bench/clusters.mjs';
import { fail, isCount, readFlags } from './bench/flags.mjs';
import { measurements } from './bench/further.mjs';
import { targetTable } from './bench/report.mjs';
import { buildEarlier, knowsCommit } from './earlier.mjs';

const { values: flags, positionals } = readFlags({
  allowPositionals: true,
  options: {
    against: { type: 'string' },
    rounds: { type: 'string', default: '3' },
    seconds: { type: 'string', default: '3' },
    'warm-up': { type: 'string', default: '5' },
    entries: { type: 'string', default: '1000000' },
    output: { type: 'string', default: 'reports/bench-also' },
  },
});
const [rounds, seconds, warmUp, entries] = [flags.rounds, flags.seconds, flags['warm-up'], flags.entries].map(Number);
const { restart: _long, snapshot: _large, ...short } = measurements;
const names = positionals.length > 0 ? positionals : Object.keys(short);
const unknown = names.find((name) => !Object.hasOwn(measurements, name));
if (unknown !== undefined) fail(`${unknown} is none of ${Object.keys(measurements).join(', ')}`);
if (![rounds, entries].every(isCount)) fail('--rounds and --entries are whole numbers above 0');
if (!(seconds > 0)) fail('--seconds is a number above 0');
if (!(warmUp > 0)) fail('--warm-up is a number above 0');
if (flags.against !== undefined && !knowsCommit(flags.against)) fail(`this clone has no commit ${flags.against}`);
if (!build({ quiet: true })) process.exit(1);
// It needs what was built.
const load = await import('./bench/own-load.mjs');

mkdirSync(dirname(flags.output), { recursive: true });
const directory = mkdtempSync(join(tmpdir(), 'raft-bench-'));
const roots = new Map([['this', join(import.meta.dirname, '..')]]);
const results = [];
try {
  if (flags.against !== undefined) {
    console.error(`Building ${flags.against} …`);
    roots.set(flags.against, join(directory, 'against'));
    buildEarlier(flags.against, roots.get(flags.against));
  }
  for (const name of names) {
    for (let round = 1; round <= rounds; round++) await measure(measurements[name], round);
    // A later measurement may fail.
    writeFileSync(`${flags.output}.md`, `${targetTable(results)}\n`);
    writeFileSync(`${flags.output}.json`, `${JSON.stringify({ seconds, warmUp, results }, undefined, 2)}\n`);
  }
  console.log(targetTable(results));
} finally {
  rmSync(directory, { recursive: true, force: true });
}

async function measure(measurement, round) {
  /** Like `map`. The machine may get faster or slower, so every other round goes backwards. */
  const inTurns = async (items, use) => {
    const found = new Map();
    for (const item of round % 2 === 1 ? items : items.toReversed()) found.set(item, await use(item));
    return items.map((item) => found.get(item));
  };
  await inTurns([...roots], async ([name, root]) => {
    const withCluster = ({ isCold, ...kind }, use) =>
      withRaft({ ...kind, root, directory: join(directory, 'data') }, async (cluster) => {
        // Programs are slow until the compiler has seen what they do often.
        if (!isCold) await cluster.measure({ callers: 64, seconds: warmUp, warmUp: 0, operation: 'writes' });
        return use(cluster);
      });
    const run = { root, directory, seconds, warmUp, entries, load, inTurns, withCluster };
    for (const [what, target, figure] of await measurement(run)) {
      results.push({ name, round, what, target, figure });
      console.error(`round ${round} of ${rounds}, ${name}: ${what}: ${Number(figure.toPrecision(3))}`);
    }
  });
}
