import { vi } from 'vitest';

const { clearTimeout, setImmediate, setTimeout } = globalThis;

/** A real-time limit that is far longer than any operation takes unless it is waiting for a timer. */
const guardMs = 20_000;

/**
 * Runs `run` with a fake `setTimeout` and `performance.now` that advance by at most `ms` milliseconds and then freeze.
 * An operation that waits longer than that never completes, so a test can assert an upper bound on waiting regardless
 * of the machine's speed.
 */
export async function withinTimers<T>(ms: number, run: () => Promise<T>): Promise<T> {
  // Start from an integer, so that floating-point rounding cannot move a time across a deadline.
  const from = Math.ceil(performance.now());
  let passed = 0;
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
  }
}
