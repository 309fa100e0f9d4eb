import { EntryType } from '../../../types.js';
import type { NodeId } from '../../../types.js';
import { encodeConfiguration, isVoter, membersOf } from '../../configuration.js';
import { hasCaughtUp } from '../../followers.js';
import { appendEntry } from '../../leader.js';
import type { Change } from '../../membership.js';
import type { Leader, RaftState } from '../../state.js';
import { isUnverified } from './unverified-stores.js';
import { newUuid } from '../helpers/uuid.js';
import { withReportedNames } from './command-names.js';
import { withCommonCommandVersion } from './command-version.js';
import { hasLostStorage, isUnrecorded, storeOf, withStores } from './store-identity.js';

/**
 * Adds missing store IDs and the cluster UUID to the configuration. Waits up to one election timeout for all store IDs
 * to be known, then records those that are. A learner's store ID is simply overwritten, because a learner has no vote
 * to lose.
 */
export function completeConfiguration(state: Leader): void {
  if (!state.leader.mustRecord || !isSettled(state)) return;
  const { configuration } = state;
  const members = [...membersOf(configuration)];
  const missing = members.filter((id) => isUnrecorded(state, id) || isLearnerWithOtherStorage(state, id));
  const isComplete = members.every(
    (id) => storeOf(state, id) !== '' || (configuration.stores[id] ?? '') !== '' || state.absentFounders.has(id),
  );
  if (!isComplete && state.now < state.leader.since + state.options.electionTimeoutMs.max) return;
  if (!verifyStores(state, missing)) return;
  state.leader.mustRecord = false;
  const clusterUuid = configuration.clusterUuid ?? chooseClusterUuid(state);
  if (missing.length === 0 && clusterUuid === configuration.clusterUuid) return;
  const stores = withStores(state, configuration.stores, missing);
  const next = { ...withReportedNames(state, withCommonCommandVersion(state)), stores, clusterUuid };
  appendEntry(state, EntryType.configuration, encodeConfiguration(next));
}

/**
 * Returns whether the stores of these members may be recorded. An unverified voter may have lost a store that helped
 * elect a later leader, or that held one of the copies of a committed entry. Committing an entry that is newer than the
 * voter's current store rules out both, so this appends one if necessary.
 */
function verifyStores(state: Leader, members: readonly NodeId[]): boolean {
  const { configuration, leader, log } = state;
  const unverified = members.filter((id) => isVoter(configuration, id) && isUnverified(state, id, storeOf(state, id)));
  const seenAt = Math.max(0, ...unverified.map((id) => leader.progress.get(id)?.storeSeenAt ?? 0));
  if (log.lastIndex === seenAt) appendEntry(state, EntryType.empty, new Uint8Array(0));
  return log.commitIndex > seenAt;
}

/** Records a higher command version once every member supports it (`command-version.ts`), and changed command names. */
export function recordCommands(state: Leader): void {
  if (!isSettled(state)) return;
  const raised = withCommonCommandVersion(state);
  // The entry of `completeConfiguration` carries the names, so a new cluster needs no additional one.
  const next = state.leader.mustRecord ? raised : withReportedNames(state, raised);
  if (next === state.configuration) return;
  appendEntry(state, EntryType.configuration, encodeConfiguration(next));
}

/**
 * Chooses a UUID for a cluster that has none. An existing cluster gets one only once all members can store it: a member
 * that cannot would omit it from its snapshots, and the cluster could end up with a second UUID. For the same reason, a
 * UUID that a member already knows is preferred to a new one.
 */
function chooseClusterUuid(state: Leader): string | undefined {
  if (state.leader.newClusterUuid !== '') return state.leader.newClusterUuid;
  const known: string[] = [];
  for (const { clusterUuid, removedBy } of state.leader.progress.values()) {
    if (removedBy !== undefined) continue;
    if (clusterUuid === undefined) return undefined;
    known.push(clusterUuid);
  }
  return known.find((uuid) => uuid !== '') ?? newUuid(state.options.random);
}

const isLearnerWithOtherStorage = (state: Leader, id: NodeId): boolean =>
  state.leader.progress.get(id)?.hasOtherStorage === true && !isVoter(state.configuration, id);

export function wipedMembers(state: Leader): NodeId[] {
  const wiped: NodeId[] = [];
  for (const [id, progress] of state.leader.progress) if (progress.hasOtherStorage) wiped.push(id);
  return wiped;
}

/** Returns the next step in readmitting wiped voters: demote them to learners, then promote them once caught up. */
export function readmission(state: Leader): Change | undefined {
  if (!isSettled(state)) return undefined;
  const { voters } = state.configuration;
  const wiped = wipedMembers(state).filter((id) => voters.includes(id));
  if (wiped.length > 0 && wiped.length < voters.length) return { learners: wiped };
  const restored = state.configuration.returning.filter((id) => hasCaughtUp(state, id));
  return restored.length > 0 ? { add: restored } : undefined;
}

export const hasLostVote = (state: RaftState): boolean => state.isVoter && hasLostStorage(state);

/**
 * Whether this node has lost its storage and is not a full voter again. The joint phase of its promotion still counts,
 * because an election then needs a majority of the old voters, which do not include this node.
 */
export function awaitsReadmission(state: RaftState): boolean {
  const { configuration, configurationIndex, configurations, id } = state;
  if (hasLostVote(state) || configuration.returning.includes(id)) return true;
  if (configuration.outgoing.length === 0) return false;
  return configurations.at(configurationIndex - 1).configuration.returning.includes(id);
}

/** Whether the leader has committed an entry in its own term and no configuration change is in progress. */
export function isSettled(state: Leader): boolean {
  const { commitIndex } = state.log;
  return (
    commitIndex >= state.leader.emptyEntryIndex &&
    commitIndex >= state.configurationIndex &&
    state.configuration.outgoing.length === 0
  );
}
