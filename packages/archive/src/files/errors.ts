import type { RaftError } from '@raft/core';

export const isCorrupt = (error: unknown): boolean => (error as RaftError | undefined)?.code === 'RAFT_STORAGE_CORRUPT';
export const isMissing = (error: unknown): boolean => (error as NodeJS.ErrnoException | undefined)?.code === 'ENOENT';

/** A rejection handler for a file that the archiver may have expired meanwhile. */
export function ignoreMissing(error: unknown): undefined {
  if (!isMissing(error)) throw error;
  return undefined;
}

/** Returns the error if it concerns only one file, so that the caller can use another. Otherwise throws it. */
export function fileError(error: unknown): Error {
  if (isCorrupt(error) || isMissing(error)) return error as Error;
  throw error;
}
