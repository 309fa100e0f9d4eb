import type { AppendEntries, RequestVote } from '../../../messages.js';
import type { Configuration, NodeId } from '../../../types.js';
import { isVoter } from '../../configuration.js';
import type { Progress } from '../../progress.js';
import type { Leader, RaftState } from '../../state.js';
import { isSoleVoter } from '../shortcuts/sole-voter.js';
import { isUnverified } from './unverified-stores.js';
import type { StoreStatus } from '../helpers/state.js';
import { newUuid } from '../helpers/uuid.js';

// Each store gets a random ID when it is created, and the configuration records the store ID of every member. A member
// that returns with a different store ID has lost its log and its vote, so neither its votes nor its acknowledgments
// count until it is readmitted (`readmission.ts`). `unverified-stores.ts` covers the time before a store is recorded.

/** Whether member `id` was admitted with a store ID other than `storeId`. False if either ID is unknown. */
export function hasOtherStorage({ stores }: Configuration, id: NodeId, storeId: string): boolean {
  const recorded = stores[id];
  return recorded !== undefined && recorded !== '' && storeId !== '' && recorded !== storeId;
}

export function storeStatus(state: RaftState, id: NodeId, storeId: string): StoreStatus {
  if (hasOtherStorage(state.configuration, id, storeId)) return 'wiped';
  return isUnverified(state, id, storeId) ? 'unverified' : 'verified';
}

export function hasLostStorage({ configuration, id, options }: RaftState): boolean {
  return hasOtherStorage(configuration, id, options.storeId);
}

export function recordLeaderCommit(state: RaftState, { leaderCommit }: AppendEntries): void {
  state.leaderCommit = Math.max(state.leaderCommit, leaderCommit);
}

/**
 * Whether this node lacks committed entries that may record another store for it. A node with a new disk receives the
 * log from its start, where the configuration has no store IDs yet, and may even name this node as the only voter.
 */
export function mayHaveLostStorage(state: RaftState): boolean {
  const { configuration, id, log, options } = state;
  if (options.storeId === '' || configuration.stores[id] !== undefined) return false;
  if (log.lastIndex < state.leaderCommit) return true;
  // A restart forgets `leaderCommit`. A sole founder can still tell, because another node has started its current term.
  const isOthersTerm = state.currentTerm > (log.termAt(state.configurationIndex) ?? 1) && state.votedFor !== id;
  const isFirstConfiguration = Object.keys(configuration.stores).length === 0;
  return isOthersTerm && isFirstConfiguration && isSoleVoter(state) && isUnverified(state, id, options.storeId);
}

/**
 * Whether this node or the candidate may have lost its record of a vote. The check is skipped if the candidate's log is
 * ahead: that log may contain a readmission that this node has not seen, and the candidate counts the vote only if it
 * does.
 */
export function isVoteUnreliable(state: RaftState, request: RequestVote): boolean {
  if (state.log.isBehind(request.lastLogIndex, request.lastLogTerm)) return false;
  return hasLostStorage(state) || hasOtherStorage(state.configuration, request.from, request.storeId);
}

/** The maximum number of reported store IDs to remember per member. */
const MAX_REPORTED_STORES = 100;

/** Called when the leader receives a response from its current term. */
export function recordContact(state: Leader, id: NodeId, progress: Progress, storeId: string): void {
  progress.contactAt = state.now;
  progress.hasAnswered = true;
  if (storeId === progress.storeId) return;
  // Acknowledgments belong to the store that sent them. Otherwise, a late response from a lost store would make the new
  // store's acknowledgments count, although the member may have forgotten a later term.
  progress.matchIndex = 0;
  progress.ackedRound = 0;
  progress.lease = undefined;
  progress.storeId = storeId;
  progress.storeSeenAt = state.log.lastIndex;
  compareStore(state, id, progress);
}

/** Checks a member's store ID against the configuration. Called whenever either changes. */
export function compareStore(state: Leader, id: NodeId, progress: Progress): void {
  const { configuration } = state;
  const isOther = hasOtherStorage(configuration, id, progress.storeId);
  // Report each store ID only once, because two processes with the same node ID would keep displacing each other.
  if (isOther && isVoter(configuration, id) && !progress.reportedStores.has(progress.storeId)) {
    if (progress.reportedStores.size >= MAX_REPORTED_STORES) progress.reportedStores.clear();
    progress.reportedStores.add(progress.storeId);
    (state.rareEffects.wiped ??= []).push(id);
  }
  progress.hasOtherStorage = isOther;
  if (isOther ? !isVoter(configuration, id) : isUnrecorded(state, id)) state.leader.mustRecord = true;
}

/** The store ID that a member last reported. Empty if it is unknown or the member has been removed. */
export function storeOf(state: Leader, id: NodeId): string {
  if (id === state.id) return state.options.storeId;
  const progress = state.leader.progress.get(id);
  return progress === undefined || progress.removedBy !== undefined ? '' : progress.storeId;
}

export const isUnrecorded = (state: Leader, id: NodeId): boolean =>
  storeOf(state, id) !== '' && (state.configuration.stores[id] ?? '') === '';

/** Returns a copy of `stores`, updated with the known store IDs of `members`. */
export function withStores(
  state: Leader,
  stores: Configuration['stores'],
  members: Iterable<NodeId>,
): Configuration['stores'] {
  const result = { ...stores };
  for (const id of members) {
    const storeId = storeOf(state, id);
    if (storeId !== '') result[id] = storeId;
  }
  return result;
}

/** Decides whether a new leader must add its own store ID or the cluster UUID to the configuration. */
export function planRecording(state: Leader): void {
  const { configuration, id, leader, log, options } = state;
  // A storage backend without a store ID does not persist the cluster UUID either.
  leader.mustRecord =
    options.storeId !== '' && (configuration.stores[id] === undefined || configuration.clusterUuid === undefined);
  // While the log contains only the first entry, no member can have a UUID yet, so it is safe to generate one.
  leader.newClusterUuid = leader.mustRecord && log.lastIndex <= 1 ? newUuid(options.random) : '';
}

/** Records the cluster UUID that a follower reported. The configuration may not contain it yet. */
export function recordClusterUuid(state: Leader, progress: Progress, clusterUuid: string | undefined): void {
  progress.isSameCluster = clusterUuid !== undefined && clusterUuid === state.configuration.clusterUuid;
  if (progress.clusterUuid === clusterUuid) return;
  progress.clusterUuid = clusterUuid;
  state.leader.mustRecord ||= state.options.storeId !== '' && state.configuration.clusterUuid === undefined;
}
