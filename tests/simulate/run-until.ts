import { realTime } from '@raft/core/internal';
import type { EventQueue } from '../../packages/testkit/src/simulator/shared/event-queue.js';
import { must } from '../../packages/testkit/src/simulator/shared/violation.js';

/** A run that takes longer than this in virtual time is waiting for something that never happens. */
const MAX_RUN_MS = 2_400_000;

interface Simulation {
  readonly agenda: EventQueue;
  readonly violation: Error | undefined;
  violated(error: unknown): void;
}

/**
 * Runs events until `end` settles or a check fails. It runs one event per event-loop iteration, so that all promises
 * settle before virtual time advances.
 */
export function runUntil(world: Simulation, end: Promise<void>): Promise<void> {
  let hasEnded = false;
  void end.catch((error: unknown) => world.violated(error)).then(() => (hasEnded = true));
  return new Promise((resolve) => {
    const step = (): void => {
      if (hasEnded || world.violation !== undefined) return resolve();
      try {
        must(world.agenda.isDue(MAX_RUN_MS), () => 'the run does not end');
        world.agenda.runNext();
      } catch (error) {
        world.violated(error);
      }
      realTime.setImmediate(step);
    };
    realTime.setImmediate(step);
  });
}
