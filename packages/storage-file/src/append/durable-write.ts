import type { StorageError } from '@raft/core';
import { writeWhole } from '@raft/storage-common/internal';
import { diskFull, storageError, withContext } from '../errors.js';
import type { ActiveSegment } from './segment-allocator.js';

/**
 * Writes durably at the end of the segment. Rejects with `RAFT_STORAGE_FULL` only if no part of the write remains on
 * disk. Even a preallocated segment can run out of space, because copy-on-write file systems allocate new blocks.
 */
export async function writeDurably({ file, path, tail }: ActiveSegment, bytes: Buffer): Promise<void> {
  let error: StorageError;
  try {
    if ((await file.write(bytes, tail)) === bytes.length) return;
    error = diskFull(`write ${path} at offset ${tail}`);
  } catch (failure) {
    error = storageError(failure, `write ${path} at offset ${tail}`);
  }
  if (error.code !== 'RAFT_STORAGE_FULL') throw error;
  const erase = (): Promise<void> => writeWhole(file, Buffer.alloc(bytes.length), tail);
  await withContext(`roll back a partial write to ${path} at offset ${tail} after the disk filled up`, erase, 'broken');
  throw error;
}
