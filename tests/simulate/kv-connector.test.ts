import { setImmediate } from 'node:timers/promises';
import { createNode } from '@raft/core';
import { KvStateMachine } from '@raft/kv';
import { kvV1 } from '@raft/proto';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { expect, it, onTestFinished, vi } from 'vitest';
import { SimulatedConnector } from './kv/coordination/connector.js';
import type { CoordinationScene } from './kv/coordination/scene.js';
import { EventQueue } from '../../packages/testkit/src/simulator/shared/event-queue.js';
import { Process } from '../../packages/testkit/src/simulator/shared/process.js';
import { Rng } from '../../packages/testkit/src/simulator/shared/rng.js';

// The simulator reports a violation if a node stops while one of its calls is pending.
it('does not count a request that waits for a leader as a pending call of a stopped node', async () => {
  const agenda = new EventQueue();
  const process = new Process(agenda, new Rng(1), { clockRate: 1, turnDelayMs: { min: 0, max: 0 } });
  const transport = memoryNetwork().transport({ nodeId: '1' });
  await transport.start();
  onTestFinished(() => transport.close());
  const node = createNode({
    id: '1',
    bootstrap: { 1: 'one', 2: 'two', 3: 'three' },
    storage: memoryStorage(),
    transport,
    stateMachine: new KvStateMachine(),
    logger() {},
  });
  await node.start();

  const call = vi.fn((make: (callee: typeof node) => Promise<void>) => make(node));
  const scene = {
    agenda,
    members: [{ address: 'one', isUp: true, generation: 0, call }],
    network: { profile: { delayMs: { min: 1, max: 1 }, lossRate: 0, lateRate: 0 } },
    profile: { node: { electionTimeoutMs: { max: 1000 } } },
  } as unknown as CoordinationScene;
  const channel = new SimulatedConnector(scene, process, new Rng(2), undefined).connect('one');
  const response = channel.request(kvV1.Request.encode({ timeoutMs: 10_000, status: { awaitTerm: 1 } }).finish());
  agenda.runUntil(1);
  await node.stop();
  await setImmediate();

  expect(call.mock.settledResults).toEqual([{ type: 'fulfilled', value: undefined }]);
  // The server still holds the request.
  agenda.runUntil(10);
  channel.close();
  await expect(response).rejects.toThrow('the channel was closed');
});
