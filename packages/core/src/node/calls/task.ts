import type { RaftError } from '../../errors.js';
import type { CallOptions } from '../api.js';
import type { Expiry, PendingCalls } from './pending-calls.js';

/** Gives asynchronous work access to the call that it runs for. */
export interface Task {
  readonly deadline: number;
  /** Fires when the call ends, for whatever reason. */
  readonly signal: AbortSignal;
  readonly markStarted: () => void;
  /** Ends the call without waiting for the work. */
  readonly reject: (error: unknown) => void;
  /** Waits for `ms` milliseconds. Rejects as soon as the call ends. */
  readonly sleep: (ms: number) => Promise<void>;
}

/** Runs `work` as a call that ends on timeout, abort or node shutdown, even if `work` is still running. */
export function runTask<T>(
  calls: PendingCalls,
  options: CallOptions,
  expired: (why: Expiry) => RaftError,
  work: (task: Task) => Promise<T>,
): Promise<T> {
  return new Promise((resolve, reject) => {
    const ended = new AbortController();
    const { signal } = ended;
    const ending =
      <Value>(settle: (value: Value) => void) =>
      (value: Value): void => {
        settle(value);
        ended.abort();
      };
    const call = calls.add<T>({ resolve: ending(resolve), reject: ending(reject) }, options, expired);
    if (signal.aborted) return;
    const task: Task = {
      deadline: call.deadline,
      signal,
      markStarted: () => call.markStarted(),
      reject: (error) => call.reject(error),
      async sleep(timeoutMs) {
        signal.throwIfAborted();
        await calls.sleep({ timeoutMs, signal });
      },
    };
    work(task).then((value) => call.resolve(value), task.reject);
  });
}
