import type { Message } from '../../../messages.js';
import { assert } from '../../assert.js';
import { becomeFollower } from '../../election.js';
import type { RaftState } from '../../state.js';

// Two clusters may use the same node IDs and addresses, while their logs hold different entries at the same index and
// term. To keep them apart, the first leader of a cluster generates a UUID, which is stored in the configuration and
// included in every message.

type Stamped = { clusterUuid?: string | undefined; recordedStoreId?: string | undefined };

/** Returns true, and reports the sender, if the message is from another cluster and must be dropped. */
export function isFromOtherCluster(state: RaftState, message: Message): boolean {
  const { clusterUuid, from: id } = message;
  if (state.isSwitchingCluster) return clusterUuid !== state.expectedClusterUuid;
  if (clusterUuid === undefined || clusterUuid === '' || clusterUuid === state.clusterUuid) return false;
  if (state.log.lastIndex === 0 && state.expectedClusterUuid !== '') return clusterUuid !== state.expectedClusterUuid;
  if (state.clusterUuid === '' && !isUnnamedMember(state, message)) return false;
  (state.rareEffects.strangers ??= []).push({ id, clusterUuid });
  return true;
}

/** See `Raft.expectCluster`. */
export function expectCluster(state: RaftState, clusterUuid: string): void {
  if (clusterUuid === state.expectedClusterUuid) return;
  const wasSwitching = state.isSwitchingCluster;
  state.expectedClusterUuid = clusterUuid;
  state.leaderCommit = 0;
  if (wasSwitching || state.isSwitchingCluster) {
    // A new term ends everything that is in progress with the other cluster, such as a snapshot transfer.
    becomeFollower(state, state.currentTerm + 1, undefined, 'switching to another cluster');
    state.messagesNow = [];
    state.messagesAfterHardState = [];
    state.removedBy = undefined;
  }
  if (state.log.lastIndex > 0) return;
  // The first snapshot has term 1, and the stored term must never be lower than that of the log.
  if (state.currentTerm === 0) state.setTermAndVote(1, undefined);
  // Another cluster may have a different leader in the same term.
  if (state.leaderId !== undefined) becomeFollower(state, state.currentTerm, undefined, 'joining another cluster');
}

/** See `Raft.commitLog`. */
export function commitLog(state: RaftState): void {
  assert(state.isSwitchingCluster, 'cannot commit the log of the current cluster without a quorum');
  state.log.commitTo(state.log.lastIndex);
}

/**
 * Whether this node belongs to a cluster that has no UUID, and the sender leads a different cluster. A leader of the
 * same cluster would have recorded this node's actual store ID.
 */
function isUnnamedMember({ configuration, id, options }: RaftState, message: Message): boolean {
  if (message.type !== 'appendEntries' || message.recordedStoreId === undefined) return false;
  const isMember = options.storeId !== '' && configuration.stores[id] === options.storeId;
  return isMember && configuration.clusterUuid === undefined && message.recordedStoreId !== options.storeId;
}

/**
 * Adds the cluster UUID to messages. Requests carry the UUID in the sender's log even if it is uncommitted, because a
 * node that has committed the UUID will not follow a leader without it. Responses carry only a committed UUID.
 * Otherwise, a leader could not repair a follower whose log contains a UUID that was never committed.
 */
export function stamp(state: RaftState, messages: readonly Message[]): readonly Message[] {
  const { configuration, leader } = state;
  const expected = state.isSwitchingCluster ? state.expectedClusterUuid : undefined;
  const inLog = expected ?? configuration.clusterUuid ?? leader?.newClusterUuid ?? '';
  if (inLog === '') return messages;
  for (const message of messages) {
    const isResponse = message.type.endsWith('Response');
    const clusterUuid = isResponse ? (expected ?? state.clusterUuid) : inLog;
    if (clusterUuid !== '') (message as Stamped).clusterUuid = clusterUuid;
    if (message.type === 'appendEntries' && leader?.progress.get(message.to)?.isSameCluster !== true)
      (message as Stamped).recordedStoreId = configuration.stores[message.to] ?? '';
  }
  return messages;
}
