import { join } from 'node:path';
import { setImmediate as nextIteration, setTimeout as sleep } from 'node:timers/promises';
import { KvClient } from '@raft/kv';
import { grpcConnector } from '@raft/transport-grpc';
import { tcpConnector } from '@raft/transport-tcp';
import { requireEtcd, startCluster, startEtcd } from './harness/cluster.mjs';
import { etcdClient } from './harness/etcd-client.mjs';
import { count, counts, oneOf, positive, storageFlag, toggle, transportFlag } from './harness/flags.mjs';
import { cpuMs, residentMiB, waitFor } from './harness/processes.mjs';
import { requireRedis, startRedis } from './harness/redis.mjs';
import { failuresOf, median, sum } from './harness/report.mjs';

/** @import { ChildProcess } from 'node:child_process' */
/** @typedef {import('./harness/flags.mjs').Values<typeof flags>} Values */

/**
 * @typedef {object} CoordinationClient
 * @property {(name: string) => Promise<(job: () => Promise<void>) => Promise<void>>} contender Returns a function that
 *   runs a job while it holds the lock.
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
machine. Contenders release the lock immediately. A transaction compares one revision and sets two 256-byte values.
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
  'warm-up': positive(2.5, 'seconds of load before the lock and transaction measurements'),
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
    operations.push({ cluster, 'transactions/s': transactions, ...(await measureExpiry(client, values)) });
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
    contender: async (name) => (job) => kv.withLock(name, job),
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
 * Runs each operation in a closed loop, and returns the completed operations per second after the warm-up.
 * @param {(() => Promise<void>)[]} operations
 * @param {number} seconds
 * @param {number} warmUp
 */
async function rateOf(operations, seconds, warmUp = 0) {
  const start = performance.now() + 1000 * warmUp;
  const end = start + 1000 * seconds;
  let completed = 0;
  const loops = operations.map(async (operation) => {
    while (performance.now() < end) {
      await operation();
      const now = performance.now();
      if (now >= start && now < end) completed++;
    }
  });
  await Promise.all(loops);
  return completed / seconds;
}

/**
 * Keeps all clusters running and alternates between them, so that changes in the speed of the machine cancel out.
 * @param {string[]} clusters
 * @param {(cluster: string) => Promise<LockTarget>} start
 * @param {Values} values
 */
async function compareLocks(clusters, start, { contenders, rounds, seconds, 'warm-up': warmUp }) {
  const coldSeconds = Math.min(5, warmUp);
  const subjects = [];
  for (const cluster of clusters) {
    console.error(`${cluster}: warm-up for lock handoffs`);
    const target = await start(cluster);
    const load = await lockLoad(target.client, contenders);
    const cold = await rateOf(load.operations, coldSeconds);
    if (warmUp > coldSeconds) await rateOf(load.operations, warmUp - coldSeconds);
    subjects.push({ cluster, target, cold, ...load, rates: /** @type {number[]} */ ([]) });
  }
  for (let round = 0; round < rounds; round++) {
    console.error(`lock handoffs, round ${round + 1} of ${rounds}`);
    for (const { operations, rates } of subjects) rates.push(await rateOf(operations, seconds));
  }
  for (const { target } of subjects) await target.stop();
  const etcd = subjects.find(({ cluster }) => cluster === 'etcd')?.rates;
  return subjects.map(({ cluster, cold, rates, overlaps }) => ({
    cluster,
    [`lock handoffs/s, first ${coldSeconds} s`]: cold,
    'lock handoffs/s': median(rates),
    ...(etcd && { 'ratio to etcd': median(rates.map((rate, round) => rate / etcd[round])) }),
    overlaps: overlaps(),
  }));
}

/**
 * @param {LockTarget['client']} client
 * @param {number} contenders
 */
async function lockLoad(client, contenders) {
  let holders = 0;
  let overlaps = 0;
  const job = async () => {
    if (holders++ > 0) overlaps++;
    await nextIteration();
    holders--;
  };
  const locks = await Promise.all(Array.from({ length: contenders }, () => client.contender('lock')));
  const operations = locks.map((withLock) => () => withLock(job));
  return { operations, overlaps: () => overlaps };
}

/**
 * @param {CoordinationClient} client
 * @param {Values} values
 */
function measureTransactions(client, { callers, seconds, 'warm-up': warmUp }) {
  const value = Buffer.alloc(256, 'raft');
  const operations = Array.from({ length: callers }, (_, caller) => {
    let revision = 0;
    return async () => {
      const result = await client.setBoth([`a/${caller}`, `b/${caller}`], value, revision);
      if (!result.succeeded) throw new Error('the comparison of an uncontended transaction failed');
      ({ revision } = result);
    };
  });
  return rateOf(operations, seconds, warmUp);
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
