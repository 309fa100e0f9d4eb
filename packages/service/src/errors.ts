import { InvalidArgumentError, RaftError } from '@raft/core';

/**
 * A log index in the request, such as a revision or membership index, belongs to another history: the cluster was
 * restored from a backup, healed, or restarted with empty storage. The request was not applied.
 */
export class HistoryChangedError extends RaftError {
  /** Identifies the cluster's current history. */
  readonly historyId: number;

  constructor(historyId: number) {
    super(
      'RAFT_HISTORY_CHANGED',
      "the request does not match the cluster's history; after a restore, a lost majority or a restart with empty storage, earlier writes may be lost, so read the current state again",
    );
    this.historyId = historyId;
  }
}

/**
 * Carries the value that a query threw to the client, which reports only that value, as a node does. Clients recognize it by this code.
 */
export class QueryThrewError extends InvalidArgumentError {
  constructor(message: string, thrown: unknown) {
    super(message);
    this.cause = thrown;
  }
}

/** Returns what the caller of a read gets. */
export const readFailureOf = (error: unknown): unknown => (error instanceof QueryThrewError ? error.cause : error);

/** The error for a command that was applied, but whose result cannot be encoded or decoded. */
export function resultLost(cause: RaftError): RaftError {
  const message = `the command was applied, but its result is lost: ${cause.message}`;
  return new RaftError('RAFT_RESULT_FORGOTTEN', message, { cause, maybeDone: true });
}
