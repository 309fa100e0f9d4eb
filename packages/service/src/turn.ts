import { systemClock } from '@raft/core';

/** Runs `task` in a later event-loop iteration. */
export function inNextTurn(task: () => void): void {
  const { setImmediate } = globalThis as Partial<Pick<typeof globalThis, 'setImmediate'>>;
  // Browsers do not have setImmediate.
  if (setImmediate === undefined) systemClock().defer(task);
  else setImmediate(task);
}

export const nextTurn = (): Promise<void> => new Promise(inNextTurn);
