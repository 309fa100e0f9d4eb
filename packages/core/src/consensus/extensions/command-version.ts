import type { Configuration } from '../../types.js';
import { membersOf } from '../configuration.js';
import type { Leader, RaftState } from '../state.js';

// During a rolling upgrade, members that run different versions apply the same log. Each member reports the highest
// command version that its state machine supports. Once all of them support a newer version, the leader records it in a
// configuration entry. Commands of that version come later in the log, so a member always sees the entry first.
//
// The first entry of a cluster cannot carry a version, because every node writes it independently and they may run
// different releases. Instead, the first leader holds back commands until it has heard from the members.

/** The highest command version that every member is known to support. */
function commonCommandVersion({ configuration, id: self, leader, options }: Leader): number {
  let common = options.commandVersion ?? 0;
  for (const id of membersOf(configuration)) {
    if (id !== self) common = Math.min(common, leader.progress.get(id)?.commandVersion ?? 0);
  }
  return common;
}

/** Returns the configuration with a higher command version, or the same object if the version cannot rise. */
export function withCommonCommandVersion(state: Leader): Configuration {
  const { configuration } = state;
  const inUse = configuration.commandVersion ?? 0;
  // This runs on every leader flush, so the common case returns after one comparison.
  if ((state.options.commandVersion ?? 0) <= inUse) return configuration;
  const commandVersion = commonCommandVersion(state);
  return commandVersion > inUse ? { ...configuration, commandVersion } : configuration;
}

/** Whether the log has only the bootstrap configuration and the empty entries of leaders, at most one per term. */
const isNewCluster = ({ configurationIndex, currentTerm, log }: RaftState): boolean =>
  configurationIndex === 1 && log.lastIndex <= currentTerm;

/**
 * Whether the leader of a new cluster must hold back commands because it may be about to raise the version. It waits
 * at most one election timeout for a member that does not respond.
 */
export function isChoosingCommandVersion(state: Leader): boolean {
  const { leader, log, now, options } = state;
  if (!isNewCluster(state) || (options.commandVersion ?? 0) === 0) return false;
  if (log.commitIndex < leader.emptyEntryIndex || commonCommandVersion(state) > 0) return true;
  const hasOldMember = [...leader.progress.values()].some((each) => each.hasAnswered && each.commandVersion === 0);
  return !hasOldMember && now < leader.since + options.electionTimeoutMs.max;
}

/**
 * Whether the committed version is the one that the cluster uses, as far as this node can tell. It is not while the
 * node is starting or joining, while the cluster is being bootstrapped, or while a higher version is being committed.
 */
export function isCommandVersionKnown(state: RaftState): boolean {
  const { configurationIndex, currentTerm, leaderId, log } = state;
  if (leaderId === undefined || log.termAt(log.commitIndex) !== currentTerm) return false;
  if (configurationIndex > log.commitIndex) {
    const committed = state.configurations.at(log.commitIndex).configuration;
    return committed.commandVersion === state.configuration.commandVersion;
  }
  if (!state.isLeader()) return !isNewCluster(state);
  return !isChoosingCommandVersion(state) && withCommonCommandVersion(state) === state.configuration;
}
