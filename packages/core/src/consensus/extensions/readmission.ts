import { EntryType } from '../../types.js';
import type { NodeId } from '../../types.js';
import { encodeConfiguration, isVoter, membersOf } from '../configuration.js';
import { hasCaughtUp } from '../followers.js';
import { appendEntry } from '../leader.js';
import type { Change } from '../membership.js';
import type { Leader } from '../state.js';
import { newUuid } from './cluster-uuid.js';
import { isUnrecorded, storeOf, withStores } from './store-identity.js';

/**
 * Adds to the configuration the storage ids that it lacks, and the cluster's UUID: when all are known, or else the
 * known ones after an election timeout. A learner's storage is replaced, because a learner has given no vote.
 */
export function completeConfiguration(state: Leader): void {
  if (!state.leader.mustRecord || !isSettled(state)) return;
  const { configuration } = state;
  const members = [...membersOf(configuration)];
  const missing = members.filter((id) => isUnrecorded(state, id) || isLearnerWithOtherStorage(state, id));
  const isComplete = members.every((id) => storeOf(state, id) !== '' || (configuration.stores[id] ?? '') !== '');
  if (!isComplete && state.now < state.leader.since + state.options.electionTimeoutMs.max) return;
  state.leader.mustRecord = false;
  const clusterUuid = configuration.clusterUuid ?? chooseClusterUuid(state);
  if (missing.length === 0 && clusterUuid === configuration.clusterUuid) return;
  const stores = withStores(state, configuration.stores, missing);
  appendEntry(state, EntryType.configuration, encodeConfiguration({ ...configuration, stores, clusterUuid }));
}

/**
 * A cluster of an earlier version gets its UUID once all members can store one: the others omit it from their
 * snapshots, and the cluster could get a second one. For the same reason a UUID that a member knows comes before a new
 * one.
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

/** The next step to restore wiped voters: they become learners, and voters again once they have caught up. */
export function readmission(state: Leader): Change | undefined {
  if (!isSettled(state)) return undefined;
  const { voters } = state.configuration;
  const wiped = wipedMembers(state).filter((id) => voters.includes(id));
  if (wiped.length > 0 && wiped.length < voters.length) return { learners: wiped };
  const restored = state.configuration.returning.filter((id) => hasCaughtUp(state, id));
  return restored.length > 0 ? { add: restored } : undefined;
}

/** The leader has committed an entry of its own term, and no change of the configuration is in progress. */
export function isSettled(state: Leader): boolean {
  const { commitIndex } = state.log;
  return (
    commitIndex >= state.leader.emptyEntryIndex &&
    commitIndex >= state.configurationIndex &&
    state.configuration.outgoing.length === 0
  );
}
