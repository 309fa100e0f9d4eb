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

/** The lease has expired or was revoked. The request changed nothing. */
export class LeaseNotFoundError extends RaftError {
  constructor(message: string) {
    super('RAFT_LEASE_NOT_FOUND', message);
  }
}

/** A lease or lock of this client has ended, or could not be renewed in time. Another client may hold the lock now. */
export class LeaseLostError extends RaftError {
  constructor(message: string, options?: { cause?: unknown }) {
    super('RAFT_LEASE_LOST', message, options);
  }
}
