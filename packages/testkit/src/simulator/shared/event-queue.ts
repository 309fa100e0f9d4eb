import { must } from './violation.js';

/**
 * Detects timers that are repeatedly scheduled in the past. A normal run has fewer than 200 events at the same instant.
 */
const MAX_SIMULTANEOUS = 10_000;

/** A scheduled event. */
export interface ScheduledEvent {
  readonly at: number;
  cancel(): void;
}

interface Planned extends ScheduledEvent {
  /** Events at the same time run in the order in which they were scheduled. */
  readonly order: number;
  task: (() => void) | undefined;
}

function cancel(this: Planned): void {
  this.task = undefined;
}

/** The event queue of the simulation (a binary heap) and its virtual clock, in milliseconds. */
export class EventQueue {
  readonly #heap: Planned[] = [];
  #order = 0;
  now = 0;
  /** Number of events that have run. */
  steps = 0;

  after(delay: number, task: () => void): ScheduledEvent {
    return this.at(this.now + delay, task);
  }

  at(time: number, task: () => void): ScheduledEvent {
    const planned: Planned = { at: Math.max(time, this.now), order: this.#order++, task, cancel };
    let position = this.#heap.push(planned) - 1;
    while (position > 0) {
      const parent = (position - 1) >> 1;
      if (!isBefore(planned, this.#heap[parent] as Planned)) break;
      this.#heap[position] = this.#heap[parent] as Planned;
      position = parent;
    }
    this.#heap[position] = planned;
    return planned;
  }

  /** Whether an event is scheduled up to the time `limit`. */
  isDue(limit: number): boolean {
    while (this.#heap[0]?.task === undefined && this.#heap.length > 0) this.#removeFirst();
    return (this.#heap[0]?.at ?? Number.POSITIVE_INFINITY) <= limit;
  }

  /** Advances the clock to the next event and runs it. The queue must not be empty. */
  runNext(): void {
    const first = this.#heap[0] as Planned;
    this.#removeFirst();
    this.now = first.at;
    this.steps++;
    first.task?.();
  }

  /** Runs all events up to `time`, including those that they schedule. The events must be synchronous. */
  runUntil(time: number): void {
    for (let simultaneous = 0; this.isDue(time);) {
      const before = this.now;
      this.runNext();
      simultaneous = this.now > before ? 0 : simultaneous + 1;
      must(simultaneous < MAX_SIMULTANEOUS, () => `the clock is stuck at ${this.now} ms: a node wakes up endlessly`);
    }
    this.now = time;
  }

  #removeFirst(): void {
    const heap = this.#heap;
    const last = heap.pop() as Planned;
    if (heap.length === 0) return;
    let position = 0;
    for (;;) {
      let child = 2 * position + 1;
      if (child >= heap.length) break;
      if (child + 1 < heap.length && isBefore(heap[child + 1] as Planned, heap[child] as Planned)) child++;
      if (!isBefore(heap[child] as Planned, last)) break;
      heap[position] = heap[child] as Planned;
      position = child;
    }
    heap[position] = last;
  }
}

function isBefore(a: Planned, b: Planned): boolean {
  return a.at < b.at || (a.at === b.at && a.order < b.order);
}
