import { join } from 'node:path';
import { requireEtcd, startCluster, startEtcd } from './harness/cluster.mjs';
import { count, positive, storageFlag, toggle, transportFlag } from './harness/flags.mjs';
import { median } from './harness/report.mjs';
import { coldSeconds, warmUp, warmUpFlags } from './harness/warm-up.mjs';
import { measure, summarize } from './table.mjs';

/** @import { Result, Target } from './table.mjs' */

export const description = `Sends Put and linearizable Range requests with 256-byte values to the leader of three servers with
--etcd-listen, and to the leader of three members of the etcd on the PATH. Both get the same load generator. The clusters
alternate in each round, and ratios are computed per round. The first five seconds have their own table. It fails if
the median ratio of warm writes or reads is below 1.`;

export const flags = {
  transport: transportFlag,
  storage: storageFlag,
  callers: count(256, 'concurrent callers'),
  'separate-clients': toggle('give each caller its own connection'),
  keys: count(10_000, 'distinct keys, all of which are written before measuring'),
  rounds: count(3, 'rounds, each with new clusters'),
  seconds: positive(4, 'duration of each measurement'),
  ...warmUpFlags,
};

/**
 * @param {import('./harness/flags.mjs').Values<typeof flags>} values
 * @param {string} directory
 */
export async function run({ transport, storage, callers, keys, rounds, seconds, ...values }, directory) {
  requireEtcd('this benchmark');
  const data = join(directory, 'data');
  const load = { callers, keys, separateClients: values['separate-clients'] };

  /** @type {(cluster: string) => Promise<Target>} */
  async function start(cluster) {
    if (cluster === 'etcd') return startEtcd(data);
    const servers = await startCluster({ directory: data, transport, storage, etcd: true });
    return { ...servers, load: servers.etcdLoad };
  }

  const operations = ['writes', 'reads'];
  const cold = `first ${coldSeconds(values)} s, writes`;
  /** @type {Result[]} */
  const results = [];
  for (let round = 1; round <= rounds; round++) {
    for (const cluster of round % 2 === 1 ? ['this', 'etcd'] : ['etcd', 'this']) {
      const target = await start(cluster);
      const { perSecond, p50Ms, p99Ms } = await target.load({
        ...load,
        operation: 'fill',
        seconds: coldSeconds(values),
        warmUp: 0,
      });
      results.push({ cluster, round, operation: cold, callers, perSecond, p50Ms, p99Ms });
      for (const operation of operations) {
        await warmUp(values, (phase) => target.load({ ...load, ...phase, operation }));
        const result = await measure(target, { ...load, operation, seconds, warmUp: Math.min(0.25, seconds) });
        results.push({ cluster, round, operation, callers, ...result });
        console.error(
          `round ${round} of ${rounds}, ${cluster}, ${operation}: ${Math.round(result.perSecond)} per second`,
        );
      }
      await target.stop();
    }
  }

  const slower = operations.filter((operation) => {
    const [ours, theirs] = ['this', 'etcd'].map((cluster) =>
      results.filter((result) => result.cluster === cluster && result.operation === operation),
    );
    return median(ours.map(({ perSecond }, round) => perSecond / theirs[round].perSecond)) < 1;
  });
  return {
    results,
    tables: [...operations, cold].map((operation) => summarize(results, operation)),
    failures: slower.map((operation) => `${operation} were slower than etcd's`),
  };
}
