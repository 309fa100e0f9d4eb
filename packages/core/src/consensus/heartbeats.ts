import type { Entry, NodeId } from '../types.js';
import type { Progress } from './progress.js';
import { sendAppend } from './replication.js';
import type { Leader } from './state.js';

// Heartbeats are AppendEntries without entries (section 5.2). They prevent elections, carry the commit index, and
// confirm the leader for reads. `startHeartbeatRound` in `leader.ts` makes them due.

const none: readonly Entry[] = [];

/** Runs after `sendAppends`, because a message with entries can take the place of a heartbeat. */
export function sendHeartbeats(state: Leader): void {
  const { leader } = state;
  for (const [id, progress] of leader.progress) sendHeartbeat(state, id, progress);
  if (state.now >= leader.sendCommitAt) leader.sendCommitAt = Number.POSITIVE_INFINITY;
}

/**
 * Sends a heartbeat in each round. It asks whether the follower has the entries that were sent, so it must not overtake
 * them. While entries are in flight, which may take long, another heartbeat that may overtake them keeps the leader in
 * office, and the log check waits for an interval without any message.
 */
function sendHeartbeat(state: Leader, to: NodeId, progress: Progress): void {
  const isDue = progress.sentRound !== state.leader.round;
  if (isDue && progress.isAhead) sendOvertakingHeartbeat(state, to, progress);
  const asks = !progress.isAhead || state.now - progress.sentInOrderAt >= state.options.heartbeatIntervalMs;
  if ((isDue && asks) || isCommitDue(state, progress)) sendAppend(state, to, progress, none);
}

/** The commit index travels with the next entries, or by itself if none follow soon. */
function isCommitDue({ leader: { sendCommitAt }, log, now }: Leader, progress: Progress): boolean {
  const isQuiet = log.commitIndex === log.lastIndex && progress.nextIndex > log.lastIndex && now >= sendCommitAt;
  return isQuiet && progress.state === 'replicate' && progress.sentCommit < log.commitIndex;
}

/** It compares no entry, so it may arrive before the entries that were sent earlier. */
function sendOvertakingHeartbeat(state: Leader, to: NodeId, progress: Progress): void {
  const { id: from, currentTerm: term } = state;
  const { round } = state.leader;
  const nothing = { prevLogIndex: 0, prevLogTerm: 0, leaderCommit: 0, entries: none, quiesce: false };
  state.messagesNow.push({ type: 'appendEntries', from, to, term, round, ...nothing });
  progress.signOfLifeAt = state.now;
  progress.sentRound = round;
}
