import type { Clock, Timer } from '@raft/core';
import type { EventQueue } from '../../../packages/testkit/src/simulator/shared/event-queue.js';

/** Every task takes a little time, so that a loop of tasks cannot stop the clock. */
const TASK_MS = 0.001;

/** The event loop of one process in virtual time. While a command blocks it, its tasks wait, and other processes continue. */
export class EventLoop implements Clock {
  readonly #agenda: EventQueue;
  #freeAt = 0;
  /** The tasks that are due. The first one is scheduled for the end of the block. */
  readonly #ready: { task: (() => void) | undefined }[] = [];

  constructor(agenda: EventQueue) {
    this.#agenda = agenda;
  }

  /** The code after this call runs immediately, but sees the time at which the block ends. */
  block(ms: number): void {
    this.#freeAt = this.now() + ms;
  }

  now(): number {
    return Math.max(this.#agenda.now, this.#freeAt);
  }

  wallNow(): number {
    return 1.8e12 + this.now();
  }

  setTimer(at: number, task: () => void): Timer {
    const timer: { task: (() => void) | undefined } = { task };
    const event = this.#agenda.at(Math.max(at, this.#agenda.now) + TASK_MS, () => {
      if (this.#ready.push(timer) === 1) this.#runReady();
    });
    return {
      cancel(): void {
        timer.task = undefined;
        event.cancel();
      },
    };
  }

  defer(task: () => void): void {
    this.setTimer(this.now(), task);
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => void this.setTimer(this.now() + ms, resolve));
  }

  #runReady(): void {
    if (this.#freeAt <= this.#agenda.now) this.#ready.shift()!.task?.();
    if (this.#ready.length > 0) this.#agenda.at(this.#freeAt, () => this.#runReady());
  }
}

/** Returns a function that runs tasks in another process after a delay. Tasks that are sent together arrive together. */
export function link(from: EventLoop, to: EventLoop, delayMs: number): (task: () => void) => void {
  let last: { readonly at: number; readonly tasks: (() => void)[] } | undefined;
  return (task) => {
    const at = from.now() + delayMs;
    if (last !== undefined && at - last.at < 50 * TASK_MS) return void last.tasks.push(task);
    const packet = (last = { at, tasks: [task] });
    to.setTimer(at, () => {
      if (last === packet) last = undefined;
      for (const each of packet.tasks) each();
    });
  };
}
