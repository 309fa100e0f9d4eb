import { join } from 'node:path';
import { setImmediate as nextIteration } from 'node:timers/promises';
import { KvClient } from '@raft/kv';
import { grpcConnector } from '@raft/transport-grpc';
import { tcpConnector } from '@raft/transport-tcp';
import { requireEtcd, startCluster, startEtcd } from './harness/cluster.mjs';
import { pairedRatios } from './harness/compare.mjs';
import { etcdClient } from './harness/etcd-client.mjs';
import { count, positive, storageFlag, toggle, transportFlag } from './harness/flags.mjs';
import { requireRedis, startRedis } from './harness/redis.mjs';
import { failuresOf, median, sum } from './harness/report.mjs';
import { coldSeconds, warmUp, warmUpCallers, warmUpFlags } from './harness/warm-up.mjs';
import { runClosedLoop } from './workers/closed-loop.mjs';

/** @typedef {import('./harness/flags.mjs').Values<typeof flags>} Values */

/**
 * @typedef {object} CoordinationClient
 * @property {(name: string, inBackground?: (release: Promise<unknown>) => void) => Promise<(job: () => Promise<void>) => Promise<void>>} contender
 *   Returns a function that runs a job while it holds the lock. With `inBackground`, it does not await the release.
 * @property {() => void} close
 */

/** @typedef {{ client: CoordinationClient, stop(): Promise<void> }} Target */
/** @typedef {{ client: Pick<CoordinationClient, 'contender'>, stop(): Promise<void> }} LockTarget */

const minHandoffRatio = 1.5;

export const description = `Measures lock handoffs, with three servers and the client on this machine. Contenders release the lock
immediately. With --contenders 1, a further column shows a caller that takes the lock again without awaiting its release.

Fails if two contenders hold the lock together.
With --etcd and several contenders, it also fails if lock handoffs are under ${minHandoffRatio} times as frequent as etcd's.`;

export const flags = {
  etcd: toggle('compare with the etcd on the PATH'),
  redis: toggle('compare locks with one redis-server from the PATH, whose contenders poll'),
  transport: transportFlag,
  storage: storageFlag,
  contenders: count(50, 'concurrent contenders for one lock'),
  rounds: count(3, 'measurements of lock handoffs, which alternate between the clusters'),
  seconds: positive(5, 'duration of each measurement'),
  ...warmUpFlags,
};

/**
 * @param {Values} values
 * @param {string} directory
 */
export async function run(values, directory) {
  if (values.etcd) requireEtcd();
  if (values.redis) requireRedis();
  const clusters = values.etcd ? ['this', 'etcd'] : ['this'];
  /** @param {string} cluster */
  const start = (cluster) => (cluster === 'etcd' ? startWithEtcd : startWithRaft)(join(directory, cluster), values);
  /** @param {string} cluster */
  const startForLocks = (cluster) => (cluster === 'Redis' ? startRedis(join(directory, cluster)) : start(cluster));
  const locks = await compareLocks(values.redis ? [...clusters, 'Redis'] : clusters, startForLocks, values);
  const failures = failuresOf({
    'two contenders held the lock together': locks[0].overlaps > 0,
    [`lock handoffs were under ${minHandoffRatio} times as frequent as etcd's`]:
      values.contenders > 1 && (locks[0]['ratio to etcd'] ?? Infinity) < minHandoffRatio,
  });
  return { results: locks, tables: [locks], failures };
}

/** @type {(directory: string) => Promise<Target>} */
async function startWithEtcd(directory) {
  const cluster = await startEtcd(directory);
  return targetOf(cluster, etcdClient(cluster.leaderUrl));
}

/** @type {(directory: string, values: Values) => Promise<Target>} */
async function startWithRaft(directory, { transport, storage }) {
  const cluster = await startCluster({ directory, transport, storage });
  const connector = transport === 'grpc' ? grpcConnector() : tcpConnector();
  const kv = new KvClient({ peers: [await cluster.leader()], connector });
  return targetOf(cluster, {
    async contender(name, inBackground) {
      if (!inBackground) return (job) => kv.withLock(name, job);
      return async (job) => {
        const lock = await kv.lock(name);
        await job();
        inBackground(lock.release());
      };
    },
    close: () => kv.close(),
  });
}

/** @type {(cluster: Omit<Target, 'client'>, client: CoordinationClient) => Target} */
const targetOf = (cluster, client) => ({
  client,
  async stop() {
    client.close();
    await cluster.stop();
  },
});

/**
 * Runs each operation in a closed loop, and returns the completed operations per second.
 * @param {(() => Promise<void>)[]} operations
 * @param {number} seconds
 */
async function rateOf(operations, seconds, calls = 0) {
  const load = { callers: operations.length, seconds, calls, warmUp: 0 };
  return (await runClosedLoop(load, (_, caller) => operations[caller]())).perSecond;
}

/**
 * Keeps all clusters running and alternates between them, so that changes in the speed of the machine cancel out.
 * @param {string[]} clusters
 * @param {(cluster: string) => Promise<LockTarget>} start
 * @param {Values} values
 */
async function compareLocks(clusters, start, values) {
  const { contenders, rounds, seconds } = values;
  const subjects = [];
  for (const cluster of clusters) {
    console.error(`${cluster}: warm-up for lock handoffs`);
    const target = await start(cluster);
    const awaited = await lockLoad(target.client, 'lock', contenders);
    const loads = contenders === 1 ? [awaited, await lockLoad(target.client, 'lock', 1, false)] : [awaited];
    const cold = await awaited.run(coldSeconds(values));
    // One lock serializes its contenders, so the concurrent callers of the warm-up have a lock each.
    const separate = await Promise.all(
      Array.from({ length: warmUpCallers }, (_, at) =>
        lockLoad(target.client, `warm-up-${at}`, 1, at % loads.length === 0),
      ),
    );
    // An acquisition and its release are two calls.
    await warmUp(values, async ({ callers, calls, seconds: duration }) => {
      if (callers > 1) await Promise.all(separate.map((load) => load.run(duration, calls / 2 / callers)));
      else for (const load of loads) await load.run(duration / loads.length, calls / 2 / loads.length);
    });
    subjects.push({ cluster, target, cold, loads, rates: loads.map(() => /** @type {number[]} */ ([])) });
  }
  for (let round = 0; round < rounds; round++) {
    console.error(`lock handoffs, round ${round + 1} of ${rounds}`);
    for (const { loads, rates } of subjects) {
      for (const [at, load] of loads.entries()) rates[at].push(await load.run(seconds));
    }
  }
  for (const { target } of subjects) await target.stop();
  const etcd = subjects.find(({ cluster }) => cluster === 'etcd')?.rates[0];
  return subjects.map(({ cluster, cold, loads, rates: [awaited, unawaited] }) => ({
    cluster,
    [`lock handoffs/s, first ${coldSeconds(values)} s`]: cold,
    'lock handoffs/s': median(awaited),
    ...(etcd && { 'ratio to etcd': median(pairedRatios(awaited, etcd)) }),
    ...(unawaited && { 'locks/s, release not awaited': median(unawaited) }),
    overlaps: sum(loads.map(({ overlaps }) => overlaps())),
  }));
}

/**
 * @param {LockTarget['client']} client
 * @param {string} name
 * @param {number} contenders
 */
async function lockLoad(client, name, contenders, awaitsRelease = true) {
  let holders = 0;
  let overlaps = 0;
  const job = async () => {
    if (holders++ > 0) overlaps++;
    await nextIteration();
    holders--;
  };
  /** @type {Promise<unknown> | undefined} */
  let lastRelease;
  const inBackground = awaitsRelease
    ? undefined
    : (/** @type {Promise<unknown>} */ release) => void (lastRelease = release);
  const locks = await Promise.all(Array.from({ length: contenders }, () => client.contender(name, inBackground)));
  const operations = locks.map((withLock) => () => withLock(job));
  return {
    overlaps: () => overlaps,
    /** @type {(seconds: number, calls?: number) => Promise<number>} */
    async run(seconds, calls) {
      const rate = await rateOf(operations, seconds, calls);
      await lastRelease;
      return rate;
    },
  };
}
