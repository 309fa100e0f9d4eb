import type { Clock } from '../../clock.js';
import { DRAIN_MS } from '../../overload/work-queue.js';
import type { WorkQueue } from '../../overload/work-queue.js';
import type { EventEmitter } from '../event-emitter.js';

/**
 * Delivers the queued results of a node that is stopping. Returns a promise only if it must first wait for an asynchronous
 * `apply`, which holds the queues. The wait counts toward the time limit.
 */
export function drainQueues(
  queues: readonly WorkQueue[],
  clock: Clock,
  events: EventEmitter,
): Promise<void> | undefined {
  const until = clock.now() + DRAIN_MS;
  const drain = (): void => queues.forEach((queue) => queue.workUntil(until));
  if (!queues.some((queue) => queue.isHeld)) return void drain();
  return new Promise((resolve) => {
    const end = (): void => {
      timer.cancel();
      unsubscribe();
      // The next batch may start as soon as the event's listeners have returned.
      drain();
      resolve();
    };
    const timer = clock.setTimer(until, end);
    const unsubscribe = events.on('applied', end);
  });
}
