// A member or a client for `pnpm bench deploy`, from any built checkout:   node deploy-instance.mjs OPTIONS-JSON
import { setTimeout as sleep } from 'node:timers/promises';
import { serve } from '../../scripts/child.mjs';
import { importFrom, now } from '../harness/processes.mjs';
import { runClosedLoop, value } from './closed-loop.mjs';

/** @typedef {typeof commands} Commands */

/** @type {{ checkout: string }} */
const { checkout } = JSON.parse(process.argv[2]);
/** @type {typeof import('@raft/embedded')} */
const { connectCluster, joinCluster } = await importFrom('@raft/embedded', checkout);

/** @type {import('@raft/embedded').Cluster} */
let cluster;
/** @type {import('@raft/embedded').ClusterConnection} */
let connection;
/** @type {string[]} */
let discovered = [];
const discover = () => discovered;
/** @type {import('@raft/core').Logger} */
const logger = (level, message) => void (level === 'error' && console.error(message));
const limits = { timeoutMs: 30_000 };

/** @param {() => Promise<unknown>} work */
async function elapsedMs(work) {
  const startedAt = now();
  await work();
  return now() - startedAt;
}

const commands = {
  /** @param {string[]} addresses */
  discover: (addresses) => void (discovered = addresses),

  /** @param {import('@raft/embedded').JoinOptions} options */
  firstWrite: (options) =>
    elapsedMs(async () => {
      cluster = await joinCluster({ ...options, ...(options.ephemeral && { discover }), logger });
      await cluster.kv.set('first', value, limits);
    }),

  /** @param {string} listen */
  join: (listen) =>
    elapsedMs(async () => {
      cluster = await joinCluster({ listen, ephemeral: true, discover, logger });
      await cluster.ready(limits);
      // A linearizable read also waits until the member has applied the log.
      await cluster.kv.get('first', limits);
    }),

  /** @param {import('../harness/cluster.mjs').Load} load */
  write: (load) => runClosedLoop(load, (key) => cluster.kv.set(key, value, limits)),

  status() {
    const { id, role } = cluster.node.status();
    return { id, role };
  },

  /** @param {string} id */
  untilVoter: (id) =>
    elapsedMs(async () => {
      for (const deadline = now() + limits.timeoutMs; now() < deadline; await sleep(10)) {
        const { voters, outgoing } = cluster.node.status().membership;
        if (voters.includes(id) && voters.length === 3 && outgoing.length === 0) return;
      }
      throw new Error(`learner ${id} did not replace the crashed voter`);
    }),

  close: () => cluster.close(),

  /**
   * Returns the percentage of a core that this process uses.
   * @param {number} seconds
   */
  async cpuPercent(seconds) {
    const before = process.cpuUsage();
    const ms = await elapsedMs(() => sleep(1000 * seconds));
    const { user, system } = process.cpuUsage(before);
    return (user + system) / 10 / ms;
  },

  async connect() {
    connection = await connectCluster({ discover, logger });
    await connection.kv.set('client', value, limits);
  },

  /** Keeps the default timeout, because the timeout of each attempt depends on it. A failed call is repeated once. */
  clientWrite: () =>
    elapsedMs(() =>
      connection.kv.set('client', value).catch((error) => {
        console.error(`the idle client's first call failed: ${error.message}`);
        return connection.kv.set('client', value, limits);
      }),
    ),
};
serve(commands);
