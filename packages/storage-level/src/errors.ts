import { RaftError, StorageError } from '@raft/core';
import { restoreAdvice } from '@raft/storage-common';
import { saysTableIsCut } from './leveldb/file-names.js';

const advice = `${restoreAdvice}. \`raft-server storage repair\` repairs it, as \`inspectLevelStorage\` does`;

/** Turns an error of LevelDB or the system into a {@link StorageError}. `action` completes the sentence "cannot …". */
export function storageError(error: unknown, action: string): StorageError {
  if (error instanceof StorageError) return error;
  const codes = new Set<unknown>();
  const messages: string[] = [];
  for (let each: unknown = error, depth = 0; each instanceof Error && depth < 5; each = each.cause, depth++) {
    codes.add((each as NodeJS.ErrnoException).code);
    messages.push(each.message);
  }
  // The innermost error names the cause. The outer ones only say that the database is not open.
  const cause = messages.at(-1) ?? String(error);
  if (codes.has('LEVEL_LOCKED')) {
    const message = `cannot ${action}: it is in use by another storage, in this process or another. Stop that one, or use another directory`;
    return new StorageError('RAFT_STORAGE_IN_USE', message, { cause: error });
  }
  if (codes.has('LEVEL_CORRUPTION') || saysTableIsCut(cause))
    return corrupt(`cannot ${action}: ${cause}`, { cause: error });
  const isFull = codes.has('ENOSPC') || /no space left on device|quota exceeded/i.test(cause);
  const hint = isFull ? '. Free some space and start again' : '';
  return new StorageError('RAFT_STORAGE_IO', `cannot ${action}: ${cause}${hint}`, { cause: error });
}

/** `what` names the file or key, and the damage. */
export function corrupt(what: string, options?: { cause?: unknown }): StorageError {
  return new StorageError('RAFT_STORAGE_CORRUPT', `${what}. ${advice}`, options);
}

/** The error's message without the advice that {@link corrupt} appends. */
export function withoutAdvice(error: unknown): string {
  const message = error instanceof Error ? error.message : String(error);
  return message.replace(`. ${advice}`, '');
}

/** Runs an operation and turns its errors into {@link StorageError}s. See {@link storageError}. */
export async function withContext<T>(action: string, run: () => Promise<T>): Promise<T> {
  try {
    return await run();
  } catch (error) {
    throw error instanceof RaftError ? error : storageError(error, action);
  }
}
