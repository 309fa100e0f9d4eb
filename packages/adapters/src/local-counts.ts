import type { Logger } from '@raft/core';

interface LocalCount {
  hits: number;
  /** In Unix milliseconds. */
  readonly endsAt: number;
}

/** Beyond this, the oldest window is forgotten. */
const maxClients = 10_000;
const warningIntervalMs = 60_000;

/** Counts the hits of a rate limiter that the cluster could not count. */
export class LocalCounts {
  /** Oldest window first. */
  readonly #counts = new Map<string, LocalCount>();
  readonly #logger: Logger;
  #warnedAt = -Infinity;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /** `error` is the reason why the cluster did not count the hit. */
  increment(key: string, windowMs: number, error: Error): Readonly<LocalCount> {
    const now = Date.now();
    if (now - this.#warnedAt >= warningIntervalMs) {
      this.#warnedAt = now;
      /**
       * @event rate_limit_local During an outage, the rate limiter [counts per
       * instance](docs/coordination/key-value-store.md#during-an-outage).
       */
      this.#logger('warn', `the rate limiter is counting per instance: ${error.message}`, {
        event: 'rate_limit_local',
        error,
      });
    }
    let count = this.#counts.get(key);
    if (count === undefined || count.endsAt <= now) {
      this.#counts.delete(key);
      if (this.#counts.size >= maxClients) this.#counts.delete(this.#counts.keys().next().value!);
      count = { hits: 0, endsAt: now + windowMs };
      this.#counts.set(key, count);
    }
    count.hits++;
    return count;
  }

  decrement(key: string): void {
    const count = this.#counts.get(key);
    if (count !== undefined && count.hits > 0) count.hits--;
  }

  delete(key: string): void {
    this.#counts.delete(key);
  }

  clear(): void {
    this.#counts.clear();
  }
}
