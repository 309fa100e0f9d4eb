import { mkdir, readdir, rm, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { RaftError, StorageError } from '@raft/core';
import { lockDirectory } from './directory-lock.js';
import { isStorageFile, isStoredData } from './file-names.js';
import { syncDirectory, syncName } from './sync.js';

/*
 * THE DIRECTORY OF AN EPHEMERAL MEMBER
 *
 *   raft-scratch-v1/            the storage backend's data directory
 *   raft-scratch-v1/DISCARDED   empty; the data is obsolete, and the next start deletes it
 *   raft-set-aside-v1/          see `set-aside.ts`
 *
 * A permanent member's files are at the top level, where nothing is ever deleted. A member that used to be ephemeral
 * keeps using the subdirectory. Nothing is moved or marked, so the switch can be rolled back, and workers that share the
 * directory can switch one at a time.
 */
export const scratchName = 'raft-scratch-v1';
export const setAsideName = 'raft-set-aside-v1';
const markName = 'DISCARDED';

export interface ScratchDirectory {
  /** Where the storage backend keeps its files. */
  readonly path: string;
  /** Durably marks the data as obsolete. The storage backend may still be open. */
  discard(): Promise<void>;
}

export interface DirectoryUse {
  readonly directory: string;
  readonly isEphemeral: boolean;
  /** The flag or option that makes a member ephemeral, as messages name it. */
  readonly option: string;
}

/**
 * Resolves with whether the member's data belongs in the subdirectory. Throws {@link StorageError}
 * `RAFT_STORAGE_IDENTITY` if the member must not use the directory. Changes nothing.
 */
export async function checkDirectoryUse({ directory, isEphemeral, option }: DirectoryUse): Promise<boolean> {
  const entries = await readdir(directory, { withFileTypes: true }).catch((error: NodeJS.ErrnoException) =>
    // A permanent member's storage backend lists the directory too, and reports the failure.
    error.code === 'ENOENT' || !isEphemeral ? [] : throwStorageError(directory, error),
  );
  const refuse = (problem: string): never => {
    throw new StorageError('RAFT_STORAGE_IDENTITY', `${directory} ${problem}, or use another directory`);
  };
  const isPermanent = entries.some(({ name }) => isStoredData(name));
  const scratch = entries.find(({ name }) => name === scratchName);
  if (basename(directory) === scratchName) refuse('is part of a scratch directory; use its parent');
  // The member that has set the data aside may replace it at any time.
  if (basename(directory) === setAsideName)
    refuse('is a copy that was set aside; rename it and run storage recover on it');
  if (isEphemeral && isPermanent) refuse(`contains the data of a permanent member; remove ${option}`);
  // A directory has both kinds of data if an earlier release has ignored the subdirectory. It is permanent from then on.
  if (isPermanent) return false;
  // A symbolic link could lead to the data of another member.
  if (scratch?.isDirectory() === false) refuse(`contains ${scratchName}, which is not a directory; remove it`);
  return isEphemeral || scratch !== undefined;
}

/**
 * Checks the directory like {@link checkDirectoryUse}. Also creates the subdirectory and deletes any discarded data.
 * Resolves with undefined if the data belongs at the top level. Throws {@link StorageError}.
 */
export async function prepareScratch(use: DirectoryUse): Promise<ScratchDirectory | undefined> {
  if (!(await checkDirectoryUse(use))) return undefined;
  const path = join(use.directory, scratchName);
  try {
    await createDurably(path);
    if ((await readdir(path)).includes(markName)) await deleteDiscarded(path);
  } catch (error) {
    throwStorageError(use.directory, error);
  }
  return {
    path,
    async discard() {
      await writeFile(join(path, markName), '', { mode: 0o600 });
      await syncDirectory(path);
    },
  };
}

async function createDurably(path: string): Promise<void> {
  const first = await mkdir(path, { recursive: true, mode: 0o700 });
  if (first === undefined) return;
  for (let made = path; made.length >= first.length && made !== dirname(made); made = dirname(made)) {
    await syncName(made);
  }
}

/** The mark is durable before the first deletion and is deleted last, so the next start finishes an interrupted run. */
async function deleteDiscarded(path: string): Promise<void> {
  // The storage backend takes the same lock, and logs the same warnings.
  const release = await lockDirectory(path, () => {});
  try {
    const names = await readdir(path);
    // Another process may have started over before this one got the lock.
    if (!names.includes(markName)) return;
    await syncDirectory(path);
    for (const name of names) {
      if (isStorageFile(name) && name !== 'LOCK') await rm(join(path, name), { recursive: true });
    }
    await syncDirectory(path);
    await rm(join(path, markName));
    await syncDirectory(path);
  } finally {
    await release();
  }
}

export function throwStorageError(directory: string, cause: unknown): never {
  if (cause instanceof RaftError) throw cause;
  const { code, message } = cause as NodeJS.ErrnoException;
  throw new StorageError(
    code === 'ENOSPC' || code === 'EDQUOT' ? 'RAFT_STORAGE_FULL' : 'RAFT_STORAGE_IO',
    `cannot use ${directory} as a scratch directory: ${message}`,
    { cause },
  );
}
