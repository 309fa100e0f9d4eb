import { StorageError } from '../../errors.js';
import type { StateMachine } from '../../state-machine.js';
import type { Restored, Storage } from '../../storage.js';
import { EntryType } from '../../types.js';
import type { Entry, LogIndex } from '../../types.js';
import type { SessionTable } from '../sessions/table.js';

/** Maximum bytes of entries per storage read. */
const BATCH_BYTES = 1024 * 1024;

/**
 * Returns the index of the last entry reflected in the state machine's own persistent state, or 0 if it has none.
 * Throws {@link StorageError} `RAFT_STORAGE_IDENTITY` if that index is past the end of the log, which means that the
 * state and the log do not belong together.
 */
export async function persistentStateIndex(
  storage: Storage,
  { firstIndex, lastIndex, snapshot }: Restored,
  machine: Pick<StateMachine, 'appliedIndex'>,
): Promise<LogIndex> {
  // A persistent state machine that does not implement `appliedIndex` would have the whole log applied again.
  const index = machine.appliedIndex === undefined ? 0 : await machine.appliedIndex();
  if (!Number.isSafeInteger(index) || index < 0) {
    throw new TypeError(`the state machine's appliedIndex must return a log index or 0, not ${index}`);
  }
  if (index > lastIndex) {
    const message = `the state machine has applied entry ${index}, but the log ends at ${lastIndex}, so they come from different nodes or backups; restore both from the same backup, or delete both if other members have the data`;
    throw new StorageError('RAFT_STORAGE_IDENTITY', message);
  }
  if (snapshot === undefined || index >= snapshot.index || index < firstIndex - 1) return index;
  // The state machine only sees commands. If no command lies between its index and the snapshot's, it is as current as
  // the snapshot.
  for await (const entry of entriesBetween(storage, index + 1, snapshot.index)) {
    if (entry.type === EntryType.command || entry.type === EntryType.sessionCommand) return index;
  }
  return snapshot.index;
}

/**
 * Replays session entries until the session table has caught up with the state machine. Command results cannot be
 * reconstructed, so a retried command is not applied again and rejects with {@link ResultForgottenError}.
 */
export async function replaySessions(
  storage: Storage,
  sessions: SessionTable,
  from: LogIndex,
  to: LogIndex,
): Promise<void> {
  for await (const entry of entriesBetween(storage, from, to)) {
    if (entry.type !== EntryType.session && entry.type !== EntryType.sessionCommand) continue;
    sessions.replay(entry);
  }
}

export async function* entriesBetween(storage: Storage, from: LogIndex, to: LogIndex): AsyncGenerator<Entry> {
  for (let next = from; next <= to;) {
    const entries = await storage.entries(next, to, BATCH_BYTES);
    if (entries.length === 0)
      throw new StorageError('RAFT_STORAGE_CORRUPT', `the log is corrupt: entry ${next} is missing`);
    yield* entries;
    next += entries.length;
  }
}
