// A counter with a deliberate bug: `charge` reads a setting that differs between processes.
import { defineObjects, defineStateMachine } from '@raft/core';

export default (process.env.MACHINE === 'defineObjects' ? defineObjects : defineStateMachine)({
  replicate: 'commands',
  initial: { count: 0, fees: 0 },
  commands: {
    add: (state) => ++state.count,
    charge: (state) => (state.fees += Number(process.env.FEE)),
  },
  queries: { all: (state) => ({ ...state }) },
});
