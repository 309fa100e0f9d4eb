import { nextIteration } from '@raft/service/internal';

/** Starts at most `perIteration` tasks per event-loop iteration. The rest wait in FIFO order. */
export class TaskThrottle {
  readonly #perIteration: number;
  #started = 0;
  #iteration: Promise<void> | undefined;

  constructor(perIteration: number) {
    this.#perIteration = perIteration;
  }

  /** Resolves when the task may start. */
  async next(): Promise<void> {
    while (this.#started >= this.#perIteration) await this.#iteration;
    this.#started++;
    this.#iteration ??= nextIteration().then(() => {
      this.#iteration = undefined;
      this.#started = 0;
    });
  }
}
