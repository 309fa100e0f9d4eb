import type { LogIndex, NodeId, SnapshotMeta } from '../types.js';
import type { Laggard } from './effects.js';
import type { Progress } from './progress.js';
import type { Leader, RaftState } from './state.js';

// Log compaction (section 7): a snapshot replaces the entries that it covers. `snapshot.ts` sends it to followers.

export function snapshotTaken(state: RaftState, meta: SnapshotMeta, keepsLog: boolean): void {
  if (meta.index > (state.snapshot?.index ?? 0)) {
    state.snapshot = meta;
    state.configurations.compact(meta.index);
  }
  const previous = state.compactionIndex;
  if (keepsLog || meta.index < previous) return;
  state.compactionIndex = meta.index;
  // The same snapshot compacts again, because `retainedEntries` may have been lowered.
  if (state.isLeader() && meta.index > previous) {
    releaseStuck(state);
    releaseSlow(state, previous);
  }
  compact(state);
}

/** Drops entries that the snapshot covers, except those that are retained for followers. */
export function compact(state: RaftState): void {
  const { log } = state;
  let through = Math.min(retainedAfter(state), log.commitIndex, log.durableIndex);
  for (const { keepsAfter } of state.leader?.progress.values() ?? [])
    through = Math.min(through, keepsAfter ?? through);
  if (through < log.firstIndex) return;
  log.compact(through);
  state.rareEffects.compactTo = through;
}

/** Keeps the most recent entries covered by the snapshot, so a slightly lagging follower can catch up from the log. */
function retainedAfter({ compactionIndex, log, options }: RaftState): LogIndex {
  return Math.max(compactionIndex - options.retainedEntries, log.tailBefore(compactionIndex));
}

// Leader
//
// A follower that installs a snapshot needs the entries that follow it, or it would need the next snapshot immediately.
// The leader retains them (`Progress.keepsAfter`), but not at any price: a follower with a full disk, a hung restore or
// a link that is slower than the write load would otherwise fill the leader's disk.

/** Election timeouts without progress after which a follower no longer holds back compaction. */
const STUCK_TIMEOUTS = 4;
/** The pause before a follower's next snapshot doubles with each failed catch-up, up to 32 election timeouts. */
const MAX_PAUSE_DOUBLINGS = 5;

/** Releases followers that have stopped making progress. Called in each heartbeat round. */
export function releaseStuckFollowers(state: Leader): void {
  if (releaseStuck(state)) compact(state);
}

/** Returns whether a follower was released. */
function releaseStuck(state: Leader): boolean {
  let hasReleased = false;
  for (const [id, progress] of state.leader.progress) {
    if (!holdsBack(state, progress)) continue;
    // Restoring a large snapshot is slow and shows no progress. While streaming, any contact counts as activity.
    const activeAt = progress.isStreaming ? progress.contactAt : progress.advancedAt;
    if (state.now - activeAt <= STUCK_TIMEOUTS * state.options.electionTimeoutMs.max) continue;
    release(state, id, progress, 'stuck');
    hasReleased = true;
  }
  return hasReleased;
}

/**
 * Limits the size of the entries retained for a follower. The size is measured up to the `previous` snapshot, so a
 * follower is never released just because the leader takes one snapshot during its catch-up. The limit grows by two
 * bytes for each snapshot byte sent. As a result, a follower that receives data faster than the log grows stays within
 * the limit regardless of the state size. For a slower follower, the snapshots cost less than the log traffic they
 * replace.
 */
function releaseSlow(state: Leader, previous: LogIndex): void {
  for (const [id, progress] of state.leader.progress) {
    if (holdsBack(state, progress) && progress.keepsAfter < state.log.tailBefore(previous, 2 * progress.snapshotBytes))
      release(state, id, progress, 'slow');
  }
}

function holdsBack(state: RaftState, progress: Progress): progress is Progress & { keepsAfter: LogIndex } {
  return progress.keepsAfter !== undefined && progress.keepsAfter < retainedAfter(state);
}

/** Stops retaining entries for a follower. Also ends its snapshot stream, which is useless without those entries. */
function release(state: RaftState, id: NodeId, progress: Progress, why: Laggard['why']): void {
  const pauseMs = state.options.electionTimeoutMs.max * 2 ** Math.min(progress.failedCatchUps++, MAX_PAUSE_DOUBLINGS);
  progress.keepsAfter = undefined;
  progress.isStreaming = false;
  progress.catchUpAgainAt = state.now + pauseMs;
  (state.rareEffects.laggards ??= []).push({ id, why, pauseMs });
}

/**
 * The first entry that a follower can get without a snapshot. Founders write entry 1 themselves, so a follower that lacks
 * it has started empty, without the data that the founders may have imported. With `avoidsReplay`, a follower
 * also gets no entries from before the leader's start, which may have been applied by older code. A leader that has lost
 * its snapshot sends them anyway, because it has nothing else to send (`extensions/availability/blocked-candidate.ts`).
 */
export function firstSendableIndex(
  { configuration, log, needsSnapshot, options, startIndex }: RaftState,
  progress: Pick<Progress, 'mayReplay'>,
): LogIndex {
  // A new cluster has nothing to take a snapshot of, and may need a late founder for its first commit.
  const isForming = log.commitIndex === 0 && configuration.learners.length + configuration.returning.length === 0;
  if (isForming) return log.firstIndex;
  if (options.avoidsReplay === true && !progress.mayReplay)
    return Math.max(log.firstIndex, 2, needsSnapshot ? 0 : startIndex + 1);
  return options.mayHaveImportedState === true ? Math.max(log.firstIndex, 2) : log.firstIndex;
}

/** Asks the host to send a snapshot to a reachable follower, unless one is already being sent. */
export function requestSnapshot(state: Leader, peer: NodeId, progress: Progress): void {
  const isReachable = progress.hasAnswered && state.now - progress.contactAt < state.options.electionTimeoutMs.max;
  if (state.needsSnapshot || progress.isStreaming || !isReachable || state.now < progress.snapshotAgainAt) return;
  // Skip the backoff if commits have stalled, because the quorum may depend on this follower.
  const isCommitting = state.log.commitIndex >= state.leader.catchUp.index;
  if (state.now < progress.catchUpAgainAt && isCommitting) return;
  progress.isStreaming = true;
  progress.streamId = 0;
  progress.snapshotBytes = 0;
  if (progress.state === 'snapshot') progress.keepsAfter = state.snapshot?.index ?? state.log.firstIndex - 1;
  (state.rareEffects.snapshotsToSend ??= []).push({ peer, term: state.currentTerm });
}

/** Called when a follower that needed a snapshot acknowledges more entries, whether or not it used the snapshot. */
export function caughtUp(state: RaftState, progress: Progress): void {
  const { log } = state;
  const { matchIndex } = progress;
  if (progress.keepsAfter !== undefined) progress.keepsAfter = Math.max(progress.keepsAfter, matchIndex);
  if (
    progress.state === 'snapshot' &&
    matchIndex >= Math.max(firstSendableIndex(state, progress) - 1, progress.skippedIndex)
  ) {
    progress.isStreaming = false;
    progress.probe(matchIndex + 1);
  }
  if (progress.state === 'snapshot' || matchIndex < log.commitIndex) return;
  progress.keepsAfter = undefined;
  progress.failedCatchUps = 0;
  compact(state);
}
