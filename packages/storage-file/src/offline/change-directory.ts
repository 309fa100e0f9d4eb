import { dirname, join } from 'node:path';
import type { StorageError } from '@raft/core';
import { existingCopyError, unfinishedChangeError, writeWhole } from '@raft/storage-common/internal';
import type { FileSystem } from '../disk/file-system.js';
import { withContext } from '../errors.js';
import { encodeChangeFile } from '../format/change.js';
import type { DirectoryChange } from '../format/change.js';
import { changeName, temporarySuffix } from '../format/layout.js';
import { applyChange, replaceFile } from '../start/finish-change.js';
import { checkStartable } from './directory-content.js';
import { StagedFiles } from './staged-files.js';

export interface ChangeTask {
  /** A noun for messages: "repair" or "recovery". */
  readonly what: string;
  readonly names: readonly string[];
  /** A directory that does not exist yet. It gets a copy of every file that the change affects. */
  readonly copyTo: string;
}

/**
 * Runs `work` on a staged file system and applies its changes to the directory atomically (see finish-change.ts).
 * Throws `InvalidArgumentError` if `copyTo` exists.
 */
export async function changeDirectory(
  fileSystem: FileSystem,
  directory: string,
  { what, names, copyTo }: ChangeTask,
  work: (staged: FileSystem) => Promise<void>,
): Promise<void> {
  const staged = new StagedFiles(fileSystem, directory, names);
  await work(staged.fileSystem());
  await withContext(`apply the ${what} to ${directory}`, () => checkStartable(staged.fileSystem(), directory));
  await copyFiles(fileSystem, directory, staged.changed, copyTo);
  const path = join(directory, changeName);
  const change = { what, files: staged.changes() };
  await withContext(`write ${path}`, () => writeChange(fileSystem, path, change, names));
  try {
    await applyChange(fileSystem, directory, change);
  } catch (error) {
    throw unfinishedChangeError(error as StorageError);
  }
}

async function copyFiles(
  fileSystem: FileSystem,
  directory: string,
  names: readonly string[],
  copyTo: string,
): Promise<void> {
  await withContext(`create ${copyTo}`, async () => {
    const exists = await fileSystem.list(copyTo).then(
      () => true,
      (error: NodeJS.ErrnoException) => error.code !== 'ENOENT',
    );
    if (exists) throw existingCopyError(copyTo);
    await fileSystem.makeDirectory(copyTo);
  });
  for (const name of names) {
    await withContext(`copy ${name} to ${copyTo}`, () => fileSystem.copy(join(directory, name), join(copyTo, name)));
  }
  await withContext(`sync ${copyTo}`, async () => {
    await fileSystem.syncDirectory(copyTo);
    await fileSystem.syncDirectory(dirname(copyTo));
  });
}

async function writeChange(
  fileSystem: FileSystem,
  path: string,
  change: DirectoryChange,
  names: readonly string[],
): Promise<void> {
  const bytes = encodeChangeFile(change);
  if (names.includes(changeName + temporarySuffix)) await fileSystem.remove(path + temporarySuffix);
  await replaceFile(fileSystem, path, (file) => writeWhole(file, bytes, 0));
}
