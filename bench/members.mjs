import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { leaderFirst, startInstance } from './embedded.mjs';
import { counts, positive, toggle } from './harness/flags.mjs';
import { cpuMs, freeAddresses, kill, residentMiB } from './harness/processes.mjs';
import { median } from './harness/report.mjs';
import { warmUp, warmUpFlags } from './harness/warm-up.mjs';

/** @typedef {import('./harness/flags.mjs').Values<typeof flags>} Values */

export const description = `Grows a cluster of processes that call joinCluster with discover, and measures it at each size. Three
instances form the cluster, and the others join one at a time. The join time runs from the call of joinCluster until
ready() resolves. Latencies are for one caller. CPU time and resident memory are per instance, and require /proc. All
instances share this machine's CPUs, which raises the latency of a large cluster.`;

export const flags = {
  members: counts([5, 30], 'cluster sizes'),
  seconds: positive(2, 'duration of each latency measurement'),
  idle: positive(5, 'duration of the idle measurement in seconds'),
  disk: toggle('give each instance a directory instead of ephemeral: true'),
  ...warmUpFlags,
};

/**
 * @param {Values} values
 * @param {string} directory
 */
export async function run({ members, disk, ...values }, directory) {
  const sizes = members.toSorted((a, b) => a - b);
  const addresses = await freeAddresses(Math.max(...sizes));
  const founders = Math.min(3, sizes[0]);
  /** @type {Awaited<ReturnType<typeof startInstance>>[]} */
  const instances = [];

  /**
   * Returns the join time of the slowest new instance.
   * @param {number} count
   */
  async function add(count) {
    const added = await Promise.all(Array.from({ length: count }, () => startInstance('@raft/embedded')));
    instances.push(...added);
    await Promise.all(instances.map((instance) => instance.call('discover', addresses.slice(0, instances.length))));
    const joins = added.map((instance) => {
      const at = instances.indexOf(instance);
      const storage = disk ? { directory: join(directory, String(at)) } : { ephemeral: true };
      return instance.call('joinDiscovered', { ...storage, listen: addresses[at], bootstrapExpect: founders });
    });
    return Math.max(...(await Promise.all(joins)));
  }

  const formationMs = await add(founders);
  /** @type {Record<string, number | undefined>[]} */
  const results = [];
  for (const size of sizes) {
    console.error(`${size} members`);
    const joinsMs = [];
    while (instances.length < size) joinsMs.push(await add(1));
    results.push({
      members: size,
      'formation, ms': formationMs,
      'join, median, ms': joinsMs.length === 0 ? undefined : median(joinsMs),
      'join, max, ms': joinsMs.length === 0 ? undefined : Math.max(...joinsMs),
      ...(await measure(await leaderFirst(instances), values)),
    });
  }
  await kill(instances.map(({ child }) => child));
  const rows = Object.keys(results[0]).slice(1);
  const table = rows.map((figure) => ({
    figure,
    ...Object.fromEntries(results.map((result) => [`${result.members} members`, result[figure]])),
  }));
  return { results, tables: [table] };
}

/**
 * @param {Awaited<ReturnType<typeof leaderFirst>>} instances The leader first, and the newest member last.
 * @param {Omit<Values, 'members' | 'disk'>} values
 */
async function measure(instances, { seconds, idle, ...values }) {
  const [leader, newest] = [instances[0], instances[instances.length - 1]];
  const cpu = () => instances.map(({ child }) => cpuMs(child));
  /** @param {number[]} before */
  const cpuSince = (before) => cpu().map((ms, at) => ms - before[at]);
  const cold = await newest.call('latency', { operation: 'set', seconds });
  for (const instance of [leader, newest])
    await warmUp(values, (load) => instance.call('warmUp', { ...load, names: ['set'] }));
  await sleep(1000);

  const beforeIdle = cpu();
  await sleep(1000 * idle);
  const [leaderIdle, ...othersIdle] = cpuSince(beforeIdle).map((ms) => ms / (10 * idle));
  const beforeWrites = cpu();
  const onLeader = await leader.call('latency', { operation: 'set', seconds });
  const [leaderPerWrite, ...othersPerWrite] = cpuSince(beforeWrites).map((ms) => ms / (onLeader.perSecond * seconds));
  const onNewest = await newest.call('latency', { operation: 'set', seconds });
  return {
    'idle CPU of the leader, %': leaderIdle,
    'idle CPU of another member, %': median(othersIdle),
    'CPU per write on the leader, ms': leaderPerWrite,
    'CPU per write on another member, ms': median(othersPerWrite),
    'RSS of the leader, MiB': process.platform === 'linux' ? residentMiB(leader.child) : Number.NaN,
    'set on the leader, p50, ms': onLeader.p50Ms,
    'set on the leader, p99, ms': onLeader.p99Ms,
    'cold: set on the newest member, p50, ms': cold.p50Ms,
    'set on the newest member, p50, ms': onNewest.p50Ms,
    'set on the newest member, p99, ms': onNewest.p99Ms,
  };
}
