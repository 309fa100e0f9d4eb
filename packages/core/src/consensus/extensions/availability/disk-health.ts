import type { RaftState } from '../../state.js';

// A node whose disk is stalled or full must not lead: it would block the cluster while its heartbeats prevent an
// election. `transfer.ts` transfers leadership away from such a node.

export function isDiskHealthy({ disk, electionTimeoutsMs, now }: RaftState): boolean {
  return disk.retryAt === undefined && now - disk.pendingSince < electionTimeoutsMs.max;
}

/** Whether writes are so slow that a voter with a faster disk should lead. */
export function isDiskSlow({ disk, options }: RaftState): boolean {
  return 2 * (disk.writeTimes.averageMs ?? 0) >= options.electionTimeoutMs.max;
}

export function writeStarted({ disk, log, now, role, writeSequence }: RaftState): void {
  disk.awaitedSequence = writeSequence;
  disk.writeTimes.started(writeSequence, now);
  disk.lag.started(writeSequence, log.lastIndex, now, role === 'leader');
  if (disk.pendingSince === Number.POSITIVE_INFINITY) disk.pendingSince = now;
}

/** Records that a write completed at `completedAt`, which may be long before the current step. */
export function writeCompleted(state: RaftState, sequence: number, completedAt: number): void {
  const { disk, now, options } = state;
  disk.writeTimes.completed(sequence, completedAt);
  disk.lag.completed(sequence, completedAt);
  const wasLate = now - disk.pendingSince >= options.electionTimeoutMs.min;
  disk.pendingSince = sequence >= disk.awaitedSequence ? Number.POSITIVE_INFINITY : now;
  // This node could not vote while its disk was stalled. Reset the election timer to give candidates time to retry.
  if (wasLate && state.isFollower()) state.drawElectionTimeout();
  if (disk.retrySequence !== undefined && sequence >= disk.retrySequence) clearDiskFull(state);
}

/**
 * Handles a write that failed because the disk is full. The contents of all writes from `sequence` onward will be
 * written again. Returns false if this failure has already been handled, or nothing waits for those writes.
 */
export function diskIsFull(state: RaftState, sequence: number): boolean {
  const { disk } = state;
  if (sequence <= disk.rejectedSequence) return false;
  disk.rejectedSequence = state.writeSequence;
  state.log.rejected(sequence);
  // Only the commit index was lost. The next entry finds out whether the disk is still full.
  if (disk.awaitedSequence < Math.min(sequence, state.writeSequence)) return false;
  disk.writeTimes.rejected();
  disk.lag.rejected();
  if (state.hardStateSequence >= sequence) state.hardStateDirty = true;
  state.writtenCommit = Math.min(state.writtenCommit, state.log.durableIndex);
  disk.pendingSince = Number.POSITIVE_INFINITY;
  if (disk.retryAt === undefined) {
    disk.fullSince = state.now;
    state.rareEffects.diskFull = true;
  }
  disk.retryAt = state.now + state.options.diskRetryMs;
  disk.retrySequence = undefined;
  return true;
}

export function clearDiskFull(state: RaftState): void {
  state.disk.retryAt = undefined;
  state.disk.retrySequence = undefined;
  state.rareEffects.diskFull = false;
  if (state.isFollower()) state.drawElectionTimeout();
}

/**
 * Whether the disk is full and no other voter is about to take over. The leader then rejects proposals instead of
 * queuing them.
 */
export function isFullForLong({ disk, now, options, transfer }: RaftState): boolean {
  if (disk.retryAt === undefined) return false;
  return transfer === undefined || now >= disk.fullSince + options.electionTimeoutMs.max;
}

/** While the disk is full, only terms and votes are written. Entries are retried periodically to detect free space. */
export function mayWriteEntries({ disk, now }: RaftState): boolean {
  if (disk.retryAt === undefined) return true;
  return disk.retrySequence === undefined && now >= disk.retryAt;
}

/**
 * Whether the term and vote must wait for the first entry, which a full disk has rejected. After a restart, a term without
 * a log looks like lost data, so the node would wait for a leader instead of bootstrapping. A term that came from another
 * node can be stored, because that node has a log.
 */
export function needsFirstEntry({ currentTerm, disk, id, leaderId = id, log, votedFor }: RaftState): boolean {
  if (disk.retryAt === undefined || log.durableIndex > 0 || log.firstIndex > 1 || log.lastIndex === 0) return false;
  return leaderId === id && (currentTerm === 1 || votedFor === id);
}

/** When to retry writing to a full disk, or Infinity if no retry is needed. */
export function diskRetryAt({ disk }: RaftState): number {
  return disk.retrySequence === undefined ? (disk.retryAt ?? Number.POSITIVE_INFINITY) : Number.POSITIVE_INFINITY;
}
