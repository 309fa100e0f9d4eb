import type { AttachContext, Timer } from '@raft/core';
import type { Expirations } from '../state-machine/expirations.js';
import { encodeTick } from './commands.js';
import type { Deadlines } from './deadlines.js';

const FIRST_INTERVAL_MS = 250;
const MAX_INTERVAL_MS = 60_000;

/**
 * Records elapsed time in the log during one term as leader, while anything can expire. Without ticks, every restart
 * would give each lease its full TTL again.
 *
 * The interval doubles, so a leader that crashes early has still recorded about half of its time, while a stable one
 * writes only one entry per minute.
 */
export class Ticker {
  readonly #expirations: Expirations;
  readonly #deadlines: Deadlines;
  readonly #context: AttachContext;
  readonly #signal: AbortSignal;
  #intervalMs = FIRST_INTERVAL_MS;
  /** Set from when a tick is scheduled until its proposal has settled. */
  #timer: Timer | undefined;

  /** Runs until `signal` aborts. */
  constructor(expirations: Expirations, deadlines: Deadlines, context: AttachContext, signal: AbortSignal) {
    this.#expirations = expirations;
    this.#deadlines = deadlines;
    this.#context = context;
    this.#signal = signal;
    signal.addEventListener('abort', () => this.#timer?.cancel());
    this.wake();
  }

  /** Schedules a tick if none is pending and anything can expire. */
  wake(): void {
    if (this.#timer !== undefined || this.#expirations.size === 0 || this.#signal.aborted) return;
    const { clock } = this.#context;
    this.#timer = clock.setTimer(clock.now() + this.#intervalMs, () => void this.#tick());
  }

  async #tick(): Promise<void> {
    const { clock, logger, node } = this.#context;
    if (this.#expirations.size > 0) {
      const elapsedMs = Math.floor(clock.now() - this.#deadlines.tickedAt);
      try {
        await node.propose(encodeTick(this.#expirations.tickIndex, elapsedMs), { signal: this.#signal });
        this.#intervalMs = Math.min(2 * this.#intervalMs, MAX_INTERVAL_MS);
      } catch (error) {
        logger('debug', 'failed to record elapsed time for leases and TTLs; the next tick will include it', { error });
      }
    }
    this.#timer = undefined;
    this.wake();
  }
}
