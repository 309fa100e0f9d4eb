import type { NodeId } from '../types.js';
import { membersOf } from './configuration.js';
import { isReachable } from './extensions/quiescence.js';
import { compareStore } from './extensions/store-identity.js';
import { Progress } from './progress.js';
import { quorumValue } from './quorum.js';
import type { Leader } from './state.js';

// The followers of a leader: who gets its log (section 6), and who has caught up with it (thesis, section 4.2.1).

/**
 * A configuration is in force once it is in the log (section 6): its members get the log. Removed members get it until
 * they know of their removal.
 */
export function applyConfiguration(state: Leader): void {
  const { configuration, configurationIndex, configurations, log, now, options } = state;
  const { progress } = state.leader;
  const members = membersOf(configuration);
  const earlier = configurations.since(log.commitIndex).flatMap((one) => [...membersOf(one.configuration)]);
  for (const id of new Set([...members, ...earlier])) {
    const isBack = progress.get(id)?.removedBy !== undefined && members.has(id);
    if (id !== state.id && (isBack || !progress.has(id)))
      progress.set(id, new Progress(log.lastIndex + 1, now, options));
  }
  state.leader.removedFollowers = 0;
  for (const [id, known] of progress) {
    if (members.has(id)) compareStore(state, id, known);
    else {
      known.removedBy ??= configurationIndex;
      state.leader.removedFollowers++;
    }
  }
}

/** The largest value that a quorum has reached (`quorumValue`), given the leader's own value. */
export function quorumOf(state: Leader, own: number, valueOf: (progress: Progress) => number): number {
  return quorumValue(state.configuration, (id) => {
    if (id === state.id) return own;
    const progress = state.leader.progress.get(id);
    return progress === undefined || progress.hasOtherStorage ? Number.NEGATIVE_INFINITY : valueOf(progress);
  });
}

/** Removed followers get the log for one more election timeout after their removal is committed. */
export function dropRemovedFollowers(state: Leader): void {
  for (const [id, { leavesAt }] of state.leader.progress) {
    if (state.now < leavesAt) continue;
    state.leader.progress.delete(id);
    state.leader.removedFollowers--;
  }
}

/** Each heartbeat round calls this. Twice in an election timeout the followers get a later entry to catch up with. */
export function advanceCatchUp(state: Leader): void {
  const { log, now, options } = state;
  const { catchUp } = state.leader;
  if (now < catchUp.nextAt) return;
  state.leader.catchUp = { index: catchUp.next, next: log.lastIndex, nextAt: now + options.electionTimeoutMs.min / 2 };
}

/**
 * The member gets what the leader writes in less than an election timeout (thesis, section 4.2.1), so a cluster that
 * needs its vote waits no longer than for an election.
 */
export function hasCaughtUp(state: Leader, id: NodeId): boolean {
  const progress = state.leader.progress.get(id);
  if (progress === undefined || progress.hasOtherStorage || !isReachable(state, id, progress)) return false;
  // A member that died while the group was quiescent looks alive for a moment.
  if (progress.ackedRound < state.leader.resumedRound) return false;
  return progress.state === 'replicate' && progress.matchIndex >= state.leader.catchUp.index;
}
