import { traitsOf, withTraits } from '@raft/core/internal';

/**
 * Makes the node treat a state machine like one from `defineStateMachine`: it takes a snapshot at a clean stop, and for
 * each empty member.
 */
export function nameCommands(machine: object): void {
  withTraits(machine, { ...traitsOf(machine), commandNames: { all: [], of: () => undefined }, avoidsReplay: true });
}
