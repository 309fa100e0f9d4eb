import type { Timer } from '@raft/core';
import { realTime } from '@raft/core/internal';

/** How long a shutdown waits for a step that is instant unless the disk hangs. */
export const diskWaitMs = 3000;

/** Resolves with whether `work` finished in time, or rejects with its error. Late work is not canceled. */
export function finishesWithin(work: Promise<unknown>, timeoutMs: number): Promise<boolean> {
  let timer: Timer | undefined;
  const timedOut = new Promise<boolean>((resolve) => (timer = realTime.setTimeout(() => resolve(false), timeoutMs)));
  return Promise.race([work.then(() => true), timedOut]).finally(() => timer?.cancel());
}
