import type { RequestVote } from '../../../messages.js';
import type { NodeId, Term } from '../../../types.js';
import { promiseEndsAt } from '../../promise.js';
import type { RaftState } from '../../state.js';
import { leavesCampaignToOthers } from '../availability/priority.js';
import { isQuorumReachable } from '../availability/quiescence.js';

// When a process exits, its connections close immediately, so its followers need not wait for an election timeout.
//
// A closed connection is only a hint. The leader may be alive behind a proxy that has restarted, and still serve lease
// reads or run a job. A follower therefore acts on the hint only once its promise has ended. It makes none until the
// leader first uses its lease (`lease.ts`). Safety depends on that rule alone.
//
// The other rules avoid needless elections. The follower waits as long as the transport says that a running leader may
// need to reconnect, and then only starts a pre-vote, which fails unless a majority has lost the leader too.
//
// So the leader stays after a reset that allows new connections, or if only one follower loses it. If the leader's port
// refuses the connection, the shortest wait applies. If the attempt hangs, the follower waits at least 100 ms longer.
//
// The followers need a full election timeout in these cases:
//
// - `preVote` is off, or the group is quiescent.
// - The connections have failed in only one direction.
// - The crashed leader restarts and reconnects first, so its followers wait for heartbeats again.
// - The majority needs a voter that has just restarted, and may have made a promise before that.

/** The shortest wait for a reconnection, as a fraction of the minimum election timeout. Up to half as much is added. */
const GRACE = 0.1;

// Followers

/** Handles a closed connection, before that wakes the group. The transport may report one loss several times, as it learns more. */
export function suspectLeader(state: RaftState, peer: NodeId, reconnectMs: number): void {
  if (!state.isFollower() || peer !== state.leaderId || !state.options.preVote) return;
  state.follower.reconnectBy = state.now + reconnectMs;
  // Thousands of quiescent groups wake in turn (`wake-throttle.ts`), so their leaders could not all send a heartbeat in
  // time. The link stays marked until the leader's next message, which covers a second report after the group has woken.
  if (state.isLeaderLost || state.follower.leaderLink !== 'unchanged' || !isQuorumReachable(state)) return;
  state.isLeaderLost = true;
  scheduleEarlyElection(state);
}

/** Called after this node has granted or refused a vote or a pre-vote. */
export function reviseEarlyElection(state: RaftState, request: RequestVote, granted: boolean): void {
  const { preVote } = request;
  // A follower that has granted a pre-vote leaves the early election to that candidate, which avoids a split vote.
  if (preVote && granted && request.leaderQuery !== true) {
    state.preVotedTerm = request.term;
    cancelEarlyElection(state);
  }
  // A refused candidate whose log is behind has ended the leader's term, and cannot win.
  if (!preVote && state.leaderId === undefined && state.votedFor === undefined) scheduleEarlyElection(state);
}

function scheduleEarlyElection(state: RaftState): void {
  const { now, options } = state;
  if (!state.isFollower() || !state.isLeaderLost || leavesCampaignToOthers(state)) return;
  const graceMs = GRACE * options.electionTimeoutMs.min;
  state.follower.earlyElectionAt = Math.max(now + graceMs, promiseEndsAt(state)) + (graceMs * options.random()) / 2;
}

/**
 * The first connection is back, but the leader sends nothing until its other handshakes have finished, which can take most of
 * an election timeout between regions. So a leader that is in time, and thus has not restarted, gets up to one more timeout.
 */
export function leaderReconnected(state: RaftState): void {
  const { follower, leaderContactAt, now, options } = state;
  if (follower !== undefined && now < follower.reconnectBy) {
    const from = Math.min(now, leaderContactAt + options.electionTimeoutMs.min);
    state.electionDeadline = Math.max(state.electionDeadline, from + state.electionTimeoutMs);
  }
  endSuspicion(state);
}

/**
 * A follower stands by its pre-vote, even if the leader has reconnected since. The candidate has entered the next term,
 * which deposes that leader in any case, and ignoring the candidate would leave the group without one.
 */
export function honorPreVote(state: RaftState, term: Term): void {
  if (term === state.preVotedTerm) state.isLeaderLost = true;
}

/** Called when a leader makes contact or reconnects, or when this node is cut off from a quorum, which points to the network. */
export function endSuspicion(state: RaftState): void {
  state.isLeaderLost = false;
  cancelEarlyElection(state);
}

function cancelEarlyElection({ follower }: RaftState): void {
  if (follower !== undefined) follower.earlyElectionAt = Number.POSITIVE_INFINITY;
}

export const earlyElectionAt = ({ follower }: RaftState): number =>
  follower === undefined ? Number.POSITIVE_INFINITY : Math.max(follower.earlyElectionAt, follower.reconnectBy);

// Leader

/** A connection has closed or opened. The follower at its other end campaigns unless a heartbeat arrives first. */
export function heartbeatNow({ leader, now }: RaftState, peer: NodeId): void {
  if (leader?.progress.has(peer) === true) leader.heartbeatAt = Math.min(leader.heartbeatAt, now);
}
