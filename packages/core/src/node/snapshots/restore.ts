import type { Clock } from '../../clock.js';
import { StorageError } from '../../errors.js';
import type { Restored, SnapshotReader, Storage } from '../../storage.js';
import type { LogIndex, SnapshotMeta } from '../../types.js';
import { SessionsReader } from '../sessions/table-snapshot.js';
import type { SessionTable } from '../sessions/table.js';
import type { LeasedMachine } from '../machine/lease.js';
import { readStateIndex, StaleStateError } from './format/checkpoint.js';
import { TimeSlice } from './time-slice.js';
import { unframeSnapshot, verifiedChunks } from './format/unframing.js';

/** Bytes to verify, or to restore into the session table, before yielding to the event loop. */
const SLICE_BYTES = 64 * 1024;

export interface Restorable {
  readonly clock: Clock;
  readonly machine: Omit<LeasedMachine<unknown>, 'apply' | 'codec' | 'resultCodec'>;
  readonly sessions: SessionTable;
}

/** Whether an error indicates a corrupt snapshot, which can be replaced. Other storage errors are fatal. */
export function isCorrupt(error: unknown): error is StorageError {
  return error instanceof StorageError && error.code === 'RAFT_STORAGE_CORRUPT';
}

export interface StoredSnapshot {
  readonly bytes: number;
  /** Set only for a checkpoint (see `checkpoint.ts`). */
  readonly stateIndex: LogIndex | undefined;
  /** The longest wait for the state machine, if this process took the snapshot. */
  readonly pauseMs?: number;
}

/** The state that a state machine has at startup. */
export interface OwnState {
  readonly appliedIndex: LogIndex;
  /** Whether the state is known to include everything in the snapshot. */
  readonly isCurrent: boolean;
}

/**
 * Restores the sessions, and the state machine unless its `own` state is recent enough. Throws {@link StorageError}
 * `RAFT_STORAGE_CORRUPT` if the stored snapshot is corrupt, and {@link StaleStateError} if it is a checkpoint that is
 * ahead of that state. Errors from the state machine propagate.
 */
export async function restoreSnapshot(
  storage: Storage,
  { clock, machine, sessions }: Restorable,
  own?: OwnState,
): Promise<StoredSnapshot> {
  const reader = await storage.openSnapshot();
  if (reader === undefined) throw new StorageError('RAFT_STORAGE_CORRUPT', 'the snapshot is missing');
  try {
    const table = new SessionsReader(sessions);
    const slice = new TimeSlice(clock, SLICE_BYTES);
    const take = (block: Uint8Array): Promise<void> => {
      table.take(block);
      return slice.worked(block.length);
    };
    let isCheckpoint = false;
    const body = await unframeSnapshot(reader.chunks(), take, own && (() => (isCheckpoint = true)));
    const stateIndex = isCheckpoint ? await readStateIndex(body) : undefined;
    if (own !== undefined && stateIndex !== undefined) {
      // Even a complete log is no substitute, because the state may have started with imported data.
      if (own.appliedIndex < stateIndex) throw new StaleStateError(own.appliedIndex, stateIndex);
    } else if (own?.isCurrent !== true) {
      if (machine.appliedIndex !== undefined) await verify(reader, clock);
      await machine.restoreMark?.set();
      if (table.attachment !== undefined) machine.traits.attachment?.offer(table.attachment);
      await machine.restore(body, reader.meta.index);
      await machine.upgraded?.(reader.meta.configuration.commandVersion ?? 0);
    }
    table.finish();
    await machine.restoreMark?.clear();
    return { bytes: reader.size, stateIndex };
  } finally {
    await reader.close();
  }
}

/** A persistent state machine may delete its state when a restore begins, and that state may be the only intact copy. */
async function verify(reader: SnapshotReader, clock: Clock): Promise<void> {
  const slice = new TimeSlice(clock, SLICE_BYTES);
  for await (const chunk of verifiedChunks(reader, true)) await slice.worked(chunk.length);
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
