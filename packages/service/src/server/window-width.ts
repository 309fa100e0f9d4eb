/** The number of small, fast results that let a client run another 128 batched commands of the same name. */
const resultsToWiden = 512;

/** A session has at most 1,024 commands in flight. */
const maxWidth = 8;

/** If a batch takes this many milliseconds, commands are queuing, and a wider window would delay other clients. */
const slowMs = 500;

/** The next commands of a client that has not been busy for this many milliseconds may be of another kind. */
const idleMs = 1000;

/** Further names count as one. In a handwritten state machine, the first element of a command may be data. */
const maxNames = 256;

/**
 * How many batched commands share one slot of a result window. A busy client needs more than 128 commands in flight, or
 * replication rounds stay small. As in TCP's slow start, the window grows with results and resets after a pause. Each command
 * name has its own width, because fast results of one command say nothing about another.
 */
export class WindowWidth {
  /** By the hash of a name (`namesInBatch`). */
  readonly #goodResults = new Map<number, number>();
  #busyAt = Number.NEGATIVE_INFINITY;

  slotsOf(names: readonly number[], now: number): number {
    if (now - this.#busyAt >= idleMs) this.#goodResults.clear();
    let slots = 0;
    for (const name of names) {
      const good = this.#goodResults.get(this.#keyOf(name)) ?? 0;
      slots += 1 / Math.min(maxWidth, 1 + Math.floor(good / resultsToWiden));
    }
    // The sum of fractions may be slightly too large.
    return Math.ceil(slots - 1e-9);
  }

  /** Records a batch that has ended. `isBusy` says whether its client had more than 128 commands in flight. */
  record(
    now: number,
    batch: { names: readonly number[]; tookMs: number; hasLargeResult: boolean; isBusy: boolean },
  ): void {
    if (batch.hasLargeResult || batch.tookMs >= slowMs) return this.#goodResults.clear();
    if (!batch.isBusy) return;
    for (const name of batch.names) {
      const key = this.#keyOf(name);
      this.#goodResults.set(key, (this.#goodResults.get(key) ?? 0) + 1);
    }
    this.#busyAt = now;
  }

  #keyOf(name: number): number {
    return this.#goodResults.size < maxNames || this.#goodResults.has(name) ? name : 0;
  }
}
