const CAPACITY = 1024;

export interface RoundLease {
  readonly startedAt: number;
  readonly startedWallAt: number;
  readonly durationMs: number;
}

/** A ring buffer of the start times of the leader's recent heartbeat rounds (thesis, section 6.4.1). */
export class HeartbeatTimes {
  readonly #startedAt: number[] = [];
  readonly #startedWallAt: number[] = [];
  #latest = 0;

  started(round: number, now: number, wallNow: number): void {
    this.#startedAt[round % CAPACITY] = now;
    this.#startedWallAt[round % CAPACITY] = wallNow;
    this.#latest = round;
  }

  /** A lease that counts from the start of `round`. Undefined if the round is too old or has not started. */
  leaseFrom(round: number, durationMs: number): RoundLease | undefined {
    if (round < 1 || round > this.#latest || round <= this.#latest - CAPACITY) return undefined;
    const position = round % CAPACITY;
    return { startedAt: this.#startedAt[position]!, startedWallAt: this.#startedWallAt[position]!, durationMs };
  }
}
