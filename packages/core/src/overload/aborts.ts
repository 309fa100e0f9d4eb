import type { Clock } from '../clock.js';

/** A caller is stuck if its calls have been queued and aborted for this long. Most stalls are shorter. */
const STUCK_MS = 5000;
/** The time from the first abort to the first probe, and between probes. */
const PROBE_EVERY_MS = 1000;
/**
 * A probe has been queued if it takes this much longer than the fastest result. A slower link or disk usually adds less. Many small
 * clients that abort their calls can keep a lasting queue of just under a second.
 */
const QUEUED_MS = 500;
/** Caps the fastest result, which may itself have been queued. */
const MAX_FASTEST_MS = 1000;

/** Sends an entry that changes nothing through the queue of commands. Settles once it has been applied, or has failed. */
export type Probe = (limits: { readonly timeoutMs: number }) => Promise<unknown>;

/**
 * A series of aborts, between which no call with a signal has got a result. The calls may be stuck in a queue, but an autosave
 * that aborts its previous call looks the same. So plain aborts only start probes, which measure the queue.
 */
export class Aborts {
  /** The aborts since the caller was last idle. */
  count = 0;
  longestMs = 0;
  /** The series ends at this time, unless there is another abort. */
  endsAt = 0;
  readonly #clock: Clock;
  readonly #probe: Probe;
  readonly #queuedMs: number;
  /** The start of the series, or of the last probe that found no queue. */
  #since: number;
  #probedAt: number;
  #isProbing = false;
  /** Whether the last two probes were queued, latest first. */
  #wereQueued: boolean[] = [];

  constructor(clock: Clock, probe: Probe, since: number, fastestMs: number) {
    this.#clock = clock;
    this.#probe = probe;
    this.#queuedMs = Math.min(fastestMs, MAX_FASTEST_MS) + QUEUED_MS;
    this.#since = since;
    this.#probedAt = clock.now();
  }

  /** Records an abort, and returns what is known about the series. A timeout is a deadline, so it needs no probe. */
  add(waitedMs: number, isTimeout: boolean): 'stuck' | 'notQueued' | 'unknown' {
    const now = this.#clock.now();
    this.count++;
    this.longestMs = Math.max(this.longestMs, waitedMs);
    this.endsAt = now + waitedMs + 2 * STUCK_MS;
    if (!isTimeout && !this.#isProbing && now >= this.#probedAt + PROBE_EVERY_MS) void this.#measure(now);
    const [last, previous] = this.#wereQueued;
    const isQueued = isTimeout || last === true || (this.#isProbing && now > this.#probedAt + this.#queuedMs);
    if (isQueued) return now > this.#since + STUCK_MS ? 'stuck' : 'unknown';
    // The rest of a draining queue lets one probe pass in time, while calls still wait too long.
    return previous === false ? 'notQueued' : 'unknown';
  }

  async #measure(now: number): Promise<void> {
    this.#isProbing = true;
    this.#probedAt = now;
    // Only the duration matters. The application's own calls report what fails.
    await Promise.allSettled([this.#probe({ timeoutMs: STUCK_MS })]);
    this.#isProbing = false;
    const wasQueued = this.#clock.now() > now + this.#queuedMs;
    this.#wereQueued = [wasQueued, ...this.#wereQueued.slice(0, 1)];
    if (!wasQueued) this.#since = now;
  }
}
