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
  /** The start of the first call that was aborted since such calls last got a result. */
  #abortingSince: number = Number.POSITIVE_INFINITY;
  #stuckMs = 0;

  /** The longest wait of the aborted calls since the caller got stuck, or 0 if it is not stuck. */
  get stuckMs(): number {
    return this.#stuckMs;
  }

  /** Records the result of a call that has waited for `waitedMs`. `isPrompt` says that it has hardly been queued. */
  served(now: number, waitedMs: number, hasSignal: boolean, isPrompt: boolean): void {
    // Calls without a signal can get slow results while every call with one is aborted.
    if (hasSignal || isPrompt) this.#abortingSince = Number.POSITIVE_INFINITY;
    // A slow result within the deadline does not show that the queue has drained.
    if (isPrompt || (hasSignal && waitedMs > this.#stuckMs)) this.#stuckMs = 0;
    if (!hasSignal) return;
    this.#servedMs = waitedMs;
    this.#servedUntil = now + 2 * waitedMs;
  }

  /** Records an abort, and returns whether it counts as a missed deadline. `isLong` says whether the wait alone suggests that. */
  aborted(now: number, waitedMs: number, { reason }: AbortSignal, isLong: boolean): boolean {
    const isTimeout = Object(reason).name === 'TimeoutError';
    // Others wait longer and get their results. Taking this wait as their deadline would refuse them in a healthy cluster.
    if (!isTimeout && waitedMs < this.#servedMs && now < this.#servedUntil) return false;
    if (waitedMs <= MIN_ABORT_MS) return isTimeout || isLong;
    this.#abortingSince = Math.min(this.#abortingSince, now - waitedMs);
    const isStuck = now - this.#abortingSince > STUCK_MS;
    if (isStuck) this.#stuckMs = Math.max(this.#stuckMs, waitedMs);
    return isTimeout || isLong || isStuck;
  }
}
