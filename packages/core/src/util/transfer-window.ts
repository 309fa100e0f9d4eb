/**
 * The number of chunks that a bulk transfer may have in flight. It follows what the link delivers in its shortest round
 * trip plus `queueMs`. Waiting for a loss would not do: TCP hides losses, so the window would grow on a slow link too, and
 * heartbeats and other calls would wait behind it.
 */
export class TransferWindow {
  readonly #min: number;
  readonly #queueMs: number;
  #max: number;
  #size: number;
  #shortestMs = Number.POSITIVE_INFINITY;

  /** `max` takes precedence over `min`. */
  constructor(min: number, max: number, queueMs: number) {
    this.#size = this.#min = Math.min(min, max);
    this.#max = max;
    this.#queueMs = queueMs;
  }

  get size(): number {
    return Math.floor(this.#size);
  }

  /** Records the round trip of a chunk. `inFlight` is the number of chunks in flight just after it was sent. */
  delivered(inFlight: number, elapsedMs: number): void {
    // A round trip that is too short to measure gives no rate, and needs no larger window.
    if (elapsedMs <= 0) return;
    this.#shortestMs = Math.min(this.#shortestMs, elapsedMs);
    const allowedMs = this.#shortestMs + this.#queueMs;
    const capacity = (inFlight * allowedMs) / elapsedMs;
    // A chunk that arrived in time must not shrink the window, which may not have been full. The steps at most halve or
    // double the window per round trip, so that one pause or burst has little effect.
    if (elapsedMs > allowedMs) this.#size = Math.max(this.#min, this.#size - 0.5, Math.min(this.#size, capacity));
    else this.#size = Math.max(this.#size, Math.min(this.#size + 1, capacity, this.#max));
  }

  /** Returns to the minimum. A grown window may have overflowed a queue, so its limit is halved. */
  lost(): void {
    if (this.size > this.#min) this.#max = Math.max(this.#min, this.#max / 2);
    this.#size = this.#min;
  }
}
