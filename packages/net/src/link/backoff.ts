import type { Random } from '@raft/core';
import { backoffDelayMs, withJitter } from '@raft/core/internal';

/** A connection that stays open this long counts as a success and resets the backoff. */
export const stableMs = 1000;

/** Capped exponential backoff, with jitter so that nodes do not retry in lockstep. */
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

  /** Returns the delay before the next attempt in milliseconds: a random 50-100% of the nominal delay. */
  next(): number {
    return withJitter(backoffDelayMs(this.#minMs, this.#maxMs, this.#failures++), this.#random);
  }

  reset(): void {
    this.#failures = 0;
  }
}
