import { realTime } from './real-time.js';
import type { Timer } from './real-time.js';

interface Listener {
  readonly tasks: Set<() => void>;
  readonly fire: () => void;
}

const listeners = new WeakMap<AbortSignal, Listener>();

/**
 * Runs `task` when the signal aborts, and returns a function that unregisters it. Does nothing if the signal is already
 * aborted. All tasks for a signal share one listener, because Node.js warns about a leak above ten listeners.
 */
export function onAbort(signal: AbortSignal, task: () => void): () => void {
  const listener = listeners.get(signal) ?? listen(signal);
  // Wrap the task so that the set does not deduplicate a function that is registered twice.
  const own = (): void => task();
  listener.tasks.add(own);
  return () => {
    if (!listener.tasks.delete(own) || listener.tasks.size > 0) return;
    listeners.delete(signal);
    signal.removeEventListener('abort', listener.fire);
  };
}

function listen(signal: AbortSignal): Listener {
  const tasks = new Set<() => void>();
  const fire = (): void => {
    listeners.delete(signal);
    for (const task of tasks) task();
  };
  const listener = { tasks, fire };
  listeners.set(signal, listener);
  signal.addEventListener('abort', fire, { once: true });
  return listener;
}

/** Settles like `promise`, but rejects as soon as the signal aborts: with its reason, unless `errorOf` is given. */
export function abortable<T>(
  promise: Promise<T>,
  signal: AbortSignal | undefined,
  errorOf: (signal: AbortSignal) => unknown = ({ reason }) => reason,
): Promise<T> {
  if (signal === undefined) return promise;
  return new Promise((resolve, reject) => {
    if (signal.aborted) reject(errorOf(signal));
    void promise.then(resolve, reject).then(onAbort(signal, () => reject(errorOf(signal))));
  });
}

/** Waits in real time. Resolves early, without an error, if the signal aborts. */
export function sleep(delayMs: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal?.aborted === true) return resolve();
    const wake = (): void => {
      timer.cancel();
      stopListening?.();
      resolve();
    };
    const timer = realTime.setTimeout(wake, Math.max(0, delayMs));
    const stopListening = signal && onAbort(signal, wake);
  });
}

/** Resolves with whether `work` finished in time, or rejects with its error. Late work is not canceled. */
export function finishesWithin(work: Promise<unknown>, timeoutMs: number): Promise<boolean> {
  let timer: Timer | undefined;
  const timedOut = new Promise<boolean>((resolve) => (timer = realTime.setTimeout(() => resolve(false), timeoutMs)));
  return Promise.race([work.then(() => true), timedOut]).finally(() => timer?.cancel());
}
