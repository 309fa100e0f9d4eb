// A member that logs rows over TCP, with commands that block it. Arguments: ID PEERS LIMITS
import { existsSync } from 'node:fs';
import { defineTables, startNode, systemClock, table } from '@raft/core';
import { memoryStorage } from '@raft/storage-memory';
import { tcpTransport } from '@raft/transport-tcp';
import { serve } from '../../../scripts/child.mjs';

const [id, peers, limits] = process.argv.slice(2);
const block = (ms) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

const system = systemClock();
let skippedMs = 0;
const clock = {
  ...system,
  now: () => system.now() + skippedMs,
  setTimer: (at, task) => system.setTimer(at - skippedMs, task),
};

const warnings = [];
const node = await startNode({
  id,
  bootstrap: JSON.parse(peers),
  transport: (options) => tcpTransport({ ...options, clock: system, limits: JSON.parse(limits) }),
  storage: memoryStorage(),
  clock,
  logger: (level, message) => void (level === 'warn' && warnings.push(message)),
  stateMachine: defineTables({
    version: 1,
    replicate: 'rows',
    tables: { unused: table() },
    commands: {
      /** Seems to take that long, so that a test gets a long tolerance without waiting for it. */
      skip: (_, ms) => void (skippedMs += ms),
      block: (_, ms) => void block(ms),
      blockUntilFile(_, path) {
        block(2500);
        while (!existsSync(path)) block(20);
      },
    },
    queries: {},
  }),
});

const patient = { timeoutMs: 600_000 };
serve({
  propose: (command) => node.propose(command, { ...patient, retry: false }),
  lead: async () => void (node.status().role === 'leader' || (await node.transferLeadership(id, patient))),
  status: () => node.status(),
  warnings: () => warnings,
});
