import { systemClock } from '@raft/core';

/** Runs `task` in a later event-loop iteration. */
export function inNextIteration(task: () => void): void {
  const { setImmediate } = globalThis as Partial<Pick<typeof globalThis, 'setImmediate'>>;
  // Browsers do not have setImmediate.
  if (setImmediate === undefined) systemClock().defer(task);
  else setImmediate(task);
}

export const nextIteration = (): Promise<void> => new Promise(inNextIteration);
