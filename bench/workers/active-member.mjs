// One process of the active-groups benchmark, with a node of every group and the callers of the groups that it leads.
import { setTimeout as sleep } from 'node:timers/promises';
import { serve } from '../../scripts/child.mjs';
import { importFrom } from '../harness/processes.mjs';
import { sum } from '../harness/report.mjs';
import { value } from './closed-loop.mjs';

/**
 * @typedef {object} ActiveMemberOptions
 * @property {string} id
 * @property {Record<string, string>} bootstrap
 * @property {string} directory
 * @property {string} checkout
 * @property {string} transport
 */

/** @type {ActiveMemberOptions} */
const { id, bootstrap, directory, checkout, transport: name } = JSON.parse(process.argv[2]);
const clusterId = 'active-groups';

/** @type {typeof import('@raft/core')} */
const { createNode } = await importFrom('@raft/core', checkout);
/** @type {typeof import('@raft/storage-level')} */
const { levelDatabase } = await importFrom('@raft/storage-level', checkout);
/** @type {typeof import('@raft/transport-tcp').tcpTransport} */
const createTransport = (await importFrom(`@raft/transport-${name}`, checkout))[`${name}Transport`];

const database = levelDatabase({ directory });
const transport = createTransport({ nodeId: id, clusterId, listen: bootstrap[id] });
await transport.start();

/** @type {ReturnType<typeof createMember>[]} */
const nodes = [];
/** @type {Promise<void>[]} */
let loops = [];
const load = { isRunning: false, writes: 0, failed: 0 };

/** @typedef {typeof commands} Commands */
const commands = {
  /** @param {number} length */
  async addGroups(length) {
    const added = Array.from({ length }, (_, offset) => createMember(`g${nodes.length + offset}`));
    nodes.push(...added);
    await Promise.all(added.map((node) => node.start()));
  },
  statuses: () => nodes.map((node) => node.status()).map(({ role, term }) => ({ role, term })),
  /**
   * Writes to the groups round-robin. Each caller has one write in flight.
   * @param {{ groups: number[], callers: number }} share
   */
  startLoad({ groups, callers }) {
    Object.assign(load, { isRunning: true, writes: 0, failed: 0 });
    let calls = 0;
    loops = Array.from({ length: callers }, async () => {
      while (load.isRunning) {
        try {
          await nodes[groups[calls++ % groups.length]].propose(value);
          load.writes++;
        } catch {
          load.failed++;
          // A node can reject a write immediately, so this loop could block the event loop.
          await sleep(10);
        }
      }
    });
  },
  /** Waits for the writes in flight, and returns how many writes have failed since `startLoad`. */
  async stopLoad() {
    load.isRunning = false;
    await Promise.all(loops);
    return load.failed;
  },
  usage() {
    const { user, system } = process.cpuUsage();
    const messages = sum(Object.values(transport.stats().peers).map((peer) => peer.sentMessages));
    return { writes: load.writes, messages, cpuUs: user + system, seconds: performance.now() / 1000 };
  },
};

serve(commands);

/** @param {string} groupId */
function createMember(groupId) {
  return createNode({
    id,
    clusterId,
    groupId,
    transport,
    bootstrap,
    quiesce: true,
    storage: database.storage(groupId),
    stateMachine: {
      apply: (entries) => entries.map(() => undefined),
      query: () => undefined,
      async *snapshot() {
        yield new Uint8Array(0);
      },
      async restore() {},
    },
  });
}
