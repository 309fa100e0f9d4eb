/** The number of small, fast results that let a client run another 128 batched commands. */
const resultsToWiden = 512;

/** A session has at most 1,024 commands in flight. */
const maxWidth = 8;

/** If a batch takes this many milliseconds, commands are queuing, and a wider window would delay other clients. */
const slowMs = 500;

/** The next commands of a client that has not been busy for this many milliseconds may be of another kind. */
const idleMs = 1000;

/**
 * How many batched commands share one slot of a result window. A busy client needs more than 128 commands in flight, or
 * replication rounds stay small. As in TCP's slow start, the window grows with results and resets after a pause.
 */
export class WindowWidth {
  #goodResults = 0;
  #busyAt = Number.NEGATIVE_INFINITY;

  at(now: number): number {
    if (now - this.#busyAt >= idleMs) this.#goodResults = 0;
    return Math.min(maxWidth, 1 + Math.floor(this.#goodResults / resultsToWiden));
  }

  /** Records a batch that has ended. `isBusy` says whether its client had more than 128 commands in flight. */
  record(now: number, batch: { commands: number; tookMs: number; hasLargeResult: boolean; isBusy: boolean }): void {
    if (batch.hasLargeResult || batch.tookMs >= slowMs) {
      this.#goodResults = 0;
    } else if (batch.isBusy) {
      this.#goodResults += batch.commands;
      this.#busyAt = now;
    }
  }
}
