import { StorageError } from '../../errors.js';
import type { Restored, Storage } from '../../storage.js';
import { EntryType } from '../../types.js';
import type { Entry, LogIndex } from '../../types.js';
import type { LeasedMachine } from '../machine/lease.js';
import { RestoreMark } from '../machine/restore-mark.js';
import type { SessionTable } from '../sessions/table.js';
import type { OwnState } from '../snapshots/restore.js';
import { changesState } from '../snapshots/snapshots.js';

/** Maximum bytes of entries per storage read. */
const BATCH_BYTES = 1024 * 1024;

/**
 * Returns the position of the state machine's own persistent state, whose index is 0 if it has none.
 * Throws {@link StorageError} `RAFT_STORAGE_IDENTITY` if that index is past the end of the log, which means that the
 * state and the log do not belong together.
 */
export async function persistentState(
  storage: Storage,
  restored: Restored,
  machine: Pick<LeasedMachine, 'appliedIndex' | 'restoreMark'>,
): Promise<OwnState> {
  const { firstIndex, lastIndex, snapshot } = restored;
  // A persistent state machine that does not implement `appliedIndex` would have the whole log applied again.
  const index = machine.appliedIndex === undefined ? 0 : await machine.appliedIndex();
  if (!Number.isSafeInteger(index) || index < 0) {
    throw new TypeError(`the state machine's appliedIndex must return a log index or 0, not ${index}`);
  }
  // Entry 1 is never a command, so this is the unchanged data of a founder (`founding/initial-state.ts`).
  if (index === 1 && lastIndex === 0) return { appliedIndex: 0, isCurrent: true };
  if (index > lastIndex) {
    const message = `the state machine has applied entry ${index}, but the log ends at ${lastIndex}, so they come from different nodes or backups; restore both from the same backup, or delete both if other members have the data`;
    throw new StorageError('RAFT_STORAGE_IDENTITY', message);
  }
  if (machine.restoreMark !== undefined && RestoreMark.isIn(restored) && index <= snapshot!.index) {
    machine.restoreMark.isSet = true;
    return { appliedIndex: index, isCurrent: false };
  }
  const state = { appliedIndex: index, isCurrent: index >= (snapshot?.index ?? 0) };
  if (snapshot === undefined || state.isCurrent || index < firstIndex - 1) return state;
  // A lost database also has index 0, and the snapshot may have imported data even if it covers no command.
  if (index === 0 && machine.appliedIndex !== undefined) return state;
  // The state machine only sees commands and switches. If none lies between its index and the snapshot's, it is as
  // current as the snapshot.
  for await (const entry of entriesBetween(storage, index + 1, snapshot.index)) {
    if (changesState(entry)) return state;
  }
  return { ...state, isCurrent: true };
}

/**
 * Replays session entries until the session table has caught up with the state machine. Command results cannot be
 * reconstructed, so a retried command is not applied again and rejects with {@link ResultForgottenError}.
 * Returns the total bytes of all entries in the range.
 */
export async function replaySessions(
  storage: Storage,
  sessions: SessionTable,
  from: LogIndex,
  to: LogIndex,
): Promise<number> {
  let bytes = 0;
  for await (const entry of entriesBetween(storage, from, to)) {
    bytes += entry.data.length;
    if (entry.type !== EntryType.session && entry.type !== EntryType.sessionCommand) continue;
    sessions.replay(entry);
  }
  return bytes;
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
