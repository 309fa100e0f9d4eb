import type { RequestVote } from '../../messages.js';
import type { Configuration, NodeId } from '../../types.js';
import { isVoter } from '../configuration.js';
import type { Progress } from '../progress.js';
import type { Leader, RaftState } from '../state.js';
import { newUuid } from './cluster-uuid.js';

// A storage gets a random id when it is created, and the configuration records with which storage each member takes
// part. A member that comes back with another storage has lost its log and its vote, so neither its votes nor its
// acknowledgements count until it is admitted again (`readmission.ts`).

/** Whether `id` was admitted with another storage than `storeId`. An unknown id matches any other. */
export function hasOtherStorage({ stores }: Configuration, id: NodeId, storeId: string): boolean {
  const recorded = stores[id];
  return recorded !== undefined && recorded !== '' && storeId !== '' && recorded !== storeId;
}

export function hasLostStorage({ configuration, id, options }: RaftState): boolean {
  return hasOtherStorage(configuration, id, options.storeId);
}

/**
 * This node or the candidate may have lost the record of a vote. A candidate whose log is ahead may know of an
 * admission with a new storage that this node has not seen, and counts the vote only if it does.
 */
export function isVoteUnreliable(state: RaftState, request: RequestVote): boolean {
  if (state.log.isBehind(request.lastLogIndex, request.lastLogTerm)) return false;
  return hasLostStorage(state) || hasOtherStorage(state.configuration, request.from, request.storeId);
}

/** Reported storages of a member that are remembered. */
const MAX_REPORTED_STORES = 100;

/** The leader has received a reply of its own term. */
export function recordContact(state: Leader, id: NodeId, progress: Progress, storeId: string): void {
  progress.contactAt = state.now;
  progress.hasAnswered = true;
  if (storeId === progress.storeId) return;
  progress.storeId = storeId;
  compareStore(state, id, progress);
}

/** Called for each new storage id and each new configuration. */
export function compareStore(state: Leader, id: NodeId, progress: Progress): void {
  const { configuration } = state;
  const isOther = hasOtherStorage(configuration, id, progress.storeId);
  // Two processes with one id replace each other again and again: each storage is reported once.
  if (isOther && isVoter(configuration, id) && !progress.reportedStores.has(progress.storeId)) {
    if (progress.reportedStores.size >= MAX_REPORTED_STORES) progress.reportedStores.clear();
    progress.reportedStores.add(progress.storeId);
    (state.rareEffects.wiped ??= []).push(id);
  }
  progress.hasOtherStorage = isOther;
  if (isOther ? !isVoter(configuration, id) : isUnrecorded(state, id)) state.leader.mustRecord = true;
}

/** The storage id of a member as last received; empty if it is unknown or the member is removed. */
export function storeOf(state: Leader, id: NodeId): string {
  if (id === state.id) return state.options.storeId;
  const progress = state.leader.progress.get(id);
  return progress === undefined || progress.removedBy !== undefined ? '' : progress.storeId;
}

export const isUnrecorded = (state: Leader, id: NodeId): boolean =>
  storeOf(state, id) !== '' && (state.configuration.stores[id] ?? '') === '';

/** `stores` with the ids of `members` that are known. */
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

/** A new leader completes the configuration: with its own storage, and in a new cluster with the cluster's UUID. */
export function planRecording(state: Leader): void {
  const { configuration, id, leader, log, options } = state;
  // A storage without an id does not keep the cluster's UUID either.
  leader.mustRecord =
    options.storeId !== '' && (configuration.stores[id] === undefined || configuration.clusterUuid === undefined);
  // No member can know another UUID while the log holds nothing but the first entry.
  leader.newClusterUuid = leader.mustRecord && log.lastIndex <= 1 ? newUuid(options.random) : '';
}

/** A follower has reported the UUID of its cluster, which the configuration may lack. */
export function recordClusterUuid(state: Leader, progress: Progress, clusterUuid: string | undefined): void {
  progress.isSameCluster = clusterUuid !== undefined && clusterUuid === state.configuration.clusterUuid;
  if (progress.clusterUuid === clusterUuid) return;
  progress.clusterUuid = clusterUuid;
  state.leader.mustRecord ||= state.options.storeId !== '' && state.configuration.clusterUuid === undefined;
}
