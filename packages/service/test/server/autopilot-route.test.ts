import { defineStateMachine, startNode } from '@raft/core';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { expect, onTestFinished, test } from 'vitest';
import { autopilotRoute } from '../../src/server/autopilot-route.js';

test('only a running node tells other instances that it lacks discovery', async () => {
  const node = await startNode({
    id: '1',
    bootstrap: { 1: '1' },
    transport: memoryNetwork().transport,
    storage: memoryStorage(),
    stateMachine: defineStateMachine({ initial: {}, commands: { noop() {} }, queries: {} }),
  });
  onTestFinished(() => node.stop());
  const route = autopilotRoute({ node } as never);
  const report = async () => route.perform(new Uint8Array(), {} as never);
  await expect(report()).rejects.toMatchObject({ code: 'RAFT_INVALID_ARGUMENT' });
  await node.stop();
  await expect(report()).rejects.toMatchObject({ code: 'RAFT_NODE_STOPPED' });
});
