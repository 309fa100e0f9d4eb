import type { Clock } from '@raft/core';

const firstPauseMs = 10_000;
const maxPauseMs = 600_000;
/** After this time without an occurrence, the next one counts as new. */
const forgottenAfterMs = 60_000;

interface TopicState {
  lastAt: number;
  pauseMs: number;
  nextLogAt: number;
  omitted: number;
}

/** Decides when to log a recurring event again. The interval doubles after each log line. */
export class LogBackoff {
  readonly #clock: Clock;
  readonly #maxTopics: number;
  readonly #topics = new Map<string, TopicState>();

  constructor(clock: Clock, maxTopics: number) {
    this.#clock = clock;
    this.#maxTopics = maxTopics;
  }

  /**
   * Records an occurrence. Returns the number of occurrences omitted since the last log line if this one is to be
   * logged, otherwise undefined.
   */
  due(topic: string): number | undefined {
    const now = this.#clock.now();
    const known = this.#topics.get(topic);
    if (known === undefined || now - known.lastAt >= forgottenAfterMs) {
      if (known === undefined && this.#topics.size >= this.#maxTopics) this.#topics.clear();
      this.#topics.set(topic, { lastAt: now, pauseMs: firstPauseMs, nextLogAt: now + firstPauseMs, omitted: 0 });
      return 0;
    }
    known.lastAt = now;
    if (now < known.nextLogAt) {
      known.omitted++;
      return undefined;
    }
    const { omitted } = known;
    known.omitted = 0;
    known.pauseMs = Math.min(2 * known.pauseMs, maxPauseMs);
    known.nextLogAt = now + known.pauseMs;
    return omitted;
  }
}
