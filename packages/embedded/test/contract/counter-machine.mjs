import { defineStateMachine } from '@raft/core';

export default defineStateMachine({
  initial: { count: 0 },
  commands: { add: (state) => ++state.count },
  queries: { count: (state) => state.count },
});
