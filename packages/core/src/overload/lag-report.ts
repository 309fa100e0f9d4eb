import type { Clock } from '../clock.js';
import type { Logger } from '../logger.js';
import { escapeControls } from '../util/escape-controls.js';
import type { Work, WorkObserver } from './work-queue.js';

/** Subscriptions that catch up for less than this, and then fall behind again, are logged only once. */
const QUIET_MS = 60_000;
/** How long the costs are collected before the record is written, unless the queue empties sooner. */
const SAMPLE_MS = 1000;

/** Logs once when subscriptions have exceeded their time budget, and names the query that has used the most of it. */
export class LagReport implements WorkObserver {
  readonly #clock: Clock;
  readonly #logger: Logger;
  /** The milliseconds spent on each query and its listeners. */
  readonly #costs = new Map<string | undefined, number>();
  #behindAt: number = Number.NEGATIVE_INFINITY;
  #logAt: number | undefined;

  constructor(clock: Clock, logger: Logger) {
    this.#clock = clock;
    this.#logger = logger;
  }

  stepped({ name }: Work, ms: number): void {
    this.#costs.set(name, (this.#costs.get(name) ?? 0) + ms);
  }

  sliced(wasBehind: boolean, isEmpty: boolean): void {
    const now = this.#clock.now();
    if (wasBehind && now - this.#behindAt >= QUIET_MS) this.#logAt = now + SAMPLE_MS;
    if (wasBehind) this.#behindAt = now;
    if (this.#logAt !== undefined) {
      if (!isEmpty && now < this.#logAt) return;
      this.#logAt = undefined;
      this.#log();
    }
    this.#costs.clear();
  }

  #log(): void {
    let [query, queryMs, totalMs]: [string | undefined, number, number] = [undefined, 0, 0];
    for (const [name, ms] of this.#costs) {
      totalMs += ms;
      if (ms > queryMs) [query, queryMs] = [name, ms];
    }
    const share = `${Math.round(queryMs)} of ${Math.round(totalMs)} ms`;
    const costliest = query === undefined ? '' : `; the query ${escapeControls(query)} and its listeners took ${share}`;
    /**
     * @event subscriptions_behind Subscriptions have exceeded their [time budget](docs/library/writes-and-reads.md#time-budget),
     * and lag behind the writes. The field `query` names the costliest query, unless the state machine is handwritten.
     * Make it cheaper, or spread the subscribers over more members.
     */
    this.#logger(
      'warn',
      `subscriptions are falling behind the writes${costliest}; see docs/library/writes-and-reads.md#subscriptions`,
      {
        event: 'subscriptions_behind',
        ...(query !== undefined && { query }),
      },
    );
  }
}
