import type { NodeId } from '../../../types.js';
import type { Leader, RaftState } from '../../state.js';
import { busyIntervalMs, HEARTBEATS_PER_TIMEOUT, limitHeartbeatInterval } from './mixed-heartbeats.js';

// With long election timeouts, an idle leader needs fewer heartbeats. Members may have different settings, so the leader
// goes by the timeout that each one states in its responses (`promise.ts`). A member that has stated none, because it has
// not responded yet, keeps the group at `heartbeatIntervalMs`. A member that restarts with a
// shorter timeout honors the one that it stated before, which gives the leader time to learn the new one.
//
// A restarted member can serve no call until a heartbeat names the leader. The leader learns of the restart from the new
// connection, or from the member's pre-vote request if the connection is shared with other groups and has stayed open.

/** The time until the next heartbeat round. Never less than `busyIntervalMs`. */
export function heartbeatDelayMs(state: Leader): number {
  const { leader, log, options } = state;
  const { electionTimeoutMs, slowsIdleHeartbeats } = options;
  const intervalMs = busyIntervalMs(state);
  if (slowsIdleHeartbeats !== true || leader.readBatch !== undefined) return intervalMs;
  let timeoutMs = electionTimeoutMs.min;
  for (const { matchIndex, statedTimeoutMs } of leader.progress.values()) {
    // Heartbeats also detect lost entries, so they stay frequent while any are unacknowledged.
    if (matchIndex < log.lastIndex) return intervalMs;
    timeoutMs = Math.min(timeoutMs, statedTimeoutMs);
  }
  return Math.max(intervalMs, timeoutMs / HEARTBEATS_PER_TIMEOUT);
}

/** Brings a distant heartbeat forward once there is work to do, or a member with a shorter timeout. */
export function reviseHeartbeat(state: Leader): void {
  const { leader, now } = state;
  limitHeartbeatInterval(state);
  if (leader.heartbeatAt > now + busyIntervalMs(state))
    leader.heartbeatAt = Math.min(leader.heartbeatAt, now + heartbeatDelayMs(state));
}

/** Keeps heartbeats frequent until a member that may have restarted responds. Returns whether they may have been slow. */
export function forgetStatedTimeout(state: RaftState, peer: NodeId): boolean {
  const progress = state.leader?.progress.get(peer);
  if (progress === undefined) return false;
  if (progress.statedTimeoutMs > 0) progress.earlierTimeoutMs = progress.statedTimeoutMs;
  progress.statedTimeoutMs = 0;
  return allowsSlowHeartbeats(state);
}

/** Whether a starting node should ask for a heartbeat. Groups that quiesce ask later, in turn (`wake-up.ts`). */
export function announcesRestart(state: RaftState): boolean {
  const { founding, leaderContactAt, options } = state;
  const mayHaveLeader = founding === undefined && state.isFollower() && Number.isFinite(leaderContactAt);
  return mayHaveLeader && !options.quiesce && allowsSlowHeartbeats(state);
}

/** The interval between an idle leader's heartbeats, if all members have this node's settings. */
export function idleIntervalMs({ options }: RaftState): number {
  const slowMs = options.slowsIdleHeartbeats === true ? options.electionTimeoutMs.min / HEARTBEATS_PER_TIMEOUT : 0;
  return Math.max(options.heartbeatIntervalMs, slowMs);
}

const allowsSlowHeartbeats = (state: RaftState): boolean => idleIntervalMs(state) > state.options.heartbeatIntervalMs;
