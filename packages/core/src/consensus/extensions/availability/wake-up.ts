import type { Message, RequestVote } from '../../../messages.js';
import { membersOf } from '../../configuration.js';
import { stepDown, canCampaign, requestVotes } from '../../election.js';
import { sendHeartbeats } from '../../heartbeats.js';
import { startHeartbeatRound } from '../../leader.js';
import { replyWithTerm, sendAppends } from '../../replication.js';
import type { Leader, RaftState } from '../../state.js';
import { isRemovalUnconfirmed } from './newcomers.js';
import { forgetStatedTimeout } from './idle-heartbeats.js';
import { leavesCampaignToOthers } from './priority.js';
import {
  isQuiescent,
  isQuorumReachable,
  mustAskLeader,
  quiesceIfAcknowledged,
  recordResponse,
  wakeForCall,
  wakeGroup,
} from './quiescence.js';

// Handles the events that wake a quiescent group, and keeps members in contact while there are no heartbeats.

/** The maximum interval between probes of an unreachable member, in election timeouts. It doubles up to this limit. */
const LONGEST_PAUSE = 16;

/**
 * Whether the request is a poll (`founding.ts`) that must not wake this quiescent node. A process that has lost its disk
 * polls for all of its groups together, and readmitting it to all of them at the same time would overload every member.
 * An empty node cannot depose the leader, so it can wait. The response tells it that the group exists, and from then on
 * its host throttles its periodic polls. Those are leader queries, and do wake the group.
 */
export function isEarlyPoll(state: RaftState, request: RequestVote): boolean {
  if (!request.preVote || request.lastLogIndex > 0 || request.leaderQuery === true) return false;
  return isQuiescent(state) && request.from !== state.leaderId;
}

/** Makes an empty node's first leader query due now, so that a caller does not wait for an election timeout. */
export function queryLeaderSoon(state: RaftState, now: number): void {
  const { founding, options } = state;
  if (options.quiesce && founding?.established !== undefined && founding.rounds === 1)
    state.electionDeadline = Math.min(state.electionDeadline, now);
}

/**
 * Whether the message responds to a probe so late that this leader is already queued for the next one. A process that
 * was busy sends such responses for many groups together, so they are dropped instead of waking those groups. The pause
 * between probes doubles, which gives a member that stays slow more time.
 */
export function isLateProbeResponse({ currentTerm, quiescence }: RaftState, message: Message): boolean {
  if (!quiescence.isHeld || !quiescence.isQuiescent || message.type !== 'appendEntriesResponse') return false;
  // Round 0 is a request for heartbeats.
  return message.term === currentTerm && message.round > 0;
}

/** Called after the Raft core has handled a request. */
export function wakeForMessage(state: RaftState, message: Message): void {
  switch (message.type) {
    case 'appendEntriesResponse':
      return message.rejection === undefined && message.round > 0 ? quiesceIfAcknowledged(state) : wakeGroup(state);
    case 'requestVote':
      // Ignore a non-member with an outdated log. A node that missed its own removal campaigns forever, and would keep
      // the group awake.
      if (
        !membersOf(state.configuration).has(message.from) &&
        !state.log.isCandidateUpToDate(message.lastLogIndex, message.lastLogTerm)
      )
        return;
      forgetStatedTimeout(state, message.from);
      // The leader has restarted or stepped down, so there is no point in asking for it.
      if (state.isFollower() && message.from === state.leaderId) state.follower.leaderLink = 'unchanged';
      // Wake the quiescent leader too. It must send a heartbeat before the candidate retries, or it will be deposed.
      if (isQuiescent(state) && state.isFollower() && state.leaderId !== undefined)
        replyWithTerm(state, state.leaderId);
      return wakeGroup(state);
    case 'readIndex':
      return wakeForCall(state, 'read');
    case 'propose':
      return wakeForCall(state, 'write');
    case 'readIndexResponse':
    case 'proposeResponse':
      return recordResponse(state, message);
    default:
  }
}

/** Probes unreachable members from a quiescent leader. Without a quorum, wakes the leader so that it can step down. */
export function probeUnreachable(state: Leader): void {
  if (!isQuorumReachable(state)) return wakeGroup(state);
  startHeartbeatRound(state);
  const { max } = state.options.electionTimeoutMs;
  for (const member of state.quiescence.unreachable.values()) {
    if (state.now < member.probeAt) continue;
    member.probeAt = state.now + member.pauseMs;
    member.pauseMs = Math.min(2 * member.pauseMs, LONGEST_PAUSE * max);
  }
}

/**
 * Whether this node should ask for a leader when its election timeout elapses. A node with priority 0 does so before it
 * campaigns. So does a node that restarted while its group was quiescent: its connections may have stayed open, in
 * which case no other member knows that it needs a heartbeat.
 */
export function needsLeader(state: RaftState): boolean {
  const { configuration, founding, id, leaderId, options, removedBy } = state;
  if (founding !== undefined || removedBy !== undefined || isQuiescent(state)) return false;
  if (isRemovalUnconfirmed(state)) return true;
  if (mustAskLeader(state) || (leavesCampaignToOthers(state) && canCampaign(state))) return true;
  return options.quiesce && leaderId === undefined && state.isHardStateDurable && membersOf(configuration).has(id);
}

/**
 * Sends pre-vote requests only to wake a quiescent group, whose leader then responds with a heartbeat. Backs off
 * exponentially, because there may be no leader.
 */
export function askForLeader(state: RaftState): void {
  // Step down so that votes from an earlier campaign no longer count.
  if (!state.isFollower()) stepDown(state, 'this node cannot campaign and is looking for a leader');
  else state.follower.leaderLink = 'unchanged';
  state.drawElectionTimeout();
  state.electionDeadline += (2 ** Math.min(state.attempts.leaderQueries++, 4) - 1) * state.electionTimeoutMs;
  requestVotes(state, true);
}

/** Sends a last round on shutdown. Without it, quiescent followers would not notice that the leader is gone. */
export function sendFinalHeartbeats(state: Leader): void {
  if (!state.options.quiesce) return;
  wakeGroup(state);
  startHeartbeatRound(state);
  sendAppends(state);
  sendHeartbeats(state);
}
