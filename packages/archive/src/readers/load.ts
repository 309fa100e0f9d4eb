import { AbortedError } from '@raft/core';
import { type BackupVisitor, readArchivedBackup } from '../files/backup-file.js';
import { fileError } from '../files/errors.js';
import type { Backup } from '../files/format.js';
import { Rows } from './rows.js';
import type { Selection } from './selection.js';

export function throwIfAborted(signal: AbortSignal | undefined): void {
  if (signal?.aborted === true) throw new AbortedError('reading the rows was aborted', { cause: signal.reason });
}

/** Resolves with the error if the file is corrupt or missing. */
export function loadRows(
  directory: string,
  backup: Backup,
  selection: Selection,
  extra: Pick<BackupVisitor, 'progress' | 'store'>,
): Promise<Rows | Error> {
  const read = (visitor: BackupVisitor) => readArchivedBackup(directory, backup, { ...visitor, ...extra });
  return Rows.load(read, selection).catch(fileError);
}
