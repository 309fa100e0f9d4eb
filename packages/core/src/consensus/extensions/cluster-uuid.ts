import type { Random } from '../../clock.js';
import type { Message } from '../../messages.js';
import type { RaftState } from '../state.js';

// Logs of two clusters may hold different entries under the same index and term, and the clusters' nodes may have the
// same ids and addresses. So the first leader of a cluster makes a UUID, the configuration keeps it, and every message
// carries it.

type Stamped = { clusterUuid?: string | undefined; recordedStoreId?: string | undefined };

/** Messages of another cluster are dropped and reported. */
export function isFromOtherCluster(state: RaftState, message: Message): boolean {
  const { clusterUuid, from: id } = message;
  if (clusterUuid === undefined || clusterUuid === '' || clusterUuid === state.clusterUuid) return false;
  if (state.clusterUuid === '' && !isUnnamedMember(state, message)) return false;
  (state.rareEffects.strangers ??= []).push({ id, clusterUuid });
  return true;
}

/**
 * Whether this node's log is that of a cluster without a UUID, which an earlier version began, and the sender leads
 * another cluster: a leader of the same one has recorded the same storage for this node.
 */
function isUnnamedMember({ configuration, id, options }: RaftState, message: Message): boolean {
  if (message.type !== 'appendEntries' || message.recordedStoreId === undefined) return false;
  const isMember = options.storeId !== '' && configuration.stores[id] === options.storeId;
  return isMember && configuration.clusterUuid === undefined && message.recordedStoreId !== options.storeId;
}

/**
 * Marks messages with the cluster's UUID. Candidates and leaders send the one in their log, because a node that has it
 * committed follows no leader without it. Responses carry a committed UUID only, or a leader could not correct a
 * follower whose log has a UUID that was never committed.
 */
export function stamp(state: RaftState, messages: readonly Message[]): readonly Message[] {
  const { configuration, leader } = state;
  const inLog = configuration.clusterUuid ?? leader?.newClusterUuid ?? '';
  if (inLog === '') return messages;
  for (const message of messages) {
    const isResponse = message.type.endsWith('Response');
    const clusterUuid = isResponse ? state.clusterUuid : inLog;
    if (clusterUuid !== '') (message as Stamped).clusterUuid = clusterUuid;
    if (message.type === 'appendEntries' && leader?.progress.get(message.to)?.isSameCluster !== true)
      (message as Stamped).recordedStoreId = configuration.stores[message.to] ?? '';
  }
  return messages;
}

/** A random UUID (version 4). */
export function newUuid(random: Random): string {
  const hex = (digits: number): string =>
    Math.floor(random() * 16 ** digits)
      .toString(16)
      .padStart(digits, '0');
  const variant = (8 + Math.floor(random() * 4)).toString(16);
  return `${hex(8)}-${hex(4)}-4${hex(3)}-${variant}${hex(3)}-${hex(6)}${hex(6)}`;
}
