import type { Worker } from 'node:worker_threads';
import { messageOf } from '../shared/violation.js';
import type { Task } from './tasks.js';

/** Ends the thread when `use` settles. `ask` runs one task at a time in it, and rejects after the timeout. */
export async function inThread<T>(
  worker: Worker,
  timeoutMs: number,
  use: (ask: (task: Task) => Promise<unknown>) => Promise<T>,
): Promise<T> {
  let [settle, fail]: [(answer: unknown) => void, (error: Error) => void] = [() => {}, () => {}];
  const answered = (): Promise<unknown> => new Promise((resolve, reject) => ([settle, fail] = [resolve, reject]));
  worker.on('message', (answer) => settle(answer));
  // A thread ends with an error if, for example, its memory is exhausted.
  worker.on('error', (error) => fail(new Error(`the worker thread crashed: ${messageOf(error)}`)));
  const ready = answered();
  try {
    return await use(async (task) => {
      await ready;
      const answer = answered();
      const timer = setTimeout(() => fail(new Error('the run timed out')), timeoutMs);
      // oxlint-disable-next-line unicorn/require-post-message-target-origin -- this is a worker thread, not a window
      worker.postMessage(task);
      return answer.finally(() => clearTimeout(timer));
    });
  } finally {
    await worker.terminate();
  }
}
