import type { Entry } from '@raft/core';
import { timeOf } from '@raft/core/internal';

/** Describes the data of an entry for `StorageRecord.note`. Only an entry that records the leader's time has a note. */
export function entryNote(entry: Entry): string | undefined {
  const timeMs = timeOf(entry);
  // Unlike `toISOString`, `toJSON` does not throw for a time that is out of range.
  return timeMs === undefined ? undefined : `time ${new Date(timeMs).toJSON() ?? timeMs}`;
}
