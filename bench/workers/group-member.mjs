// One process of the idle-groups benchmark, with a node of every group. It runs the commands that its parent sends.
import { setImmediate } from 'node:timers/promises';
import { createNode } from '@raft/core';
import { levelDatabase } from '@raft/storage-level';
import { memoryStorage } from '@raft/storage-memory';
import { tcpTransport } from '@raft/transport-tcp';
import { serve } from '../../scripts/child.mjs';

/**
 * @typedef {object} MemberOptions
 * @property {string} id
 * @property {Record<string, string>} bootstrap
 * @property {string} directory
 * @property {number} groups
 * @property {string} storage
 * @property {number} heartbeat
 */

/** @type {MemberOptions} */
const { id, bootstrap, directory, groups, storage, heartbeat } = JSON.parse(process.argv[2]);
const clusterId = 'idle-groups';
const concurrentStarts = 256;

const database = storage === 'level' ? levelDatabase({ directory }) : undefined;
const transport = tcpTransport({ nodeId: id, clusterId, listen: bootstrap[id] });
const send = transport.send.bind(transport);
let sent = 0;
transport.send = (group, messages) => {
  sent += messages.length;
  send(group, messages);
};
/** @type {ReturnType<typeof createMember>[]} */
const nodes = [];

/** @typedef {typeof commands} Commands */
const commands = {
  async start() {
    await transport.start();
    while (nodes.length < groups) {
      const length = Math.min(concurrentStarts, groups - nodes.length);
      const batch = Array.from({ length }, (_, offset) => createMember(`g${nodes.length + offset}`));
      nodes.push(...batch);
      await Promise.all(batch.map((node) => node.start()));
      // The in-memory backend never waits for I/O, so yield to the groups that are already running.
      await setImmediate();
    }
    return groups;
  },
  usage() {
    const { user, system } = process.cpuUsage();
    return { sent, cpuUs: user + system, rss: process.memoryUsage.rss() };
  },
  leaders: () =>
    nodes.flatMap((node, group) => {
      const { role, term } = node.status();
      return role === 'leader' ? [{ group, term }] : [];
    }),
  /** Writes to one group that this process leads, if there is one, and returns the latency. */
  async write() {
    const leader = nodes.find((node) => node.status().role === 'leader');
    const startedAt = performance.now();
    await leader?.propose(new Uint8Array(256));
    return performance.now() - startedAt;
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
    heartbeatIntervalMs: heartbeat,
    electionTimeoutMs: { min: 5 * heartbeat, max: 10 * heartbeat },
    storage: database?.storage(groupId) ?? memoryStorage(),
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
