import { onAbort } from '@raft/core/internal';

/**
 * Limits how many subscriptions a client starts at a time. All of them start again after an election, and a burst of
 * thousands would block the server for long enough to cause the next election.
 */
export class StartQueue {
  readonly #waiting = new Set<() => void>();
  readonly #maxStarting: number;
  #running = 0;

  constructor(maxStarting: number) {
    this.#maxStarting = maxStarting;
  }

  /** Rejects without calling `start` if the signal aborts during the wait. */
  async run<Result>(signal: AbortSignal, start: () => Promise<Result>): Promise<Result> {
    if (this.#running < this.#maxStarting) this.#running++;
    else await this.#wait(signal);
    try {
      return await start();
    } finally {
      const [next] = this.#waiting;
      if (next === undefined) this.#running--;
      else next();
    }
  }

  #wait(signal: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      const end = (): void => {
        this.#waiting.delete(end);
        stopListening();
        if (signal.aborted) reject(signal.reason);
        else resolve();
      };
      const stopListening = onAbort(signal, end);
      this.#waiting.add(end);
    });
  }
}
