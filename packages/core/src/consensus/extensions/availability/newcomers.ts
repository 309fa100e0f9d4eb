import type { AppendEntries } from '../../../messages.js';
import { isVoter, membersOf } from '../../configuration.js';
import type { Follower, RaftState } from '../../state.js';

// A new member replays the cluster's history. Until it is done, nothing shows that its state machine works, and the
// configurations that it passes through may be about an earlier member with the same ID.

/**
 * Whether this node has not yet applied the entry that admitted it with its current storage. The leader does not let a
 * change of the voters depend on such a node. That holds after its promotion too. A node that restarts as a voter
 * is not a newcomer, because its replay would otherwise delay changes.
 */
export function isNewcomer({ appliedIndex, configuration, configurations, id, startedAsVoter }: RaftState): boolean {
  if (startedAsVoter) return false;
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
  else if (sent + leaderCommit > 0) {
    state.leaderIndex = Math.max(sent, leaderCommit);
    state.firstLogEnd ??= state.leaderIndex;
  }
}

/** Reports a committed configuration that removes this node, unless a later entry may add it again. */
export function reportRemoval(state: RaftState): void {
  const { configuration, configurationIndex, id, leaderIndex, log, rare } = state;
  // A voter's late report can arrive in the same step as the entry that adds this node again.
  if (configurationIndex > (rare?.removed ?? Infinity) && membersOf(configuration).has(id)) rare!.removed = undefined;
  if (configurationIndex > log.commitIndex || configurationIndex === state.removalCheckedAt) return;
  if (log.lastIndex < leaderIndex) return;
  state.removalCheckedAt = configurationIndex;
  if (isRemovedInLog(state)) state.rareEffects.removed = configurationIndex;
}

/**
 * Whether `reportRemoval` is waiting for the rest of the leader's log. A leader soon stops sending to a removed node, so
 * if it falls silent, the node asks the voters, which tell a nonmember that it was removed (`missing-votes.ts`).
 */
export function isRemovalUnconfirmed(state: RaftState): boolean {
  const { configurationIndex, leaderIndex, log, removalCheckedAt } = state;
  if (log.lastIndex >= leaderIndex || configurationIndex > log.commitIndex) return false;
  return configurationIndex !== removalCheckedAt && isRemovedInLog(state);
}

function isRemovedInLog({ configurationIndex, configurations, firstLogEnd, id, options }: RaftState): boolean {
  // Require an earlier membership, because a node that is about to join is also missing from the configuration.
  const last = configurations.since(0).findLast(({ configuration }) => membersOf(configuration).has(id));
  if (last === undefined || last.index === configurationIndex) return false;
  // A removal from before the first contact with a leader concerns an earlier node with this ID, unless the store is the same.
  const isOwn = options.storeId === '' || last.configuration.stores[id] === options.storeId;
  return isOwn || configurationIndex > (firstLogEnd ?? Number.POSITIVE_INFINITY);
}
