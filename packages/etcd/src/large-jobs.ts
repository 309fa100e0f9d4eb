import { setImmediate as nextIteration } from 'node:timers/promises';
import { AbortedError } from '@raft/core';

/**
 * Runs the jobs that take several event-loop iterations, one at a time. The size of a read's result is not known in
 * advance, so concurrent reads could each build the largest one. Each job belongs to a request, which bounds the queues.
 */
export class LargeJobs {
  readonly #waiting = { read: new Set<() => void>(), encode: new Set<() => void>() };
  #isBusy = false;

  /** Encoding goes first, because a result counts toward its connection's memory limit only once it is encoded. */
  async run<Result>(kind: 'read' | 'encode', job: () => Promise<Result>): Promise<Result> {
    if (this.#isBusy) await new Promise<void>((resolve) => this.#waiting[kind].add(resolve));
    this.#isBusy = true;
    try {
      return await job();
    } finally {
      // By the next iteration, the result of a read is waiting to be encoded.
      setImmediate(() => this.#startNext());
    }
  }

  #startNext(): void {
    const { read, encode } = this.#waiting;
    const queue = encode.size > 0 ? encode : read;
    const [start] = queue;
    this.#isBusy = start !== undefined;
    if (start === undefined) return;
    queue.delete(start);
    start();
  }
}

/** Runs one step per event-loop iteration. Rejects if `signal` aborts first. */
export async function runSteps<Result>(steps: Iterator<void, Result, void>, signal: AbortSignal): Promise<Result> {
  while (!signal.aborted) {
    await nextIteration();
    const step = steps.next();
    if (step.done === true) return step.value;
  }
  throw new AbortedError('the call has ended');
}
