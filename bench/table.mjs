import { join } from 'node:path';
import { requireEtcd, startCluster, startEtcd } from './harness/cluster.mjs';
import { againstFlag, checkoutsOf, differenceOf, formatSpread, pairedRatios, rotated } from './harness/compare.mjs';
import { count, counts, oneOf, positive, someOf, storageFlag, toggle, transportFlag } from './harness/flags.mjs';
import { cpuMs } from './harness/processes.mjs';
import { median, medianAndRange, sum } from './harness/report.mjs';
import { coldSeconds, warmUp, warmUpFlags } from './harness/warm-up.mjs';

/** @import { Load, LoadResult } from './harness/cluster.mjs' */
/** @typedef {Omit<Awaited<ReturnType<typeof startEtcd>>, 'clientUrls' | 'leader' | 'leaderUrl'>} Target */
/** @typedef {Omit<LoadResult, 'clientCpuMs'> & { serverCpuUs?: number, clientCpuUs?: number }} Measurement */
/** @typedef {Measurement & { cluster: string, operation: string, callers: number, round: number }} Result */

/**
 * A cluster to start in each round, and the tables that it has rows in.
 * @typedef {object} Subject
 * @property {string} cluster
 * @property {() => Promise<Target>} start
 * @property {boolean} [oneClient] Writes and reads by number of callers, who share a client.
 * @property {string[]} [separateClients] Writes with a client per caller, for the tables of these transports.
 * @property {string | undefined} [cold] The name of the operation in the table of the first seconds. Default: no row.
 */

export const description = `Measures durable writes and linearizable reads of 256-byte values, with three servers and the
client on this machine. Further tables show writes from separate clients with one call each, over TCP and gRPC.
The first five seconds, on cold servers, have their own tables.
The clusters that are compared alternate in each round, and ratios are computed per round, so
that changes in the speed of the machine cancel out. For a first look, use --rounds 1 --seconds 1 --warm-up 1.`;

export const flags = {
  against: againstFlag,
  etcd: toggle('compare with the etcd on the PATH'),
  tls: toggle('compare with mutual TLS'),
  transport: transportFlag,
  storage: storageFlag,
  operations: someOf(['writes', 'reads'], 'operations of the callers that share a client'),
  callers: counts([1, 16, 64, 256, 1000], 'numbers of concurrent callers that share a client'),
  clients: count(256, 'number of separate clients'),
  keys: count(100_000, 'distinct keys, all of which are written before measuring'),
  only: oneOf(['all', 'one-client', 'separate-clients', 'cold'], 'tables to measure'),
  rounds: count(3, 'rounds, each with new clusters'),
  seconds: positive(4, 'duration of each measurement'),
  ...warmUpFlags,
};

const transports = ['tcp', 'grpc'];

/**
 * @param {import('./harness/flags.mjs').Values<typeof flags>} values
 * @param {string} directory
 */
export async function run({ against, etcd, tls, transport, storage, rounds, only, ...sizes }, directory) {
  if (etcd) requireEtcd();
  const checkouts = checkoutsOf(against, directory);

  const data = join(directory, 'data');
  const [oneClient, separate] = ['one-client', 'separate-clients'].map((table) => ['all', table].includes(only));
  /** @type {Subject[]} */
  const subjects = [];
  for (const used of [transport, ...transports.filter((other) => separate && other !== transport)]) {
    const cold = used === transport ? 'writes' : undefined;
    const tables = { oneClient: oneClient && used === transport, separateClients: separate ? [used] : [], cold };
    const options = { directory: data, transport: used, storage };
    for (const [cluster, checkout] of checkouts)
      subjects.push({ cluster, start: () => startServers({ ...options, checkout }), ...tables });
    if (used !== transport) continue;
    if (tls) subjects.push({ cluster: 'TLS', start: () => startServers({ ...options, tls }), ...tables });
    // etcd has only gRPC, so one measurement serves the tables of both transports.
    const separateClients = separate ? transports : [];
    if (etcd) subjects.push({ cluster: 'etcd', start: () => startEtcd(data), oneClient, separateClients, cold });
  }

  /** @type {Result[]} */
  const results = [];
  for (let round = 1; round <= rounds; round++) {
    // Only one cluster runs at a time, because even an idle one can halve the throughput of a single caller.
    for (const subject of rotated(subjects, round - 1)) {
      const { cluster } = subject;
      const target = await subject.start();
      for await (const result of sweep(target, subject, sizes)) {
        results.push({ cluster, round, ...result });
        const rate = `${Math.round(result.perSecond)} per second`;
        console.error(
          `round ${round} of ${rounds}, ${cluster}, ${result.operation}, ${result.callers} callers: ${rate}`,
        );
      }
      await target.stop();
    }
  }
  const measured = [...new Set(results.map((result) => result.operation))];
  return { results, tables: measured.map((operation) => summarize(results, operation)) };
}

/**
 * @param {import('./harness/cluster.mjs').ClusterOptions} options
 * @returns {Promise<Target>}
 */
async function startServers(options) {
  const cluster = await startCluster(options);
  return { ...cluster, load: cluster.libraryLoad };
}

/**
 * @param {Target} target
 * @param {Subject} subject
 * @param {{ operations: string[], callers: number[], clients: number, keys: number, seconds: number } & import('./harness/warm-up.mjs').WarmUpValues} sizes
 */
async function* sweep(target, { oneClient, separateClients = [], cold }, sizes) {
  const { clients, keys, seconds } = sizes;
  const measured = { keys, seconds, warmUp: Math.min(0.25, seconds) };
  /** @param {string} operation */
  const warm = (operation) => warmUp(sizes, (load) => target.load({ ...load, operation, keys }));

  const isColdOnly = !oneClient && separateClients.length === 0;
  const fill = {
    operation: isColdOnly ? 'writes' : 'fill',
    callers: 256,
    keys,
    seconds: coldSeconds(sizes),
    warmUp: 0,
  };
  const { perSecond, p50Ms, p99Ms } = await target.load(fill);
  if (cold !== undefined)
    yield { operation: `first ${fill.seconds} s, ${cold}`, callers: fill.callers, perSecond, p50Ms, p99Ms };
  for (const operation of oneClient ? sizes.operations : []) {
    await warm(operation);
    for (const callers of sizes.callers)
      yield { operation, callers, ...(await measure(target, { ...measured, operation, callers })) };
  }
  if (separateClients.length === 0) return;
  await warmUp(sizes, (load) => target.load({ ...load, keys, separateClients: true }));
  const result = await measure(target, { ...measured, callers: clients, separateClients: true });
  for (const transport of separateClients)
    yield { operation: `separate ${transport} clients, writes`, callers: clients, ...result };
}

/**
 * @param {Pick<Target, 'processes' | 'load'>} target
 * @param {Load} load
 * @returns {Promise<Measurement>}
 */
export async function measure(target, load) {
  const serverCpuMs = () => sum(target.processes.map(cpuMs));
  const before = serverCpuMs();
  const { perSecond, p50Ms, p99Ms, clientCpuMs = 0 } = await target.load(load);
  // The CPU time covers the unmeasured start of the load too.
  const requests = perSecond * (load.seconds + load.warmUp);
  const [serverCpuUs, clientCpuUs] = [serverCpuMs() - before, clientCpuMs].map((ms) => (1000 * ms) / requests);
  return { perSecond, p50Ms, p99Ms, serverCpuUs, clientCpuUs };
}

/**
 * Returns a row for each number of callers and each cluster, with medians over the rounds.
 * @param {Result[]} results
 * @param {string} operation
 */
export function summarize(results, operation) {
  const rows = results.filter((result) => result.operation === operation);
  const clusters = [...new Set(rows.map((result) => result.cluster))];
  return [...new Set(rows.map((result) => result.callers))].flatMap((callers) => {
    const matching = rows.filter((result) => result.callers === callers);
    /** @type {(cluster: string, figure: keyof Measurement) => number[]} */
    const byRound = (cluster, figure) =>
      matching.filter((result) => result.cluster === cluster).flatMap((result) => result[figure] ?? []);
    const [own, control] = [byRound('this', 'perSecond'), byRound('control', 'perSecond')];
    /** @type {(cluster: string, rates: number[]) => string} */
    const difference = (cluster, rates) => {
      if (cluster === 'this') return '';
      return cluster === 'control' ? formatSpread(own, control) : differenceOf(own, control, rates);
    };
    return clusters.map((cluster) => {
      const rates = byRound(cluster, 'perSecond');
      return {
        callers,
        cluster,
        [`${operation}/s`]: medianAndRange(rates),
        'this / cluster': medianAndRange(pairedRatios(own, rates)),
        ...(control.length > 0 && { difference: difference(cluster, rates) }),
        'p50, ms': median(byRound(cluster, 'p50Ms')),
        'p99, ms': median(byRound(cluster, 'p99Ms')),
        // The CPU time of the first seconds is not known, because their load continues until all keys are written.
        ...(matching[0].serverCpuUs !== undefined && {
          'server CPU, µs': median(byRound(cluster, 'serverCpuUs')),
          'client CPU, µs': median(byRound(cluster, 'clientCpuUs')),
        }),
      };
    });
  });
}
