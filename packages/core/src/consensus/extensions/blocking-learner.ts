import type { RequestVote } from '../../messages.js';
import type { RaftState } from '../state.js';

// Raft can always elect a leader because the server with the most up-to-date log gets every vote. That fails if this
// server is a learner. Suppose that A starts to promote learner L but reaches no one, and that the next leader sends one
// entry to L and dies. A now needs L's vote, but L's log is ahead. The other voters need A's vote, but A's log is ahead.
//
// L resolves this by campaigning. Like a removed leader, it does not count toward any quorum, and hands over to a voter
// as soon as it has committed an entry (`configurationCommitted`).

/** Called when this node rejects a candidate. A candidate that lacks a committed entry could not have won anyway. */
export function recordBlockedCandidate(state: RaftState, { lastLogIndex, lastLogTerm }: RequestVote): void {
  const { log } = state;
  if (state.blocksCandidate || state.isVoter || log.isCandidateUpToDate(lastLogIndex, lastLogTerm)) return;
  if (lastLogIndex < log.commitIndex || lastLogTerm < (log.termAt(log.commitIndex) ?? 0)) return;
  state.blocksCandidate = true;
  // Give the voters an election timeout to find a leader without this node.
  state.drawElectionTimeout();
}
