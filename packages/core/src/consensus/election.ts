import type { AppendEntries, InstallSnapshot, Message, RequestVote, RequestVoteResponse } from '../messages.js';
import type { NodeId, Term } from '../types.js';
import { assert } from './assert.js';
import { isVoter } from './configuration.js';
import type { RoleChange } from './effects.js';
import { isDiskHealthy } from './extensions/disk-health.js';
import { countCampaign, recordAnswer, recordRemoval, removalOf } from './extensions/missing-votes.js';
import { victoryReason } from './extensions/priority.js';
import { followQuiescence, isQuiescent } from './extensions/quiescence.js';
import { hasLostStorage, hasOtherStorage, isVoteUnreliable } from './extensions/store-identity.js';
import { quorumOf } from './followers.js';
import { becomeLeader } from './leader.js';
import { voteResult } from './quorum.js';
import { failReads, retryReads } from './read-index.js';
import type { Candidate, Follower, Leader, RaftState } from './state.js';

// Terms and roles (section 5.1)

/**
 * Rules for all servers (figure 2): if an RPC contains a term T > currentTerm, set currentTerm = T and convert to
 * follower. `receive` (`raft.ts`) calls this for every message of a later term, except for vote replies while a cluster
 * is founded, which `extensions/founding.ts` handles. Returns true if the message needs no further handling.
 */
export function followLaterTerm(state: RaftState, message: Message): boolean {
  const { from, term } = message;
  switch (message.type) {
    case 'appendEntries':
    case 'installSnapshot':
      // Only the leader of a term sends these.
      becomeFollower(state, term, from, `${from} leads`);
      return false;
    case 'requestVote':
      // Exception 1: a pre-vote names the term that the candidate would enter (thesis, section 9.6).
      // Exception 2: a server with a live leader ignores other candidates (section 6, at the end).
      if (message.preVote || ignoresCandidate(state, message)) return false;
      becomeFollower(state, term, undefined, `${from} campaigns in a later term`);
      return false;
    case 'requestVoteResponse':
    case 'appendEntriesResponse':
    case 'installSnapshotResponse':
      // Exception 1 again: a granted pre-vote repeats the term of its request.
      if (message.type === 'requestVoteResponse' && message.preVote && message.granted) return false;
      becomeFollower(state, term, undefined, `${from} is in a later term`);
      return true;
    default:
      // Exception 3: the paper has none of these. TimeoutNow and forwarded commands count in their own term only, and a
      // forwarded read needs a heartbeat round or a lease.
      return false;
  }
}

/** Follows `leaderId` (undefined: unknown) in `term`. Within the same term the vote stays as it is. */
export function becomeFollower(state: RaftState, term: Term, leaderId: NodeId | undefined, reason: string): void {
  if (term > state.currentTerm) state.setTermAndVote(term, undefined);
  if (state.isLeader()) endLeadership(state);
  state.setRole('follower', leaderId, reason);
  retryReads(state);
  state.drawElectionTimeout();
}

/** Follows no leader until one sends a message. The term and the vote stay as they are. */
export function stepDown(state: RaftState, reason: string, cause?: RoleChange['cause']): void {
  becomeFollower(state, state.currentTerm, undefined, reason);
  if (cause !== undefined) state.roleChange &&= { ...state.roleChange, cause };
}

function endLeadership(state: Leader): void {
  resetAttempts(state);
  state.loads = [];
  state.messagesNow = [];
  // The target of a transfer still has to win its election.
  if (state.transfer !== undefined) state.transfer.deadline = state.now + 2 * state.electionTimeoutsMs.max;
  failReads(state);
}

function resetAttempts({ attempts }: RaftState): void {
  attempts.candidacies = 0;
  attempts.campaigns = 0;
  attempts.leaderQueries = 0;
}

/** AppendEntries or InstallSnapshot from the leader of this term: a candidate becomes a follower (section 5.2). */
export function recognizeLeader(
  state: RaftState,
  { term, from, round }: AppendEntries | InstallSnapshot,
): asserts state is Follower {
  if (!state.isFollower() || state.leaderId !== from) {
    assert(state.leaderId === undefined, `two leaders in term ${term}: ${state.leaderId} and ${from}`);
    becomeFollower(state, term, from, `${from} leads`);
  }
  assert(state.isFollower(), 'the role has not changed');
  resetAttempts(state);
  state.removedBy = undefined;
  state.leaderContactAt = state.now;
  state.electionDeadline = state.now + state.electionTimeoutMs;
  if (round > state.follower.receivedRound) state.follower.mustReply = true;
  state.follower.receivedRound = Math.max(state.follower.receivedRound, round);
  followQuiescence(state, round, false);
}

/** Whether a leader was in contact within the smallest election timeout (thesis, sections 4.2.3 and 6.4.1). */
function hasLiveLeader(state: RaftState): boolean {
  const { leaderContactAt, leaseTimeoutMs, now, options, role } = state;
  const timeoutMs = Math.max(options.electionTimeoutMs.min, leaseTimeoutMs);
  // A quiescent leader has announced its silence.
  return role === 'leader' || isQuiescent(state) || now - leaderContactAt < timeoutMs;
}

// Campaigns (section 5.2)

/** Whether this server may become a leader, whatever its priority. */
export function canCampaign(state: RaftState): boolean {
  if (state.founding !== undefined || state.needsSnapshot || hasLostStorage(state)) return false;
  if (state.removedBy !== undefined) return false;
  // Until the last campaign's term and vote are durable no voter was asked, and another campaign would only start over.
  return state.isHardStateDurable && isDiskHealthy(state) && countsAsVoter(state);
}

/** A voter, or one whose removal is not committed yet: it may be the only server with all committed entries. */
function countsAsVoter(state: RaftState): boolean {
  if (state.isVoter) return true;
  return isVoter(state.configurations.at(state.log.commitIndex).configuration, state.id);
}

export function campaign(state: RaftState): void {
  countCampaign(state);
  startCampaign(state, state.options.preVote, 'no heartbeat within the election timeout');
}

/** The leader has sent TimeoutNow (thesis, section 3.10). */
export function campaignAtOnce(state: RaftState): void {
  if (!canCampaign(state) || state.apply.isStalled) return;
  startCampaign(state, false, 'the leader has sent TimeoutNow');
  if (state.isCandidate()) state.candidate.isTransfer = true;
}

/** On conversion to candidate: increment currentTerm, vote for self, reset election timer, send RequestVote. */
function startCampaign(state: RaftState, preVote: boolean, reason: string): void {
  if (preVote) state.setRole('preCandidate', undefined, reason);
  else {
    state.setTermAndVote(state.currentTerm + 1, state.id);
    state.attempts.candidacies++;
    state.setRole('candidate', undefined, reason);
  }
  state.drawElectionTimeout();
  // A pre-vote promises nothing, but RequestVote waits until the vote for itself is durable: `ownVoteDurable` sends it.
  if (!preVote || !state.isCandidate()) return;
  requestVotes(state, true);
  recordVote(state, state.id, true);
}

/** `persisted` calls this once the candidate's term and its own vote are durable: it counts, and the others are asked. */
export function ownVoteDurable(state: RaftState): void {
  if (!state.isCandidate() || state.role !== 'candidate' || state.candidate.votes.has(state.id)) return;
  // Voters with slow disks answer late, so each campaign in vain gives them twice as long as the one before.
  state.electionDeadline = state.now + state.electionTimeoutMs * 2 ** Math.min(state.attempts.candidacies - 1, 3);
  requestVotes(state, false);
  recordVote(state, state.id, true);
}

export function requestVotes(state: RaftState, preVote: boolean): void {
  for (const to of new Set([...state.configuration.voters, ...state.configuration.outgoing])) {
    if (to === state.id) continue;
    state.messagesAfterHardState.push({
      type: 'requestVote',
      from: state.id,
      to,
      term: preVote ? state.currentTerm + 1 : state.currentTerm,
      preVote,
      transfer: state.candidate?.isTransfer ?? false,
      lastLogIndex: state.log.lastIndex,
      lastLogTerm: state.log.lastTerm,
      storeId: state.options.storeId,
    });
  }
}

// RequestVote RPC

/** The answer leaves once currentTerm and votedFor are durable, so a restarted server never votes twice in a term. */
export function receiveRequestVote(state: RaftState, request: RequestVote): void {
  const { from, preVote } = request;
  const granted = preVote ? grantsPreVote(state, request) : grantsVote(state, request);
  // A candidate that is no longer a member learns it from the response.
  const removedBy = granted ? undefined : removalOf(state, request);
  // `followLaterTerm` has not entered the term (exception 2), so the candidate gets no answer.
  const isIgnored = !preVote && request.term > state.currentTerm;
  if (isIgnored && removedBy === undefined) return;
  state.messagesAfterHardState.push({
    type: 'requestVoteResponse',
    from: state.id,
    to: from,
    term: preVote && granted ? request.term : state.currentTerm,
    preVote,
    granted,
    storeId: state.options.storeId,
    ...(removedBy === undefined ? {} : { removedBy }),
  });
}

/** Receiver implementation (figure 2), with the figure's numbers. */
function grantsVote(state: RaftState, request: RequestVote): boolean {
  // 1. Reply false if term < currentTerm. A later term is that of an ignored candidate.
  if (request.term !== state.currentTerm) return false;
  // 2. If votedFor is null or candidateId, and the candidate's log is at least as up-to-date as the receiver's log,
  //    grant the vote. The term may have a leader although this server has not voted: it needs no other one.
  const isFree = state.votedFor === request.from || (state.votedFor === undefined && state.leaderId === undefined);
  if (!isFree || !qualifiesForVote(state, request)) return false;
  if (state.votedFor === undefined) state.setTermAndVote(state.currentTerm, request.from);
  state.electionDeadline = state.now + state.electionTimeoutMs;
  return true;
}

/** The election restriction (section 5.4.1), and no vote where lost storage may have held another. */
function qualifiesForVote(state: RaftState, request: RequestVote): boolean {
  const isUpToDate = state.log.isCandidateUpToDate(request.lastLogIndex, request.lastLogTerm);
  return isUpToDate && !isVoteUnreliable(state, request);
}

/** Pre-Vote (thesis, section 9.6): it would vote, and no leader is in contact. It records nothing and resets no timer. */
function grantsPreVote(state: RaftState, request: RequestVote): boolean {
  return request.term > state.currentTerm && !hasLiveLeader(state) && qualifiesForVote(state, request);
}

/** A candidate must not depose a live leader (section 6, at the end), unless the leader asked for the campaign. */
function ignoresCandidate(state: RaftState, request: RequestVote): boolean {
  return state.options.checkQuorum && hasLiveLeader(state) && !request.transfer;
}

export function receiveRequestVoteResponse(state: RaftState, message: RequestVoteResponse): void {
  const { from, granted, preVote } = message;
  recordAnswer(state, message);
  // A voter that has lost its storage may have voted for another candidate before.
  if (hasOtherStorage(state.configuration, from, message.storeId)) return;
  if (recordRemoval(state, message)) return stepDown(state, `${from} reports that this node is removed`);
  const expectedRole = preVote ? 'preCandidate' : 'candidate';
  const expectedTerm = preVote && granted ? state.currentTerm + 1 : state.currentTerm;
  if (state.isCandidate() && state.role === expectedRole && message.term === expectedTerm)
    recordVote(state, from, granted);
}

/** If votes received from a majority of servers: become leader (figure 2). */
function recordVote(state: Candidate, from: NodeId, granted: boolean): void {
  if (!state.candidate.votes.has(from)) state.candidate.votes.set(from, granted);
  const result = voteResult(state.configuration, state.candidate.votes);
  if (result === 'lost') stepDown(state, 'no majority grants the vote');
  else if (result === 'won' && state.role === 'preCandidate') startCampaign(state, false, 'won the pre-vote');
  else if (result === 'won') becomeLeader(state, victoryReason(state));
}

// Check Quorum (thesis, section 6.2)

export function quorumLostAt(state: Leader): number {
  if (!state.options.checkQuorum) return Number.POSITIVE_INFINITY;
  return quorumOf(state, state.now, (progress) => progress.contactAt) + state.options.electionTimeoutMs.max;
}
