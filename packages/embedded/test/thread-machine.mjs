import dns from 'node:dns';
import net from 'node:net';
import { isMainThread } from 'node:worker_threads';
import { defineStateMachine } from '@raft/core';

export default defineStateMachine({
  initial: { count: 0 },
  commands: { add: (state) => ++state.count },
  queries: {
    count: (state) => state.count,
    isInWorker: () => !isMainThread,
    defaults: () => ({
      order: dns.getDefaultResultOrder(),
      servers: dns.getServers(),
      autoSelect: net.getDefaultAutoSelectFamily(),
      attemptMs: net.getDefaultAutoSelectFamilyAttemptTimeout(),
      zone: process.env.TEST_ZONE,
    }),
    crash() {
      setImmediate(() => {
        throw new Error('a bug in the state machine');
      });
    },
  },
});
