const CAPACITY = 1024;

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

  /**
   * Milliseconds since the round started, or Infinity if it is too old or has not started. Uses the larger of the
   * monotonic and wall-clock durations, because the monotonic clock stops while the machine is suspended.
   */
  age(round: number, now: number, wallNow: number): number {
    if (round < 1 || round > this.#latest || round <= this.#latest - CAPACITY) return Number.POSITIVE_INFINITY;
    const position = round % CAPACITY;
    return Math.max(now - (this.#startedAt[position] as number), wallNow - (this.#startedWallAt[position] as number));
  }
}
