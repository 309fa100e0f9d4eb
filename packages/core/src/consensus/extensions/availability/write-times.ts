import type { RaftOptions } from '../../options.js';

/** Each sample is the fastest of this many recent writes, because one slow write often just means a busy host. */
const COMPARED_WRITES = 3;
/** The minimum election timeout, and the width of the timeout range, are at least this many write latencies. */
const WRITES_PER_TIMEOUT = 3;
/** With a slow disk, the maximum election timeout grows to at most this multiple of the configured value. */
const LONGEST_TIMEOUT = 10;

/** Tracks how long this node's disk takes to make a write durable. Measures one write at a time. */
export class DiskWriteTimes {
  readonly #options: Pick<RaftOptions, 'electionTimeoutMs'>;
  #sequence: number | undefined;
  #startedAt = 0;
  /** Durations of the last writes, in milliseconds. */
  readonly #latest: number[] = [];
  /** The exponential moving average in milliseconds. Undefined until the first write completes. */
  averageMs: number | undefined;

  /** The options may change while the node runs. */
  constructor(options: Pick<RaftOptions, 'electionTimeoutMs'>) {
    this.#options = options;
  }

  /**
   * The effective election timeout range. It grows when the disk is slow, because an election requires a write on the
   * candidate followed by one on the voters. It never falls below the configured range, which leases rely on.
   */
  get electionTimeoutsMs(): RaftOptions['electionTimeoutMs'] {
    const { electionTimeoutMs } = this.#options;
    const { min, max } = electionTimeoutMs;
    const neededMs = Math.min(WRITES_PER_TIMEOUT * (this.averageMs ?? 0), (LONGEST_TIMEOUT / 2) * max);
    return neededMs <= min ? electionTimeoutMs : { min: neededMs, max: Math.max(max, 2 * neededMs) };
  }

  started(sequence: number, now: number): void {
    if (this.#sequence !== undefined) return;
    this.#sequence = sequence;
    this.#startedAt = now;
  }

  completed(sequence: number, completedAt: number): void {
    if (this.#sequence === undefined || sequence < this.#sequence) return;
    this.#latest.push(completedAt - this.#startedAt);
    if (this.#latest.length > COMPARED_WRITES) this.#latest.shift();
    // Cap the sample, so that a stalled write does not dominate the average for long.
    const ms = Math.min(...this.#latest, LONGEST_TIMEOUT * this.#options.electionTimeoutMs.max);
    this.averageMs = ((this.averageMs ?? 0) + ms) / 2;
    this.#sequence = undefined;
  }

  rejected(): void {
    this.#sequence = undefined;
  }
}
