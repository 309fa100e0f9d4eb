import type { AppendEntriesResponse } from '../../../messages.js';
import { isVoter } from '../../configuration.js';
import { quorumOf } from '../../followers.js';
import type { Leader, RaftState } from '../../state.js';
import { nextDeadline } from '../../tick.js';

// In a cluster of three, a write causes three events on the leader, but only the one that completes the quorum has an
// effect. The others are passive: they only update the leader's records, so the host does not have to run a step.
//
// They are recorded immediately, not queued, so Check Quorum and the detection of a stalled disk see their real time.

/** Whether the completion of a write can neither commit an entry, nor make one applicable, nor release a message. */
export function isWritePassive(state: RaftState, now: number): boolean {
  if (!state.isLeader() || !isSteady(state, now) || state.disk.retryAt !== undefined) return false;
  const { commitIndex, durableIndex, lastIndex } = state.log;
  return durableIndex >= commitIndex && quorumOf(state, lastIndex, ({ matchIndex }) => matchIndex) <= commitIndex;
}

/** Whether the response only acknowledges entries that are already committed. */
export function isResponsePassive(state: RaftState, message: AppendEntriesResponse, now: number): boolean {
  if (!state.isLeader() || message.term !== state.currentTerm || message.rejection !== undefined) return false;
  if (message.wantedVersion !== undefined || message.commandNames !== undefined) return false;
  const { configuration, leader, log, quiescence } = state;
  const progress = leader.progress.get(message.from);
  if (progress?.state !== 'replicate' || message.matchIndex > log.commitIndex) return false;
  // A new round can confirm reads or extend the lease.
  if (message.round !== progress.ackedRound) return false;
  // Unsent entries wait for space in the window. Compaction and promotion wait for the follower to catch up.
  if (progress.nextIndex <= log.lastIndex || progress.keepsAfter !== undefined) return false;
  if (!isVoter(configuration, message.from) || quiescence.unreachable.has(message.from)) return false;
  const isSameReport =
    message.storeId === progress.storeId &&
    message.clusterUuid === progress.clusterUuid &&
    (message.commandVersion ?? 0) === progress.commandVersion;
  return isSameReport && isSteady(state, now);
}

function isSteady(state: Leader, now: number): boolean {
  const { isHardStateDurable, leader, transfer } = state;
  if (transfer !== undefined || leader.announcedRound !== undefined || !isHardStateDurable) return false;
  // Any event may be the last one that a deferred round is waiting for.
  if (leader.isRoundDeferred) return false;
  // With a new configuration, earlier acknowledgments may already form a quorum, which the next event would discover.
  if (state.configurationIndex > state.log.commitIndex) return false;
  // A passed deadline needs a step, which also detects whether this node was paused (`startStep`).
  return now < nextDeadline(state);
}
