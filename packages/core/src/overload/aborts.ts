/** Users often cancel this soon, so such an abort says nothing about the cluster. */
const MIN_ABORT_MS = 100;
/** A caller is stuck if it has kept giving up for this long. Most stalls are shorter. */
const STUCK_MS = 5000;

/**
 * Infers the deadline of a caller's signals from their aborts. A plain abort can be a deadline, but also one user who has left
 * while the others keep waiting.
 */
export class Aborts {
  /** How long the last call with a signal waited for its result, and until when that says something about other calls. */
  #servedMs = 0;
  #servedUntil: number = Number.NEGATIVE_INFINITY;
  /** The start of the current series of aborted calls, and their longest wait. */
  #abortingSince: number = Number.POSITIVE_INFINITY;
  #abortMs = 0;
  #isStuck = false;

  /** The longest wait in the current series of aborted calls, or 0 without one. */
  get abortMs(): number {
    return this.#abortMs;
  }

  /** Whether that series has lasted too long for a stall. */
  get isStuck(): boolean {
    return this.#isStuck;
  }

  /** Records the result of a call that has waited for `waitedMs`. `isPrompt` says that it has hardly been queued. */
  served(now: number, waitedMs: number, hasSignal: boolean, isPrompt: boolean): void {
    // Even in an overload, calls without a signal get slow results, and a few with one are just in time.
    if (isPrompt || (hasSignal && waitedMs > this.#abortMs)) {
      this.#abortingSince = Number.POSITIVE_INFINITY;
      this.#abortMs = 0;
      this.#isStuck = false;
    }
    if (!hasSignal) return;
    this.#servedMs = waitedMs;
    this.#servedUntil = now + 2 * waitedMs;
  }

  /**
   * Records an abort, and returns whether it counts as a missed deadline. One from `AbortSignal.timeout` always does. `isLong` says
   * whether the wait alone suggests that, because it has exceeded 500 ms or a tenth of the timeout.
   */
  aborted(now: number, waitedMs: number, { reason }: AbortSignal, isLong: boolean): boolean {
    const isTimeout = Object(reason).name === 'TimeoutError';
    // Others wait longer and get their results. Taking this wait as their deadline would refuse them in a healthy cluster.
    if (!isTimeout && waitedMs < this.#servedMs && now < this.#servedUntil) return false;
    if (waitedMs <= MIN_ABORT_MS) return isTimeout || isLong;
    this.#abortingSince = Math.min(this.#abortingSince, now - waitedMs);
    this.#abortMs = Math.max(this.#abortMs, waitedMs);
    this.#isStuck = now - this.#abortingSince > STUCK_MS;
    return isTimeout || isLong || this.#isStuck;
  }
}
