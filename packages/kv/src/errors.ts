import { type LogIndex, RaftError } from '@raft/core';

/** A watch cannot continue without a gap, because the servers have discarded changes that it has not seen. */
export class HistoryGoneError extends RaftError {
  /** The oldest revision that a watch can resume from. List the keys first, because earlier changes were missed. */
  readonly oldest: LogIndex;

  constructor(from: LogIndex, oldest: LogIndex) {
    super(
      'RAFT_HISTORY_GONE',
      `changes since revision ${from} are no longer available; list the keys, then watch from revision ${oldest} or later`,
    );
    this.oldest = oldest;
  }
}
