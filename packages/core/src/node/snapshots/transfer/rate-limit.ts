/** Limits the snapshot bytes sent per second across all followers. */
export class RateLimit {
  readonly #bytesPerSecond: number;
  #freeAt: number = Number.NEGATIVE_INFINITY;

  /** Infinity means no limit. */
  constructor(bytesPerSecond: number) {
    this.#bytesPerSecond = bytesPerSecond;
  }

  /** Time at which the next chunk may be sent, in milliseconds. */
  get freeAt(): number {
    return this.#freeAt;
  }

  spend(bytes: number, now: number): void {
    this.#freeAt = Math.max(this.#freeAt, now) + (bytes * 1000) / this.#bytesPerSecond;
  }
}
