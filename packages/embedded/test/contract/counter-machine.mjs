import { defineStateMachine } from '@raft/core';

export default defineStateMachine({
  initial: { count: 0 },
  commands: { add: (state) => ++state.count, addPadded: (state, length) => String(++state.count).padEnd(length) },
  queries: { count: (state) => state.count },
});
