import type { Clock, LogIndex } from '@raft/core';
import type { ExpirationListener, Expirations } from '../state-machine/expirations.js';
import type { Lifetime } from '../state-machine/lifetime-table.js';

/**
 * How long before a tick entered the log its time may have been taken. A renewal that overtakes the tick meanwhile looks
 * this much older than it is, so this must stay below the expirer's minimum grace period, which all releases have, and
 * below `restartGraceMs`.
 */
const MAX_BACKDATE_MS = 30;

/**
 * Computes when each lease and TTL may be expired, on this node's monotonic clock. Deadlines are not replicated. Every
 * replica keeps its own, so an election resets nothing.
 *
 * A deadline is never early, because it counts from when this node applied the renewal, which is after the holder sent
 * it. It can be much too late if the node applied the renewal long afterward, by replaying its log or restoring a
 * snapshot. `reconciled` corrects that with the replicated clock.
 */
export class Deadlines implements ExpirationListener {
  onRenewal: ((now: number, dueAt: number) => void) | undefined;
  /** `gainedMs` is the time that the tick recorded, minus the time that this node measured since the previous one. */
  onTick: ((gainedMs: number) => void) | undefined;
  onIgnoredTick: ((previousIndex: LogIndex) => void) | undefined;
  onRestored: (() => void) | undefined;
  /** Set while this node leads and waits for its tick: at the time `at`, the log had the entries up to `lastIndex`. */
  appended: { readonly lastIndex: LogIndex; readonly at: number } | undefined;
  /** Set until this node's report of its start is applied. That is the first tick after `lastIndex`, and was made at `at`. */
  started: { readonly lastIndex: LogIndex; readonly at: number } | undefined;
  readonly #expirations: Expirations;
  readonly #clock: Clock;
  #restoredAt: number;
  #tickedAt: number;

  constructor(expirations: Expirations, clock: Clock) {
    this.#expirations = expirations;
    this.#clock = clock;
    this.#restoredAt = this.#tickedAt = clock.now();
  }

  /** The whole milliseconds that the next tick may record. */
  get sinceTickMs(): number {
    return Math.floor(this.#clock.now() - this.#tickedAt);
  }

  /** Whether the latest tick is this node's report of its start. */
  get isOwnRestart(): boolean {
    return this.started !== undefined && this.#expirations.tickIndex > this.started.lastIndex;
  }

  renewing(ttlMs: number): number {
    const now = this.#clock.now();
    const dueAt = now + ttlMs;
    this.onRenewal?.(now, dueAt);
    return dueAt;
  }

  /**
   * A follower counts from now. A leader that did so would lose the commit latency with every tick, which adds up to
   * minutes per day, so it continues from where its tick ended.
   */
  ticked(elapsedMs: number): void {
    const { appended } = this;
    const endedAt = this.#tickedAt + elapsedMs;
    let at = this.#clock.now();
    if (this.isOwnRestart) at = this.started!.at;
    else if (appended !== undefined) {
      const appendedBy = appended.lastIndex >= this.#expirations.tickIndex ? appended.at : at;
      at = Math.min(at, Math.max(endedAt, appendedBy - MAX_BACKDATE_MS));
    }
    this.#tickedAt = at;
    this.onTick?.(endedAt - at);
  }

  ignoredTick(previousIndex: LogIndex): void {
    this.onIgnoredTick?.(previousIndex);
  }

  restored(): void {
    this.#restoredAt = this.#tickedAt = this.#clock.now();
    this.onRestored?.();
  }

  remainingMs(lifetime: Lifetime): number {
    return Math.max(0, this.reconciled(lifetime) - this.#clock.now());
  }

  elapsedMs(): number {
    return this.#expirations.clock + this.#clock.now() - this.#tickedAt;
  }

  /** Returns the deadline after subtracting the time that ticks prove to have passed since the renewal. */
  reconciled({ stamp, ttlMs, dueAt }: Lifetime): number {
    const local = dueAt === Infinity ? this.#restoredAt + ttlMs : dueAt;
    const replicated = stamp === undefined ? local : this.#tickedAt + (ttlMs - (this.#expirations.clock - stamp));
    return Math.min(local, replicated);
  }
}
