import type { RaftState } from '../state.js';

// A node whose disk does not answer, or has no room, must not lead: the others would wait for it, and its heartbeats
// hide the problem. `transfer.ts` moves the leadership away.

export function isDiskHealthy({ disk, electionTimeoutsMs, now }: RaftState): boolean {
  return disk.retryAt === undefined && now - disk.pendingSince < electionTimeoutsMs.max;
}

/** Writes take so long that a voter with a faster disk should lead. */
export function isDiskSlow({ disk, options }: RaftState): boolean {
  return 2 * (disk.writeTimes.averageMs ?? 0) >= options.electionTimeoutMs.max;
}

export function writeStarted({ disk, now, writeSequence }: RaftState): void {
  disk.writeTimes.started(writeSequence, now);
  if (disk.pendingSince === Number.POSITIVE_INFINITY) disk.pendingSince = now;
}

/** The disk has answered at `answeredAt`, which may be long before this turn. */
export function writeAnswered(state: RaftState, sequence: number, answeredAt: number): void {
  const { disk, now, options } = state;
  disk.writeTimes.answered(sequence, answeredAt);
  const wasLate = now - disk.pendingSince >= options.electionTimeoutMs.min;
  disk.pendingSince = sequence >= state.writeSequence ? Number.POSITIVE_INFINITY : now;
  // While the disk was silent this node could not vote, so the candidates get time to ask it again.
  if (wasLate && state.isFollower()) state.drawElectionTimeout();
  if (disk.retrySequence !== undefined && sequence >= disk.retrySequence) diskHasRoom(state);
}

/** The content of the writes from `sequence` on is written again. Returns false if their rejection is known already. */
export function diskIsFull(state: RaftState, sequence: number): boolean {
  const { disk } = state;
  if (sequence <= disk.rejectedSequence) return false;
  disk.rejectedSequence = state.writeSequence;
  state.log.rejected(sequence);
  disk.writeTimes.rejected();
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

export function diskHasRoom(state: RaftState): void {
  state.disk.retryAt = undefined;
  state.disk.retrySequence = undefined;
  state.rareEffects.diskFull = false;
  if (state.isFollower()) state.drawElectionTimeout();
}

/** No other voter has taken over from the leader, so it rejects proposals instead of keeping them waiting. */
export function isFullForLong({ disk, now, options, transfer }: RaftState): boolean {
  if (disk.retryAt === undefined) return false;
  return transfer === undefined || now >= disk.fullSince + options.electionTimeoutMs.max;
}

/** While the disk is full, only terms and votes are written, and now and then entries, to see if there is room. */
export function mayWriteEntries({ disk, now }: RaftState): boolean {
  if (disk.retryAt === undefined) return true;
  return disk.retrySequence === undefined && now >= disk.retryAt;
}

/** When a full disk is tried again; Infinity if nothing has to be. */
export function diskRetryAt({ disk }: RaftState): number {
  return disk.retrySequence === undefined ? (disk.retryAt ?? Number.POSITIVE_INFINITY) : Number.POSITIVE_INFINITY;
}
