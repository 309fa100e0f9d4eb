// One node that runs a leader-only job, as a separate process with TCP and file storage. The parent passes the options as
// JSON, injects faults over IPC, and plays the resource that the job writes to.
import { setTimeout as sleep } from 'node:timers/promises';
import { defineStateMachine, startNode } from '@raft/core';
import { fileStorage } from '@raft/storage-file';
import { tcpTransport } from '@raft/transport-tcp';
import { emit, serve } from '../../../scripts/child.mjs';

const { id, peers, directory } = JSON.parse(process.argv[2]);
/** Every process on the machine reads the same monotonic clock. */
const now = () => Number(process.hrtime.bigint()) / 1e6;
const report = (type, fields) => emit({ type, at: now(), ...fields });

/** Messages from and to this node are dropped, without closing a connection, as in a real partition. */
let isolated;
let blockMs = 0;
let cleanupMs = 0;

function partitionable(options) {
  const transport = tcpTransport(options);
  const send = transport.send.bind(transport);
  transport.send = (group, messages) => {
    const passing = messages.filter(({ from, to }) => from !== isolated && to !== isolated);
    if (passing.some(({ type }) => type === 'timeoutNow')) report('timeoutNow');
    if (passing.length > 0) send(group, passing);
  };
  return transport;
}

const node = await startNode({
  id,
  bootstrap: peers,
  transport: partitionable,
  storage: fileStorage({ directory }),
  stateMachine: defineStateMachine({
    initial: { runs: 0 },
    commands: { count: (state) => ++state.runs },
    queries: {},
  })(),
  snapshotThresholdEntries: 5,
  logger: (level, message) => level === 'error' && console.error(`node ${id}: ${message}`),
});

node.whileLeader(async ({ signal, token, isHeld }) => {
  report('start', { token });
  cleanupMs = 0;
  let sleptAt = now();
  while (!signal.aborted) {
    if (blockMs > 0) {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, blockMs);
      blockMs = 0;
      report('unblocked', { token, isHeld: isHeld() });
    }
    // The job writes even if it has just been paused. Only the token protects the resource from that.
    sleptAt = now();
    report('write', { token });
    await sleep(5);
  }
  if (cleanupMs > 0) await sleep(cleanupMs);
  report('end', { token, lateMs: now() - sleptAt - 5 - cleanupMs });
});

const commands = {
  isolate: (message) => (isolated = message.id),
  block: (message) => (blockMs = message.ms),
  async transfer(message) {
    cleanupMs = message.cleanupMs;
    await node.transferLeadership();
  },
  async stop(message) {
    cleanupMs = message.cleanupMs;
    await node.stop();
    report('stopped');
    // The process must exit on its own once the channel is closed.
    setImmediate(disconnect);
  },
  // A write through this node proves that it has rejoined the cluster and caught up.
  async sync() {
    await node.barrier({ timeoutMs: 60_000 });
    await node.propose(['count'], { timeoutMs: 60_000 });
  },
};
const disconnect = serve(commands);
