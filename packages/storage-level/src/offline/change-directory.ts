import { link, readdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { StorageError } from '@raft/core';
import { syncDirectory, syncFile, unfinishedChangeError } from '@raft/storage-common/internal';
import { withContext } from '../errors.js';
import { changeName, databaseName } from '../format/layout.js';
import { lockName } from '../leveldb/file-names.js';
import { finishChange } from '../start/finish-change.js';

/**
 * Replaces the database and the superblock by those in the directory `made`, completely or not at all (see start/finish-change.ts).
 * The caller holds the lock of the database, and keeps it.
 */
export async function changeDirectory(path: string, made: string): Promise<void> {
  const database = join(made, databaseName);
  await withContext(`sync ${made}`, async () => {
    await rm(join(database, lockName), { force: true });
    for (const name of await readdir(database)) await syncFile(join(database, name));
    // Both databases share one lock file, so that a process that waits for the lock of the old one does not get that of the new one.
    // The file is linked, not opened: closing a descriptor of it would release the lock.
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
