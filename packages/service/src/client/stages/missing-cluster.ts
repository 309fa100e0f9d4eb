import { type Clock, NotLeaderError } from '@raft/core';
import { isError, type PreparedRequest } from '../call/request.js';
import type { StageOutcome } from './stage.js';

/**
 * Remembers why a server has no cluster, for every timeout of one client. A call's own last error often does not tell:
 * the call may have waited behind another, or its last attempt may have been cut short or gone to a server that is down.
 */
export class MissingCluster {
  readonly #clock: Clock;
  readonly #maxAgeMs: () => number;
  #latest: { readonly reason: string; readonly at: number } | undefined;

  /** `maxAgeMs` is the time within which a client that keeps retrying hears from the same server again. */
  constructor(clock: Clock, maxAgeMs: () => number) {
    this.#clock = clock;
    this.#maxAgeMs = maxAgeMs;
  }

  /** Takes note of the outcome of an attempt. */
  observe(request: PreparedRequest, outcome: StageOutcome): void {
    if (!isError(outcome)) {
      if (request.kind !== 'read' || request.needsLeader === true) this.#latest = undefined;
    } else if (outcome.error instanceof NotLeaderError) {
      const { leaderId, reason } = outcome.error;
      if (leaderId !== undefined) this.#latest = undefined;
      else if (reason !== undefined) this.#latest = { reason, at: this.#clock.now() };
    }
  }

  /** The reason for a call that has waited `waitedMs`, if there is one. A reason from before the call states its age. */
  reason(waitedMs: number): string | undefined {
    if (this.#latest === undefined) return undefined;
    const { reason, at } = this.#latest;
    const ageMs = this.#clock.now() - at;
    if (ageMs > this.#maxAgeMs()) return undefined;
    return ageMs > waitedMs ? `${reason} (as of ${Math.ceil(ageMs)} ms ago)` : reason;
  }

  /** Appends the {@link reason} to the message of a timeout. */
  explain(message: string, waitedMs: number): string {
    const reason = this.reason(waitedMs);
    return reason === undefined ? message : `${message}: ${reason}`;
  }
}
