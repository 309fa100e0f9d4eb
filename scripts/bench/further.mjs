// The measurements of scripts/bench-also.mjs. Each does one round, and returns lines: what was measured, the target, the figure.
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { cpuMsOf, noSnapshots } from './clusters.mjs';
import { diskBytesPerSecond, loopbackBytesPerSecond } from './machine.mjs';

export const measurements = {
  async transport({ withCluster, inTurns, seconds }) {
    const [tcp, grpc] = await inTurns(['tcp', 'grpc'], (transport) =>
      withCluster({ transport }, async (cluster) => ({
        writes: await writeRate(cluster, 256, seconds),
        reads: (await cluster.measure({ callers: 256, seconds, warmUp: 2, operation: 'reads' })).perSecond,
      })),
    );
    return ['writes', 'reads'].map((what) => [
      `grpc / tcp, ${what}/s of 256 callers`,
      '≥ 0.85',
      grpc[what] / tcp[what],
    ]);
  },
  async storage(run) {
    const callers = [256, 64, 1];
    const [file, level] = await writeRates(run, [{}, { storage: 'level' }], callers);
    return callers.map((count, at) => [
      `level / simplefile, writes/s, ${count} at a time`,
      '≥ 0.8',
      level[at] / file[at],
    ]);
  },
  async members(run) {
    const [[five], [three], [seven]] = await writeRates(run, [{ nodes: 5 }, {}, { nodes: 7 }], [256]);
    return [
      ['5 members / 3, writes/s of 256 callers', '≥ 0.75', five / three],
      ['7 members / 3, writes/s of 256 callers', '≥ 0.6', seven / three],
    ];
  },
  reads: ({ withCluster, load, seconds, inTurns }) =>
    withCluster({ flags: ['--lease-reads'] }, async ({ addresses, leader }) => {
      await load.write({ addresses, callers: 256, count: 10_000 });
      const usual = { addresses: [[await leader()]], callers: 256, seconds, level: 'linearizable' };
      const everywhere = { addresses: addresses.map((one) => [one]) };
      // The warm-up of the cluster had no reads.
      await load.read({ ...usual, ...everywhere });
      await load.read({ ...usual, level: 'lease' });
      const kinds = [everywhere, {}, { level: 'lease' }, { callers: 1 }, { callers: 1, level: 'lease' }];
      const [all, many, manyByLease, one, oneByLease] = await inTurns(kinds, (how) => load.read({ ...usual, ...how }));
      return [
        ['lease reads / linearizable reads, 1 caller', '≥ 1.5', oneByLease / one],
        ['lease reads / linearizable reads, 256 callers', '≥ 1.5', manyByLease / many],
        ['linearizable reads from all three servers / from the leader', '> 1', all / many],
      ];
    }),
  latency: ({ withCluster, load, seconds, warmUp }) =>
    withCluster({}, async (cluster) => {
      const half = { ...cluster, perSecond: (await writeRate(cluster, 256, seconds)) / 2 };
      // Small batches take other code than the large ones before.
      await load.pacedWrites({ ...half, seconds: warmUp });
      const { p50Ms, p99Ms } = await load.pacedWrites({ ...half, seconds: 3 * seconds });
      return [
        ['p99 / p50 at half the writes/s of 256 callers', '≤ 5', p99Ms / p50Ms],
        ['that p99, ms', '', p99Ms],
        ['that load, writes/s', '', half.perSecond],
      ];
    }),
  values: ({ withCluster, load, seconds, directory }) =>
    withCluster({}, async ({ addresses }) => {
      const valueBytes = 64 * 1024;
      const bytes = valueBytes * (await load.write({ addresses, callers: 64, seconds, valueBytes }));
      // Each value goes to three disks, which are one here, and over loopback three times.
      const most = Math.min(await diskBytesPerSecond(directory, seconds), await loopbackBytesPerSecond(seconds)) / 3;
      return [
        ['values of 64 KiB / what disk or loopback can take', '≥ 0.6', bytes / most],
        ['those values, MiB/s', '', bytes / 2 ** 20],
      ];
    }),
  idle: ({ withCluster, seconds, warmUp, inTurns }) =>
    inTurns([[], ['--quiesce']], (flags) =>
      withCluster({ flags }, async ({ pids }) => {
        // What comes after the load has to be over.
        await sleep(1000 * warmUp);
        const [before, ms] = [pids().map((pid) => cpuMsOf(pid)), 3000 * seconds];
        await sleep(ms);
        const shares = pids().map((pid, at) => (100 * (cpuMsOf(pid) - before[at])) / ms);
        const what = ['percent of a core for the busiest server of an idle cluster', ...flags].join(' with ');
        return [what, '≤ 0.5', Math.max(...shares)];
      }),
    ),
  core({ root }) {
    const program = join(root, 'packages/core/bench/consensus.mjs');
    return Object.entries({ 1: 50_000, 16: 320_000, 256: 570_000 }).map(([batch, target]) => {
      const output = execFileSync(process.execPath, [program, '--batch', batch], { encoding: 'utf8' });
      return [`consensus alone, commands/s in batches of ${batch}`, `≥ ${target}`, Number.parseInt(output)];
    });
  },
  start: ({ withCluster }) =>
    withCluster({ isCold: true }, async ({ restart, cpuMs, ask }) => {
      await restart();
      return [
        ['processor time of a server from its restart to the first write, seconds', '≤ 0.3', cpuMs() / 3000],
        ['processor time of `raft-client get`, seconds', '≤ 0.2', (await ask('get', 'bench/00000000')).cpuMs / 1000],
      ];
    }),
  history: ({ withCluster, load, seconds }) =>
    withCluster({}, async ({ addresses }) => {
      const { checkLinearizable } = await import(join(import.meta.dirname, '../../packages/testkit/dist/index.js'));
      const history = await load.recordHistory({ addresses, callers: 256, seconds });
      const [anomaly] = checkLinearizable(history);
      if (anomaly !== undefined) throw new Error(anomaly.report);
      return [['calls of 256 callers at full load, found linearizable', 'all', history.length]];
    }),
  snapshot: ({ withCluster, load, seconds, entries }) =>
    withCluster({ flags: noSnapshots, isCold: true }, async (cluster) => {
      await load.fill(cluster.addresses, entries);
      const half = { ...cluster, perSecond: (await writeRate(cluster, 256, seconds)) / 2 };
      let took;
      const during = async () => {
        const before = performance.now();
        await load.snapshotAtLeader(cluster.addresses);
        took = (performance.now() - before) / 1000;
      };
      await load.pacedWrites({ ...half, seconds });
      // After the snapshot the log is deleted, which would disturb this figure.
      const without = await load.pacedWrites({ ...half, seconds: 3 * seconds });
      const { p99Ms } = await load.pacedWrites({ ...half, during });
      return [
        [
          `p99 at half load during the leader's snapshot of ${entries / 1e6} GiB / without`,
          '≤ 2',
          p99Ms / without.p99Ms,
        ],
        ['that snapshot, seconds', '', took],
        ['the load meanwhile, writes/s', '', half.perSecond],
      ];
    }),
  restart: ({ withCluster, load, entries, inTurns }) =>
    inTurns([1, 3], (nodes) =>
      withCluster({ nodes, flags: noSnapshots, isCold: true }, async (cluster) => {
        await load.write({ ...cluster, callers: 512, count: entries });
        const before = performance.now();
        await cluster.restart();
        const who = nodes === 1 ? 'one server' : 'three servers at once';
        const what = `seconds from a start with ${entries} entries and no snapshot to the first write, ${who}`;
        return [what, '≤ 5', (performance.now() - before) / 1000];
      }),
    ),
};

/** For each kind of cluster, the writes a second of each number of callers. */
function writeRates({ withCluster, inTurns, seconds }, kinds, callers) {
  return inTurns(kinds, (kind) =>
    withCluster(kind, async (cluster) => {
      const rates = [];
      for (const count of callers) rates.push(await writeRate(cluster, count, seconds));
      return rates;
    }),
  );
}

async function writeRate(cluster, callers, seconds) {
  return (await cluster.measure({ callers, seconds, warmUp: 1, operation: 'writes' })).perSecond;
}
