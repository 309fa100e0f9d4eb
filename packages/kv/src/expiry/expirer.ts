import type { AttachContext, Timer } from '@raft/core';
import { backoffDelayMs } from '@raft/core/internal';
import type { Expiration, Expirations } from '../state-machine/expirations.js';
import { encodeExpire } from './commands.js';

/** One batch is in flight at a time, so a renewal never waits behind more than this many expiries. */
const MAX_BATCH_ITEMS = 1000;
/** A batch ends with the key that reaches this many bytes. */
const MAX_BATCH_KEY_BYTES = 64 * 1024;
/**
 * The wait between noticing a deadline and acting on it. A key expires at most twice this late, plus a commit. It must
 * exceed `MAX_BACKDATE_MS` in deadlines.ts.
 */
const MIN_GRACE_MS = 40;
/** The wait grows with the length of a stall, up to this limit. */
const MAX_GRACE_MS = 500;
/** How long a new leader waits for the renewals that were held up by the election. */
const ELECTION_GRACE_MS = 200;
const MIN_RETRY_MS = 50;
const MAX_RETRY_MS = 1000;

/**
 * Proposes the expiry of overdue leases and keys during one term as leader.
 *
 * Safety does not depend on this class being the only proposer or being up to date: each item names the renewal that it
 * saw, and the state machine skips it if there has been another.
 *
 * After a stall, timers run before sockets are read, so renewals that arrived in time may still be waiting. The expirer
 * therefore works in rounds. It notes the time, waits for such renewals to enter the log, and then expires only what
 * was already due at the noted time.
 */
export class Expirer {
  readonly #expirations: Expirations;
  readonly #context: AttachContext;
  readonly #signal: AbortSignal;
  #timer: Timer | undefined;
  /** When the next round starts: Infinity if nothing can expire, and -Infinity during a round. */
  #roundAt = Number.POSITIVE_INFINITY;
  readonly #notBefore: number;
  #batchItems = MAX_BATCH_ITEMS;
  #failures = 0;

  /** Runs until `signal` aborts. */
  constructor(expirations: Expirations, context: AttachContext, signal: AbortSignal) {
    this.#expirations = expirations;
    this.#context = context;
    this.#signal = signal;
    this.#notBefore = context.clock.now() + ELECTION_GRACE_MS;
    signal.addEventListener('abort', () => this.#timer?.cancel());
    this.wakeBy(expirations.nextDueAt);
  }

  /** Makes sure that a round starts at `deadline` or earlier. */
  wakeBy(deadline: number): void {
    if (deadline >= this.#roundAt) return;
    const at = Math.max(deadline, this.#context.clock.now());
    if (at >= this.#roundAt) return;
    this.#roundAt = at;
    this.#setTimer(at, () => this.#startRound(at));
  }

  #startRound(scheduledAt: number): void {
    const { clock } = this.#context;
    const now = clock.now();
    if (this.#expirations.nextDueAt > now) return this.#endRound();
    this.#roundAt = Number.NEGATIVE_INFINITY;
    const graceMs = Math.min(Math.max(now - scheduledAt, MIN_GRACE_MS), MAX_GRACE_MS);
    // `defer` lets pending I/O run first, even if another stall has used up the whole grace period.
    this.#setTimer(Math.max(now + graceMs, this.#notBefore), () => clock.defer(() => this.#expire(now)));
  }

  #endRound(): void {
    this.#roundAt = Number.POSITIVE_INFINITY;
    this.wakeBy(this.#expirations.nextDueAt);
  }

  #expire(cutoff: number): void {
    if (this.#signal.aborted) return;
    const batch = this.#expirations.due(cutoff, this.#batchItems, MAX_BATCH_KEY_BYTES);
    if (this.#expirations.nextDueAt > cutoff) return this.#endRound();
    if (batch.length === 0) return this.#context.clock.defer(() => this.#expire(cutoff));
    this.#context.node.propose(encodeExpire(batch), { signal: this.#signal, shed: false, retry: false }).then(
      () => this.#settled(batch, cutoff, undefined),
      (error: unknown) => this.#settled(batch, cutoff, error),
    );
  }

  /** The state decides what to retry, because a proposal that failed may still have been applied. */
  #settled(batch: readonly Expiration[], cutoff: number, error: unknown): void {
    const { clock, logger } = this.#context;
    if (this.#signal.aborted) return;
    const left = batch.filter(
      ({ id, renewedIndex }) => this.#expirations.get(id)?.renewedIndex === renewedIndex,
    ).length;
    if (left === 0) {
      this.#failures = 0;
      this.#batchItems = Math.min(this.#batchItems + Math.ceil(this.#batchItems / 8), MAX_BATCH_ITEMS);
      return clock.defer(() => this.#expire(cutoff));
    }
    // The batch may have been too large for `maxEntryBytes`, or for what is left of `maxUncommittedBytes`.
    this.#batchItems = Math.ceil(this.#batchItems / 2);
    const delayMs = backoffDelayMs(MIN_RETRY_MS, MAX_RETRY_MS, this.#failures);
    /**
     * @event expiry_retry The leader's request to expire keys or leases
     * [failed](docs/operations/troubleshooting.md#calls-time-out), and will be retried.
     */
    logger(this.#failures++ === 0 ? 'warn' : 'debug', `failed to expire ${left} leases or keys; will retry`, {
      event: 'expiry_retry',
      error,
    });
    this.#setTimer(clock.now() + delayMs, () => this.#expire(cutoff));
  }

  #setTimer(at: number, task: () => void): void {
    this.#timer?.cancel();
    this.#timer = this.#context.clock.setTimer(at, task);
  }
}
