import { setTimeout as sleep } from 'node:timers/promises';

/** Polls in real time until `condition` holds. Throws an error that includes `what` after `limitMs`. */
export async function until(condition: () => boolean, what: string | (() => string), limitMs = 60_000): Promise<void> {
  const end = performance.now() + limitMs;
  while (!condition()) {
    if (performance.now() > end) {
      throw new Error(`timed out after ${limitMs} ms waiting for: ${typeof what === 'string' ? what : what()}`);
    }
    await sleep(1);
  }
}
