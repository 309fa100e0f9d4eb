import { Heap } from '@raft/core/internal';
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

/** The event queue of the simulation and its virtual clock, in milliseconds. */
export class EventQueue {
  readonly #heap = new Heap(isBefore);
  #order = 0;
  now = 0;
  /** Number of events that have run. */
  steps = 0;

  after(delay: number, task: () => void): ScheduledEvent {
    return this.at(this.now + delay, task);
  }

  at(time: number, task: () => void): ScheduledEvent {
    const planned: Planned = { at: Math.max(time, this.now), order: this.#order++, task, cancel };
    this.#heap.add(planned);
    return planned;
  }

  /** Whether an event is scheduled up to the time `limit`. */
  isDue(limit: number): boolean {
    while (this.#heap.size > 0 && this.#heap.first?.task === undefined) this.#heap.remove(0);
    return (this.#heap.first?.at ?? Number.POSITIVE_INFINITY) <= limit;
  }

  /** Advances the clock to the next event and runs it. The queue must not be empty. */
  runNext(): void {
    const first = this.#heap.first as Planned;
    this.#heap.remove(0);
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
}

function isBefore(a: Planned, b: Planned): boolean {
  return a.at < b.at || (a.at === b.at && a.order < b.order);
}
