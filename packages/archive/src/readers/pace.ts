import { systemClock } from '@raft/core';
import { pacer } from '@raft/core/internal';

// A reader may run inside a member, which sends no heartbeats while its event loop is blocked.

/** The result returns a promise once the caller has run for a few milliseconds. Await it to let the event loop run. */
export const startPacing = (): (() => Promise<void> | undefined) => pacer(systemClock());

export async function forEachPaced<Item>(items: Iterable<Item>, visit: (item: Item) => void): Promise<void> {
  const pace = startPacing();
  for (const item of items) {
    visit(item);
    const pause = pace();
    if (pause !== undefined) await pause;
  }
}
