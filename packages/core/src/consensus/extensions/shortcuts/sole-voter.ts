import type { RaftState } from '../../state.js';

// The only voter of a cluster has no leader to wait for, so it campaigns as soon as it starts, provided that it can
// trust its configuration.

/**
 * Whether no other node can be elected. The configuration must be committed: until then, the voters of the previous one
 * can have a leader with a lease. The first entry counts as committed, because it is never replaced.
 */
export function isSoleVoter({ configurations, id, isVoter, log }: RaftState): boolean {
  const possible = configurations.since(Math.max(1, log.commitIndex));
  return (
    isVoter &&
    possible.every(({ configuration }) =>
      [...configuration.voters, ...configuration.outgoing].every((voter) => voter === id),
    )
  );
}

/**
 * Whether a leader is still the only one after a pause of any length. It then keeps leading while its disk hangs, although it is
 * not healthy. An ephemeral voter with learners must step down, because they may have healed the cluster meanwhile.
 */
export function isIrreplaceable(state: RaftState): boolean {
  const { voters, learners } = state.configuration;
  return voters.length === 1 && !(state.mayBeHealed && learners.length > 0) && isSoleVoter(state);
}

/**
 * Called at startup. A node that did not vote for itself in its current term waits for an election timeout:
 *
 * - If it has never been elected, a cluster that has grown from its lost disk gets another chance to reach it.
 * - If it was a follower, a leader that removed itself may rely on its promise, which an old hard state does not record.
 *
 * Neither applies to a node that cannot have peers. A stored promise delays the campaign in any case (`electionAt`).
 */
export function campaignIfSoleVoter(state: RaftState, isStandalone: boolean): void {
  if (state.founding !== undefined) return;
  if ((isStandalone || state.votedFor === state.id) && isSoleVoter(state)) state.electionDeadline = state.now;
}
