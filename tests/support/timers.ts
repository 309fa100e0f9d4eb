import { realTime } from '@raft/core/internal';
import { onTestFinished, vi } from 'vitest';

const { clearTimeout, setImmediate, setTimeout } = globalThis;

/** A real-time limit that is far longer than any operation takes unless it is waiting for a timer. */
const guardMs = 20_000;

/**
 * Puts our packages on the global timers and clocks, so that fake timers control them, until the test ends or the
 * returned function is called.
 */
export function followFakeTimers(): () => void {
  const real = { ...realTime };
  realTime.now = () => performance.now();
  realTime.wallNow = () => Date.now();
  realTime.setTimeout = (task, delayMs, options) => {
    const { setTimeout: set, clearTimeout: clear } = globalThis;
    const timer = set(task, delayMs);
    if (options?.ref === false) timer.unref();
    return { cancel: () => clear(timer) };
  };
  const restore = (): void => void Object.assign(realTime, real);
  onTestFinished(restore);
  return restore;
}

/**
 * Runs `run` with a fake `setTimeout` and `performance.now` that advance by at most `ms` milliseconds and then freeze.
 * An operation that waits longer than that never completes, so a test can assert an upper bound on waiting regardless
 * of the machine's speed.
 */
export async function withinTimers<T>(ms: number, run: () => Promise<T>): Promise<T> {
  // Start from an integer, so that floating-point rounding cannot move a time across a deadline.
  const from = Math.ceil(performance.now());
  let passed = 0;
  const restore = followFakeTimers();
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  const now = vi.spyOn(performance, 'now').mockImplementation(() => from + passed);
  let guard: NodeJS.Timeout | undefined;
  try {
    let isOver = false;
    const end = run().finally(() => (isOver = true));
    while (passed < ms && !isOver) {
      // Let socket I/O run between ticks.
      await new Promise((resolve) => setImmediate(resolve));
      passed += 1;
      vi.advanceTimersByTime(1);
    }
    const hangs = new Promise<never>((_, reject) => {
      guard = setTimeout(
        () => reject(new Error(`the operation did not complete within ${ms} ms of fake time`)),
        guardMs,
      );
    });
    return await Promise.race([end, hangs]);
  } finally {
    clearTimeout(guard);
    now.mockRestore();
    vi.useRealTimers();
    restore();
  }
}
