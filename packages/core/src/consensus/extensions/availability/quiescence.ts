import type { ProposeResponse, ReadIndexResponse } from '../../../messages.js';
import type { NodeId } from '../../../types.js';
import type { Progress } from '../../progress.js';
import { quorumValue } from '../../quorum.js';
import type { Follower, Leader, RaftState } from '../../state.js';
import { idleIntervalMs } from './idle-heartbeats.js';

// An idle group stops sending messages, because heartbeats would dominate the load of a process with thousands of
// groups. The leader announces quiescence in a heartbeat, and becomes quiescent once every reachable follower has
// acknowledged it. A command, a read, a campaign or a lost connection wakes the group.
//
// The leader does not wait for unreachable members, since one dead node would otherwise keep all of its groups awake.
// When such a member returns, it asks for the leader or responds to one of the leader's periodic probes.

/** The number of idle heartbeat intervals after which a leader announces quiescence. */
const IDLE_HEARTBEATS = 2;
/**
 * The longest average time between calls that counts as steady use, in idle heartbeat intervals. The limit for reads is
 * higher because they gain more from an awake group: its lease stays valid, and a read needs no second round.
 */
const STEADY_GAP = { write: 2, read: 4 };
/** The number of election timeouts without a response after which a member is considered unreachable. */
const SILENT_TIMEOUTS = 4;

export const isQuiescent = (state: RaftState): boolean => state.quiescence.isQuiescent && !awaitsLeader(state);

/**
 * An announcement can cross a follower's request on the network. If the leader then hangs, nothing would wake the follower
 * again. The announcement therefore takes effect only once the follower has a response and has committed its index.
 */
function awaitsLeader({ follower, log, readRequests }: RaftState): boolean {
  if (follower === undefined) return false;
  if (follower.awaitedRequest !== undefined || follower.awaitedIndex > log.commitIndex) return true;
  return readRequests.linearizable.sent.length > 0 || readRequests.lease.sent.length > 0;
}

/** Records the leader's response to a forwarded read or write. */
export function recordResponse(
  { currentTerm, follower }: RaftState,
  response: ProposeResponse | ReadIndexResponse,
): void {
  if (follower === undefined || response.term !== currentTerm) return;
  if (response.id === follower.awaitedRequest) follower.awaitedRequest = undefined;
  const index = response.type === 'proposeResponse' ? response.index + response.accepted - 1 : (response.index ?? 0);
  follower.awaitedIndex = Math.max(follower.awaitedIndex, index);
}

/** Ends quiescence: a leader resumes sending heartbeats, and a follower expects them again. */
export function wakeGroup(state: RaftState): void {
  const { leader, quiescence } = state;
  if (leader !== undefined) {
    leader.announcedRound = undefined;
    leader.idleSince = Number.POSITIVE_INFINITY;
    leader.isRoundDeferred = false;
  }
  if (!quiescence.isQuiescent) return;
  quiescence.isQuiescent = false;
  if (leader === undefined) return state.drawElectionTimeout();
  for (const progress of leader.progress.values()) progress.contactAt = state.now;
  leader.resumedRound = leader.round + 1;
  leader.heartbeatAt = state.now;
}

/**
 * Wakes the group for a call. A group in steady use stays awake, so that its followers notice a hung leader
 * quickly. For any other group, waiting for the next call would cost more than the call itself. Its leader starts a round as
 * soon as the work is done, however long that takes. That one round delivers the commit index and announces quiescence again.
 */
export function wakeForCall(state: RaftState, call: 'read' | 'write'): void {
  const { leader, now, options } = state;
  if (leader === undefined || !options.quiesce) return wakeGroup(state);
  // The average time between calls tells whether the group is in steady use. The calls of one step share their messages, so they count as one.
  if (now > leader.calledAt) {
    const gap = (now - leader.calledAt) / (STEADY_GAP[call] * idleIntervalMs(state));
    // Cap the moving average, so that a few calls outweigh any idle period.
    leader.callGap = Math.min(2, 0.75 * leader.callGap + 0.25 * gap);
    leader.calledAt = now;
  }
  const wasQuiescent = isQuiescent(state);
  wakeGroup(state);
  leader.isRoundDeferred = leader.callGap > 1;
  // The call's own messages wake the followers.
  if (wasQuiescent && leader.isRoundDeferred) leader.heartbeatAt = now + options.heartbeatIntervalMs;
}

/** When the next periodic round is due. The group cannot quiesce without one, so calls never starve the periodic duties. */
export function periodicRoundAt(state: Leader): number {
  const { heartbeatAt, isRoundDeferred } = state.leader;
  return isRoundDeferred && hasNothingToDo(state) ? Math.min(heartbeatAt, state.now) : heartbeatAt;
}

// Becoming quiescent

/** Called at the start of a heartbeat round. Announces quiescence if the group has been idle for long enough. */
export function announceIfIdle(state: Leader): void {
  const { leader, now, options } = state;
  if (!options.quiesce) return;
  findSilentMembers(state);
  if (!hasNothingToDo(state)) return leader.isRoundDeferred ? undefined : wakeGroup(state);
  leader.idleSince = Math.min(leader.idleSince, now);
  if (leader.isRoundDeferred || now - leader.idleSince >= IDLE_HEARTBEATS * options.heartbeatIntervalMs)
    leader.announcedRound ??= state.leader.round;
  leader.isRoundDeferred = false;
}

function hasNothingToDo(state: Leader): boolean {
  const { disk, leader, log, quiescence } = state;
  const isLogSettled =
    log.commitIndex === log.lastIndex && log.durableIndex === log.lastIndex && disk.retryAt === undefined;
  const isWaitedFor = leader.waitingReads.length > 0 || leader.readBatch !== undefined || state.transfer !== undefined;
  if (!isLogSettled || isWaitedFor || state.leader.mustStepDown || state.leader.mustRecord) return false;
  if (state.configuration.outgoing.length > 0) return false;
  if (state.apply.isStalled || state.jobs !== 'none') return false;
  for (const [id, follower] of leader.progress) {
    if (follower.removedBy !== undefined) return false;
    if (quiescence.unreachable.has(id)) continue;
    if (follower.state !== 'replicate' || follower.hasOtherStorage) return false;
    if (follower.matchIndex !== log.lastIndex) return false;
    // A deferred round delivers the commit index itself.
    if (follower.sentCommit !== log.commitIndex && !leader.isRoundDeferred) return false;
    if (follower.priority > state.options.priority) return false;
  }
  return isQuorumReachable(state);
}

/** Whether a message to this follower announces quiescence. A lagging follower must not stop waiting for entries. */
export function announcesQuiescence({ leader, log }: Leader, { matchIndex }: Progress): boolean {
  return leader.announcedRound !== undefined && matchIndex === log.lastIndex;
}

/** Applies the leader's quiescence flag on a follower. Ignores stale rounds, as the leader may have resumed since. */
export function followQuiescence({ follower, options, quiescence }: Follower, round: number, quiesce: boolean): void {
  follower.leaderLink = 'unchanged';
  if (round === follower.receivedRound) quiescence.isQuiescent = quiesce && options.quiesce;
}

/** Makes the leader quiescent once all reachable followers have acknowledged its announcement. */
export function quiesceIfAcknowledged(state: RaftState): void {
  if (!state.isLeader()) return;
  const { announcedRound } = state.leader;
  const { isQuiescent, unreachable } = state.quiescence;
  if (announcedRound === undefined || isQuiescent) return;
  for (const [id, { ackedRound, matchIndex }] of state.leader.progress)
    if (!unreachable.has(id) && (ackedRound < announcedRound || matchIndex !== state.log.lastIndex)) return;
  state.quiescence.isQuiescent = isQuorumReachable(state);
}

// Reachable and unreachable members

/** Handles a lost connection. Returns true if the group must wake up because it may have lost its leader or quorum. */
export function memberDisconnected(state: RaftState, peer: NodeId): boolean {
  const { isQuiescent, unreachable } = state.quiescence;
  const follower = peer === state.leaderId ? state.follower : undefined;
  if (follower !== undefined && (isQuiescent || follower.leaderLink === 'restored')) follower.leaderLink = 'lost';
  forgetCluster(state, peer);
  unreachable.set(peer, { probeAt: Number.POSITIVE_INFINITY, pauseMs: state.options.electionTimeoutMs.max });
  return state.isLeader() ? isQuiescent && !isQuorumReachable(state) : state.leaderId === peer;
}

/**
 * Handles a restored connection. Returns true if the leader must probe the member, because only a response proves that
 * the member is participating in this group again.
 */
export function memberConnected(state: RaftState, peer: NodeId): boolean {
  const { follower, leaderId, quiescence, role } = state;
  forgetCluster(state, peer);
  if (role === 'leader') return quiescence.unreachable.has(peer);
  quiescence.unreachable.delete(peer);
  // A follower that is held has waited for a whole election timeout, so the leader has probably restarted.
  if (peer === leaderId && follower?.leaderLink === 'lost' && !quiescence.isHeld) follower.leaderLink = 'restored';
  return false;
}

/**
 * Whether a follower must ask for the leader before it campaigns. A brief reset of a process's connections wakes the
 * followers of all the groups that it leads, but the leaders wake only a few at a time. Their silence therefore proves
 * nothing until they have been asked.
 */
export const mustAskLeader = ({ follower }: RaftState): boolean => follower?.leaderLink === 'restored';

/** Forgets that the peer was verified to be in this cluster, because a different process may now have its address. */
function forgetCluster({ leader }: RaftState, peer: NodeId): void {
  const follower = leader?.progress.get(peer);
  if (follower !== undefined) follower.isSameCluster = false;
}

/** Treats a member that has just connected as unreachable, and makes its probe due. */
export function probeSoon(state: RaftState, peer: NodeId): void {
  if (!memberConnected(state, peer)) return;
  const { now, options } = state;
  const { unreachable } = state.quiescence;
  const probeAt = Math.min(now, unreachable.get(peer)?.probeAt ?? now);
  unreachable.set(peer, { probeAt, pauseMs: options.electionTimeoutMs.max });
}

/** Handles a message from a member. If it was unreachable, wakes the leader, which may have quiesced without it. */
export function memberReturned(state: RaftState, peer: NodeId): void {
  if (state.quiescence.unreachable.delete(peer) && state.isLeader()) wakeGroup(state);
}

/** Marks members as unreachable if they are connected but have not responded for a long time. */
function findSilentMembers(state: Leader): void {
  const { max } = state.options.electionTimeoutMs;
  const { unreachable } = state.quiescence;
  for (const [id, { contactAt }] of state.leader.progress) {
    if (state.now - contactAt <= SILENT_TIMEOUTS * max || unreachable.has(id)) continue;
    unreachable.set(id, { probeAt: state.now + max, pauseMs: max });
  }
}

export function isQuorumReachable({ configuration, quiescence: { unreachable } }: RaftState): boolean {
  return unreachable.size === 0 || quorumValue(configuration, (id) => (unreachable.has(id) ? 0 : 1)) > 0;
}

/** When a quiescent leader must next probe an unreachable member. Returns 0 (immediately) if it has lost its quorum. */
export function nextProbeAt(state: Leader): number {
  let at = Number.POSITIVE_INFINITY;
  if (!isQuiescent(state)) return at;
  if (!isQuorumReachable(state)) return 0;
  for (const [id, { probeAt }] of state.quiescence.unreachable)
    if (state.leader.progress.has(id)) at = Math.min(at, probeAt);
  return at;
}

export function isReachable({ now, options, quiescence }: RaftState, id: NodeId, progress: Progress): boolean {
  return (
    progress.hasAnswered && !quiescence.unreachable.has(id) && now - progress.contactAt < options.electionTimeoutMs.min
  );
}
