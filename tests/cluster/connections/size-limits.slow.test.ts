import { createNode } from '@raft/core';
import { memoryStorage } from '@raft/storage-memory';
import { grpcTransport } from '@raft/transport-grpc';
import { tcpTransport } from '@raft/transport-tcp';
import { expect, onTestFinished, test } from 'vitest';
import { stallFreeClock } from '../../support/stall-free-clock.js';
import { until } from '../../support/until.js';
import { byteCounter } from '../support/byte-counter.js';

const LIMIT = 65_536;

test.each([
  { name: 'tcp', create: tcpTransport, option: 'maxFrameBytes' },
  { name: 'gRPC', create: grpcTransport, option: 'maxMessageBytes' },
])('over $name, a node fits its messages to the lower $option of its peer', async ({ create, option }) => {
  const transports = ['1', '2'].map((nodeId) =>
    create({ nodeId, clusterId: 'raft', listen: '127.0.0.1:0', limits: nodeId === '2' ? { [option]: LIMIT } : {} }),
  );
  for (const transport of transports) await transport.start();
  const bootstrap = { 1: transports[0]!.address, 2: transports[1]!.address };
  const machines = [byteCounter(), byteCounter()];
  const nodes = transports.map((transport, at) =>
    createNode({
      id: String(at + 1),
      priority: 1 - at,
      bootstrap,
      transport,
      storage: memoryStorage(),
      stateMachine: machines[at]!,
      clock: stallFreeClock(),
      logger() {},
    }),
  );
  onTestFinished(async () => {
    await Promise.all(nodes.map((node) => node.stop()));
    await Promise.all(transports.map((transport) => transport.close()));
  });
  for (const node of nodes) await node.start();
  await until(() => nodes.every((node) => node.status().leaderId === '1'), 'node 1 leads');

  for (const node of nodes) {
    const propose = (bytes: number) => node.propose(new Uint8Array(bytes), { timeoutMs: 20_000 });
    await Promise.all(Array.from({ length: 500 }, () => propose(1000)));
    await expect(propose(LIMIT)).rejects.toThrow(`raise ${option} (${LIMIT} on node 2)`);
    await propose(LIMIT - 200);
  }
  await until(() => machines.every(({ bytes }) => bytes === 2 * (500_000 + LIMIT - 200)), 'both have applied all');
});
