import type { Message } from '../../messages.js';
import { membersOf } from '../configuration.js';
import { stepDown, canCampaign, requestVotes } from '../election.js';
import { sendHeartbeats } from '../heartbeats.js';
import { startHeartbeatRound } from '../leader.js';
import { replyWithTerm, sendAppends } from '../replication.js';
import type { Leader, RaftState } from '../state.js';
import { stamp } from './cluster-uuid.js';
import { leavesCampaignToOthers } from './priority.js';
import { isQuiescent, isQuorumReachable, quiesceIfAllKnow, wakeGroup } from './quiescence.js';

// Events that wake a quiescent group, and the contact of its members without heartbeats.

/** Election timeouts between two probes of an unreachable member, at most: the pause doubles with each. */
const LONGEST_PAUSE = 16;

/** Called after the consensus has handled a message. */
export function wakeForMessage(state: RaftState, message: Message): void {
  switch (message.type) {
    case 'appendEntriesResponse':
      return message.rejection === undefined && message.round > 0 ? quiesceIfAllKnow(state) : wakeGroup(state);
    case 'requestVote':
      // A removed node that has missed its removal would campaign for ever. It lacks the latest entries.
      if (
        !membersOf(state.configuration).has(message.from) &&
        !state.log.isCandidateUpToDate(message.lastLogIndex, message.lastLogTerm)
      )
        return;
      // The quiescent leader has to answer before the candidate tries again, or it would be deposed for its silence.
      if (isQuiescent(state) && state.isFollower() && state.leaderId !== undefined)
        replyWithTerm(state, state.leaderId);
      return wakeGroup(state);
    case 'readIndex':
    case 'propose':
      return wakeGroup(state);
    default:
  }
}

/** A quiescent leader probes unreachable members. Without a quorum it has to find out that it cannot lead. */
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
 * Whether this node asks for a leader when its election timeout elapses. A node of priority 0 does so before it
 * campaigns. A node that was restarted while its group is quiescent does so too: its connections may have survived, and
 * then no other member knows that it needs a heartbeat.
 */
export function needsLeader(state: RaftState): boolean {
  const { configuration, founding, id, leaderId, options, removedBy } = state;
  if (founding !== undefined || removedBy !== undefined || isQuiescent(state)) return false;
  if (leavesCampaignToOthers(state) && canCampaign(state)) return true;
  return options.quiesce && leaderId === undefined && state.isHardStateDurable && membersOf(configuration).has(id);
}

/**
 * Sends pre-votes that this server has no use for: they wake a quiescent group, and its leader answers with a
 * heartbeat. The pauses grow, because there may be no leader.
 */
export function askForLeader(state: RaftState): void {
  // Votes of an earlier campaign count no more.
  if (!state.isFollower()) stepDown(state, 'this node cannot campaign: it asks for a leader');
  state.drawElectionTimeout();
  state.electionDeadline += (2 ** Math.min(state.attempts.leaderQueries++, 4) - 1) * state.electionTimeoutMs;
  requestVotes(state, true);
}

/** The last messages of a leader that stops: quiescent followers would not notice its end otherwise. */
export function finalHeartbeats(state: RaftState): readonly Message[] {
  if (!state.isLeader() || !state.options.quiesce) return [];
  wakeGroup(state);
  startHeartbeatRound(state);
  sendAppends(state);
  sendHeartbeats(state);
  return stamp(state, state.messagesNow);
}
