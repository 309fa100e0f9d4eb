import type { RequestVote, RequestVoteResponse } from '../../../messages.js';
import type { LogIndex, NodeId } from '../../../types.js';
import { membersOf } from '../../configuration.js';
import type { RaftState } from '../../state.js';
import { storeStatus } from '../safety/store-identity.js';

// Diagnoses failed elections: tells the operator which votes are missing, and tells a removed node that it was removed.

/** The number of consecutive failed campaigns after which the missing votes are reported. */
export const CAMPAIGNS_UNTIL_NOTICE = 8;

/** Called before each campaign triggered by an election timeout. Evaluates the responses to the previous campaign. */
export function countCampaign(state: RaftState): void {
  if (++state.attempts.campaigns === CAMPAIGNS_UNTIL_NOTICE) {
    const { configuration, id, voteResponses } = state;
    const others = [...new Set([...configuration.voters, ...configuration.outgoing])].filter((voter) => voter !== id);
    const votersWith = (response: string | undefined): NodeId[] =>
      others.filter((voter) => voteResponses.get(voter) === response);
    const unverified = votersWith('unverified');
    if (storeStatus(state, id, state.options.storeId) === 'unverified') unverified.push(id);
    const missing = {
      silent: votersWith(undefined),
      refused: votersWith('refused'),
      wiped: votersWith('wiped'),
      ...(unverified.length > 0 && { unverified }),
    };
    if (missing.silent.length + missing.refused.length + missing.wiped.length > 0)
      state.rareEffects.missingVotes = missing;
  }
  state.voteResponses.clear();
}

export function recordVoteResponse(state: RaftState, { from, storeId, granted }: RequestVoteResponse): void {
  const store = storeStatus(state, from, storeId);
  if (store !== 'wiped' && !granted) state.voteResponses.set(from, 'refused');
  else state.voteResponses.set(from, store === 'verified' ? 'granted' : store);
}

/** Records a voter's report that this node was removed. Returns true if the node did not know yet. */
export function recordRemoval(state: RaftState, { removedBy }: RequestVoteResponse): boolean {
  if (removedBy === undefined || state.isLeader() || state.removedBy !== undefined) return false;
  // The request may have waited in a queue, or at a voter that lags, while this node was added again.
  const { configuration, id, leaderContactAt, leaderId, log, now, options } = state;
  if (removedBy <= log.commitIndex && membersOf(configuration).has(id)) return false;
  if (leaderId !== undefined && now - leaderContactAt < options.electionTimeoutMs.min) return false;
  state.removedBy = state.rareEffects.removed = removedBy;
  return true;
}

/**
 * Returns the index of the committed configuration that excludes the candidate. Returns undefined if a later
 * configuration includes it, or if the candidate's log is ahead and may contain such a configuration.
 */
export function removalOf(
  { configuration, configurations, id, log }: RaftState,
  candidate: RequestVote,
): LogIndex | undefined {
  // A node that replays the log asks the voters of an old configuration. A voter that has since left the cluster gets no
  // more entries, so it cannot know whether the node was added again.
  if (candidate.leaderQuery === true && !membersOf(configuration).has(id)) return undefined;
  const { index } = configurations.at(log.commitIndex);
  // The initial configuration cannot have removed a member.
  if (log.isBehind(candidate.lastLogIndex, candidate.lastLogTerm) || index <= 1) return undefined;
  const isNamed = configurations.since(index).some((one) => membersOf(one.configuration).has(candidate.from));
  return isNamed ? undefined : index;
}
