import { join } from 'node:path';
import { setImmediate as nextIteration, setTimeout as sleep } from 'node:timers/promises';
import { KvClient } from '@raft/kv';
import { grpcConnector } from '@raft/transport-grpc';
import { tcpConnector } from '@raft/transport-tcp';
import { requireEtcd, startCluster, startEtcd } from './harness/cluster.mjs';
import { etcdClient } from './harness/etcd-client.mjs';
import { count, counts, positive, storageFlag, toggle, transportFlag } from './harness/flags.mjs';
import { cpuMs, residentMiB, waitFor } from './harness/processes.mjs';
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

const maxLateMs = 200;
/** The shortest TTL that etcd grants with its default settings. */
const keyTtlMs = 2000;
const grantCallers = 256;

export const description = `Measures locks, transactions, key expiry and live leases, with three servers and the client on this
machine. Contenders release the lock immediately. A transaction compares one revision and sets two 256-byte values.
Expiry delay is the time from sending a key until a watch reports its deletion, minus the TTL. CPU time and resident
memory are per server and require /proc. CPU time is averaged over a third of the lease TTL; KvClient renews a lease
after a quarter of its TTL, and the etcd client after a third.

Fails if two contenders hold the lock together, a lease is lost, or a key expires early or over ${maxLateMs} ms late.`;

export const flags = {
  etcd: toggle('compare with the etcd on the PATH'),
  transport: transportFlag,
  storage: storageFlag,
  contenders: count(50, 'concurrent contenders for one lock'),
  callers: count(64, 'concurrent callers of transactions'),
  seconds: positive(5, 'duration of the lock and transaction measurements, after a warm-up of half that'),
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
  const operations = [];
  const leases = [];
  for (const cluster of values.etcd ? ['this', 'etcd'] : ['this']) {
    const start = () => (cluster === 'etcd' ? startWithEtcd : startWithRaft)(join(directory, 'data'), values);
    console.error(`${cluster}: locks, transactions and expiry`);
    let target = await start();
    const { client } = target;
    const locks = await measureLocks(client, values);
    const transactions = await measureTransactions(client, values);
    operations.push({ cluster, ...locks, 'transactions/s': transactions, ...(await measureExpiry(client, values)) });
    await target.stop();

    // Use a new cluster, so that the memory figures do not include the load above.
    console.error(`${cluster}: live leases`);
    target = await start();
    for await (const row of measureLeases(target, values)) leases.push({ cluster, ...row });
    await target.stop();
  }
  const [own] = operations;
  const failures = failuresOf({
    'two contenders held the lock together': own.overlaps > 0,
    'a key expired early': own['expiry delay min, ms'] < 0,
    [`a key expired more than ${maxLateMs} ms late`]: own['expiry delay max, ms'] > maxLateMs,
    'a lease was lost': leases.some(({ cluster, lost }) => cluster === 'this' && lost > 0),
  });
  return { results: [...operations, ...leases], tables: [operations, leases], failures };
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
 */
async function rateOf(operations, seconds) {
  const start = performance.now() + 500 * seconds;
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
 * @param {CoordinationClient} client
 * @param {Values} values
 */
async function measureLocks(client, { contenders, seconds }) {
  let holders = 0;
  let overlaps = 0;
  const job = async () => {
    if (holders++ > 0) overlaps++;
    await nextIteration();
    holders--;
  };
  const locks = await Promise.all(Array.from({ length: contenders }, () => client.contender('lock')));
  const operations = locks.map((withLock) => () => withLock(job));
  return { 'lock handoffs/s': await rateOf(operations, seconds), overlaps };
}

/**
 * @param {CoordinationClient} client
 * @param {Values} values
 */
function measureTransactions(client, { callers, seconds }) {
  const value = Buffer.alloc(256, 'raft');
  const operations = Array.from({ length: callers }, (_, caller) => {
    let revision = 0;
    return async () => {
      const result = await client.setBoth([`a/${caller}`, `b/${caller}`], value, revision);
      if (!result.succeeded) throw new Error('the comparison of an uncontended transaction failed');
      ({ revision } = result);
    };
  });
  return rateOf(operations, seconds);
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
