import { StorageError } from '@raft/core';
import type { SnapshotMeta, SnapshotReader } from '@raft/core';
import { closeOnError } from '@raft/storage-common/internal';
import type { FileSystem } from '../disk/file-system.js';
import { FileCorruptionError, storageError, withContext } from '../errors.js';
import { FRAME_HEADER_BYTES, FrameType, frameBytes } from '../format/frame.js';
import { intactFrame, readSnapshotFile } from './snapshot-file.js';
import type { SnapshotFile } from './snapshot-file.js';

/**
 * Opens a snapshot. Throws {@link StorageError} `RAFT_STORAGE_CORRUPT` if its metadata is corrupt. Corrupt data is
 * detected when it is read.
 */
export async function openSnapshotFile(
  fileSystem: Pick<FileSystem, 'open'>,
  path: string,
  frameKey: string,
): Promise<SnapshotFileReader> {
  return withContext(`read ${path}`, async () =>
    closeOnError(
      await fileSystem.open(path, 'read'),
      async (file) => new SnapshotFileReader(await readSnapshotFile(file, path, frameKey)),
    ),
  );
}

/** A section of the file, for the offline tool. */
export interface SnapshotPart {
  readonly offset: number;
  readonly bytes: number;
  /** Whether this is the end of the file, which holds no data. */
  readonly isEnd: boolean;
  readonly corruption: FileCorruptionError | undefined;
}

export class SnapshotFileReader implements SnapshotReader {
  readonly #snapshot: SnapshotFile;
  #closed = false;

  constructor(snapshot: SnapshotFile) {
    this.#snapshot = snapshot;
  }

  get meta(): SnapshotMeta {
    return this.#snapshot.record.meta;
  }

  get size(): number {
    return this.#snapshot.size;
  }

  async *chunks(offset = 0, mayReuse = false): AsyncIterable<Uint8Array> {
    const { size, record, endCorruption } = this.#snapshot;
    if (endCorruption) throw endCorruption;
    const reused = mayReuse ? Buffer.allocUnsafeSlow(frameBytes(Math.min(record.chunkBytes, size))) : undefined;
    for (let at = offset - (offset % record.chunkBytes); at < size; at += record.chunkBytes) {
      const chunk = await this.#chunk(at, Math.min(record.chunkBytes, size - at), reused);
      yield offset > at ? chunk.subarray(offset - at) : chunk;
    }
  }

  /** Everything before the first chunk. */
  get header(): SnapshotPart {
    const { start, headCorruption } = this.#snapshot;
    return { offset: 0, bytes: start, isEnd: false, corruption: headCorruption };
  }

  /** Yields every chunk, including corrupt ones, and then the end of the file. Throws only `RAFT_STORAGE_IO`. */
  async *parts(): AsyncIterable<SnapshotPart> {
    const { size, record, endCorruption } = this.#snapshot;
    for (let at = 0; at < size; at += record.chunkBytes) {
      const bytes = Math.min(record.chunkBytes, size - at);
      const part = { offset: this.#offsetOf(at), bytes: frameBytes(bytes), isEnd: false };
      try {
        await this.#chunk(at, bytes);
        yield { ...part, corruption: undefined };
      } catch (error) {
        if (!(error instanceof FileCorruptionError)) throw error;
        yield { ...part, corruption: error };
      }
    }
    const { end } = this.#snapshot;
    yield { offset: end, bytes: (await this.#snapshot.file.size()) - end, isEnd: true, corruption: endCorruption };
  }

  #offsetOf(at: number): number {
    const { start, record } = this.#snapshot;
    return start + (at / record.chunkBytes) * frameBytes(record.chunkBytes);
  }

  async #chunk(at: number, bytes: number, reused?: Buffer): Promise<Uint8Array> {
    const { file, path, salt } = this.#snapshot;
    if (this.#closed) throw new StorageError('RAFT_STORAGE_CLOSED', `the snapshot reader for ${path} is closed`);
    const offset = this.#offsetOf(at);
    const buffer = reused?.subarray(0, frameBytes(bytes)) ?? Buffer.allocUnsafeSlow(frameBytes(bytes));
    try {
      await file.read(buffer, offset);
    } catch (error) {
      throw storageError(error, `read ${path}`);
    }
    const header = intactFrame(buffer, offset, salt);
    if (header?.type !== FrameType.snapshotChunk || header.firstIndex !== at || header.count !== bytes) {
      const why = `the chunk of bytes ${at} to ${at + bytes - 1} failed verification`;
      throw new FileCorruptionError({ path, offset }, why);
    }
    return buffer.subarray(FRAME_HEADER_BYTES, FRAME_HEADER_BYTES + bytes);
  }

  async close(): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    const { file, path } = this.#snapshot;
    await withContext(`close ${path}`, () => file.close());
  }
}
