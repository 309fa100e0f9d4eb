// One process with a member of every group, TCP and the default timeouts. It writes to the groups that it leads as fast
// as they accept. Each state machine only counts its commands, so the log is nearly all that the directory holds.
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { createNode } from '@raft/core';
import { fileStorage } from '@raft/storage-file';
import { levelDatabase } from '@raft/storage-level';
import { tcpTransport } from '@raft/transport-tcp';
import { serve } from '../../../scripts/child.mjs';

const { id, bootstrap, directory, storage, groups, callers, valueBytes, logBytes } = JSON.parse(process.argv[2]);
const clusterId = 'sustained';
const transport = tcpTransport({ nodeId: id, clusterId, listen: bootstrap[id] });
await transport.start();
const database = storage === 'level' ? levelDatabase({ directory }) : undefined;

function counter() {
  let count = 0;
  return {
    apply: (entries) => entries.map(() => void count++),
    query: () => Buffer.from(String(count)),
    snapshot: () => chunksOf(Buffer.from(String(count))),
    async restore(chunks) {
      for await (const chunk of chunks) count = Number(Buffer.from(chunk).toString());
    },
  };
}

async function* chunksOf(bytes) {
  yield bytes;
}

const nodes = Array.from({ length: groups }, (_, index) => {
  const groupId = `g${index}`;
  return createNode({
    id,
    clusterId,
    groupId,
    bootstrap,
    transport,
    storage: database?.storage(groupId) ?? fileStorage({ directory: join(directory, groupId) }),
    stateMachine: counter(),
    snapshotThresholdBytes: Math.ceil(logBytes / groups / 2),
    retainedBytes: Math.ceil(logBytes / groups / 2),
  });
});
await Promise.all(nodes.map((node) => node.start()));

const value = randomBytes(valueBytes);
const load = { acknowledged: 0, failed: 0, longestWaitMs: 0 };
let isWriting = false;
let loops = [];

async function write(node) {
  while (isWriting) {
    const start = performance.now();
    try {
      await node.propose(value);
      load.acknowledged++;
    } catch {
      load.failed++;
      // A node can reject a write immediately, so this loop could block the event loop.
      await sleep(10);
    }
    load.longestWaitMs = Math.max(load.longestWaitMs, performance.now() - start);
  }
}

const sum = (numbers) => numbers.reduce((total, number) => total + number, 0);
const patient = { timeoutMs: 60_000 };

serve({
  ready: () => Promise.all(nodes.map((node) => node.barrier(patient))),
  startLoad() {
    isWriting = true;
    const led = nodes.filter((node) => node.status().role === 'leader');
    loops = led.flatMap((node) => Array.from({ length: Math.ceil(callers / groups) }, () => write(node)));
  },
  async stopLoad() {
    isWriting = false;
    await Promise.all(loops);
  },
  sample() {
    const statuses = nodes.map((node) => node.status());
    const entries = sum(statuses.map(({ firstIndex, lastIndex }) => lastIndex - firstIndex + 1));
    return { ...load, entries, terms: sum(statuses.map(({ term }) => term)) };
  },
  async applied() {
    const counts = await Promise.all(nodes.map((node) => node.read(new Uint8Array(), patient)));
    return sum(counts.map((count) => Number(Buffer.from(count).toString())));
  },
});
