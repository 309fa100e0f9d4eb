import type { Random } from '@raft/core';

/** A connection that stays open this long counts as a success and resets the backoff. */
export const stableMs = 1000;

/** Pauses between attempts: doubled each time up to a limit, with jitter so that nodes do not retry in step. */
export class Backoff {
  readonly #minMs: number;
  readonly #maxMs: number;
  readonly #random: Random;
  #failures = 0;

  constructor(minMs: number, maxMs: number, random: Random) {
    this.#minMs = minMs;
    this.#maxMs = maxMs;
    this.#random = random;
  }

  /** Returns the milliseconds until the next attempt: a random part of the nominal pause, from half of it up. */
  next(): number {
    const nominal = Math.min(this.#maxMs, this.#minMs * 2 ** Math.min(this.#failures, 30));
    this.#failures += 1;
    return nominal * (0.5 + this.#random() / 2);
  }

  reset(): void {
    this.#failures = 0;
  }
}
