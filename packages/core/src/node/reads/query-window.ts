import type { Clock, Timer } from '../../clock.js';
import { BUDGET_MS } from '../../overload/work-queue.js';

const MIN_SIZE = 16;
const MAX_SIZE = 4096;

export interface QueryWindowHost {
  readonly clock: Clock;
  /** How long a batch waits for a query. */
  limitMs(): number;
  hasQueuedReruns(): boolean;
  /** Called when the window is no longer full. */
  onOpen(): void;
}

/**
 * Limits how many asynchronous queries of subscriptions are pending, because a batch waits for all of them. If hundreds queued for
 * one database connection, it would abandon the last ones every time, and their reruns would pile up behind them.
 *
 * The first queries run in the smallest window, and set a baseline. Each later one widens the window if it is about as fast, and
 * narrows it otherwise. So the window doubles with each round while queries overlap, and stays small if they compete for a
 * connection or for CPU time.
 */
export class QueryWindow {
  readonly #host: QueryWindowHost;
  readonly #pending = new Set<Promise<unknown>>();
  #size = MIN_SIZE;
  /** The number of queries in the baseline, and the duration of the slowest. */
  #baseline = { queries: 0, ms: 0 };
  #fullTimer: Timer | undefined;

  constructor(host: QueryWindowHost) {
    this.#host = host;
  }

  get isFull(): boolean {
    return this.#pending.size >= this.#size;
  }

  add(query: Promise<unknown>): void {
    const { clock, limitMs } = this.#host;
    const startedAt = clock.now();
    const baseline = this.#baseline.queries < MIN_SIZE ? this.#baseline : undefined;
    if (baseline !== undefined) baseline.queries++;
    this.#pending.add(query);
    this.#watch();
    const end = (): void => {
      if (!this.#pending.delete(query)) return;
      const tookMs = clock.now() - startedAt;
      if (baseline !== undefined) baseline.ms = Math.max(baseline.ms, tookMs);
      else if (tookMs < Math.min(this.#baseline.ms + BUDGET_MS, limitMs()))
        this.#size = Math.min(MAX_SIZE, this.#size + 1);
      else if (--this.#size < MIN_SIZE) this.#reset();
      if (this.#pending.size === 0 && !this.#host.hasQueuedReruns()) this.#reset();
      this.#watch();
    };
    query.then(end, end);
  }

  #reset(): void {
    this.#size = MIN_SIZE;
    this.#baseline = { queries: 0, ms: 0 };
  }

  /** Queries that hang must not hold up the other subscriptions, so a window that stays full forgets them. */
  #watch(): void {
    const { clock, limitMs } = this.#host;
    if (this.isFull) {
      this.#fullTimer ??= clock.setTimer(clock.now() + limitMs(), () => {
        this.#pending.clear();
        this.#reset();
        this.#watch();
      });
    } else if (this.#fullTimer !== undefined) {
      this.#fullTimer.cancel();
      this.#fullTimer = undefined;
      this.#host.onOpen();
    }
  }

  stop(): void {
    this.#pending.clear();
    this.#fullTimer?.cancel();
  }
}
