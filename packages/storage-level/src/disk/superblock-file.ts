import { constants, writeSync } from 'node:fs';
import { open, rename } from 'node:fs/promises';
import type { FileHandle } from 'node:fs/promises';
import { join } from 'node:path';
import { syncName } from '@raft/storage-common';
import {
  closeOnError,
  ignoreMissing,
  retryWhileBusy,
  SUPERBLOCK_BYTES,
  SuperblockWriter,
  syncDirectory,
  writeSuperblockFile,
} from '@raft/storage-common/internal';
import type { SuperblockCodec, WritableFile } from '@raft/storage-common/internal';
import { superblockName } from '../format/layout.js';
import { saltOf } from '../format/records.js';
import type { StoreRecord } from '../format/records.js';
import { decodeSuperblock, encodeMark, encodeSlot } from '../format/superblock.js';
import type { Superblock, SuperblockContent } from '../format/superblock.js';

/** The open file `raft-level`. Its mark is the number of durable writes. */
export type SuperblockFile = SuperblockWriter<Superblock, number>;

function writerOf(handle: FileHandle, superblock: Superblock): SuperblockFile {
  const salt = saltOf(superblock.databaseId);
  const codec: SuperblockCodec<Superblock, number> = {
    encodeSlot,
    encodeMark: (mark, writes) => encodeMark(mark, salt, writes),
    slotsFor: (changed, before) => (changed.writes === before.writes ? 0 : 1),
  };
  return new SuperblockWriter(writable(handle, 'datasync'), codec, superblock);
}

function writable(handle: FileHandle, sync: 'sync' | 'datasync'): WritableFile {
  return {
    write: async (bytes, offset) => (await handle.write(bytes, 0, bytes.length, offset)).bytesWritten,
    async writeMark(bytes, offset) {
      // On macOS, LevelDB's fsync does not flush the drive's cache. Node's flushes the entire cache.
      if (process.platform === 'darwin') await handle.datasync();
      // Write synchronously because every acknowledgment waits for this. It takes about 10 microseconds, compared with
      // 100 through the thread pool.
      return writeSync(handle.fd, bytes, 0, bytes.length, offset);
    },
    sync: () => handle[sync](),
    close: () => handle.close(),
  };
}

/** Creates the superblock of a new database. The file is renamed into place only after it is durable. */
export async function createSuperblock(directory: string, store: StoreRecord): Promise<SuperblockFile> {
  const path = join(directory, superblockName);
  const superblock = { ...store, generation: 0, writes: 0 };
  await writeSuperblockFile(writable(await open(`${path}.tmp`, 'w'), 'sync'), { encodeSlot }, superblock);
  await retryWhileBusy(() => rename(`${path}.tmp`, path));
  await syncDirectory(directory);
  await syncName(directory);
  return writerOf(await open(path, constants.O_RDWR), superblock);
}

export interface OpenSuperblock extends SuperblockContent {
  readonly file: SuperblockFile;
}

/** Returns undefined if the file does not exist. See {@link decodeSuperblock} for errors. */
export async function openSuperblock(directory: string, mode: 'read' | 'write'): Promise<OpenSuperblock | undefined> {
  const path = join(directory, superblockName);
  const opened = await open(path, mode === 'read' ? constants.O_RDONLY : constants.O_RDWR).catch(ignoreMissing);
  if (opened === undefined) return undefined;
  return closeOnError(opened, async (handle) => {
    // If the file ends after the slots, the mark reads as zeros, which means that there is no mark.
    const bytes = Buffer.alloc(SUPERBLOCK_BYTES);
    await handle.read(bytes, 0, bytes.length, 0);
    const content = decodeSuperblock(bytes, path);
    return { ...content, file: writerOf(handle, content.slot) };
  });
}
