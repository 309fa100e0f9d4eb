import { link, readdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { StorageError } from '@raft/core';
import { syncDirectory, syncFile, unfinishedChangeError } from '@raft/storage-common/internal';
import { withContext } from '../errors.js';
import { changeName, databaseName } from '../format/layout.js';
import { lockName } from '../leveldb/file-names.js';
import { finishChange } from '../start/finish-change.js';

/**
 * Atomically replaces the database and the superblock with those in the directory `made` (see start/finish-change.ts).
 * The caller must hold the database lock, which is not released.
 */
export async function changeDirectory(path: string, made: string): Promise<void> {
  // Windows cannot move or remove the lock file while it is held, so a committed change could never be completed.
  if (process.platform === 'win32') {
    throw new StorageError(
      'RAFT_STORAGE_IO',
      `cannot replace the LevelDB database in ${path} on Windows, so nothing was changed; run this on a copy on Linux or macOS`,
    );
  }
  const database = join(made, databaseName);
  await withContext(`sync ${made}`, async () => {
    await rm(join(database, lockName), { force: true });
    for (const name of await readdir(database)) await syncFile(join(database, name));
    // Share one lock file between both databases, so that a process waiting for the old lock cannot acquire the new
    // one. Link the file without opening it, because closing any descriptor for it would release the lock.
    await link(join(path, databaseName, lockName), join(database, lockName));
    await syncDirectory(database);
    await syncDirectory(made);
  });
  await withContext(`change ${path}`, () => rename(made, join(path, changeName)));
  try {
    await finishChange(path);
  } catch (error) {
    throw unfinishedChangeError(error as StorageError);
  }
}
