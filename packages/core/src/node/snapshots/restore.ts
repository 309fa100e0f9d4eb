import type { Clock } from '../../clock.js';
import { StorageError } from '../../errors.js';
import type { StateMachine } from '../../state-machine.js';
import type { Restored, Storage } from '../../storage.js';
import type { SnapshotMeta } from '../../types.js';
import { SessionsReader } from '../sessions/table-snapshot.js';
import type { SessionTable } from '../sessions/table.js';
import { TimeSlice } from './time-slice.js';
import { unframeSnapshot } from './unframing.js';

/** Bytes of the session table to restore before yielding to the event loop. */
const SLICE_BYTES = 64 * 1024;

export interface Restorable {
  readonly clock: Clock;
  readonly machine: Pick<StateMachine, 'appliedIndex' | 'restore' | 'upgraded'>;
  readonly sessions: SessionTable;
}

/** Whether an error indicates a corrupt snapshot, which can be replaced. Other storage errors are fatal. */
export function isCorrupt(error: unknown): error is StorageError {
  return error instanceof StorageError && error.code === 'RAFT_STORAGE_CORRUPT';
}

/**
 * Restores the sessions and the state machine. Throws {@link StorageError} `RAFT_STORAGE_CORRUPT` if the stored
 * snapshot is corrupt. Errors from the state machine propagate.
 */
export function restoreSnapshot(storage: Storage, { machine, ...rest }: Restorable): Promise<void> {
  return readSnapshot(storage, rest, async (state, { index, configuration }) => {
    await machine.restore(state, index);
    // Drain the stream to verify the final checksum, because the state machine may have stopped reading early.
    for await (const chunk of state) void chunk;
    machine.upgraded?.(configuration.commandVersion ?? 0);
  });
}

/**
 * Restores only the sessions, for a state machine that persists its own state. Throws {@link StorageError}
 * `RAFT_STORAGE_CORRUPT` if the session table is corrupt.
 */
export function restoreSessions(storage: Storage, restorable: Omit<Restorable, 'machine'>): Promise<void> {
  return readSnapshot(storage, restorable, async () => {});
}

async function readSnapshot(
  storage: Storage,
  { clock, sessions }: Omit<Restorable, 'machine'>,
  takeState: (state: AsyncIterable<Uint8Array>, meta: SnapshotMeta) => Promise<void>,
): Promise<void> {
  const reader = await storage.openSnapshot();
  if (reader === undefined) throw new StorageError('RAFT_STORAGE_CORRUPT', 'the snapshot is missing');
  try {
    const table = new SessionsReader(sessions);
    const slice = new TimeSlice(clock, SLICE_BYTES);
    const state = await unframeSnapshot(reader.chunks(), (block) => {
      table.take(block);
      return slice.worked(block.length);
    });
    await takeState(state, reader.meta);
    table.finish();
  } finally {
    await reader.close();
  }
}

/**
 * Drops a log that conflicts with the snapshot (paper, figure 13). This happens if the node crashed after persisting a
 * leader's snapshot but before resetting the log. Throws {@link StorageError} `RAFT_STORAGE_CORRUPT` if there is a gap
 * between the snapshot and the log.
 */
export async function dropConflictingLog(storage: Storage, restored: Restored): Promise<Restored> {
  const { snapshot, firstIndex } = restored;
  if (snapshot === undefined || matches(restored, snapshot)) return restored;
  const { index, term } = snapshot;
  if (index < firstIndex - 1) {
    const message = `log entries are missing: the snapshot ends at index ${index}, but the log starts at index ${firstIndex}`;
    throw new StorageError('RAFT_STORAGE_CORRUPT', message);
  }
  await storage.append({ resetTo: { index, term }, entries: [] });
  return { ...restored, firstIndex: index + 1, lastIndex: index, terms: [{ index, term }], configurations: [] };
}

/** Whether the log has the snapshot's last entry, or begins right after it. */
function matches({ firstIndex, lastIndex, terms }: Restored, { index, term }: SnapshotMeta): boolean {
  if (index < firstIndex - 1 || index > lastIndex) return false;
  return terms.findLast((run) => run.index <= index)?.term === term;
}
