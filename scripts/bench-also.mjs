// What `pnpm bench:table` leaves out, each line in a run of its own:
//   pnpm bench:also [transport storage members reads latency values idle core start history restart snapshot] [--rounds 3] [--seconds 3] [--entries 1000000]
// Without names: all but `restart` and `snapshot`, which first write --entries. Three servers and their load on this machine, over tcp with simplefile, unless
// the line says otherwise. What is compared takes turns, and the ratio is the median of the rounds.
// `pnpm soak:memory --writes 10000000` shows what memory does.
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { build } from './build.mjs';
import { startRaft } from './bench/clusters.mjs';
import { fail, isCount, readFlags } from './bench/flags.mjs';
import { diskBytesPerSecond, loopbackBytesPerSecond } from './bench/machine.mjs';
import { median } from './bench/report.mjs';

const root = join(import.meta.dirname, '..');
const { values: flags, positionals } = readFlags({
  allowPositionals: true,
  options: {
    rounds: { type: 'string', default: '3' },
    seconds: { type: 'string', default: '3' },
    entries: { type: 'string', default: '1000000' },
  },
});
const [rounds, seconds, entries] = [flags.rounds, flags.seconds, flags.entries].map(Number);
const usual = { transport: 'tcp', storage: 'simplefile' };
const noSnapshots = ['--snapshot-threshold', '0', '--snapshot-threshold-bytes', '0'];

/** Each returns lines: what was measured, the target, the figure. */
const measurements = {
  async transport() {
    const ratio = await compare([{ ...usual, transport: 'grpc' }, usual], 256);
    return [['grpc / tcp, writes/s of 256 callers', '≥ 0.85', ratio]];
  },
  async storage() {
    const lines = [];
    for (const callers of [1, 64, 256]) {
      const ratio = await compare([{ ...usual, storage: 'level' }, usual], callers);
      lines.push([`level / simplefile, writes/s of ${callers} callers`, '≥ 0.8', ratio]);
    }
    return lines;
  },
  async members() {
    const five = await compare([{ ...usual, nodes: 5 }, usual], 256);
    const seven = await compare([{ ...usual, nodes: 7 }, usual], 256);
    return [
      ['5 members / 3, writes/s of 256 callers', '≥ 0.75', five],
      ['7 members / 3, writes/s of 256 callers', '≥ 0.6', seven],
    ];
  },
  reads: () =>
    withCluster({ ...usual, flags: ['--lease-reads'] }, async ({ addresses, leader }) => {
      await write({ addresses, callers: 256, count: 10_000 });
      const atLeader = [[await leader()]];
      const rates = async (places, level, callers = 256) => read({ addresses: places, callers, seconds, level });
      const [single, lease, spread] = [[], [], []];
      for (let round = 0; round < rounds; round++) {
        single.push((await rates(atLeader, 'lease', 1)) / (await rates(atLeader, 'linearizable', 1)));
        const linearizable = await rates(atLeader, 'linearizable');
        lease.push((await rates(atLeader, 'lease')) / linearizable);
        spread.push(
          (await rates(
            addresses.map((one) => [one]),
            'linearizable',
          )) / linearizable,
        );
      }
      return [
        ['lease reads / linearizable reads, 1 caller', '≥ 1.5', median(single)],
        ['lease reads / linearizable reads, 256 callers', '≥ 1.5', median(lease)],
        [
          'linearizable reads from all three servers / from the leader',
          '> 1 with a processor for each',
          median(spread),
        ],
      ];
    }),
  latency: () =>
    withCluster(usual, async (cluster) => {
      const { perSecond } = await cluster.measure({ callers: 256, seconds, warmUp: 1, operation: 'writes' });
      const { p50Ms, p99Ms } = await pacedWrites({ ...cluster, perSecond: perSecond / 2, seconds: seconds * rounds });
      const what = `p99 / p50 at ${Math.round(perSecond / 2)} writes/s, half of what 256 callers get`;
      return [[`${what}: ${p99Ms.toFixed(1)} / ${p50Ms.toFixed(1)} ms`, '≤ 5', p99Ms / p50Ms]];
    }),
  values: () =>
    withCluster(usual, async ({ addresses }) => {
      const valueBytes = 64 * 1024;
      const ratios = [];
      for (let round = 0; round < rounds; round++) {
        const perSecond = await write({ addresses, callers: 64, seconds, valueBytes });
        // Each value goes to three disks, which are one here, and over loopback three times.
        const disk = (await diskBytesPerSecond(directory, seconds)) / 3;
        const loopback = (await loopbackBytesPerSecond(seconds)) / 3;
        ratios.push((perSecond * valueBytes) / Math.min(disk, loopback));
      }
      return [['values of 64 KiB / what disk or loopback can take', '≥ 0.6', median(ratios)]];
    }),
  idle: () =>
    withCluster(usual, async ({ cpuMs }) => {
      // What comes after a start has to be over.
      await sleep(3000);
      const before = cpuMs();
      await sleep(1000 * seconds * rounds);
      const share = (cpuMs() - before) / (1000 * seconds * rounds) / 3;
      return [['processor time of an idle server, percent', '≤ 0.5', 100 * share]];
    }),
  core() {
    const program = join(root, 'packages/core/bench/consensus.mjs');
    const targets = { 1: 50_000, 16: 320_000, 256: 570_000 };
    return Object.entries(targets).map(([batch, target]) => {
      const output = execFileSync(process.execPath, [program, '--batch', batch], { encoding: 'utf8' });
      return [`consensus alone, commands/s in batches of ${batch}`, `≥ ${target}`, Number.parseInt(output)];
    });
  },
  async start() {
    const [server, client] = [[], []];
    for (let round = 0; round < rounds; round++) {
      const cluster = await startRaft({ ...usual, directory: join(directory, `start-${round}`) });
      await cluster.restart();
      server.push(cluster.cpuMs() / 3000);
      client.push((await cluster.ask('get', 'bench/00000000')).cpuMs / 1000);
      await cluster.stop();
    }
    return [
      ['processor time of `raft-client get`, seconds', '≤ 0.2', median(client)],
      ['processor time of a server from its restart to the first write, seconds', '≤ 0.3', median(server)],
    ];
  },
  history: () =>
    withCluster(usual, async ({ addresses }) => {
      const { checkLinearizable } = await import(join(root, 'packages/testkit/dist/index.js'));
      const history = await recordHistory({ addresses, callers: 256, seconds: seconds * rounds });
      const [anomaly] = checkLinearizable(history);
      if (anomaly !== undefined) throw new Error(anomaly.report);
      return [['calls of 256 callers at full load, found linearizable', 'all', history.length]];
    }),
  snapshot: () =>
    withCluster({ ...usual, flags: noSnapshots }, async ({ addresses, measure }) => {
      await write({ addresses, callers: 256, count: entries, valueBytes: 1074, keyOf: (at) => `kept/${at}` });
      const perSecond = (await measure({ callers: 256, seconds, warmUp: 1, operation: 'writes' })).perSecond / 2;
      const [ratios, took] = [[], []];
      const during = async () => {
        const before = performance.now();
        await snapshotAtLeader(addresses);
        took.push((performance.now() - before) / 1000);
      };
      for (let round = 0; round < rounds; round++) {
        const { p99Ms } = await pacedWrites({ addresses, perSecond, during });
        ratios.push(p99Ms / (await pacedWrites({ addresses, perSecond, seconds: took.at(-1) })).p99Ms);
      }
      const what = `${((entries * 1074) / 2 ** 30).toFixed(1)} GiB in ${median(took).toFixed(1)} s`;
      return [[`p99 at half load while the leader takes a snapshot of ${what} / without`, '≤ 2', median(ratios)]];
    }),
  restart: () =>
    withCluster({ ...usual, flags: noSnapshots }, async (cluster) => {
      await write({ ...cluster, callers: 512, count: entries });
      const before = performance.now();
      await cluster.restart();
      const what = `seconds from a start with ${entries} entries and no snapshot to the first write`;
      return [[what, '≤ 5', (performance.now() - before) / 1000]];
    }),
};

const { restart: _long, snapshot: _large, ...short } = measurements;
const names = positionals.length > 0 ? positionals : Object.keys(short);
const unknown = names.find((name) => !Object.hasOwn(measurements, name));
if (unknown !== undefined) fail(`${unknown} is none of ${Object.keys(measurements).join(', ')}`);
if (![rounds, entries].every(isCount)) fail('--rounds and --entries are whole numbers above 0');
if (!(seconds > 0)) fail('--seconds is a number above 0');
if (!build({ quiet: true })) process.exit(1);
// These need what was built.
const { pacedWrites, read, recordHistory, snapshotAtLeader, write } = await import('./bench/own-load.mjs');
const directory = mkdtempSync(join(tmpdir(), 'raft-bench-'));
try {
  console.log('| what | target | measured |\n| --- | --- | --- |');
  for (const name of names) {
    for (const [what, target, figure] of await measurements[name]())
      console.log(`| ${what} | ${target} | ${figure >= 100 ? Math.round(figure) : Number(figure.toPrecision(2))} |`);
  }
} finally {
  rmSync(directory, { recursive: true, force: true });
}

/** The writes a second of the first kind of cluster over those of the second. */
async function compare(kinds, callers) {
  const ratios = [];
  for (let round = 0; round < rounds; round++) {
    const rates = new Map();
    for (const kind of round % 2 === 0 ? kinds : kinds.toReversed()) {
      const how = { callers, seconds, warmUp: 1, operation: 'writes' };
      rates.set(kind, (await withCluster(kind, (cluster) => cluster.measure(how))).perSecond);
    }
    ratios.push(rates.get(kinds[0]) / rates.get(kinds[1]));
  }
  return median(ratios);
}

async function withCluster(kind, use) {
  const place = join(directory, 'data');
  const cluster = await startRaft({ ...kind, directory: place });
  try {
    // Programs are slow until the compiler has seen what they do often.
    for (const operation of ['writes', 'reads'])
      await cluster.measure({ callers: 64, seconds: 1, warmUp: 0, operation });
    return await use(cluster);
  } finally {
    await cluster.stop();
    rmSync(place, { recursive: true, force: true });
  }
}
