import { realTime } from '@raft/core/internal';

/** Runs `task` in a later event-loop iteration. */
export function inNextIteration(task: () => void): void {
  realTime.setImmediate(task);
}

export const nextIteration = (): Promise<void> => new Promise(inNextIteration);
