import { TimeoutError } from '@raft/core';

/** Resolves once the leader is known to be responsive. */
type Contact = (timeoutMs: number, signal: AbortSignal | undefined) => Promise<unknown>;

/**
 * Holds a follower's writes until the leader has responded, and starts them in the order of their arrival.
 *
 * The waits do not end in that order. One write may wait for a round trip, while the next finds that a heartbeat has
 * just arrived. Proof of a leader holds for the earlier writes too, so they are started first.
 */
export class LeaderWait {
  readonly #now: () => number;
  readonly #contact: Contact;
  /** The functions that start the waiting writes, oldest first. */
  readonly #waiting = new Set<() => void>();

  constructor(now: () => number, contact: Contact) {
    this.#now = now;
    this.#contact = contact;
  }

  /** Calls `perform` with the remaining time. Rejects without calling it if no leader responds in half of the time. */
  run<Result>(
    timeoutMs: number,
    signal: AbortSignal | undefined,
    perform: (leftMs: number) => Promise<Result>,
  ): Promise<Result> {
    const deadline = this.#now() + timeoutMs;
    return new Promise((resolve, reject) => {
      const start = (): void => {
        try {
          perform(Math.max(1, deadline - this.#now())).then(resolve, reject);
        } catch (error) {
          reject(error);
        }
      };
      const contact = this.#contact(timeoutMs / 2, signal);
      this.#waiting.add(start);
      contact.then(
        () => this.#waiting.has(start) && this.#startThrough(start),
        (error: unknown) => this.#waiting.delete(start) && reject(notStarted(error)),
      );
    });
  }

  /** Call this before a write that does not wait, so that it does not overtake the others. */
  startAll(): void {
    if (this.#waiting.size > 0) this.#startThrough(undefined);
  }

  #startThrough(last: (() => void) | undefined): void {
    for (const start of this.#waiting) {
      this.#waiting.delete(start);
      start();
      if (start === last) return;
    }
  }
}

/** The wait is a read, which the caller of a write should not be told about. */
function notStarted(error: unknown): unknown {
  if (!(error instanceof TimeoutError) || error.reason === undefined) return error;
  return new TimeoutError(`the write was not forwarded in time: ${error.reason}`, { reason: error.reason });
}
