import type { NodeId } from '../types.js';
import { membersOf } from './configuration.js';
import { isReachable } from './extensions/availability/quiescence.js';
import { compareStore, storeOf, storeStatus } from './extensions/safety/store-identity.js';
import { isUnverified, verifiedValue } from './extensions/safety/unverified-stores.js';
import { Progress } from './progress.js';
import { quorumValue } from './quorum.js';
import type { Leader } from './state.js';

// The leader's followers: which nodes receive the log (section 6), and which have caught up (thesis, section 4.2.1).

/**
 * Updates the set of followers. A configuration takes effect as soon as it is appended (section 6), so replication to
 * its members starts immediately. Removed members keep receiving the log so that they learn of their removal.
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
  const { configuration, leader, options } = state;
  let hasUnverified = isUnverified(state, state.id, options.storeId);
  const valueAt = (id: NodeId): number => {
    if (id === state.id) return own;
    const progress = leader.progress.get(id);
    if (progress === undefined || progress.hasOtherStorage) return Number.NEGATIVE_INFINITY;
    hasUnverified ||= isUnverified(state, id, progress.storeId);
    return valueOf(progress);
  };
  const value = quorumValue(configuration, valueAt);
  if (!hasUnverified) return value;
  return verifiedValue(configuration, valueAt, (id) => storeStatus(state, id, storeOf(state, id)));
}

/** Whether the members in `available` could commit an entry if the voters were `voters`. */
export function isQuorum(state: Leader, voters: readonly NodeId[], available: readonly NodeId[]): boolean {
  const configuration = { ...state.configuration, voters, outgoing: [] };
  const valueAt = (id: NodeId): number => (available.includes(id) ? 1 : 0);
  return verifiedValue(configuration, valueAt, (id) => storeStatus(state, id, storeOf(state, id))) > 0;
}

/** Stops replicating to removed followers one election timeout after their removal is committed. */
export function dropRemovedFollowers(state: Leader): void {
  for (const [id, { leavesAt }] of state.leader.progress) {
    if (state.now < leavesAt) continue;
    state.leader.progress.delete(id);
    state.leader.removedFollowers--;
  }
}

/** Advances the catch-up target every half election timeout. Called in each heartbeat round. */
export function advanceCatchUp(state: Leader): void {
  const { log, now, options } = state;
  const { catchUp } = state.leader;
  if (now < catchUp.nextAt) return;
  state.leader.catchUp = { index: catchUp.next, next: log.lastIndex, nextAt: now + options.electionTimeoutMs.min / 2 };
}

/**
 * Whether the member's replication lag is less than an election timeout (thesis, section 4.2.1). If so, a commit that
 * depends on this member is delayed no longer than it would be by an election.
 */
export function hasCaughtUp(state: Leader, id: NodeId): boolean {
  const progress = state.leader.progress.get(id);
  if (progress === undefined || progress.hasOtherStorage || !isReachable(state, id, progress)) return false;
  // Require a response since the group woke up: a member that crashed during quiescence briefly appears to be alive.
  if (progress.ackedRound < state.leader.resumedRound) return false;
  return progress.state === 'replicate' && progress.matchIndex >= state.leader.catchUp.index;
}
