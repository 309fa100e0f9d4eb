import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { leaderFirst, startInstance } from './embedded.mjs';
import { count, oneOf, positive } from './harness/flags.mjs';
import { startNetwork } from './harness/network.mjs';
import { freeAddresses, kill, now, waitFor } from './harness/processes.mjs';
import { recoveredAt, waitsBetween } from './harness/recovery-time.mjs';

/** @import { Work } from './workers/steady-work.mjs' */
/** @typedef {import('./harness/flags.mjs').Values<typeof flags>} Values */
/** @typedef {Awaited<ReturnType<typeof startInstance>> & { id: string }} Member */
/** @typedef {Awaited<ReturnType<typeof startCluster>>} Cluster */
/** @typedef {Awaited<ReturnType<typeof observe>>} Observation */
/** @typedef {{ row: import('./harness/report.mjs').Row, failures: string[] }} Result */

const stallMs = 6000;
/** The default TTL of locks and cron jobs. */
const ttlMs = 10_000;
/** How long a partitioned or killed leader stays away. Its leases expire meanwhile. */
const absenceMs = ttlMs + 6000;

/**
 * A call that takes longer than this has not recovered. For cron, this is the time between two runs.
 * @type {Record<Work, number>}
 */
const slowMs = { writes: 1000, lock: 1500, cron: 2000, 'shared lock': 2000, 'shared cron': 2000 };
const works = /** @type {Work[]} */ (Object.keys(slowMs));

/** @type {Record<string, (cluster: Cluster, leader: Member) => Promise<Result[]>>} */
const faults = {
  stall: (cluster) => disturbAll(cluster, 'stall', () => cluster.network.stall(stallMs)),
  partition: (cluster, leader) =>
    loseLeader(cluster, 'partition', leader, () => cluster.network.isolate(leader.id), cluster.network.heal),
  kill: (cluster, leader) =>
    loseLeader(
      cluster,
      'kill',
      leader,
      () => kill([leader.child]),
      () => cluster.start(leader.id),
    ),
  reset: (cluster) => disturbAll(cluster, 'reset', cluster.network.reset),
};

export const description = `Measures how soon work resumes after a fault, while the load continues. Three processes call
joinCluster with default settings, behind proxies that add latency. Each one writes at a fixed rate, acquires and
releases a lock in a loop, and runs a cron job every second. All three also share a second lock and a second cron job,
which the leader holds when the fault begins.

  stall      holds all traffic for ${stallMs / 1000} s
  partition  drops the leader's traffic for ${absenceMs / 1000} s
  kill       kills the leader, and restarts it after ${absenceMs / 1000} s
  reset      resets all connections

Each figure is for the slowest member: the seconds until the work succeeds again and keeps succeeding without delays.
They count from the fault, so they include the election. After a stall, and when the old leader returns, they count
from the end of the fault. 0 means that no call failed or was slow after that.

Fails if a figure is over --limit. The shared lock and job of a lost leader can pass on only when its leases expire, so
their limit counts from ${ttlMs / 1000} s (the TTL) after the fault began.`;

export const flags = {
  fault: oneOf(['all', ...Object.keys(faults)], 'the fault to inject'),
  'round-trip': positive(150, 'round-trip time between members in milliseconds'),
  rate: count(50, 'writes per second of each member'),
  observe: positive(10, 'seconds to observe after a fault ends'),
  limit: positive(3, 'the longest acceptable recovery in seconds'),
};

/**
 * @param {Values} values
 * @param {string} directory
 */
export async function run(values, directory) {
  const cluster = await startCluster(values, directory);
  const results = [];
  try {
    for (const fault of values.fault === 'all' ? Object.keys(faults) : [values.fault]) {
      console.error(fault);
      results.push(...(await faults[fault](cluster, await shareJobOfLeader(cluster, fault))));
    }
  } finally {
    await cluster.stop();
  }
  return { results: results.map(({ row }) => row), failures: results.flatMap(({ failures }) => failures) };
}

/**
 * @param {Values} values
 * @param {string} directory
 */
async function startCluster(values, directory) {
  const listeners = Object.fromEntries((await freeAddresses(3)).map((address, at) => [`member-${at + 1}`, address]));
  const network = await startNetwork(listeners, values['round-trip']);
  /** @type {Map<string, Member>} */
  const running = new Map();
  const members = () => [...running.values()];

  /** @param {string} id */
  async function start(id) {
    const member = { id, ...(await startInstance(import.meta.resolve('@raft/embedded'))) };
    running.set(id, member);
    await member.call('join', { id, peers: network.peers, listen: listeners[id], directory: join(directory, id) });
    await member.call('startSteadyWork', values.rate);
  }

  async function stop() {
    await kill(members().map(({ child }) => child));
    network.close();
  }

  await Promise.all(Object.keys(listeners).map(start));
  return { values, network, members, start, stop };
}

/**
 * Registers a new cron job on all members, so that the leader holds it. Returns the leader.
 * @type {(cluster: Cluster, name: string) => Promise<Member>}
 */
async function shareJobOfLeader(cluster, name) {
  const [leader, ...followers] = /** @type {Member[]} */ (await leaderFirst(cluster.members()));
  await leader.call('replaceSharedJob', name);
  const from = now();
  await waitFor('a run of the shared cron job', async () =>
    (await leader.call('steadyWorkSince', from)).samples.some(({ work }) => work === 'shared cron'),
  );
  await Promise.all(followers.map((follower) => follower.call('replaceSharedJob', name)));
  // The followers join the job's queue at its next scheduled time.
  await sleep(2000);
  return leader;
}

/** @type {(cluster: Cluster, fault: string, inject: () => unknown) => Promise<Result[]>} */
async function disturbAll({ members, values }, fault, inject) {
  const beganAt = now();
  await inject();
  const endedAt = now();
  await sleep(1000 * values.observe);
  const seen = await observe(members(), beganAt);
  return [summarize(fault, seen, { from: endedAt, limit: values.limit })];
}

/** @type {(cluster: Cluster, fault: string, leader: Member, remove: () => unknown, restore: () => unknown) => Promise<Result[]>} */
async function loseLeader({ members, values }, fault, leader, remove, restore) {
  const { limit } = values;
  const beganAt = now();
  await remove();
  await sleep(absenceMs);
  const others = members().filter((member) => member !== leader);
  const away = await observe(others, beganAt);
  const endedAt = now();
  await restore();
  await sleep(1000 * values.observe);
  // All members count again, because the return must not disturb the others.
  const back = await observe(members(), endedAt);
  return [
    summarize(`${fault}, majority`, away, { from: beganAt, limit, expiresAt: beganAt + ttlMs }),
    summarize(`${fault}, return`, back, { from: endedAt, limit }),
  ];
}

/**
 * Returns the elections since `from`, and when each kind of work had recovered on all of the members.
 * @param {Member[]} members
 * @param {number} from
 */
async function observe(members, from) {
  const until = now();
  const records = await Promise.all(members.map((member) => member.call('steadyWorkSince', from)));
  /** @param {Work} work */
  function recovered(work) {
    const byMember = records.map(({ samples }) => samples.filter((sample) => sample.work === work));
    // Only one member at a time runs the shared job.
    const series = work === 'shared cron' ? [byMember.flat()] : byMember;
    // A member that restarts makes no calls until it has joined, so the wait for its first result counts too.
    const calls = series.map((some) =>
      work.endsWith('cron') ? waitsBetween(some, from) : [{ startedAt: from, endedAt: some[0]?.endedAt }, ...some],
    );
    return Math.max(...calls.map((some) => recoveredAt(some, { slowMs: slowMs[work], until })));
  }
  const failed = records.flatMap(({ samples }) => samples.filter(({ error }) => error !== undefined));
  failed.sort((a, b) => a.startedAt - b.startedAt);
  /** @param {Work} work */
  const lastError = (work) => failed.findLast((sample) => sample.work === work)?.error;
  return { electedAt: records.flatMap(({ electedAt }) => electedAt), recovered, lastError };
}

/**
 * @param {string} fault
 * @param {Observation} observation
 * @param {{ from: number, limit: number, expiresAt?: number }} expected
 * @returns {Result}
 */
function summarize(fault, { electedAt, recovered, lastError }, { from, limit, expiresAt = 0 }) {
  /** @param {number} ms */
  const seconds = (ms) => Math.round(Math.max(0, ms) / 100) / 10;
  const newLeader = electedAt.length === 0 ? undefined : seconds(Math.min(...electedAt) - from);
  /** @type {Result} */
  const result = { row: { fault, elections: electedAt.length, 'new leader, s': newLeader }, failures: [] };
  for (const work of works) {
    const at = recovered(work);
    const dueAt = Math.max(from, work.startsWith('shared') ? expiresAt : 0) + 1000 * limit;
    result.row[`${work}, s`] = at === Infinity ? 'never' : seconds(at - from);
    if (at <= dueAt) continue;
    const outcome = at === Infinity ? 'did not recover' : `took ${seconds(at - from)} s to recover`;
    const cause = lastError(work) === undefined ? '' : `; last error: ${lastError(work)}`;
    result.failures.push(`${fault}: ${work} ${outcome} (the limit is ${seconds(dueAt - from)} s)${cause}`);
  }
  return result;
}
