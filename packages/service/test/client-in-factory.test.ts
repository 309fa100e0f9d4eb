import { createNode, defineStateMachine } from '@raft/core';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { expect, it, onTestFinished } from 'vitest';
import { connect } from '../src/index.js';

const counter = defineStateMachine({ initial: { n: 0 }, commands: { add: (state) => ++state.n }, queries: {} });

it.each([
  ['the definition', () => counter],
  ['an instance', () => counter()],
])('lets the factory of a handwritten state machine connect to another cluster with %s', (_, given) => {
  const network = memoryNetwork();
  const stateMachine = () => {
    const client = connect({
      peers: ['other'],
      connector: network.connector(),
      stateMachine: given(),
    });
    onTestFinished(() => client.close());
    return { apply: (entries: readonly unknown[]) => entries.map(() => 1), query: () => 1 };
  };
  const transport = network.transport({ nodeId: '1' });
  const options = { id: '1', bootstrap: { 1: '1' }, transport, storage: memoryStorage(), stateMachine };
  expect(() => createNode(options as never)).not.toThrow();
});
