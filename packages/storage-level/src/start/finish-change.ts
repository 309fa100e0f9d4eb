import { rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { syncDirectory } from '@raft/storage-common/internal';
import { exists } from '../disk/file-system.js';
import { withContext } from '../errors.js';
import { changeName, databaseName, superblockName } from '../format/layout.js';
import { dropLogs } from '../leveldb/log-rescue.js';
import { lockDatabase } from '../offline/scratch.js';

/*
 * A repair or recovery must replace the database and the superblock atomically. It builds both in a separate directory
 * and renames that to `change` once it is durable. The rename is the commit point: from then on, every open first moves
 * the files into place, until that has completed.
 */

/** Completes a committed change. The caller must hold the database lock. */
export async function finishChange(path: string): Promise<void> {
  const change = join(path, changeName);
  const old = join(change, 'old');
  const sync = async (): Promise<void> => {
    await syncDirectory(change);
    await syncDirectory(path);
  };
  await withContext(`apply the change in ${change}`, async () => {
    await sync();
    if (await exists(join(change, databaseName))) {
      await rm(old, { recursive: true, force: true });
      await rename(join(path, databaseName), old);
      await sync();
      await rename(join(change, databaseName), join(path, databaseName));
      await sync();
    }
    if (await exists(join(change, superblockName)))
      await rename(join(change, superblockName), join(path, superblockName));
    await sync();
    // The kept logs belong to the replaced database.
    await dropLogs(path);
    await rm(change, { recursive: true, force: true });
    await syncDirectory(path);
  });
}

/**
 * Completes an interrupted change, if any, and returns a message that describes it. Throws {@link StorageError}
 * `RAFT_STORAGE_IN_USE` if the database is open.
 */
export async function finishInterrupted(path: string): Promise<string[]> {
  if (!(await withContext(`inspect ${path}`, () => exists(join(path, changeName))))) return [];
  const { lock, place } = await withContext(`lock ${path}`, () => lockDatabase(path));
  try {
    await finishChange(path);
  } finally {
    await lock.close();
    await rm(place, { recursive: true, force: true });
  }
  return ['completed an interrupted repair or recovery'];
}
