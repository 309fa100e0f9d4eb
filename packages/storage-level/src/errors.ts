import { RaftError, StorageError } from '@raft/core';
import { isError } from '@raft/core/internal';
import { restoreAdvice } from '@raft/storage-common';
import { CorruptionError, missingFeatureHint } from '@raft/storage-common/internal';

const advice = `${restoreAdvice}. To repair it, run \`raft-server storage repair\` or use \`inspectLevelStorage\``;
const unsupportedHint =
  '; LevelDB needs a file system that supports file locks, mmap, and fsync of files and directories';

/** Converts a LevelDB or system error to a {@link StorageError}. `action` completes the sentence "cannot …". */
export function storageError(error: unknown, action: string): StorageError {
  if (error instanceof StorageError) return error;
  const codes = new Set<unknown>();
  const messages: string[] = [];
  for (let each: unknown = error, depth = 0; isError(each) && depth < 5; each = each.cause, depth++) {
    codes.add((each as NodeJS.ErrnoException).code);
    messages.push(each.message);
  }
  // The innermost error names the cause. The outer ones only say that the database is not open.
  const cause = messages.at(-1) ?? String(error);
  const reason = classifyLevelMessage(cause);
  if (codes.has('LEVEL_LOCKED') && reason !== 'unsupported') {
    const message = `cannot ${action}: the database is in use by this or another process; stop the node that is using it, or use a different directory`;
    return new StorageError('RAFT_STORAGE_IN_USE', message, { cause: error });
  }
  if (codes.has('LEVEL_CORRUPTION') || reason === 'truncatedTable') {
    return corrupt(`cannot ${action}: ${cause}`, { cause: error });
  }
  const isFull = codes.has('ENOSPC') || reason === 'diskFull';
  const hint = isFull
    ? '. Free some space or inodes, and restart'
    : reason === 'unsupported'
      ? unsupportedHint
      : missingFeatureHint(error);
  return new StorageError('RAFT_STORAGE_IO', `cannot ${action}: ${cause}${hint}`, { cause: error });
}

/**
 * Classifies a LevelDB error by its message text. This is unavoidable because LevelDB reports every failed system call
 * as `LEVEL_IO_ERROR` and exposes the errno only as text. A read past the end of a truncated table shows up as EINVAL.
 */
function classifyLevelMessage(message: string): 'truncatedTable' | 'diskFull' | 'unsupported' | undefined {
  if (/\.ldb: (Invalid argument|No such file or directory)/.test(message)) return 'truncatedTable';
  if (/^IO error: .*(Invalid argument|not supported|not implemented|No locks available|No such device)$/.test(message))
    return 'unsupported';
  return /no space left on device|quota exceeded/i.test(message) ? 'diskFull' : undefined;
}

/** Creates a corruption error. `what` names the file or key and describes the corruption. */
export function corrupt(what: string, options?: { cause?: unknown }): StorageError {
  return new CorruptionError(what, advice, options);
}

/** The error's message without the advice that {@link corrupt} appends. */
export function withoutAdvice(error: StorageError): string {
  return error instanceof CorruptionError ? error.what : error.message;
}

/** Runs an operation and turns its errors into {@link StorageError}s. See {@link storageError}. */
export async function withContext<T>(action: string, run: () => Promise<T>): Promise<T> {
  try {
    return await run();
  } catch (error) {
    throw error instanceof RaftError ? error : storageError(error, action);
  }
}
