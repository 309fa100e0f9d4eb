import { join } from 'node:path';
import type { StorageIdentity } from '@raft/core';
import { copyMarkerName, MarkedAsCopyError } from '@raft/storage-common/internal';
import type { FileSystem } from '../disk/file-system.js';
import type { Leftovers } from '../disk/leftovers.js';
import { createStore, openSuperblock } from '../disk/superblock-file.js';
import type { SuperblockFile } from '../disk/superblock-file.js';
import { FileCorruptionError, withContext } from '../errors.js';
import { changeName, idsOf, isTemporary, storeFileName } from '../format/layout.js';
import type { SuperblockContent } from '../format/superblock.js';
import { finishChange } from './finish-change.js';

export interface OpenedDirectory {
  readonly store: SuperblockFile;
  readonly content: SuperblockContent;
  /** Names of the files, without temporary ones. */
  readonly names: readonly string[];
}

/**
 * Runs the first phase of startup: completes an interrupted repair, reads or creates the superblock, and removes
 * temporary files. The caller must hold the lock. Throws `StorageError` `RAFT_STORAGE_IDENTITY` or
 * `RAFT_STORAGE_CORRUPT`.
 */
export async function openDirectory(
  fileSystem: FileSystem,
  directory: string,
  identity: StorageIdentity,
  leftovers: Leftovers,
): Promise<OpenedDirectory> {
  const list = (): Promise<string[]> => withContext(`list ${directory}`, () => fileSystem.list(directory));
  const finished = (await list()).includes(changeName) ? await finishChange(fileSystem, directory) : undefined;
  const all = await list();
  if (all.includes(copyMarkerName(identity))) throw new MarkedAsCopyError(directory, identity);
  const names = all.filter((name) => !isTemporary(name));
  if (!names.includes(storeFileName)) {
    if (idsOf(names, 'log').length + idsOf(names, 'snapshot').length > 0) {
      throw new FileCorruptionError(
        { path: join(directory, storeFileName), offset: 0 },
        'the file is missing, but log or snapshot files exist',
      );
    }
    await removeTemporary(leftovers, directory, all);
    const store = await createStore(fileSystem, directory, identity);
    const { superblock } = store;
    const content = { superblock, durable: superblock.durable, isMarkCorrupt: false, repairs: [] };
    return { store, content, names };
  }
  const { store, content } = await openSuperblock(fileSystem, directory, identity);
  // Remove files only after the superblock has confirmed that the directory belongs to this node.
  await removeTemporary(leftovers, directory, all);
  const repairs = [...(finished === undefined ? [] : [finished]), ...content.repairs];
  return { store, content: { ...content, repairs }, names };
}

async function removeTemporary(leftovers: Leftovers, directory: string, names: readonly string[]): Promise<void> {
  for (const name of names.filter(isTemporary)) await leftovers.tryRemove(join(directory, name));
}
