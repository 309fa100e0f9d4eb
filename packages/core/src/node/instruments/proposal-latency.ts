import type { Clock } from '../../clock.js';

/** Writes are timed for this long after the last call of `p99`. */
const ACTIVE_MS = 2000;
/** The percentile covers the samples of this period. */
const WINDOW_MS = 5000;
/** On a busy node, 200 samples per second are enough. */
const SAMPLE_INTERVAL_MS = 5;

/** Samples write latency while someone is asking for it. At other times, a write costs one comparison. */
export class ProposalLatency {
  readonly #clock: Pick<Clock, 'now'>;
  #activeUntil: number | undefined;
  #nextSampleAt = Number.NEGATIVE_INFINITY;
  #samples: { readonly at: number; readonly ms: number }[] = [];

  constructor(clock: Pick<Clock, 'now'>) {
    this.#clock = clock;
  }

  /** Takes the pending result of a write that has just been proposed. */
  proposed(result: Promise<unknown>): void {
    if (this.#activeUntil === undefined) return;
    const start = this.#clock.now();
    if (start > this.#activeUntil) {
      this.#activeUntil = undefined;
      this.#samples = [];
      return;
    }
    if (start < this.#nextSampleAt) return;
    this.#nextSampleAt = start + SAMPLE_INTERVAL_MS;
    const settled = (): void => {
      const at = this.#clock.now();
      this.#samples.push({ at, ms: at - start });
    };
    result.then(settled, settled);
  }

  /** Returns the 99th percentile of recent write latency in milliseconds, or 0 if there were no writes. */
  p99(): number {
    const now = this.#clock.now();
    this.#activeUntil = now + ACTIVE_MS;
    this.#samples = this.#samples.filter(({ at }) => at > now - WINDOW_MS);
    const sorted = this.#samples.map(({ ms }) => ms).toSorted((a, b) => a - b);
    return sorted[Math.ceil(sorted.length * 0.99) - 1] ?? 0;
  }
}
