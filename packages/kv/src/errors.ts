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
