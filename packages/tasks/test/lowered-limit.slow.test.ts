import { startNode } from '@raft/core';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { expect, it } from 'vitest';
import { define } from './support.js';

it('a payload that exceeds a lowered maxEntryBytes makes its task dead, and does not block its kind', async () => {
  const { stateMachine, tasks } = define({ followUps: {} });
  const patient = { timeoutMs: 60_000 };
  const common = { id: '1', bootstrap: { 1: '1' }, storage: memoryStorage(), stateMachine, logger() {} };
  const start = (maxEntryBytes?: number) =>
    startNode({ ...common, transport: memoryNetwork().transport, maxEntryBytes });
  const before = await start();
  const [id] = await before.propose(['add', ['x'.repeat(100_000), 'small']], patient);
  await before.stop();

  await using node = await start(65_536);
  const started: unknown[] = [];
  await using _ = tasks.work(node, { job: (payload) => void started.push(payload) }, { onError() {} });
  await expect.poll(() => node.read(['taskStats'], patient)).toEqual({ job: { dead: 1 } });
  expect(started).toEqual(['small']);
  expect((await node.read(['row', id!], patient))?.error).toContain('maxEntryBytes has been lowered');
});
