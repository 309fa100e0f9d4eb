import type { AppendEntries } from '../../../messages.js';
import type { Configuration, NodeId } from '../../../types.js';
import { membersOf } from '../../configuration.js';
import type { Follower, Leader, RaftState } from '../../state.js';

// The configuration records the names of each member's commands, so that every node can keep a command out of the log
// while a member lacks it, even one that is down. Unlike the command version, a record may shrink, so it never rules out
// a rollback. The names are an opaque string here.
//
// A follower adds its names to its responses while its record differs, so the log itself is the acknowledgment, and the
// write path normally carries nothing. A member without a record blocks no command.

const recordOf = ({ commandNames }: Configuration, id: NodeId): string => commandNames?.[id] ?? '';

const isRecorded = ({ configuration, id, options }: RaftState): boolean =>
  recordOf(configuration, id) === (options.commandNames ?? '');

/** Records how far this follower must apply the log to have caught up with its leader. */
export function recordFirstCommit(
  { follower }: Follower,
  { entries, leaderCommit, prevLogIndex }: AppendEntries,
): void {
  // An unordered heartbeat has neither a log position nor the commit index.
  if (prevLogIndex + entries.length + leaderCommit > 0) follower.firstCommit ??= leaderCommit;
}

/**
 * Whether this follower has just applied what was committed when it first heard from its leader. It reports no earlier:
 * a node that lacks a command in those entries is about to stop, and its record would block that command for the others.
 */
function hasJustCaughtUp({ appliedIndex, follower }: RaftState): boolean {
  return (
    follower?.firstCommit !== undefined && follower.caughtUpAt === undefined && appliedIndex >= follower.firstCommit
  );
}

export const isReportDue = (state: RaftState): boolean => hasJustCaughtUp(state) && !isRecorded(state);

export function startReporting(state: Follower): void {
  if (!hasJustCaughtUp(state)) return;
  state.follower.caughtUpAt = state.now;
  if (!isRecorded(state)) state.follower.mustReply = true;
}

/** The names to include in a response to the leader. An empty string asks it to delete the record. */
export function namesToReport(state: RaftState): { readonly commandNames: string } | undefined {
  if (state.follower?.caughtUpAt === undefined || isRecorded(state)) return undefined;
  return { commandNames: state.options.commandNames ?? '' };
}

/** Returns the configuration with the reported names, or the same object if they are all recorded. */
export function withReportedNames(state: Leader, configuration: Configuration): Configuration {
  const { reportedNames } = state.leader;
  if (reportedNames.size === 0 && isRecorded(state)) return configuration;
  const commandNames: Record<NodeId, string> = {};
  let isChanged = false;
  for (const id of membersOf(configuration)) {
    const recorded = recordOf(configuration, id);
    const names = id === state.id ? (state.options.commandNames ?? '') : (reportedNames.get(id) ?? recorded);
    if (names !== '') commandNames[id] = names;
    isChanged ||= names !== recorded;
  }
  reportedNames.clear();
  return isChanged ? { ...configuration, commandNames } : configuration;
}

/**
 * Whether the records may be about to change, so that a command should wait. `isBlocked` means that they would reject
 * it: after all members have restarted with a new command, each needs a moment to say so. The wait is limited, because
 * a member that is down never says so.
 */
export function awaitsCommandNames(state: RaftState, isBlocked: boolean): boolean {
  const { follower, leader, log, now, options } = state;
  if (leader === undefined && (follower?.firstCommit === undefined || log.commitIndex < follower.firstCommit))
    return true;
  if (!isBlocked && isRecorded(state)) return false;
  return now < (leader?.since ?? follower?.caughtUpAt ?? now) + options.electionTimeoutMs.max;
}
