import { type LogIndex, RaftError } from '@raft/core';

/** A watch cannot continue without a gap: the servers have dropped changes since its revision. */
export class HistoryGoneError extends RaftError {
  /** The first revision from which a watch can continue. List the keys before, since changes before it were missed. */
  readonly oldest: LogIndex;

  constructor(from: LogIndex, oldest: LogIndex) {
    super(
      'RAFT_HISTORY_GONE',
      `changes from revision ${from} on are no longer in the history: list the keys, and watch from revision ${oldest} or later`,
    );
    this.oldest = oldest;
  }
}

/**
 * A revision, list position or membership index belongs to another history: the cluster was restored from a backup, or
 * restarted with empty storage. The request was not applied.
 */
export class HistoryChangedError extends RaftError {
  /** Identifies the cluster's current history. */
  readonly historyId: number;

  constructor(historyId: number) {
    super(
      'RAFT_HISTORY_CHANGED',
      'the request refers to another history of the cluster, which was restored or restarted empty; earlier writes may be lost, so read the current state again',
    );
    this.historyId = historyId;
  }
}
