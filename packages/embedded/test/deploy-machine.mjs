// The state machine of an application whose release 2 adds a command.
import { defineStateMachine } from '@raft/core';

/** @type {Record<string, (state: { total: number }) => number>} */
const commands = { add: (state) => ++state.total };
if (process.env['RELEASE'] === '2') commands['reset'] = (state) => (state.total = 0);

export default defineStateMachine({ replicate: 'commands', initial: { total: 0 }, commands, queries: {} });
