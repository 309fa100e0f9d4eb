import { execFile, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { requireEtcd, startCluster, startEtcd } from './harness/cluster.mjs';
import { pairedRatios, rotated } from './harness/compare.mjs';
import { count, UsageError } from './harness/flags.mjs';
import { kill, start, waitFor } from './harness/processes.mjs';
import { median } from './harness/report.mjs';

export const description = `Fills three servers and three members of the etcd on the PATH with 256-byte values. In each round, it writes
for a second, kills a follower, and measures the time until the restarted process serves a linearizable read. It then measures
raft-client backup or etcdctl snapshot save, including the start of that command. Figures are medians.`;

export const flags = {
  keys: count(300_000, 'number of keys'),
  rounds: count(3, 'restarts and backups of each cluster'),
};

/**
 * @param {import('./harness/flags.mjs').Values<typeof flags>} values
 * @param {string} directory
 */
export async function run({ keys, rounds }, directory) {
  requireEtcd('this benchmark');
  if (spawnSync('etcdctl', ['version']).error) throw new UsageError('this benchmark requires etcdctl on the PATH');
  const servers = await startCluster({ directory: join(directory, 'this'), transport: 'tcp', storage: 'simplefile' });
  const etcd = await startEtcd(join(directory, 'etcd'));
  const ourFollower = servers.addresses[0] === (await servers.leader()) ? 1 : 0;
  const theirFollower = etcd.clientUrls[0] === etcd.leaderUrl ? 1 : 0;
  const newSamples = () => /** @type {Record<string, number[]>} */ ({ restart: [], backup: [] });
  const ours = {
    processes: servers.processes,
    follower: ourFollower,
    load: servers.libraryLoad,
    read: () => fetch(`http://${servers.httpAddresses[ourFollower]}/readyz`),
    backup: () => servers.client(['backup', join(directory, 'this.backup')]),
    samples: newSamples(),
  };
  const theirs = {
    processes: etcd.processes,
    follower: theirFollower,
    load: etcd.load,
    read: () => fetch(`${etcd.clientUrls[theirFollower]}/v3/kv/range`, { method: 'POST', body: '{"key":"aw=="}' }),
    backup: () =>
      promisify(execFile)('etcdctl', [
        '--endpoints',
        etcd.leaderUrl,
        'snapshot',
        'save',
        join(directory, 'etcd.backup'),
      ]),
    samples: newSamples(),
  };

  const writes = { callers: 256, keys, seconds: 1, warmUp: 0 };
  for (const { load } of [ours, theirs]) await load({ ...writes, operation: 'fill' });
  for (let round = 0; round < rounds; round++) {
    for (const { processes, follower, load, read, backup, samples } of rotated([ours, theirs], round)) {
      // Otherwise, a backup could reuse the previous one's snapshot.
      await load({ ...writes, callers: 1 });
      const [program, ...args] = processes[follower].spawnargs;
      await kill([processes[follower]]);
      const serves = async () => (await read().catch(() => undefined))?.ok;
      processes[follower] = start(program, args);
      samples.restart.push(await secondsOf(() => waitFor('the restarted follower', serves)));
      samples.backup.push(await secondsOf(backup));
    }
  }
  await Promise.all([servers.stop(), etcd.stop()]);
  const results = Object.entries(ours.samples).map(([operation, own]) => ({
    operation,
    seconds: median(own),
    etcdSeconds: median(theirs.samples[operation]),
    ratio: median(pairedRatios(own, theirs.samples[operation])),
  }));
  return { results };
}

/** @param {() => Promise<unknown>} work */
async function secondsOf(work) {
  const startedAt = performance.now();
  await work();
  return (performance.now() - startedAt) / 1000;
}
