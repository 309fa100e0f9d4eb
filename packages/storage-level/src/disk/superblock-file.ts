import { constants, writeSync } from 'node:fs';
import { open, rename } from 'node:fs/promises';
import type { FileHandle } from 'node:fs/promises';
import { join } from 'node:path';
import { syncName } from '@raft/storage-common';
import {
  MARK_BYTES,
  MARK_OFFSET,
  retryWhileBusy,
  SUPERBLOCK_BYTES,
  syncDirectory,
} from '@raft/storage-common/internal';
import { superblockName } from '../format/layout.js';
import { saltOf } from '../format/records.js';
import type { StoreRecord } from '../format/records.js';
import { decodeSuperblock, encodeMark, encodeSlot } from '../format/superblock.js';
import type { Superblock, SuperblockContent } from '../format/superblock.js';

/** The open file `raft-level`. */
export class SuperblockFile {
  readonly #handle: FileHandle;
  readonly #mark = Buffer.alloc(MARK_BYTES);
  readonly #salt: number;
  #superblock: Superblock;

  constructor(handle: FileHandle, superblock: Superblock) {
    this.#handle = handle;
    this.#superblock = superblock;
    this.#salt = saltOf(superblock.databaseId);
  }

  /** The number of writes that the last update recorded. */
  get writes(): number {
    return this.#superblock.writes;
  }

  /** Records the number of durable writes and fsyncs the file. Calls must not overlap. */
  async update(writes: number): Promise<void> {
    if (writes === this.#superblock.writes) return;
    const next = { ...this.#superblock, writes, generation: this.#superblock.generation + 1 };
    await writeSlot(this.#handle, next);
    await this.#handle.datasync();
    this.#superblock = next;
  }

  /** Records the write count without an fsync, which is enough to survive a process crash. Calls must not overlap. */
  async mark(writes: number): Promise<void> {
    // On macOS, LevelDB's fsync does not flush the drive's cache. Node's flushes the entire cache.
    if (process.platform === 'darwin') await this.#handle.datasync();
    encodeMark(this.#mark, this.#salt, writes);
    // Write synchronously because every acknowledgment waits for this. It takes about 10 microseconds, compared with
    // 100 through the thread pool.
    const written = writeSync(this.#handle.fd, this.#mark, 0, MARK_BYTES, MARK_OFFSET);
    checkWhole(written, MARK_BYTES);
  }

  async close(): Promise<void> {
    await this.#handle.close();
  }
}

/** Creates the superblock of a new database. The file is renamed into place only after it is durable. */
export async function createSuperblock(directory: string, store: StoreRecord): Promise<SuperblockFile> {
  const path = join(directory, superblockName);
  const superblock = { ...store, generation: 0, writes: 0 };
  const made = await open(`${path}.tmp`, 'w');
  try {
    await writeWhole(made, Buffer.alloc(SUPERBLOCK_BYTES), 0);
    await writeSlot(made, superblock);
    await made.sync();
  } finally {
    await made.close();
  }
  await retryWhileBusy(() => rename(`${path}.tmp`, path));
  await syncDirectory(directory);
  await syncName(directory);
  return new SuperblockFile(await open(path, constants.O_RDWR), superblock);
}

export interface OpenSuperblock extends SuperblockContent {
  readonly file: SuperblockFile;
}

/** Returns undefined if the file does not exist. See {@link decodeSuperblock} for errors. */
export async function openSuperblock(directory: string, mode: 'read' | 'write'): Promise<OpenSuperblock | undefined> {
  const path = join(directory, superblockName);
  let handle: FileHandle;
  try {
    handle = await open(path, mode === 'read' ? constants.O_RDONLY : constants.O_RDWR);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
  try {
    // If the file ends after the slots, the mark reads as zeros, which means that there is no mark.
    const bytes = Buffer.alloc(SUPERBLOCK_BYTES);
    await handle.read(bytes, 0, bytes.length, 0);
    const content = decodeSuperblock(bytes, path);
    return { ...content, file: new SuperblockFile(handle, content.slot) };
  } catch (error) {
    await handle.close();
    throw error;
  }
}

async function writeSlot(handle: FileHandle, superblock: Superblock): Promise<void> {
  const { bytes, offset } = encodeSlot(superblock);
  await writeWhole(handle, bytes, offset);
}

/** Rejects with `ENOSPC` on a short write, which indicates a full disk. */
async function writeWhole(handle: FileHandle, bytes: Buffer, offset: number): Promise<void> {
  const { bytesWritten } = await handle.write(bytes, 0, bytes.length, offset);
  checkWhole(bytesWritten, bytes.length);
}

function checkWhole(written: number, length: number): void {
  if (written < length) throw Object.assign(new Error('short write'), { code: 'ENOSPC' });
}
