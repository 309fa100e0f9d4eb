import type { RequestVote } from '../../../messages.js';
import { firstSendableIndex } from '../../compaction.js';
import type { RaftState } from '../../state.js';

// Raft can always elect a leader because the server with the most up-to-date log gets every vote. That fails if this
// server does not campaign, and the other candidates need its vote:
//
// - It is a learner. Suppose that A starts to promote learner L but reaches no one, and that the next leader sends one
//   entry to L and dies. A now needs L's vote, but L's log is ahead. The other voters need A's vote, but A's log is ahead.
// - It has lost its snapshot, and another voter is down or has an unverified store (`unverified-stores.ts`).
//
// Such a server campaigns only to pass its log on. This is safe, because an election depends on the log and not on the
// state machine. Like a removed leader, a learner does not count toward any quorum, and hands over to a voter as soon as
// it has committed an entry (`configurationCommitted`). A server without a snapshot can apply nothing, so it starts a
// transfer as soon as it is elected (`transferForSnapshot`). It also commits nothing: a commit can trigger another entry,
// such as the record of the stores, which would put its log ahead of the candidate's again.

/** Called when this node rejects a candidate. */
export function recordBlockedCandidate(state: RaftState, request: RequestVote): void {
  const { from, lastLogIndex, lastLogTerm, leaderQuery } = request;
  const { log } = state;
  // The sender of a leader query may have no snapshot either, and the two would hand over to each other forever.
  if (state.needsSnapshot ? leaderQuery === true : state.isVoter) return;
  if (log.isCandidateUpToDate(lastLogIndex, lastLogTerm)) return;
  // A node without a snapshot can help only a candidate that needs none. A learner is no obstacle to a candidate that
  // lacks a committed entry, which could not have won anyway.
  const index = state.needsSnapshot ? firstSendableIndex(state, { mayReplay: false }) - 1 : log.commitIndex;
  if (lastLogIndex < index || lastLogTerm < (log.termAt(index) ?? 0)) return;
  // Give the voters an election timeout to find a leader without this node.
  if (state.blockedCandidate === undefined) state.drawElectionTimeout();
  state.blockedCandidate = from;
}
