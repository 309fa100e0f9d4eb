import { COMMAND_NAMES } from '@raft/core/internal';

/**
 * Spread this into a state machine, and the node treats it like one from `defineStateMachine`: it takes a snapshot at a
 * clean stop, and for each empty member.
 */
export const namedCommands: object = { [COMMAND_NAMES]: { all: [], of: () => undefined } };
