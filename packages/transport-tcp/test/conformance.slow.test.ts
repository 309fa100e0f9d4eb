import { channelSuite, transportSuite } from '@raft/testkit';
import { testSuite } from '@raft/testkit/vitest';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import { tcpWorld } from './support/world.js';

skipStalls();

function open(): ReturnType<typeof tcpWorld> {
  const world = tcpWorld();
  return { ...world, start: (options) => world.start({ limits: { peerTimeoutMs: 1500 }, ...options }) };
}

testSuite(transportSuite({ name: 'transport-tcp', open, patienceMs: 30_000 }));
testSuite(
  channelSuite({
    name: 'transport-tcp',
    async open(onCall) {
      const world = open();
      const { address } = await world.start({ nodeId: '1', onCall });
      return { channel: world.connector().connect(address), dispose: () => world.dispose() };
    },
  }),
);
