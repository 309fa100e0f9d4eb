import type { RaftState } from '../state.js';

// The only voter of a cluster has no leader to wait for, so it campaigns as soon as it starts.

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
 * Called at startup. A leader that removed itself may still rely on this node's promise, so the campaign waits for a
 * stored one (`electionAt`). Earlier releases did not store theirs, so a node that was a follower waits in any case.
 */
export function campaignIfSoleVoter(state: RaftState): void {
  const wasFollower = state.currentTerm > 1 && state.votedFor !== state.id;
  if (!wasFollower && isSoleVoter(state)) state.electionDeadline = state.now;
}
