import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { leaderFirst, startInstance } from './embedded.mjs';
import { count } from './harness/flags.mjs';
import { freeAddresses, kill } from './harness/processes.mjs';
import { failuresOf } from './harness/report.mjs';

export const description = `Compares plain keys and keys with a TTL. Three processes call joinCluster with default settings,
and the leader writes keys with 256-byte values. A follower is then killed twice. It restarts from its directory, and
then joins with an empty one. Each time lasts until the follower has completed a write.

Fails if TTLs make the restart or the join take more than twice as long, or if there is an election meanwhile.`;

export const flags = { keys: count(1_000_000, 'number of keys') };

/**
 * @param {import('./harness/flags.mjs').Values<typeof flags>} values
 * @param {string} directory
 */
export async function run({ keys }, directory) {
  const plain = await measure(keys, undefined, join(directory, 'plain'));
  const timed = await measure(keys, 86_400_000, join(directory, 'ttl'));
  const failures = failuresOf({
    'a restart took more than twice as long with TTLs': timed.restartMs > 2 * plain.restartMs,
    'a join took more than twice as long with TTLs': timed.joinMs > 2 * plain.joinMs,
    'there was an election': plain.elections + timed.elections > 0,
  });
  return { results: [plain, timed], failures };
}

/**
 * @param {number} keys
 * @param {number | undefined} ttlMs
 * @param {string} directory
 */
async function measure(keys, ttlMs, directory) {
  const peers = Object.fromEntries((await freeAddresses(3)).map((address, at) => [at + 1, address]));
  /** @param {string} id */
  async function start(id) {
    const instance = await startInstance(import.meta.resolve('@raft/embedded'));
    const ms = await instance.call('join', { id, peers, directory: join(directory, id) });
    return { ...instance, id, ms, cpuMs: await instance.call('cpuMs') };
  }

  const members = await Promise.all(Object.keys(peers).map(start));
  await (await leaderFirst(members))[0].call('fill', { keys, ttlMs });
  const [leader, follower, other] = /** @type {typeof members} */ (await leaderFirst(members));
  const { term } = await leader.call('status');
  await kill([follower.child]);
  const restarted = await start(follower.id);
  await kill([restarted.child]);
  rmSync(join(directory, follower.id), { recursive: true });
  const joined = await start(follower.id);
  const elections = (await joined.call('status')).term - term;
  await kill([leader.child, other.child, joined.child]);
  rmSync(directory, { recursive: true });
  return {
    keys: ttlMs === undefined ? 'plain' : 'with a TTL',
    restartMs: restarted.ms,
    restartCpuMs: restarted.cpuMs,
    joinMs: joined.ms,
    joinCpuMs: joined.cpuMs,
    elections,
  };
}
