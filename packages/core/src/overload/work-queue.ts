import type { Clock } from '../clock.js';

/** Milliseconds for which a queue works synchronously in one event-loop iteration. Below that, nothing is queued. */
export const BUDGET_MS = 50;
/** Milliseconds for which a node that stops, or a client that closes, delivers the results that are still queued. */
export const DRAIN_MS = 500;
/** By default, queued work runs for as long as other work has just run, within these limits in milliseconds. */
const MIN_SLICE_MS = 1;
const MAX_SLICE_MS = 20;

export interface Work {
  /** The name of the query, for the log. */
  readonly name?: string | undefined;
  /** Does a part that cannot be interrupted, and returns true if more is left. It must not throw. */
  step(): boolean | void;
}

export interface WorkQueueOptions {
  readonly minSliceMs?: number;
  /** While this returns true, all work waits for {@link WorkQueue.resume}. */
  readonly isHeld?: () => boolean;
  readonly observer?: WorkObserver;
}

export interface WorkObserver {
  stepped(work: Work, ms: number): void;
  /** A slice has ended. It `wasBehind` if it found queued work, and `isEmpty` if it has left none. */
  sliced(wasBehind: boolean, isEmpty: boolean): void;
}

/**
 * Keeps one kind of work for readers from blocking the event loop, which would stop heartbeats and writes.
 *
 * Work runs synchronously until it has used up the budget, so a program that stays within it sees no queue. The rest is
 * done in slices, in order, between which the event loop runs. Slices use no timer, so they also run under fake timers.
 *
 * Reads, first results of subscriptions, reruns and a client's listeners each have their own queue and budget. Work
 * after an `await` is not counted. Each group has its own queues too, so the delays of many busy groups add up, and can
 * cause elections.
 */
export class WorkQueue {
  readonly #clock: Clock;
  readonly #options: WorkQueueOptions;
  readonly #queued = new Set<Work>();
  /** Taken from the queue, and not finished. */
  #current: Work | undefined;
  /** The work since the last slice began, and its longest step. */
  #spentMs = 0;
  #longestMs = 0;
  #scheduledAt = 0;
  #isScheduled = false;
  #hasMissedSlice = false;
  #isWorking = false;

  constructor(clock: Clock, options: WorkQueueOptions = {}) {
    this.#clock = clock;
    this.#options = options;
  }

  get isEmpty(): boolean {
    return this.#current === undefined && this.#queued.size === 0;
  }

  /** Whether work is queued and must wait for {@link resume}. */
  get isHeld(): boolean {
    return !this.isEmpty && this.#options.isHeld?.() === true;
  }

  /** Whether new work runs synchronously. The longest step does not count, so one slow query or pause changes nothing. */
  get hasTime(): boolean {
    return this.isEmpty && this.#spentMs - this.#longestMs < BUDGET_MS && this.#options.isHeld?.() !== true;
  }

  /** Does the work synchronously while there is time, and queues the rest. */
  add(work: Work): void {
    let hasMore = true;
    while (hasMore && this.hasTime) hasMore = this.#step(work);
    if (hasMore) this.#queued.add(work);
    if (hasMore && this.isHeld) this.#hasMissedSlice = true;
    // A slice also renews the budget. Cheap work does not need that in every iteration.
    if (hasMore || this.#spentMs >= MIN_SLICE_MS) this.#schedule();
  }

  /** Drops queued work. Callers must do this when their work is canceled, because nothing else limits the queue. */
  delete(work: Work): void {
    this.#queued.delete(work);
  }

  clear(): void {
    this.#queued.clear();
    this.#current = undefined;
  }

  /** Runs the slice that was missed while the queue was held. */
  resume(): void {
    if (this.#hasMissedSlice) this.#slice();
  }

  /** Does queued work until the clock reaches `until`. Does at least one step, unless the queue is held. */
  workUntil(until: number): void {
    if (this.#isWorking || this.isHeld) return;
    this.#isWorking = true;
    try {
      const queued = this.#queued.values();
      do {
        const work = (this.#current ??= queued.next().value);
        if (work === undefined) return;
        this.#queued.delete(work);
        if (!this.#step(work)) this.#current = undefined;
      } while (this.#clock.now() < until && !this.isHeld);
    } finally {
      this.#isWorking = false;
    }
  }

  #step(work: Work): boolean {
    const startedAt = this.#clock.now();
    const hasMore = work.step() === true;
    const tookMs = this.#clock.now() - startedAt;
    this.#spentMs += tookMs;
    this.#longestMs = Math.max(this.#longestMs, tookMs);
    this.#options.observer?.stepped(work, tookMs);
    return hasMore;
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    // A slice that was missed keeps the share of time that it has waited for.
    if (!this.#hasMissedSlice) this.#scheduledAt = this.#clock.now();
    this.#clock.defer(() => {
      this.#isScheduled = false;
      this.#slice();
    });
  }

  #slice(): void {
    const { minSliceMs = MIN_SLICE_MS, observer } = this.#options;
    this.#spentMs = this.#longestMs = 0;
    this.#hasMissedSlice = this.isHeld;
    if (this.#hasMissedSlice) return;
    const wasBehind = !this.isEmpty;
    const now = this.#clock.now();
    if (wasBehind) this.workUntil(now + Math.max(minSliceMs, Math.min(now - this.#scheduledAt, MAX_SLICE_MS)));
    this.#scheduledAt = this.#clock.now();
    observer?.sliced(wasBehind, this.isEmpty);
    // What this slice has spent counts toward the budget until the next one.
    if (wasBehind) this.#schedule();
  }
}
