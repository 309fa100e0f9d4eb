import type { Raft } from '../../consensus/raft.js';

type Leadership = Pick<Raft, 'leaderId' | 'term'>;

/** Delays requests to a leader that has just rejected one. A new leader can be contacted immediately. */
export class LeaderBackoff {
  readonly #delayMs: number;
  #rejectedBy: Leadership | undefined;
  #retryAt = Number.POSITIVE_INFINITY;

  constructor(delayMs: number) {
    this.#delayMs = delayMs;
  }

  /** Time of the next attempt, in milliseconds; Infinity when not backing off. */
  get retryAt(): number {
    return this.#retryAt;
  }

  rejected({ leaderId, term }: Leadership, now: number): void {
    this.#rejectedBy = { leaderId, term };
    this.#retryAt = now + this.#delayMs;
  }

  /** Whether there is a leader that may be sent a request now. */
  maySend({ leaderId, term }: Leadership, now: number): boolean {
    if (this.#rejectedBy !== undefined) {
      const isOther = this.#rejectedBy.term !== term || this.#rejectedBy.leaderId !== leaderId;
      if (!isOther && now < this.#retryAt) return false;
      this.#rejectedBy = undefined;
      this.#retryAt = Number.POSITIVE_INFINITY;
    }
    return leaderId !== undefined;
  }
}
