import { type Clock, onAbort } from '@raft/core';

/** Manages the retry delays of all calls. */
export class Pauses {
  readonly #clock: Clock;
  readonly #wakers = new Set<() => void>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Resolves after `pauseMs`, or earlier if `signal` aborts, `endAll` is called, or `unless` resolves. Rejects if
   * `unless` rejects. `signal` must not already be aborted.
   */
  wait(pauseMs: number, signal: AbortSignal | undefined, unless?: Promise<unknown>): Promise<void> {
    return new Promise((resolve, reject) => {
      const end = (settle: () => void): void => {
        timer.cancel();
        this.#wakers.delete(wake);
        stopListening?.();
        settle();
      };
      const wake = (): void => end(resolve);
      const timer = this.#clock.setTimer(this.#clock.now() + pauseMs, wake);
      this.#wakers.add(wake);
      const stopListening = signal === undefined ? undefined : onAbort(signal, wake);
      unless?.then(wake, (error: unknown) => end(() => reject(error)));
    });
  }

  endAll(): void {
    for (const wake of this.#wakers) wake();
  }
}
