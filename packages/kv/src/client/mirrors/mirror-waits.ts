import { type Clock, type LogIndex, TimeoutError } from '@raft/core';
import { onAbort } from '@raft/core/internal';
import { abortedError, LinkedController } from '../signals.js';

interface Waiter {
  readonly revision: LogIndex;
  readonly resolve: () => void;
}

/** The pending `waitFor` calls of a mirror. */
export class MirrorWaits {
  readonly #clock: Clock;
  readonly #closed: AbortSignal;
  readonly #waiters = new Set<Waiter>();

  constructor(clock: Clock, closed: AbortSignal) {
    this.#clock = clock;
    this.#closed = closed;
  }

  /** Resolves when {@link reached} is called with `revision` or a later one. `probe` runs until the wait ends. */
  async wait(
    revision: LogIndex,
    timeoutMs: number,
    signal: AbortSignal | undefined,
    probe: (ended: AbortSignal) => Promise<void>,
  ): Promise<void> {
    const ended = new LinkedController(this.#closed, signal);
    const { promise: done, resolve, reject } = Promise.withResolvers<void>();
    const waiter = { revision, resolve };
    this.#waiters.add(waiter);
    const timer = this.#clock.setTimer(this.#clock.now() + timeoutMs, () =>
      reject(new TimeoutError(`the mirror did not reach revision ${revision} within ${timeoutMs} ms`)),
    );
    const stopListening = onAbort(ended.signal, () => reject(abortedError(ended.signal)));
    probe(ended.signal).catch(reject);
    try {
      await done;
    } finally {
      this.#waiters.delete(waiter);
      timer.cancel();
      stopListening();
      ended.unlink();
      ended.abort(null);
    }
  }

  reached(revision: LogIndex): void {
    for (const waiter of this.#waiters) if (waiter.revision <= revision) waiter.resolve();
  }
}
