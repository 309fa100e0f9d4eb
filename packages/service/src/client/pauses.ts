import { type Clock, onAbort } from '@raft/core';

/** The pauses of all calls between their attempts. */
export class Pauses {
  readonly #clock: Clock;
  readonly #wakers = new Set<() => void>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Resolves after `pauseMs`, and earlier when `signal` aborts, all pauses end, or `unless` resolves; rejects when `unless` does. `signal` must
   * not be aborted yet.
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
