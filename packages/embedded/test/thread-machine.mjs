import { isMainThread } from 'node:worker_threads';
import { defineStateMachine } from '@raft/core';

export default defineStateMachine({
  initial: { count: 0 },
  commands: { add: (state) => ++state.count },
  queries: {
    count: (state) => state.count,
    isInWorker: () => !isMainThread,
    crash() {
      setImmediate(() => {
        throw new Error('a bug in the state machine');
      });
    },
  },
});
