import type { Clock } from '../../clock.js';
import type { LogIndex } from '../../types.js';

/** Maximum confirmations kept while their indexes are unapplied. Only a stalled state machine reaches this limit. */
const MAX_UNAPPLIED = 100;

/** An instant on the monotonic clock and on the wall clock, in milliseconds. */
export interface Moment {
  readonly now: number;
  readonly wallNow: number;
}

/** A moment earlier than any other. */
export const never: Moment = { now: Number.NEGATIVE_INFINITY, wallNow: Number.NEGATIVE_INFINITY };

export function momentOf(clock: Clock): Moment {
  const now = clock.now();
  return { now, wallNow: clock.wallNow?.() ?? now };
}

export const before = ({ now, wallNow }: Moment, ms: number): Moment => ({ now: now - ms, wallNow: wallNow - ms });

/**
 * Compares both clocks, because the monotonic clock may pause while the machine is suspended and the wall clock may be
 * set back.
 */
export const isAfter = (one: Moment, other: Moment): boolean => one.now > other.now && one.wallNow > other.wallNow;

interface Confirmation {
  /** When the read index was requested. Every write acknowledged before then is at or below `index`. */
  readonly requestedAt: Moment;
  readonly index: LogIndex;
}

/** Bounds how stale this node's state may be, from the read indexes that leaders have confirmed. */
export class Freshness {
  /** The applied state holds every write acknowledged before this moment. */
  #appliedSince = never;
  /** Confirmations whose index is not applied yet, oldest first. */
  #unapplied: Confirmation[] = [];

  confirmed(confirmation: Confirmation): void {
    const last = this.#unapplied.at(-1)?.requestedAt ?? this.#appliedSince;
    if (confirmation.requestedAt.now <= last.now) return;
    if (this.#unapplied.length === MAX_UNAPPLIED) this.#unapplied.pop();
    this.#unapplied.push(confirmation);
  }

  applied(appliedIndex: LogIndex): void {
    if (this.#unapplied.length === 0) return;
    for (const { requestedAt, index } of this.#unapplied) {
      if (index <= appliedIndex) this.#appliedSince = requestedAt;
    }
    this.#unapplied = this.#unapplied.filter(({ requestedAt }) => requestedAt.now > this.#appliedSince.now);
  }

  /**
   * Returns an index that covers every write acknowledged up to `since`, or undefined if none is known. A request made
   * exactly at `since` does not count, because a write may have been acknowledged just after it.
   */
  indexSince(since: Moment): LogIndex | undefined {
    if (isAfter(this.#appliedSince, since)) return 0;
    return this.#unapplied.find(({ requestedAt }) => isAfter(requestedAt, since))?.index;
  }
}
