import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { expect, expectTypeOf, onTestFinished, test } from 'vitest';
import { defineStateMachine, startNode } from '../../../src/index.js';

test('proposeMany types each result by its function, and reports a function that throws', async () => {
  const node = await startNode({
    id: '1',
    bootstrap: { 1: 'one:1' },
    storage: memoryStorage(),
    transport: memoryNetwork().transport,
    stateMachine: defineStateMachine({
      initial: { count: 0 },
      queries: {},
      commands: {
        add: (state, amount: number) => (state.count += amount),
        show: (state) => `count ${state.count}`,
        fail(): void {
          throw new Error('no');
        },
      },
    })(),
  });
  onTestFinished(() => node.stop());
  const results = await node.proposeMany([['add', 2], ['show']]);
  expectTypeOf(results).toEqualTypeOf<[number, string]>();
  expect(results).toEqual([2, 'count 2']);
  await expect(node.proposeMany([['fail'], ['add', 1]])).rejects.toMatchObject({
    outcomes: [{ reason: { code: 'RAFT_COMMAND_REJECTED' } }, { value: 3 }],
  });
});
