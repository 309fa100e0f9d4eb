// Where the processor time of servers and their load goes, in all threads and in the kernel. Needs Linux's perf, and the right to use it.
//   pnpm bench:profile [write writes read reads lease followers grpc level members latency values idle get start restart snapshot]
//                      [--seconds 4] [--warm-up 8] [--entries 1000000]
// Without names: all. `write` and `read` have one caller, `values` 64, the others 256; `grpc` reads. Prints percent of all samples.
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { build } from './build.mjs';
import { noSnapshots, withRaft } from './bench/clusters.mjs';
import { fail, isCount, readFlags } from './bench/flags.mjs';
import { countSamples, kinds } from './bench/stacks.mjs';

const { values: flags, positionals } = readFlags({
  allowPositionals: true,
  options: {
    seconds: { type: 'string', default: '4' },
    'warm-up': { type: 'string', default: '8' },
    entries: { type: 'string', default: '1000000' },
  },
});
const [duration, warmUp, entries] = [flags.seconds, flags['warm-up'], flags.entries].map(Number);

/** Each has the `kind` of its cluster, and `prepare`, which resolves with the work to be sampled. */
const scenes = {
  write: { prepare: writes({ callers: 1 }) },
  writes: { prepare: writes() },
  read: { prepare: reads({ callers: 1 }) },
  reads: { prepare: reads() },
  lease: { kind: { flags: ['--lease-reads'] }, prepare: reads({ level: 'lease' }) },
  followers: { prepare: (cluster) => reads({ addresses: cluster.addresses.map((one) => [one]) })(cluster) },
  grpc: { kind: { transport: 'grpc' }, prepare: reads() },
  level: { kind: { storage: 'level' }, prepare: writes() },
  members: { kind: { nodes: 7 }, prepare: writes() },
  latency: {
    async prepare({ addresses }) {
      const perSecond = await halfLoad(addresses);
      return warmed((seconds) => load.pacedWrites({ addresses, perSecond, seconds }));
    },
  },
  values: { prepare: writes({ callers: 64, valueBytes: 64 * 1024 }) },
  idle: { hertz: 5000, prepare: () => warmed((seconds) => sleep(1000 * seconds)) },
  get: { hertz: 5000, isOfClient: true, prepare: (cluster) => () => cluster.ask('get', 'bench/00000000') },
  start: { prepare: (cluster) => cluster.restart },
  restart: {
    kind: { flags: noSnapshots },
    prepare: (cluster) => load.write({ ...cluster, callers: 512, count: entries }).then(() => cluster.restart),
  },
  snapshot: {
    kind: { flags: noSnapshots },
    async prepare({ addresses }) {
      await load.fill(addresses, entries);
      const perSecond = await halfLoad(addresses);
      return () => load.pacedWrites({ addresses, perSecond, during: () => load.snapshotAtLeader(addresses) });
    },
  },
};

const names = positionals.length > 0 ? positionals : Object.keys(scenes);
const unknown = names.find((name) => !Object.hasOwn(scenes, name));
if (unknown !== undefined) fail(`${unknown} is none of ${Object.keys(scenes).join(', ')}`);
if (!(duration > 0 && warmUp > 0)) fail('--seconds and --warm-up are numbers above 0');
if (!isCount(entries)) fail('--entries is a whole number above 0');
if (spawnSync('perf', ['stat', '-e', 'cpu-clock:k', 'true']).status !== 0)
  fail('needs perf on the PATH (Debian package linux-perf), and kernel.perf_event_paranoid of at most 1 or root');
if (!build({ quiet: true })) process.exit(1);
// It needs what was built.
const load = await import('./bench/own-load.mjs');

const directory = mkdtempSync(join(tmpdir(), 'raft-bench-'));
try {
  console.log(`| name | busy cores | ${kinds.join(' | ')} |\n| --- |${' --: |'.repeat(kinds.length + 1)}`);
  for (const name of names) {
    const { kind, prepare, hertz = 500, isOfClient = false } = scenes[name];
    await withRaft({ ...kind, directory: join(directory, 'data') }, async (cluster) => {
      const work = await prepare(cluster);
      const { script, seconds } = await sample(isOfClient ? [] : cluster.pids(), hertz, work);
      const counts = countSamples(script, (pid) => (isOfClient ? pid !== process.pid : cluster.pids().includes(pid)));
      const all = Object.values(counts).reduce((sum, count) => sum + count);
      const shares = kinds.map((each) => Math.round((100 * counts[each]) / all));
      console.log(`| \`${name}\` | ${(all / hertz / seconds).toFixed(2)} | ${shares.join(' | ')} |`);
    });
  }
} finally {
  rmSync(directory, { recursive: true, force: true });
}

/** Samples these processes during `work`, and this one with those that it starts. */
async function sample(pids, hertz, work) {
  const file = join(directory, 'perf.data');
  const what = ['-e', 'cpu-clock', '-F', String(hertz), '-g', '-p', [process.pid, ...pids].join(',')];
  const args = ['record', '--quiet', '--no-buildid', '--delay', '-1', '--control', 'fd:3,4', '-o', file, ...what];
  const perf = spawn('perf', args, { stdio: ['ignore', 'ignore', 'inherit', 'pipe', 'pipe'] });
  const ended = once(perf, 'close');
  let seconds;
  try {
    perf.stdio[3].write('enable\n');
    await once(perf.stdio[4], 'data', { signal: AbortSignal.timeout(30_000) });
    const before = performance.now();
    await work();
    seconds = (performance.now() - before) / 1000;
  } finally {
    perf.kill('SIGINT');
    await ended;
  }
  const print = ['script', '-i', file, '--no-inline', '-F', 'pid,ip,sym,dso'];
  return { seconds, script: execFileSync('perf', print, { encoding: 'utf8', maxBuffer: 2 ** 29 }) };
}

async function warmed(work) {
  await work(warmUp);
  return () => work(duration);
}

function writes(how) {
  return ({ addresses }) => warmed((seconds) => load.write({ addresses, callers: 256, seconds, ...how }));
}

function reads(how) {
  return async (cluster) => {
    await load.write({ ...cluster, callers: 256, count: 10_000 });
    const addresses = [[await cluster.leader()]];
    return warmed((seconds) =>
      load.read({ ...cluster, addresses, callers: 256, level: 'linearizable', seconds, ...how }),
    );
  };
}

async function halfLoad(addresses) {
  return (await load.write({ addresses, callers: 256, seconds: duration })) / 2;
}
