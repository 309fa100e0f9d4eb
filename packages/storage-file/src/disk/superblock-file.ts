import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import type { StorageIdentity } from '@raft/core';
import { syncName } from '@raft/storage-common';
import { checkIdentity, MARK_BYTES, MARK_OFFSET, SUPERBLOCK_BYTES } from '@raft/storage-common/internal';
import { storeFileName, temporarySuffix } from '../format/layout.js';
import type { LogPlace, Superblock } from '../format/records.js';
import { decodeSuperblockFile, encodeMark, encodeSlot, newSuperblock } from '../format/superblock.js';
import type { SuperblockContent } from '../format/superblock.js';
import { storageError, withContext } from '../errors.js';
import { writeWhole } from './file-system.js';
import type { File, FileSystem, Lane } from './file-system.js';

/** The fields that change while a storage is in use, or by a repair. */
export type SuperblockChange = Partial<Pick<Superblock, 'identity' | 'durable' | 'snapshot' | 'hardState'>>;

/** The open file `store`. */
export class SuperblockFile {
  readonly #file: File;
  readonly #path: string;
  readonly #mark: Buffer = Buffer.alloc(MARK_BYTES);
  #superblock: Superblock;
  #lastUpdate: Promise<void> = Promise.resolve();

  constructor(file: File, path: string, superblock: Superblock) {
    this.#file = file;
    this.#path = path;
    this.#superblock = superblock;
  }

  get superblock(): Superblock {
    return this.#superblock;
  }

  /** Resolves when the change is durable. Concurrent calls are applied in order. */
  update(change: SuperblockChange, lane?: Lane): Promise<void> {
    const done = this.#lastUpdate.then(() => this.#write({ ...this.#superblock, ...change }, lane));
    this.#lastUpdate = done.catch(() => undefined); // the caller gets the error
    return done;
  }

  async #write(changed: Superblock, lane: Lane | undefined): Promise<void> {
    const before = this.#superblock;
    // Write hard state and identity changes to both slots. The older slot is the fallback if the newer one is corrupt,
    // so it must not contradict them.
    const times = changed.hardState === before.hardState && changed.identity === before.identity ? 1 : 2;
    for (let i = 0; i < times; i++) {
      const next = { ...changed, generation: this.#superblock.generation + 1 };
      const write = async (): Promise<void> => {
        await writeSlot(this.#file, next);
        await this.#file.sync(lane);
      };
      await withContext(`write ${this.#path}`, write, 'broken');
      this.#superblock = next;
    }
  }

  /**
   * Records the durable end of the log without an fsync, which is enough to survive a process crash. Calls must not
   * overlap.
   */
  async mark(place: LogPlace): Promise<void> {
    encodeMark(this.#mark, place);
    try {
      await writeWhole(this.#file, this.#mark, MARK_OFFSET);
    } catch (error) {
      throw storageError(error, `write ${this.#path}`, 'broken');
    }
  }

  async close(): Promise<void> {
    await this.#lastUpdate;
    await this.#file.close();
  }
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
    const made = await fileSystem.open(path + temporarySuffix, 'create');
    try {
      await writeWhole(made, Buffer.alloc(SUPERBLOCK_BYTES), 0);
      await writeSlot(made, superblock);
      await made.sync();
    } finally {
      await made.close();
    }
    // Sync the directory's own entry first, so that any directory with a superblock survives a power failure.
    await syncName(directory, (path) => fileSystem.syncDirectory(path));
    await fileSystem.rename(path + temporarySuffix, path);
    await fileSystem.syncDirectory(directory);
    return new SuperblockFile(await fileSystem.open(path, 'write'), path, superblock);
  });
}

/** Opens the file to change a superblock that was read before. */
export async function reopenSuperblock(
  fileSystem: FileSystem,
  directory: string,
  superblock: Superblock,
): Promise<SuperblockFile> {
  const path = join(directory, storeFileName);
  return new SuperblockFile(await withContext(`open ${path}`, () => fileSystem.open(path, 'write')), path, superblock);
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
  return withContext(`open ${path}`, async () => {
    const file = await fileSystem.open(path, 'write');
    try {
      const content = await readSuperblock(file, path);
      checkIdentity(directory, content.superblock.identity, identity);
      return { store: new SuperblockFile(file, path, content.superblock), content };
    } catch (error) {
      await file.close();
      throw error;
    }
  });
}

/** Throws `StorageError` `RAFT_STORAGE_CORRUPT` when neither slot is valid. */
export async function readSuperblock(file: File, path: string): Promise<SuperblockContent> {
  const bytes = Buffer.alloc(SUPERBLOCK_BYTES);
  await file.read(bytes, 0);
  return decodeSuperblockFile(bytes, path);
}

async function writeSlot(file: File, superblock: Superblock): Promise<void> {
  const { bytes, offset } = encodeSlot(superblock);
  await writeWhole(file, bytes, offset);
}
