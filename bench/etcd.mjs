import { join } from 'node:path';
import { requireEtcd, startCluster, startEtcd } from './harness/cluster.mjs';
import { count, positive, storageFlag, toggle, transportFlag } from './harness/flags.mjs';
import { median } from './harness/report.mjs';
import { measure, summarize } from './table.mjs';

/** @import { Result, Target } from './table.mjs' */

export const description = `Sends Put and linearizable Range requests with 256-byte values to the leader of three servers with
--etcd-listen, and to the leader of three members of the etcd on the PATH. Both get the same load generator. The clusters
alternate in each round, and ratios are computed per round. It fails if the median ratio of writes or reads is below 1.`;

export const flags = {
  transport: transportFlag,
  storage: storageFlag,
  callers: count(256, 'concurrent callers'),
  'separate-clients': toggle('give each caller its own connection'),
  keys: count(10_000, 'distinct keys, all of which are written before measuring'),
  rounds: count(3, 'rounds, each with new clusters'),
  seconds: positive(4, 'duration of each measurement'),
  'warm-up': positive(8, 'seconds of writes before they are measured; reads get half as long'),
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
  /** @type {Result[]} */
  const results = [];
  for (let round = 1; round <= rounds; round++) {
    for (const cluster of round % 2 === 1 ? ['this', 'etcd'] : ['etcd', 'this']) {
      const target = await start(cluster);
      for (const operation of operations) {
        const [warmUpOperation, share] = operation === 'writes' ? ['fill', 1] : [operation, 0.5];
        await target.load({ ...load, operation: warmUpOperation, seconds: share * values['warm-up'], warmUp: 0 });
        // The load generator is a new process, so it needs a warm-up too.
        const result = await measure(target, { ...load, operation, seconds, warmUp: Math.min(1, values['warm-up']) });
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
    tables: operations.map((operation) => summarize(results, operation)),
    failures: slower.map((operation) => `${operation} were slower than etcd's`),
  };
}
