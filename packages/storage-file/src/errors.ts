import { RaftError, StorageError } from '@raft/core';
import type { IndexRange } from '@raft/core';
import { restoreAdvice } from '@raft/storage-common';
import { CorruptionError, missingFeatureHint } from '@raft/storage-common/internal';

const fullCodes: ReadonlySet<unknown> = new Set(['ENOSPC', 'EDQUOT']);

/**
 * Converts a file system error to a {@link StorageError}. `action` completes the sentence "cannot …". With `broken`, a
 * full disk is treated like any other I/O error, because data may have been partially written.
 */
export function storageError(error: unknown, action: string, broken?: 'broken'): StorageError {
  if (error instanceof StorageError) return error;
  const cause = error instanceof Error ? error.message : String(error);
  if (broken === undefined && fullCodes.has((error as NodeJS.ErrnoException | undefined)?.code))
    return diskFull(action, { cause: error });
  return new StorageError('RAFT_STORAGE_IO', `cannot ${action}: ${cause}${missingFeatureHint(error)}`, {
    cause: error,
  });
}

export function diskFull(action: string, options?: { cause?: unknown }): StorageError {
  return new StorageError(
    'RAFT_STORAGE_FULL',
    `cannot ${action}: the disk is full; free some space or inodes`,
    options,
  );
}

/** Runs file operations and converts their errors with {@link storageError}, which documents the other arguments. */
export async function withContext<T>(action: string, run: () => Promise<T>, broken?: 'broken'): Promise<T> {
  try {
    return await run();
  } catch (error) {
    throw error instanceof RaftError ? error : storageError(error, action, broken);
  }
}

export interface CorruptionLocation {
  readonly path: string;
  readonly offset: number;
  /** The log entries that the corruption makes unreadable. */
  readonly entries?: IndexRange | undefined;
}

/** A `RAFT_STORAGE_CORRUPT` error that carries the location of the corruption. */
export class FileCorruptionError extends CorruptionError {
  readonly place: CorruptionLocation;

  constructor(place: CorruptionLocation, why: string) {
    const { path, offset, entries } = place;
    const which = entries
      ? ` (entries ${entries.to === undefined ? `${entries.from} and later` : `${entries.from} to ${entries.to}`})`
      : '';
    super(`${path} is corrupt at offset ${offset}${which}: ${why}`, restoreAdvice);
    this.place = place;
  }
}

/** Creates the error for log corruption that affects entries `nextIndex` to `lastIndex`, or to an unknown end. */
export function logCorruption(
  { path, brokenAt, nextIndex }: { readonly path: string; readonly brokenAt: number; readonly nextIndex: number },
  why: string,
  lastIndex?: number,
): FileCorruptionError {
  const to = lastIndex === undefined || lastIndex < nextIndex ? undefined : lastIndex;
  return new FileCorruptionError({ path, offset: brokenAt, entries: { from: nextIndex, to } }, why);
}
