import type { Clock, Timer } from '../../../clock.js';

/** Fewer entries replay faster than a process starts. */
const MIN_ENTRIES = 10_000;
/** A restart replays an entry in the time that it takes to write this many bytes of a snapshot, or to load twice that. */
const BYTES_PER_ENTRY = 1024;
const MIN_INTERVAL_MS = 10_000;
/** Early snapshots write at most this many bytes per millisecond on average, which takes about 1% of a core. */
const BYTES_PER_MS = 1000;
const MAX_PAUSE_MS = 20;
/** Until a snapshot has been timed, a larger state is assumed to exceed `MAX_PAUSE_MS`. */
const MAX_UNTIMED_BYTES = 1024 * 1024;
/** A larger snapshot could exceed the time limit of a stop (`final-snapshot.ts`). */
const MAX_FINAL_BYTES = 256 * 1024 * 1024;

export interface EarlyOptions {
  readonly allowsEarly: boolean;
  /** See `MachineTraits`. */
  readonly isIncremental: boolean;
}

interface EarlyHost {
  readonly clock: Clock;
  staggerFraction(from: 'common'): number;
  isSending(): boolean;
  /** {@link EarlyPolicy.check} should be called again, although no entry was applied. */
  due(): void;
}

/**
 * Decides when to take a snapshot before a threshold is reached: if it would at least halve the time of a restart, and
 * is cheap. Such a snapshot does not compact the log, which lagging followers may still need.
 */
export class EarlyPolicy {
  readonly #host: EarlyHost;
  readonly #options: EarlyOptions;
  /** Entries applied since the latest snapshot. */
  entries = 0;
  /** The size of the latest snapshot. Before the first, the size of the log stands in for it. */
  #snapshotBytes: number | undefined;
  #logBytes = 0;
  /** The longest wait for the state machine during the latest snapshot, if this process took it. */
  #pauseMs: number | undefined;
  /** When the latest snapshot was stored or restored, or an attempt failed. */
  #since: number;
  #timer: Timer | undefined;

  constructor(host: EarlyHost, options: EarlyOptions) {
    this.#host = host;
    this.#options = options;
    this.#since = host.clock.now();
  }

  applied(entries: number, bytes: number): void {
    this.entries += entries;
    this.#logBytes += bytes;
  }

  stored(bytes: number, pauseMs: number | undefined): void {
    this.#snapshotBytes = bytes;
    this.#pauseMs = pauseMs;
    this.#since = this.#host.clock.now();
    this.cancel();
  }

  /** Waits for as many entries again, because nothing depends on an early snapshot. */
  failed(): void {
    this.entries = 0;
    this.#since = this.#host.clock.now();
  }

  get isDueAtStop(): boolean {
    return this.#isWorthwhile(1) && this.#bytes <= MAX_FINAL_BYTES;
  }

  /** Returns whether a snapshot is due. If it is only too soon, calls `due` later, since the writes may have ended. */
  check(): boolean {
    if (this.#timer !== undefined || !this.#isWorthwhile(1)) return false;
    const { clock, due, isSending, staggerFraction } = this.#host;
    // Members that started together spread out their first snapshots.
    const factor = this.#pauseMs === undefined ? 2 - staggerFraction('common') : 1;
    if (!this.#isWorthwhile(factor)) return false;
    let at = this.#since + factor * Math.max(MIN_INTERVAL_MS, this.#bytes / BYTES_PER_MS);
    // An interrupted transfer can resume only while its snapshot is the latest.
    if (isSending()) at = Math.max(at, clock.now() + MIN_INTERVAL_MS);
    if (at <= clock.now()) return true;
    this.#timer = clock.setTimer(at, () => {
      this.#timer = undefined;
      due();
    });
    return false;
  }

  cancel(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  get #bytes(): number {
    return this.#snapshotBytes ?? this.#logBytes;
  }

  #isWorthwhile(factor: number): boolean {
    const { allowsEarly, isIncremental } = this.#options;
    if (!allowsEarly || this.entries < factor * Math.max(MIN_ENTRIES, this.#bytes / BYTES_PER_ENTRY)) return false;
    if (isIncremental) return true;
    return this.#pauseMs === undefined ? this.#bytes <= MAX_UNTIMED_BYTES : this.#pauseMs <= MAX_PAUSE_MS;
  }
}
