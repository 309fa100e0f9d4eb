import { systemClock } from '@raft/core';

/** Runs `task` in a later turn of the event loop. */
export function inNextTurn(task: () => void): void {
  const { setImmediate } = globalThis as Partial<Pick<typeof globalThis, 'setImmediate'>>;
  // A browser has none.
  if (setImmediate === undefined) systemClock().defer(task);
  else setImmediate(task);
}

export const nextTurn = (): Promise<void> => new Promise(inNextTurn);
