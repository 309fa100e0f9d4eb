import { defineObjects } from '@raft/core';

export default defineObjects({
  initial: { count: 0 },
  commands: { add: (state) => ++state.count },
  queries: { count: (state) => state.count },
});
