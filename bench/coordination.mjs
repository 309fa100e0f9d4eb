import { join } from 'node:path';
import { setImmediate as nextIteration, setTimeout as sleep } from 'node:timers/promises';
import { KvClient } from '@raft/kv';
import { grpcConnector } from '@raft/transport-grpc';
import { tcpConnector } from '@raft/transport-tcp';
import { requireEtcd, startCluster, startEtcd } from './harness/cluster.mjs';
import { pairedRatios } from './harness/compare.mjs';
import { etcdClient } from './harness/etcd-client.mjs';
import { count, counts, oneOf, positive, storageFlag, toggle, transportFlag } from './harness/flags.mjs';
import { cpuMs, residentMiB, waitFor } from './harness/processes.mjs';
import { requireRedis, startRedis } from './harness/redis.mjs';
import { failuresOf, median, sum } from './harness/report.mjs';
import { coldSeconds, warmUp, warmUpCallers, warmUpFlags } from './harness/warm-up.mjs';
import { runClosedLoop } from './workers/closed-loop.mjs';

/** @import { ChildProcess } from 'node:child_process' */
/** @typedef {import('./harness/flags.mjs').Values<typeof flags>} Values */

/**
 * @typedef {object} CoordinationClient
 * @property {(name: string, inBackground?: (release: Promise<unknown>) => void) => Promise<(job: () => Promise<void>) => Promise<void>>} contender
 *   Returns a function that runs a job while it holds the lock. With `inBackground`, it does not await the release.
 * @property {(keys: string[], value: Buffer, revision: number) => Promise<{ succeeded: boolean, revision: number }>} setBoth
 *   Sets two keys if the first one has this revision.
 * @property {(ttlMs: number) => Promise<unknown>} holdLease Grants a lease and keeps renewing it.
 * @property {() => number} lostLeases
 * @property {(key: string, ttlMs: number) => Promise<unknown>} setWithTtl
 * @property {(prefix: string, onDelete: (key: string) => void) => Promise<void>} watchDeletes Resolves once it watches.
 * @property {() => void} close
 */

/** @typedef {{ client: CoordinationClient, processes: ChildProcess[], stop(): Promise<void> }} Target */
/** @typedef {{ client: Pick<CoordinationClient, 'contender'>, stop(): Promise<void> }} LockTarget */

const maxLateMs = 200;
const minHandoffRatio = 1.5;
/** The shortest TTL that etcd grants with its default settings. */
const keyTtlMs = 2000;
const grantCallers = 256;

export const description = `Measures locks, transactions, key expiry and live leases, with three servers and the client on this
machine. Contenders release the lock immediately. With --contenders 1, a further column shows a caller that takes the
lock again without awaiting its release. A transaction compares one revision and sets two 256-byte values.
Expiry delay is the time from sending a key until a watch reports its deletion, minus the TTL. CPU time and resident
memory are per server and require /proc. CPU time is averaged over a third of the lease TTL; KvClient renews a lease
after a quarter of its TTL, and the etcd client after a third.

Fails if two contenders hold the lock together, a lease is lost, or a key expires early or over ${maxLateMs} ms late.
With --etcd and several contenders, it also fails if lock handoffs are under ${minHandoffRatio} times as frequent as etcd's.`;

export const flags = {
  etcd: toggle('compare with the etcd on the PATH'),
  redis: toggle('compare locks with one redis-server from the PATH, whose contenders poll'),
  transport: transportFlag,
  storage: storageFlag,
  contenders: count(50, 'concurrent contenders for one lock'),
  callers: count(64, 'concurrent callers of transactions'),
  only: oneOf(['all', 'handoffs'], 'the measurements to run'),
  rounds: count(3, 'measurements of lock handoffs, which alternate between the clusters'),
  seconds: positive(5, 'duration of each lock and transaction measurement'),
  ...warmUpFlags,
  keys: count(200, 'keys with a TTL, set 10 ms apart'),
  leases: counts([10_000, 100_000], 'numbers of live leases'),
  'lease-ttl': count(30, 'TTL of the live leases in seconds'),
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
  const lockFailures = failuresOf({
    'two contenders held the lock together': locks[0].overlaps > 0,
    [`lock handoffs were under ${minHandoffRatio} times as frequent as etcd's`]:
      values.contenders > 1 && (locks[0]['ratio to etcd'] ?? Infinity) < minHandoffRatio,
  });
  if (values.only === 'handoffs') return { results: locks, tables: [locks], failures: lockFailures };

  const operations = [];
  const leases = [];
  for (const cluster of clusters) {
    console.error(`${cluster}: transactions and expiry`);
    let target = await start(cluster);
    const { client } = target;
    const transactions = await measureTransactions(client, values);
    operations.push({ cluster, ...transactions, ...(await measureExpiry(client, values)) });
    await target.stop();

    // Use a new cluster, so that the memory figures do not include the load above.
    console.error(`${cluster}: live leases`);
    target = await start(cluster);
    for await (const row of measureLeases(target, values)) leases.push({ cluster, ...row });
    await target.stop();
  }
  const [own] = operations;
  const failures = failuresOf({
    'a key expired early': own['expiry delay min, ms'] < 0,
    [`a key expired more than ${maxLateMs} ms late`]: own['expiry delay max, ms'] > maxLateMs,
    'a lease was lost': leases.some(({ cluster, lost }) => cluster === 'this' && lost > 0),
  });
  return {
    results: [...locks, ...operations, ...leases],
    tables: [locks, operations, leases],
    failures: [...lockFailures, ...failures],
  };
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
  const watching = new AbortController();
  /** @type {{ isHeld(): boolean }[]} */
  const leases = [];
  return targetOf(cluster, {
    async contender(name, inBackground) {
      if (!inBackground) return (job) => kv.withLock(name, job);
      return async (job) => {
        const lock = await kv.lock(name);
        await job();
        inBackground(lock.release());
      };
    },
    setBoth: (keys, value, revision) =>
      kv.transaction({ compare: [{ key: keys[0], revision }], success: keys.map((set) => ({ set, value })) }),
    holdLease: async (ttlMs) => leases.push(await kv.lease({ ttlMs })),
    lostLeases: () => leases.filter((lease) => !lease.isHeld()).length,
    setWithTtl: (key, ttlMs) => kv.set(key, '', { ttlMs }),
    async watchDeletes(prefix, onDelete) {
      const { revision } = await kv.getMany([prefix]);
      const changes = kv.watch({ prefix }, { from: revision + 1, signal: watching.signal });
      (async () => {
        for await (const { type, key } of changes) if (type === 'delete') onDelete(Buffer.from(key).toString());
      })().catch((error) => {
        if (!watching.signal.aborted) throw error;
      });
    },
    close() {
      watching.abort();
      kv.close();
    },
  });
}

/** @type {(cluster: Omit<Target, 'client'>, client: CoordinationClient) => Target} */
const targetOf = (cluster, client) => ({
  client,
  processes: cluster.processes,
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

/**
 * @param {CoordinationClient} client
 * @param {Values} values
 */
async function measureTransactions(client, values) {
  const value = Buffer.alloc(256, 'raft');
  const operations = Array.from({ length: Math.max(values.callers, warmUpCallers) }, (_, caller) => {
    let revision = 0;
    return async () => {
      const result = await client.setBoth([`a/${caller}`, `b/${caller}`], value, revision);
      if (!result.succeeded) throw new Error('the comparison of an uncontended transaction failed');
      ({ revision } = result);
    };
  });
  const measured = operations.slice(0, values.callers);
  const cold = await rateOf(measured, coldSeconds(values));
  await warmUp(values, ({ callers, seconds, calls }) => rateOf(operations.slice(0, callers), seconds, calls));
  return {
    [`transactions/s, first ${coldSeconds(values)} s`]: cold,
    'transactions/s': await rateOf(measured, values.seconds),
  };
}

/**
 * @param {CoordinationClient} client
 * @param {Values} values
 */
async function measureExpiry(client, { keys }) {
  /** @type {Record<string, number>} */
  const deadlines = {};
  /** @type {number[]} */
  const delays = [];
  await client.watchDeletes('ttl/', (key) => delays.push(performance.now() - deadlines[key]));
  const writes = Array.from({ length: keys }, async (_, index) => {
    await sleep(10 * index);
    deadlines[`ttl/${index}`] = performance.now() + keyTtlMs;
    await client.setWithTtl(`ttl/${index}`, keyTtlMs);
  });
  await Promise.all(writes);
  await waitFor('the keys to expire', async () => delays.length === keys, 10 * keyTtlMs);
  return {
    'expiry delay min, ms': Math.min(...delays),
    'expiry delay p50, ms': median(delays),
    'expiry delay max, ms': Math.max(...delays),
  };
}

/**
 * Starts with no leases, as the baseline.
 * @param {Target} target
 * @param {Values} values
 */
async function* measureLeases({ client, processes }, values) {
  const ttlMs = 1000 * values['lease-ttl'];
  let granted = 0;
  for (const leases of [0, ...values.leases.toSorted((a, b) => a - b)]) {
    const callers = Array.from({ length: grantCallers }, async () => {
      while (granted < leases) {
        granted++;
        await client.holdLease(ttlMs);
      }
    });
    await Promise.all(callers);
    const [startedAt, cpuBefore, clientBefore] = [performance.now(), sum(processes.map(cpuMs)), process.cpuUsage()];
    await sleep(leases === 0 ? ttlMs / 10 : ttlMs / 3);
    const elapsedMs = performance.now() - startedAt;
    const { user, system } = process.cpuUsage(clientBefore);
    yield {
      leases,
      'server CPU, %': (100 * (sum(processes.map(cpuMs)) - cpuBefore)) / processes.length / elapsedMs,
      'server memory, MiB': sum(processes.map(residentMiB)) / processes.length,
      'client CPU, %': (user + system) / 10 / elapsedMs,
      lost: client.lostLeases(),
    };
  }
}
