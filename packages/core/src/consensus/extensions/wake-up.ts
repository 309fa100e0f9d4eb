import type { Message } from '../../messages.js';
import { membersOf } from '../configuration.js';
import { stepDown, canCampaign, requestVotes } from '../election.js';
import { sendHeartbeats } from '../heartbeats.js';
import { startHeartbeatRound } from '../leader.js';
import { replyWithTerm, sendAppends } from '../replication.js';
import type { Leader, RaftState } from '../state.js';
import { stamp } from './cluster-uuid.js';
import { forgetStatedTimeout } from './idle-heartbeats.js';
import { leavesCampaignToOthers } from './priority.js';
import { isQuiescent, isQuorumReachable, quiesceIfAcknowledged, wakeGroup } from './quiescence.js';

// Handles the events that wake a quiescent group, and keeps members in contact while there are no heartbeats.

/** The maximum interval between probes of an unreachable member, in election timeouts. It doubles up to this limit. */
const LONGEST_PAUSE = 16;

/** Called after the Raft core has handled a message. */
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
      // Wake the quiescent leader too. It must send a heartbeat before the candidate retries, or it will be deposed.
      if (isQuiescent(state) && state.isFollower() && state.leaderId !== undefined)
        replyWithTerm(state, state.leaderId);
      return wakeGroup(state);
    case 'readIndex':
    case 'propose':
      return wakeGroup(state);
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
  if (leavesCampaignToOthers(state) && canCampaign(state)) return true;
  return options.quiesce && leaderId === undefined && state.isHardStateDurable && membersOf(configuration).has(id);
}

/**
 * Sends pre-vote requests only to wake a quiescent group, whose leader then responds with a heartbeat. Backs off
 * exponentially, because there may be no leader.
 */
export function askForLeader(state: RaftState): void {
  // Step down so that votes from an earlier campaign no longer count.
  if (!state.isFollower()) stepDown(state, 'this node cannot campaign and is looking for a leader');
  state.drawElectionTimeout();
  state.electionDeadline += (2 ** Math.min(state.attempts.leaderQueries++, 4) - 1) * state.electionTimeoutMs;
  requestVotes(state, true);
}

/**
 * Returns the heartbeats that a leader sends on shutdown. Without them, quiescent followers would not notice that it is
 * gone.
 */
export function finalHeartbeats(state: RaftState): readonly Message[] {
  if (!state.isLeader() || !state.options.quiesce) return [];
  wakeGroup(state);
  startHeartbeatRound(state);
  sendAppends(state);
  sendHeartbeats(state);
  return stamp(state, state.messagesNow);
}
