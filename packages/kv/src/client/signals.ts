import { AbortedError, onAbort } from '@raft/core';

/** A controller that also aborts when any of its sources does, with the same reason. Call `unlink` after use. */
export class LinkedController {
  readonly #controller = new AbortController();
  readonly #unlinks: (() => void)[] = [];

  constructor(...sources: (AbortSignal | undefined)[]) {
    for (const source of sources) {
      if (source?.aborted === true) this.abort(source.reason);
      else if (source !== undefined) this.#unlinks.push(onAbort(source, () => this.abort(source.reason)));
    }
  }

  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  abort(reason: unknown): void {
    this.#controller.abort(reason);
  }

  unlink(): void {
    for (const unlink of this.#unlinks.splice(0)) unlink();
  }
}

export function abortedError(signal: AbortSignal): AbortedError {
  const reason: unknown = signal.reason;
  return reason instanceof AbortedError ? reason : new AbortedError('the call was aborted', { cause: reason });
}

export function whenAborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => (signal.aborted ? resolve() : void onAbort(signal, resolve)));
}

/** Settles like `promise`, but rejects with `RAFT_ABORTED` as soon as the signal aborts. */
export function unlessAborted<Value>(promise: Promise<Value>, signal: AbortSignal | undefined): Promise<Value> {
  if (signal === undefined) return promise;
  return new Promise((resolve, reject) => {
    if (signal.aborted) reject(abortedError(signal));
    const stopListening = onAbort(signal, () => reject(abortedError(signal)));
    void promise.then(resolve, reject).then(stopListening);
  });
}
