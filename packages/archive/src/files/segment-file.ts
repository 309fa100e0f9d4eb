import { type FileHandle, open, stat } from 'node:fs/promises';
import { InvalidArgumentError, StorageError } from '@raft/core';
import { crc32, VarintReader, VarintWriter } from '@raft/core/internal';
import { syncName } from '@raft/storage-common';
import { ignoreMissing } from './errors.js';
import { type Header, type Page, pathOf, type Segment } from './format.js';
import { shareWithGroup } from './group-access.js';

const HEAD_BYTES = 12;
const READ_BYTES = 64 * 1024;

export class SegmentWriter {
  bytes = 0;
  readonly path: string;
  readonly #handle: FileHandle;

  private constructor(path: string, handle: FileHandle) {
    this.path = path;
    this.#handle = handle;
  }

  /** Fails if the file exists, which stops one of two archivers on a file system whose lock does not work. */
  static async create(directory: string, { number, ...header }: Segment, isShared: boolean): Promise<SegmentWriter> {
    const path = pathOf(directory, number, 'log');
    const writer = new SegmentWriter(path, await open(path, 'ax', isShared ? 0o640 : 0o600));
    try {
      // The umask may have removed the group's permission.
      if (isShared) await shareWithGroup(path);
      await writer.#write(Buffer.from(JSON.stringify(header)));
      await syncName(path);
      return writer;
    } catch (error) {
      await writer.close();
      throw error;
    }
  }

  append({ entries, index, mark, time }: Page): Promise<void> {
    return this.#write(
      new VarintWriter(64).number(index).number(time).number(mark.length).bytes(mark).finish(),
      entries,
    );
  }

  /** Syncs each record, so that a power loss can tear only the last one. */
  async #write(...parts: Uint8Array[]): Promise<void> {
    const record = Buffer.concat([Buffer.alloc(HEAD_BYTES), ...parts]);
    record.writeUInt32LE(record.length - HEAD_BYTES, 0);
    record.writeUInt32LE(crc32(record.subarray(0, 4)), 4);
    record.writeUInt32LE(crc32(record.subarray(HEAD_BYTES)), 8);
    await this.#handle.appendFile(record);
    await this.#handle.datasync();
    this.bytes += record.length;
  }

  close(): Promise<void> {
    return this.#handle.close();
  }
}

export async function syncSegment(directory: string, number: number): Promise<void> {
  // Windows syncs only a file that is open for writing.
  await using handle = await open(pathOf(directory, number, 'log'), 'r+');
  await handle.datasync();
}

const isHead = (bytes: Buffer, at: number): boolean => crc32(bytes.subarray(at, at + 4)) === bytes.readUInt32LE(at + 4);

/**
 * An application may drop a feed without ending it, and Node.js throws an uncaught exception if it collects an open file. This keeps
 * each file until its reader is collected. Closing a file again has no effect, and a failure to close it loses no data.
 */
const readers = new FinalizationRegistry<FileHandle>((handle) => void Promise.allSettled([handle.close()]));

/** Reads a segment, which may still be growing. Its methods throw `RAFT_STORAGE_CORRUPT`. */
export class SegmentReader {
  segment!: Segment;
  /** The end of the last record that was read. */
  offset = 0;
  readonly #path: string;
  #handle: FileHandle;
  #unread: Buffer = Buffer.alloc(0);

  private constructor(path: string, handle: FileHandle) {
    this.#path = path;
    this.#handle = handle;
    readers.register(this, handle);
  }

  /** Resolves with undefined if the file is missing, or its header is unfinished. */
  static async open(directory: string, number: number): Promise<SegmentReader | undefined> {
    const path = pathOf(directory, number, 'log');
    const handle = await open(path, 'r').catch(ignoreMissing);
    if (handle === undefined) return undefined;
    const reader = new SegmentReader(path, handle);
    try {
      const record = await reader.#nextRecord();
      if (record === undefined) return undefined;
      // If another program empties a segment, the archiver's next page becomes its first record.
      if (record.toString('latin1', 0, 2) !== '{"')
        throw new StorageError('RAFT_STORAGE_CORRUPT', `${path} has lost its header`);
      const header = JSON.parse(record.toString()) as Header;
      if (header.format !== 1)
        throw new InvalidArgumentError(`cannot read ${path}: unknown format; upgrade @raft/archive or raft-client`);
      reader.segment = { ...header, number };
      return reader;
    } finally {
      if (reader.segment === undefined) await reader.close();
    }
  }

  /** Resolves with undefined at the end of the file. A later call continues with what has been appended. */
  async next(): Promise<Page | undefined> {
    const record = await this.#nextRecord();
    if (record === undefined) return undefined;
    const fields = new VarintReader(record);
    return {
      index: fields.number(),
      time: fields.number(),
      mark: fields.bytes(fields.number()),
      entries: fields.rest(),
    };
  }

  close(): Promise<void> {
    return this.#handle.close();
  }

  async #nextRecord(): Promise<Buffer | undefined> {
    let record = await this.#validRecord();
    // Only the last record can be torn. It may also have been completed while this looked for a later one.
    if (record === undefined && this.#unread.length > 0 && (await this.#hasLaterRecord())) {
      this.#unread = Buffer.alloc(0);
      record = await this.#validRecord();
      if (record === undefined)
        throw new StorageError('RAFT_STORAGE_CORRUPT', `${this.#path} is corrupt at byte ${this.offset}`);
    }
    // Read an invalid tail again next time, because a tool that copies the archive may be filling it in.
    this.#unread = record === undefined ? Buffer.alloc(0) : this.#unread.subarray(HEAD_BYTES + record.length);
    if (record !== undefined) this.offset += HEAD_BYTES + record.length;
    return record;
  }

  async #validRecord(): Promise<Buffer | undefined> {
    if (!(await this.#fill(HEAD_BYTES)) || !isHead(this.#unread, 0)) return undefined;
    const end = HEAD_BYTES + this.#unread.readUInt32LE(0);
    if (!(await this.#fill(end))) return undefined;
    const payload = this.#unread.subarray(HEAD_BYTES, end);
    return crc32(payload) === this.#unread.readUInt32LE(8) ? payload : undefined;
  }

  async #hasLaterRecord(): Promise<boolean> {
    await this.#fill((await this.#handle.stat()).size - this.offset);
    const bytes = this.#unread;
    // Skip the payload if its length is intact, because a row may contain bytes that look like a record.
    const from = bytes.length >= HEAD_BYTES && isHead(bytes, 0) ? HEAD_BYTES + bytes.readUInt32LE(0) : 1;
    for (let at = from; at + HEAD_BYTES < bytes.length; at++) {
      const end = at + HEAD_BYTES + bytes.readUInt32LE(at);
      if (end === at + HEAD_BYTES || end > bytes.length || !isHead(bytes, at)) continue;
      if (crc32(bytes.subarray(at + HEAD_BYTES, end)) === bytes.readUInt32LE(at + 8)) return true;
    }
    return false;
  }

  /** Resolves with false if the file is too short. */
  async #fill(bytes: number): Promise<boolean> {
    while (this.#unread.length < bytes) {
      const { length } = this.#unread;
      const buffer = Buffer.allocUnsafe(Math.max(bytes, length + READ_BYTES));
      this.#unread.copy(buffer);
      const { bytesRead } = await this.#handle.read(buffer, length, buffer.length - length, this.offset + length);
      if (bytesRead > 0) this.#unread = buffer.subarray(0, length + bytesRead);
      else if (!(await this.#reopen())) return false;
    }
    return true;
  }

  /** A tool such as rsync replaces a file with its longer version. */
  async #reopen(): Promise<boolean> {
    const current = await stat(this.#path).catch(ignoreMissing);
    if (current === undefined || current.size <= (await this.#handle.stat()).size) return false;
    const handle = await open(this.#path, 'r').catch(ignoreMissing);
    if (handle === undefined) return false;
    readers.register(this, handle);
    await this.#handle.close();
    this.#handle = handle;
    return true;
  }
}
