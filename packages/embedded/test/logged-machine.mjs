import { defineStateMachine } from '@raft/core';

/** For a cluster with a member of the previous release, whose default is to log commands. */
export default defineStateMachine({
  replicate: 'commands',
  initial: { count: 0 },
  commands: { add: (state) => ++state.count },
  queries: { count: (state) => state.count },
});
