import type { HistogramCounts } from '@raft/core/internal';

/** Upper bounds in seconds, from a lock that is free to a job that runs for an hour. */
const bounds = [0.005, 0.025, 0.1, 0.25, 1, 2.5, 10, 30, 60, 300, 900, 3600, Infinity];

/** A histogram of durations, cheap enough to keep whether or not anything reads it. */
export class Durations {
  readonly #counts = bounds.map(() => 0);
  #sum = 0;

  add(ms: number): void {
    const seconds = ms / 1000;
    this.#counts[bounds.findIndex((bound) => seconds <= bound)]!++;
    this.#sum += seconds;
  }

  read(): HistogramCounts {
    let count = 0;
    return { buckets: bounds.map((bound, at) => [bound, (count += this.#counts[at]!)]), sum: this.#sum };
  }
}
