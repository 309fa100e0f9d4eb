import { defineStateMachine } from '@raft/core';
import { memoryNetwork } from '@raft/transport-memory';
import { expect, onTestFinished, test } from 'vitest';
import { connect } from '../src/index.js';

const stateMachine = defineStateMachine({ initial: 0, commands: {}, queries: { get: (state) => state } });

test('connect rejects a connector factory that was not called', () => {
  const connector = memoryNetwork().connector as never;
  expect(() => connect({ peers: ['1'], connector, stateMachine })).toThrow(/invalid connector/);
});

test('read rejects an unknown level', async () => {
  const client = connect({ peers: ['1'], connector: memoryNetwork().connector(), stateMachine });
  onTestFinished(() => client.close());
  await expect(client.read(['get'], { level: 'stale' as never })).rejects.toMatchObject({
    code: 'RAFT_INVALID_ARGUMENT',
    message: expect.stringContaining('invalid read level "stale"'),
  });
});
