import { constants, existsSync } from 'node:fs';
import type { Stats } from 'node:fs';
import { lchown, lstat, open, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { isStorageFile } from '@raft/storage-common/internal';
import { StorageError } from '@raft/core';

// A server usually runs as its own user, and `raft-server storage` as root. Every command may create files, if only a
// lock file, and the server could not open them. Switching to the server's user instead would not work: under systemd,
// that user can neither reach the data directory from outside the service nor create a backup next to it.

export interface Owner {
  readonly uid: number;
  readonly gid: number;
}

/**
 * Returns the owner of the storage's files, if this process is root and the owner is not. The directory itself is no
 * guide, because the root of a volume often belongs to root.
 */
export async function findOtherOwner(directory: string): Promise<Owner | undefined> {
  if (process.geteuid?.() !== 0) return undefined;
  // Opening the storage reports a directory that is missing or unreadable.
  const names = await readdir(directory).catch(() => []);
  for (const name of names.filter((each) => isStorageFile(each))) {
    const stats = await statIfExists(join(directory, name));
    if (stats !== undefined && stats.uid !== 0) return stats;
  }
  return undefined;
}

/**
 * Gives `owner` the storage files in a directory that belong to root, including those left by an interrupted command.
 * A backup is given as a whole, so that it can replace the data directory. Throws {@link StorageError}.
 */
export async function restoreOwner(directory: string, owner: Owner, isBackup: boolean): Promise<void> {
  try {
    if (isBackup) return await changeOwner(directory, owner);
    for (const name of await readdir(directory)) {
      if (isStorageFile(name)) await changeOwner(join(directory, name), owner);
    }
  } catch (cause) {
    const what = `cannot change the owner of the new files in ${directory} to ${owner.uid}:${owner.gid}`;
    throw new StorageError('RAFT_STORAGE_IO', `${what}: ${(cause as Error).message}`, { cause });
  }
}

/** Does not follow symbolic links, which the server's user could point at any file. */
async function changeOwner(path: string, owner: Owner): Promise<void> {
  const stats = await statIfExists(path);
  if (stats?.isDirectory() === true) {
    // That user could also replace the directory with a link meanwhile, so reach its files through a descriptor.
    const handle = await open(path, constants.O_RDONLY | constants.O_DIRECTORY | constants.O_NOFOLLOW);
    try {
      const pinned = existsSync('/proc/self/fd') ? `/proc/self/fd/${handle.fd}` : path;
      for (const name of await readdir(pinned)) await changeOwner(join(pinned, name), owner);
    } finally {
      await handle.close();
    }
  }
  if (stats?.uid === 0) await lchown(path, owner.uid, owner.gid);
}

async function statIfExists(path: string): Promise<Stats | undefined> {
  try {
    return await lstat(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}
