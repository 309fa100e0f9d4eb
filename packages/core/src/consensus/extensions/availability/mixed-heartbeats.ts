import type { RequestVote } from '../../../messages.js';
import type { NodeId } from '../../../types.js';
import { statedPromiseMs } from '../../promise-duration.js';
import type { Leader, RaftState } from '../../state.js';

// Each node checks that its own election timeout is at least two heartbeat intervals, but the leader's interval must fit
// its followers' timeouts. If a follower states a timeout that fails this check, the leader overrides its interval.
//
// What a follower states is its promise (`promise.ts`), which is only a lower bound: it is capped, and does not grow when
// the timeout is raised at runtime. A follower that states as much as the leader would may therefore have the leader's
// settings. The leader takes such a promise for the timeout only after a follower has timed out between two heartbeats.
// So raising the interval at runtime on the leader alone can cost an election. The leader does not adapt to a follower with
// `checkQuorum: false`, so elections can then repeat.

/** The same ratio as between the default settings. */
export const HEARTBEATS_PER_TIMEOUT = 5;

/** `heartbeatIntervalMs`, or less if a follower needs it. */
export const busyIntervalMs = ({ leader, options }: Leader): number =>
  Math.min(options.heartbeatIntervalMs, leader.heartbeatLimitMs);

/** Updates `heartbeatLimitMs` in each flush. */
export function limitHeartbeatInterval(state: Leader): void {
  const { leader, options } = state;
  const configuredMs = options.heartbeatIntervalMs;
  const ownMs = options.checkQuorum && !state.hasSeenShortTimeout ? statedPromiseMs(state) : Number.POSITIVE_INFINITY;
  let timeoutMs = Math.min(2 * configuredMs, ownMs);
  let id: NodeId | undefined;
  for (const [follower, progress] of leader.progress) {
    const statedMs = progress.statedTimeoutMs || progress.earlierTimeoutMs;
    if (statedMs === 0 || statedMs >= timeoutMs) continue;
    timeoutMs = statedMs;
    id = follower;
  }
  const intervalMs = id === undefined ? Number.POSITIVE_INFINITY : timeoutMs / HEARTBEATS_PER_TIMEOUT;
  if (id !== undefined && intervalMs !== leader.heartbeatLimitMs)
    state.rareEffects.slowHeartbeat = { id, configuredMs, timeoutMs, intervalMs };
  leader.heartbeatLimitMs = intervalMs;
}

/** Notices a follower that campaigns although it has acknowledged the latest heartbeat, and the next one is not due yet. */
export function detectShortTimeout(
  state: RaftState,
  { from: id, lastLogTerm, leaderQuery, transfer }: RequestVote,
): void {
  if (!state.isLeader() || transfer || leaderQuery === true || lastLogTerm !== state.currentTerm) return;
  const progress = state.leader.progress.get(id);
  if (progress?.ackedRound !== state.leader.round) return;
  const waitedMs = state.now - progress.contactAt;
  // An election before the stated timeout has another cause, such as a lost connection.
  if (waitedMs < progress.statedTimeoutMs || waitedMs >= busyIntervalMs(state)) return;
  if (progress.statedTimeoutMs > 0) state.hasSeenShortTimeout = true;
  else {
    const configuredMs = state.options.heartbeatIntervalMs;
    state.rareEffects.slowHeartbeat = { id, configuredMs, timeoutMs: waitedMs, intervalMs: undefined };
  }
}
