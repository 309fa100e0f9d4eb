import { join } from 'node:path';
import { buildEarlier, knowsCommit } from '../scripts/earlier.mjs';
import { requireEtcd, startCluster, startEmbedded, startEtcd } from './harness/cluster.mjs';
import {
  count,
  counts,
  oneOf,
  positive,
  storageFlag,
  text,
  toggle,
  transportFlag,
  UsageError,
} from './harness/flags.mjs';
import { cpuMs, root } from './harness/processes.mjs';
import { median, medianAndRange, sum } from './harness/report.mjs';

/** @import { Load, LoadResult } from './harness/cluster.mjs' */
/** @typedef {Omit<Awaited<ReturnType<typeof startEtcd>>, 'leaderUrl'>} Target */
/** @typedef {Omit<LoadResult, 'errors'> & { serverCpuUs?: number, clientCpuUs?: number }} Measurement */
/** @typedef {Measurement & { cluster: string, operation: string, callers: number, round: number }} Result */

/**
 * A cluster to start in each round, and the tables that it has rows in.
 * @typedef {object} Subject
 * @property {string} cluster
 * @property {() => Promise<Target>} start
 * @property {boolean} [oneClient] Writes and reads by number of callers, who share a client.
 * @property {string[]} [separateClients] Writes with a client per caller, for the tables of these transports.
 * @property {string | undefined} [cold] The name of the operation in the table of the first seconds. Default: no row.
 * @property {boolean} [inProcess] Calls of `node.propose`.
 */

export const description = `Measures durable writes and linearizable reads of 256-byte values, with three servers and the
client on this machine. Further tables show writes from separate clients with one call each, over TCP and gRPC, and
node.propose in the leader's process. The first five seconds of the warm-up, on cold servers, have their own tables.
The clusters that are compared alternate in each round, and ratios are computed per round, so
that changes in the speed of the machine cancel out. For a first look, use --rounds 1 --seconds 1 --warm-up 1.`;

export const flags = {
  against: text(
    'COMMIT',
    'compare with the servers and client of another commit, which is built in a temporary directory',
  ),
  etcd: toggle('compare with the etcd on the PATH'),
  tls: toggle('compare with mutual TLS'),
  transport: transportFlag,
  storage: storageFlag,
  callers: counts([1, 16, 64, 256, 1000], 'numbers of concurrent callers that share a client'),
  clients: count(256, 'number of separate clients, and of callers in process'),
  keys: count(100_000, 'distinct keys, all of which are written before measuring'),
  only: oneOf(['all', 'one-client', 'separate-clients', 'in-process'], 'tables to measure'),
  rounds: count(3, 'rounds, each with new clusters'),
  seconds: positive(4, 'duration of each measurement'),
  'warm-up': positive(10, 'seconds of load before the measurements of each operation'),
};

const operations = ['writes', 'reads'];
const transports = ['tcp', 'grpc'];
/** How long the first load on a new cluster is measured, unless the warm-up is shorter. */
const coldSeconds = 5;

/**
 * @param {import('./harness/flags.mjs').Values<typeof flags>} values
 * @param {string} directory
 */
export async function run({ against, etcd, tls, transport, storage, rounds, only, ...sizes }, directory) {
  if (against !== undefined && !knowsCommit(against)) throw new UsageError(`commit ${against} is not in this clone`);
  if (etcd) requireEtcd();

  /** @type {Map<string, string>} */
  const checkouts = new Map([['this', root]]);
  if (against !== undefined) {
    console.error(`building ${against}`);
    buildEarlier(against, join(directory, 'against'));
    checkouts.set(against, join(directory, 'against'));
  }

  const data = join(directory, 'data');
  const [oneClient, separate, inProcess] = ['one-client', 'separate-clients', 'in-process'].map((table) =>
    ['all', table].includes(only),
  );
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
  if (!oneClient && !separate) subjects.length = 0;
  for (const [cluster, checkout] of inProcess ? checkouts : [])
    subjects.push({ cluster, start: () => startEmbedded(data, checkout), inProcess, cold: 'node.propose' });

  /** @type {Result[]} */
  const results = [];
  for (let round = 1; round <= rounds; round++) {
    // Only one cluster runs at a time, because even an idle one can halve the throughput of a single caller.
    for (const subject of round % 2 === 1 ? subjects : subjects.toReversed()) {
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
 * @param {{ callers: number[], clients: number, keys: number, seconds: number, 'warm-up': number }} sizes
 */
async function* sweep(target, { oneClient, separateClients = [], inProcess, cold }, sizes) {
  const { clients, keys, seconds, 'warm-up': warmUpSeconds } = sizes;
  const warmUp = Math.min(1, warmUpSeconds);
  const measured = { keys, seconds, warmUp };
  /** @type {(operation: string, callers: number, duration: number) => Promise<unknown>} */
  const warm = (operation, callers, duration) =>
    target.load({ operation, callers, keys, seconds: duration, warmUp: 0 });

  // V8 optimizes the code that runs per entry under many callers, and the code that runs per batch under few.
  const fill = { operation: 'fill', callers: 256, keys, seconds: Math.min(coldSeconds, warmUpSeconds), warmUp: 0 };
  const { perSecond, p50Ms, p99Ms } = await target.load(fill);
  if (cold !== undefined)
    yield { operation: `first ${fill.seconds} s, ${cold}`, callers: fill.callers, perSecond, p50Ms, p99Ms };
  if (inProcess) {
    await warm('writes', clients, warmUpSeconds);
    yield {
      operation: 'node.propose',
      callers: clients,
      ...(await measure(target, { ...measured, callers: clients })),
    };
    return;
  }
  if (oneClient) await warm('reads', 64, warmUp);
  for (const operation of oneClient ? operations : []) {
    await warm(operation, 4, warmUpSeconds);
    for (const callers of sizes.callers)
      yield { operation, callers, ...(await measure(target, { ...measured, operation, callers })) };
  }
  if (separateClients.length === 0) return;
  if (!oneClient) await warm('writes', 4, warmUpSeconds);
  const result = await measure(target, { ...measured, callers: clients, separateClients: true });
  for (const transport of separateClients)
    yield { operation: `separate ${transport} clients, writes`, callers: clients, ...result };
}

/**
 * @param {Target} target
 * @param {Load} load
 * @returns {Promise<Measurement>}
 */
export async function measure(target, load) {
  const cpuTimes = () => [sum(target.processes.map(cpuMs)), cpuMs('children')];
  const before = cpuTimes();
  const { perSecond, p50Ms, p99Ms } = await target.load(load);
  // The CPU time covers the warm-up too, and for the client also its startup.
  const requests = perSecond * (load.seconds + load.warmUp);
  const [serverCpuUs, clientCpuUs] = cpuTimes().map((ms, index) => (1000 * (ms - before[index])) / requests);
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
    return clusters.map((cluster) => {
      const rates = byRound(cluster, 'perSecond');
      return {
        callers,
        cluster,
        [`${operation}/s`]: medianAndRange(rates),
        'this / cluster': medianAndRange(byRound('this', 'perSecond').map((rate, round) => rate / rates[round])),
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
