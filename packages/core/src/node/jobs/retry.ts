import { backoffDelayMs } from '../../util/backoff.js';

/** A `whileLeader` job restarts quickly, because nothing does its work in the meantime. */
const BACKOFF_MS = { whileLeader: { min: 100, max: 30_000 }, cron: { min: 1000, max: 60_000 } };

export function retryDelayMs(kind: 'whileLeader' | 'cron', earlierFailures: number): number {
  const { min, max } = BACKOFF_MS[kind];
  return backoffDelayMs(min, max, earlierFailures);
}

/** The backoff of a `whileLeader` job. It resets once the job has run without failing for the maximum delay. */
export class Restarts {
  retryAt: number = Number.NEGATIVE_INFINITY;
  #failures = 0;

  /** Returns the delay in milliseconds. */
  failed(now: number): number {
    if (now - this.retryAt > BACKOFF_MS.whileLeader.max) this.#failures = 0;
    const delayMs = retryDelayMs('whileLeader', this.#failures++);
    this.retryAt = now + delayMs;
    return delayMs;
  }
}
