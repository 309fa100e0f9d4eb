// One node of any built checkout, with TCP, file storage and default options. It writes and reads without a break, runs a
// leader-only job, and reports each result to the parent.
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { emit, serve } from '../../../scripts/child.mjs';

const { id, peers, directory, checkout, usesLease } = JSON.parse(process.argv[2]);
const load = (name) => import(pathToFileURL(join(checkout, 'packages', name, 'dist/index.js')).href);
const { defineStateMachine, RaftError, startNode } = await load('core');
const { fileStorage } = await load('storage-file');
const { tcpTransport } = await load('transport-tcp');
/** Every process on the machine reads the same monotonic clock. */
const now = () => Number(process.hrtime.bigint()) / 1e6;
const patient = { timeoutMs: 60_000 };

let transport;
const node = await startNode({
  id,
  bootstrap: peers,
  transport: (options) => (transport = tcpTransport(options)),
  storage: fileStorage({ directory }),
  stateMachine: defineStateMachine({
    initial: { values: [] },
    commands: { push: ({ values }, value) => values.push(value) },
    queries: { length: ({ values }) => values.length, values: ({ values }) => values },
  })(),
  logger: (level, message) => level === 'error' && console.error(`node ${id}: ${message}`),
});

async function repeat(call) {
  for (;;) {
    // Calls fail during a fault. The parent checks that they succeed again.
    await call().catch((error) => {
      if (!(error instanceof RaftError)) throw error;
    });
    await sleep(20);
  }
}

void repeat(async () => {
  const value = `${id}@${now()}`;
  const length = await node.propose(['push', value]);
  emit({ type: 'write', at: now(), value, length });
});

void repeat(async () => {
  const at = now();
  emit({ type: 'read', at, length: await node.read(['length'], { level: usesLease ? 'lease' : 'linearizable' }) });
});

async function job({ token, isHeld }) {
  // The job held the lease at `at`, even if the process stalls between reading the time and the check.
  for (let at = now(); isHeld(); at = now()) {
    emit({ type: 'job', at, token });
    await sleep(10);
  }
}
if (usesLease) node.whileLeader(job);

serve({
  sync: () => node.barrier(patient),
  isLeader: () => node.status().role === 'leader',
  transfer: (to) => node.transferLeadership(to),
  disconnect: () => transport.close(),
  stop: () => node.stop(),
  values: () => node.read(['values'], patient),
});
