import type { AppendEntries } from '../../messages.js';
import { isVoter, membersOf } from '../configuration.js';
import type { Follower, RaftState } from '../state.js';

// A new member replays the cluster's history. Until it is done, nothing shows that its state machine works, and the
// configurations that it passes through may be about an earlier member with the same ID.

/**
 * Whether this node has not yet applied the entry that admitted it with its current storage. The leader does not let a
 * change of the voters depend on such a node. The result follows from the log, so it survives a promotion and a restart.
 */
export function isNewcomer({ appliedIndex, configuration, configurations, id }: RaftState): boolean {
  const applied = configurations.at(appliedIndex).configuration;
  const isMember = isVoter(applied, id) || applied.learners.includes(id);
  return !isMember || applied.stores[id] !== configuration.stores[id];
}

/**
 * Records how far the leader's log reaches. A leader that adds a member starts by probing at the end of its log, so this
 * covers the entry that adds it. If the member restarts, the first commit index does. Later commit indexes are left out,
 * or a removed member that lags might never reach the mark before the leader stops sending.
 */
export function recordLeaderLog(state: Follower, { entries, leaderCommit, prevLogIndex }: AppendEntries): void {
  const sent = prevLogIndex + entries.length;
  if (state.follower.firstCommit !== undefined) state.leaderIndex = Math.max(state.leaderIndex, sent);
  else if (sent + leaderCommit > 0) state.leaderIndex = Math.max(sent, leaderCommit);
}

/** Reports a committed configuration that removes this node, unless a later entry may add it again. */
export function reportRemoval(state: RaftState): void {
  const { configurationIndex, configurations, follower, id, leaderIndex, log, options } = state;
  if (configurationIndex > log.commitIndex || configurationIndex === state.removalCheckedAt) return;
  if (log.lastIndex < leaderIndex) return;
  state.removalCheckedAt = configurationIndex;
  // Require an earlier membership, because a node that is about to join is also missing from the configuration.
  const last = configurations.since(0).findLast(({ configuration }) => membersOf(configuration).has(id));
  if (last === undefined || last.index === configurationIndex) return;
  // A removal from before the leader's first contact is that of an earlier node with this ID, unless the store is the same.
  const isOwn = options.storeId === '' || last.configuration.stores[id] === options.storeId;
  const isLater = configurationIndex > (follower?.firstCommit ?? Number.POSITIVE_INFINITY);
  if (isOwn || isLater) state.rareEffects.removed = configurationIndex;
}
