import { RaftError, StorageError } from '@raft/core';
import type { IndexRange } from '@raft/core';
import { restoreAdvice } from '@raft/storage-common';
import { CorruptionError } from '@raft/storage-common/internal';

const fullCodes: ReadonlySet<unknown> = new Set(['ENOSPC', 'EDQUOT']);

/**
 * Turns a file system's error into a {@link StorageError}. `action` completes the sentence "cannot …". With `broken`, a full disk
 * counts as any other error, because something may have been written.
 */
export function storageError(error: unknown, action: string, broken?: 'broken'): StorageError {
  if (error instanceof StorageError) return error;
  const cause = error instanceof Error ? error.message : String(error);
  if (broken === undefined && fullCodes.has((error as NodeJS.ErrnoException | undefined)?.code))
    return diskFull(action, { cause: error });
  return new StorageError('RAFT_STORAGE_IO', `cannot ${action}: ${cause}`, { cause: error });
}

export function diskFull(action: string, options?: { cause?: unknown }): StorageError {
  return new StorageError('RAFT_STORAGE_FULL', `cannot ${action}: the disk is full, free some space`, options);
}

/** Runs file operations, and turns their errors into {@link StorageError}s. For the other arguments see {@link storageError}. */
export async function withContext<T>(action: string, run: () => Promise<T>, broken?: 'broken'): Promise<T> {
  try {
    return await run();
  } catch (error) {
    throw error instanceof RaftError ? error : storageError(error, action, broken);
  }
}

export interface DamagePlace {
  readonly path: string;
  readonly offset: number;
  /** The log entries that cannot be read because of the damage. */
  readonly entries?: IndexRange | undefined;
}

/** `RAFT_STORAGE_CORRUPT`, with the place of the damage. */
export class DamageError extends CorruptionError {
  readonly place: DamagePlace;

  constructor(place: DamagePlace, why: string) {
    const { path, offset, entries } = place;
    const which = entries
      ? ` (entries ${entries.to === undefined ? `from ${entries.from} on` : `${entries.from} to ${entries.to}`})`
      : '';
    super(`${path} is damaged at offset ${offset}${which}: ${why}`, restoreAdvice);
    this.place = place;
  }
}

/** Damage in the log, with the entries that it concerns: from `nextIndex` to `lastIndex`, or to an unknown end. */
export function logDamage(
  { path, brokenAt, nextIndex }: { readonly path: string; readonly brokenAt: number; readonly nextIndex: number },
  why: string,
  lastIndex?: number,
): DamageError {
  const to = lastIndex === undefined || lastIndex < nextIndex ? undefined : lastIndex;
  return new DamageError({ path, offset: brokenAt, entries: { from: nextIndex, to } }, why);
}
