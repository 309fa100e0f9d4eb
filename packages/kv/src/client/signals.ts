import { AbortedError } from '@raft/core';
import { abortable, onAbort } from '@raft/core/internal';

export { LinkedController } from '@raft/service/internal';

export function abortedError(signal: AbortSignal): AbortedError {
  const reason: unknown = signal.reason;
  return reason instanceof AbortedError ? reason : new AbortedError('the call was aborted', { cause: reason });
}

export function whenAborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => (signal.aborted ? resolve() : void onAbort(signal, resolve)));
}

/** Settles like `promise`, but rejects with `RAFT_ABORTED` as soon as the signal aborts. */
export function unlessAborted<Value>(promise: Promise<Value>, signal: AbortSignal | undefined): Promise<Value> {
  return abortable(promise, signal, abortedError);
}
