import type { RequestVote, RequestVoteResponse } from '../../messages.js';
import type { LogIndex, NodeId } from '../../types.js';
import { membersOf } from '../configuration.js';
import type { RaftState } from '../state.js';
import { hasOtherStorage } from './store-identity.js';

// Why this node is not elected: the operator gets the missing voters, and a removed node learns of its removal.

/** Campaigns in a row without a leader before the missing votes are reported. */
export const CAMPAIGNS_UNTIL_NOTICE = 8;

/** Called before each campaign that follows an election timeout; looks at the answers to the last one. */
export function countCampaign(state: RaftState): void {
  if (++state.attempts.campaigns === CAMPAIGNS_UNTIL_NOTICE) {
    const { configuration, id, voteAnswers } = state;
    const others = [...new Set([...configuration.voters, ...configuration.outgoing])].filter((voter) => voter !== id);
    const thatAnswered = (answer: string | undefined): NodeId[] =>
      others.filter((voter) => voteAnswers.get(voter) === answer);
    const missing = {
      silent: thatAnswered(undefined),
      refused: thatAnswered('refused'),
      wiped: thatAnswered('wiped'),
    };
    if (missing.silent.length + missing.refused.length + missing.wiped.length > 0)
      state.rareEffects.missingVotes = missing;
  }
  state.voteAnswers.clear();
}

export function recordAnswer(state: RaftState, { from, storeId, granted }: RequestVoteResponse): void {
  const isOther = hasOtherStorage(state.configuration, from, storeId);
  state.voteAnswers.set(from, isOther ? 'wiped' : granted ? 'granted' : 'refused');
}

/** A voter may report that this node is removed. Returns whether that is new. */
export function recordRemoval(state: RaftState, { removedBy }: RequestVoteResponse): boolean {
  if (removedBy === undefined || state.isLeader() || state.removedBy !== undefined) return false;
  state.removedBy = state.rareEffects.removed = removedBy;
  return true;
}

/**
 * The committed configuration that no longer names the candidate. Undefined if a later one may still name it, or if the
 * candidate's log is ahead and may hold such a one.
 */
export function removalOf({ configurations, log }: RaftState, candidate: RequestVote): LogIndex | undefined {
  const { index } = configurations.at(log.commitIndex);
  // The first configuration has removed no member.
  if (log.isBehind(candidate.lastLogIndex, candidate.lastLogTerm) || index <= 1) return undefined;
  const isNamed = configurations.since(index).some((one) => membersOf(one.configuration).has(candidate.from));
  return isNamed ? undefined : index;
}
