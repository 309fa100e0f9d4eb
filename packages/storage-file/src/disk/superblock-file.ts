import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { RaftError } from '@raft/core';
import type { StorageIdentity } from '@raft/core';
import { syncName } from '@raft/storage-common';
import {
  checkIdentity,
  closeOnError,
  SUPERBLOCK_BYTES,
  SuperblockWriter,
  writeSuperblockFile,
} from '@raft/storage-common/internal';
import type { SuperblockCodec } from '@raft/storage-common/internal';
import { storeFileName, temporarySuffix } from '../format/layout.js';
import type { LogPlace, Superblock } from '../format/records.js';
import { decodeSuperblockFile, encodeMark, encodeSlot, newSuperblock } from '../format/superblock.js';
import type { SuperblockContent } from '../format/superblock.js';
import { storageError, withContext } from '../errors.js';
import type { File, FileSystem, Lane } from './file-system.js';

/** The open file `store`. Its mark is the durable end of the log. */
export type SuperblockFile = SuperblockWriter<Superblock, LogPlace, Lane>;

const codec: SuperblockCodec<Superblock, LogPlace> = {
  encodeSlot,
  encodeMark,
  // Write hard state and identity changes to both slots. The older slot is the fallback if the newer one is corrupt,
  // so it must not contradict them.
  slotsFor: (changed, before) =>
    changed.hardState === before.hardState && changed.identity === before.identity ? 1 : 2,
};

function writerOf(file: File, path: string, superblock: Superblock): SuperblockFile {
  return new SuperblockWriter(file, codec, superblock, (error) =>
    error instanceof RaftError ? error : storageError(error, `write ${path}`, 'broken'),
  );
}

/** Creates the superblock of a new store, with a random store ID. */
export async function createStore(
  fileSystem: FileSystem,
  directory: string,
  { clusterId, nodeId, groupId }: StorageIdentity,
): Promise<SuperblockFile> {
  const storeId = randomUUID();
  return writeNewSuperblock(fileSystem, directory, newSuperblock({ clusterId, nodeId, groupId, storeId }, storeId));
}

/** Writes the superblock to a temporary file and renames it once it is durable. */
export async function writeNewSuperblock(
  fileSystem: FileSystem,
  directory: string,
  superblock: Superblock,
): Promise<SuperblockFile> {
  const path = join(directory, storeFileName);
  return withContext(`create ${path}`, async () => {
    await writeSuperblockFile(await fileSystem.open(path + temporarySuffix, 'create'), codec, superblock);
    // Sync the directory's own entry first, so that any directory with a superblock survives a power failure.
    await syncName(directory, (path) => fileSystem.syncDirectory(path));
    await fileSystem.rename(path + temporarySuffix, path);
    await fileSystem.syncDirectory(directory);
    return writerOf(await fileSystem.open(path, 'write'), path, superblock);
  });
}

/** Opens the file to change a superblock that was read before. */
export async function reopenSuperblock(
  fileSystem: FileSystem,
  directory: string,
  superblock: Superblock,
): Promise<SuperblockFile> {
  const path = join(directory, storeFileName);
  return writerOf(await withContext(`open ${path}`, () => fileSystem.open(path, 'write')), path, superblock);
}

/**
 * Opens the superblock. Throws `StorageError` `RAFT_STORAGE_IDENTITY` if the directory belongs to another node,
 * or `RAFT_STORAGE_CORRUPT` if the superblock is corrupt.
 */
export async function openSuperblock(
  fileSystem: FileSystem,
  directory: string,
  identity: StorageIdentity,
): Promise<{ store: SuperblockFile; content: SuperblockContent }> {
  const path = join(directory, storeFileName);
  return withContext(`open ${path}`, async () =>
    closeOnError(await fileSystem.open(path, 'write'), async (file) => {
      const content = await readSuperblock(file, path);
      checkIdentity(directory, content.superblock.identity, identity);
      return { store: writerOf(file, path, content.superblock), content };
    }),
  );
}

/** Throws `StorageError` `RAFT_STORAGE_CORRUPT` when neither slot is valid. */
export async function readSuperblock(file: File, path: string): Promise<SuperblockContent> {
  const bytes = Buffer.alloc(SUPERBLOCK_BYTES);
  await file.read(bytes, 0);
  return decodeSuperblockFile(bytes, path);
}
