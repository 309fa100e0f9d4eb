import type { Clock } from '@raft/core';
import type { KvStore } from './store.js';

/** Limits for one event-loop iteration, which then takes a few milliseconds. */
const sliceKeys = 250;
const sliceBytes = 1024 * 1024;

/**
 * Purges deleted keys in the background, and calls `freed` after each slice. Replicas need not agree on the progress,
 * because no command, query or snapshot depends on it. Returns a function that stops purging.
 */
export function attachPurger(store: KvStore, clock: Pick<Clock, 'defer'>, freed: () => void): () => void {
  let isScheduled = false;
  let isStopped = false;
  const schedule = (): void => {
    if (isScheduled || store.map.tombstones === 0) return;
    isScheduled = true;
    clock.defer(() => {
      isScheduled = false;
      if (isStopped) return;
      store.purge(sliceKeys, sliceBytes);
      freed();
      schedule();
    });
  };
  store.onTombstones = schedule;
  schedule();
  return () => {
    isStopped = true;
    store.onTombstones = undefined;
  };
}
