import { RaftError } from '@raft/core';

/** The state of a promise, which can be inspected synchronously. */
export interface Outcome<T> {
  settled: boolean;
  value: T | undefined;
  error: unknown;
  /** The error code, or `done` if the promise resolved, or `pending` if it has not settled. */
  readonly code: string;
  readonly message: string;
}

export function watch<T>(promise: Promise<T>): Outcome<T> {
  const outcome: Outcome<T> = {
    settled: false,
    value: undefined,
    error: undefined,
    get code() {
      if (!outcome.settled) return 'pending';
      if (outcome.error === undefined) return 'done';
      return outcome.error instanceof RaftError ? outcome.error.code : 'another error';
    },
    get message() {
      return outcome.error instanceof Error ? outcome.error.message : '';
    },
  };
  promise.then(
    (value) => Object.assign(outcome, { settled: true, value }),
    (error: unknown) => Object.assign(outcome, { settled: true, error }),
  );
  return outcome;
}
