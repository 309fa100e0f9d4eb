import { join } from 'node:path';
import { buildEarlier, knowsCommit } from '../scripts/earlier.mjs';
import { requireEtcd, startCluster, startEtcd } from './harness/cluster.mjs';
import { count, counts, positive, storageFlag, text, toggle, transportFlag, UsageError } from './harness/flags.mjs';
import { cpuMs } from './harness/processes.mjs';
import { median, medianAndRange, sum } from './harness/report.mjs';

/** @import { Load, LoadResult } from './harness/cluster.mjs' */
/** @typedef {Omit<Awaited<ReturnType<typeof startEtcd>>, 'leaderUrl'>} Target */
/** @typedef {Omit<LoadResult, 'errors'> & { serverCpuUs: number, clientCpuUs: number }} Measurement */
/** @typedef {Measurement & { cluster: string, operation: string, callers: number, round: number }} Result */

export const description = `Measures durable writes and linearizable reads of 256-byte values, with three servers and the
client on this machine. The clusters that are compared alternate in each round, and ratios are computed per round, so
that changes in the speed of the machine cancel out. For a first look, use --rounds 1 --seconds 1 --warm-up 1.`;

export const flags = {
  against: text('COMMIT', 'compare with the servers of another commit, which is built in a temporary directory'),
  etcd: toggle('compare with the etcd on the PATH'),
  tls: toggle('compare with mutual TLS'),
  transport: transportFlag,
  storage: storageFlag,
  callers: counts([1, 16, 64, 256, 1000], 'numbers of concurrent callers'),
  rounds: count(3, 'rounds, each with new clusters'),
  seconds: positive(4, 'duration of each measurement'),
  'warm-up': positive(10, 'seconds of load before the measurements of each operation'),
};

const operations = ['writes', 'reads'];

/**
 * @param {import('./harness/flags.mjs').Values<typeof flags>} values
 * @param {string} directory
 */
export async function run({ against, etcd, tls, transport, storage, rounds, ...sizes }, directory) {
  if (against !== undefined && !knowsCommit(against)) throw new UsageError(`commit ${against} is not in this clone`);
  if (etcd) requireEtcd();

  const options = { directory: join(directory, 'data'), transport, storage };
  /** @type {[string, () => Promise<Target>][]} */
  const clusters = [['this', () => startCluster(options)]];
  if (against !== undefined) {
    console.error(`building ${against}`);
    const checkout = join(directory, 'against');
    buildEarlier(against, checkout);
    clusters.push([against, () => startCluster({ ...options, checkout })]);
  }
  if (tls) clusters.push(['TLS', () => startCluster({ ...options, tls })]);
  if (etcd) clusters.push(['etcd', () => startEtcd(options.directory)]);

  /** @type {Result[]} */
  const results = [];
  for (let round = 1; round <= rounds; round++) {
    // Only one cluster runs at a time, because even an idle one can halve the throughput of a single caller.
    for (const [cluster, start] of round % 2 === 1 ? clusters : clusters.toReversed()) {
      const target = await start();
      for await (const result of sweep(target, sizes)) {
        results.push({ cluster, round, ...result });
        const rate = `${Math.round(result.perSecond)} ${result.operation}/s`;
        console.error(`round ${round} of ${rounds}, ${cluster}, ${result.callers} callers: ${rate}`);
      }
      await target.stop();
    }
  }
  return { results, tables: operations.map((operation) => summarize(results, operation)) };
}

/**
 * @param {Target} target
 * @param {{ callers: number[], seconds: number, 'warm-up': number }} sizes
 */
async function* sweep(target, { callers: callerCounts, seconds, 'warm-up': warmUpSeconds }) {
  const warmUp = Math.min(1, warmUpSeconds);
  // V8 optimizes the code that runs per entry under many callers, and the code that runs per batch under few.
  for (const operation of operations) await target.load({ operation, callers: 64, seconds: warmUp, warmUp: 0 });
  for (const operation of operations) {
    await target.load({ operation, callers: 4, seconds: warmUpSeconds, warmUp: 0 });
    for (const callers of callerCounts)
      yield { operation, callers, ...(await measure(target, { operation, callers, seconds, warmUp })) };
  }
}

/**
 * @param {Target} target
 * @param {Load} load
 * @returns {Promise<Measurement>}
 */
async function measure(target, load) {
  const cpuTimes = () => [sum(target.processes.map(cpuMs)), cpuMs('children')];
  const before = cpuTimes();
  const { errors, ...result } = await target.load(load);
  if (errors > 0) throw new Error(`${errors} ${load.operation} failed with ${load.callers} callers`);
  // The CPU time covers the warm-up too, and for the client also its startup.
  const requests = result.perSecond * (load.seconds + load.warmUp);
  const [serverCpuUs, clientCpuUs] = cpuTimes().map((ms, index) => (1000 * (ms - before[index])) / requests);
  return { ...result, serverCpuUs, clientCpuUs };
}

/**
 * Returns a row for each number of callers and each cluster, with medians over the rounds.
 * @param {Result[]} results
 * @param {string} operation
 */
export function summarize(results, operation) {
  const clusters = [...new Set(results.map((result) => result.cluster))];
  return [...new Set(results.map((result) => result.callers))].flatMap((callers) => {
    const matching = results.filter((result) => result.operation === operation && result.callers === callers);
    /** @type {(cluster: string, figure: keyof Measurement) => number[]} */
    const byRound = (cluster, figure) =>
      matching.filter((result) => result.cluster === cluster).map((result) => result[figure]);
    return clusters.map((cluster) => {
      const rates = byRound(cluster, 'perSecond');
      return {
        callers,
        cluster,
        [`${operation}/s`]: medianAndRange(rates),
        'this / cluster': medianAndRange(byRound('this', 'perSecond').map((rate, round) => rate / rates[round])),
        'p50, ms': median(byRound(cluster, 'p50Ms')),
        'p99, ms': median(byRound(cluster, 'p99Ms')),
        'server CPU, µs': median(byRound(cluster, 'serverCpuUs')),
        'client CPU, µs': median(byRound(cluster, 'clientCpuUs')),
      };
    });
  });
}
