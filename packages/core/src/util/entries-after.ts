import type { LogIndex } from '../types.js';

/** Far more than a member can fall behind, and far less than the jump to the clock. */
const MIN_GAP = 1e9;

/**
 * Counts the entries of `log` after `index`. Forming, restoring or healing a cluster skips indexes, so the difference
 * means nothing for a member from before that gap, or one whose position is unknown. Such a member lacks at least the
 * whole log, and the snapshot, which counts as one entry.
 */
export function entriesAfter(
  index: LogIndex,
  log: { readonly firstIndex: LogIndex; readonly lastIndex: LogIndex },
): number {
  const { firstIndex, lastIndex } = log;
  return firstIndex - index < MIN_GAP ? lastIndex - index : lastIndex - firstIndex + 2;
}
