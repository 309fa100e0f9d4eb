import { AbortedError, type Clock, type Timer } from '@raft/core';
import { onAbort } from '@raft/core/internal';

/** Knows whether the client is closed, and ends every wait when it closes. */
export class ClientLifetime {
  readonly clock: Clock;
  readonly #wakers = new Set<() => void>();
  #isClosed = false;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Returns the error for a call that must not continue because of `signal` or because the client is closed. */
  interruption(signal: AbortSignal | undefined): AbortedError | undefined {
    if (this.#isClosed) return new AbortedError('the client was closed');
    return signal?.aborted === true ? new AbortedError('the call was aborted', { cause: signal.reason }) : undefined;
  }

  /** Calls `task` at the time `at`, or earlier on an {@link interruption}. There must not be one already. */
  wakeAt(at: number, signal: AbortSignal | undefined, task: () => void): Timer {
    const cancel = (): void => {
      timer.cancel();
      this.#wakers.delete(wake);
      stopListening?.();
    };
    const wake = (): void => {
      cancel();
      task();
    };
    const timer = this.clock.setTimer(at, wake);
    this.#wakers.add(wake);
    const stopListening = signal === undefined ? undefined : onAbort(signal, wake);
    return { cancel };
  }

  /** Resolves after `pauseMs`, on an {@link interruption}, or when `unless` resolves. Rejects if `unless` rejects. */
  pause(pauseMs: number, signal?: AbortSignal, unless?: Promise<unknown>): Promise<void> {
    return new Promise((resolve, reject) => {
      const isOver = this.#isClosed || signal?.aborted === true;
      const timer = isOver ? undefined : this.wakeAt(this.clock.now() + pauseMs, signal, resolve);
      if (isOver) resolve();
      unless?.then(() => resolve(), reject).finally(() => timer?.cancel());
    });
  }

  close(): void {
    this.#isClosed = true;
    for (const wake of this.#wakers) wake();
  }
}
