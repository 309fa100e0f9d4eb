import { randomInt } from 'node:crypto';
import { StorageError } from '@raft/core';
import type { SnapshotMeta, SnapshotWriter, StoreIdentity } from '@raft/core';
import type { FailStop } from '@raft/storage-common';
import type { File, Lane } from '../disk/file-system.js';
import { inLane } from '../disk/lanes.js';
import type { LaneFileSystem } from '../disk/lanes.js';
import { diskFull, storageError, withContext } from '../errors.js';
import { FRAME_HEADER_BYTES, FrameType, frameBytes, saltOf, sealFrame, writeUint64 } from '../format/frame.js';
import { temporarySuffix } from '../format/layout.js';
import { FORMAT_VERSION, PREAMBLE_BYTES, snapshotMagic, writePreamble } from '../format/preamble.js';
import { encodeSnapshot } from '../format/records.js';
import { placeInSnapshot } from '../format/snapshot.js';
import { createTemporary } from '../disk/leftovers.js';
import type { Leftovers } from '../disk/leftovers.js';
import type { SnapshotSpace } from './snapshot-space.js';

/** Each chunk costs a round trip to the I/O thread. Readers take the size from the file's header. */
const chunkBytes = 1024 * 1024;
const chunkFrameBytes = frameBytes(chunkBytes);
/** Bytes written between syncs. Syncs must be short because log appends share the disk. */
const syncEveryBytes = 1024 * 1024;

interface Frame {
  readonly payloadBytes: number;
  readonly controlBytes?: number;
  readonly firstIndex: number;
  readonly count: number;
  readonly type: FrameType;
}

export interface SnapshotWriterOptions {
  readonly fileSystem: LaneFileSystem;
  readonly identity: StoreIdentity;
  /** See `Superblock.frameKey`. */
  readonly frameKey: string;
  readonly meta: SnapshotMeta;
  /** The file's name once it is durable. */
  readonly path: string;
  readonly failure: FailStop;
  readonly leftovers: Leftovers;
  readonly space: SnapshotSpace;
  /** Returns the lane for a snapshot that has reached this size. */
  readonly laneAt: (bytes: number) => Lane;
  /** Called once, when the snapshot was committed or aborted. */
  readonly ended: (isCommitted: boolean, lane: Lane) => Promise<void>;
}

export async function createSnapshotFile(options: SnapshotWriterOptions): Promise<SnapshotWriter> {
  const temporary = options.path + temporarySuffix;
  let writer: SnapshotFileWriter | undefined = undefined;
  const fileSystem = inLane(options.fileSystem, () => writer?.lane ?? options.laneAt(0));
  const file = await writing(options.failure, `create ${temporary}`, () => createTemporary(fileSystem, temporary));
  writer = new SnapshotFileWriter({ ...options, fileSystem }, temporary, file);
  await writer.begin();
  return writer;
}

/** Runs a write. A full disk aborts only the snapshot; any other error is fatal to the storage. */
async function writing<T>(failure: FailStop, action: string, run: () => Promise<T>): Promise<T> {
  failure.check();
  try {
    return await withContext(action, run);
  } catch (error) {
    if (error instanceof StorageError && error.code === 'RAFT_STORAGE_FULL') throw error;
    throw error instanceof StorageError ? failure.fail(error) : error;
  }
}

/** Writes the format that format/snapshot.ts describes. */
class SnapshotFileWriter implements SnapshotWriter {
  readonly #options: SnapshotWriterOptions;
  readonly #path: string;
  readonly #file: File;
  readonly #nonce = randomInt(2 ** 32);
  readonly #salt: number;
  /** The encoded header, which is repeated in the end frame. */
  readonly #record: Uint8Array;
  /** The chunk that is being filled. */
  readonly #buffer = Buffer.allocUnsafeSlow(chunkFrameBytes);
  #filled = 0;
  #offset = 0;
  #unsynced = 0;
  #size = 0;
  #chunks = 0;
  #previous = 0;
  #ended = false;
  /** Calls may overlap. Each waits for the previous one. */
  #last: Promise<void> = Promise.resolve();

  constructor(options: SnapshotWriterOptions, path: string, file: File) {
    this.#options = options;
    this.#path = path;
    this.#file = file;
    const { identity, meta, frameKey } = options;
    this.#salt = saltOf(frameKey, this.#nonce);
    this.#record = encodeSnapshot({ identity, meta, chunkBytes, frameKey });
  }

  get lane(): Lane {
    return this.#options.laneAt(this.#offset);
  }

  begin(): Promise<void> {
    return this.#next(async () => {
      await this.#put(this.#preamble());
      await this.#writeRecord({ firstIndex: 0, count: 0, type: FrameType.snapshot });
    });
  }

  write(chunk: Uint8Array): Promise<void> {
    return this.#next(async () => {
      for (let at = 0; at < chunk.length;) {
        const part = chunk.subarray(at, at + chunkBytes - this.#filled);
        this.#buffer.set(part, FRAME_HEADER_BYTES + this.#filled);
        this.#filled += part.length;
        at += part.length;
        if (this.#filled === chunkBytes) await this.#writeChunk();
      }
    });
  }

  commit(): Promise<void> {
    return this.#next(async () => {
      if (this.#filled > 0) await this.#writeChunk();
      const end = Buffer.alloc(8);
      writeUint64(end, 0, this.#offset);
      await this.#writeRecord({ firstIndex: this.#size, count: this.#chunks, type: FrameType.snapshotEnd });
      await this.#put(Buffer.concat([end, this.#preamble()]));
      const { fileSystem, path, failure } = this.#options;
      await writing(failure, `finish ${path}`, async () => {
        await this.#file.sync();
        await fileSystem.rename(this.#path, path);
      });
      // From this point the next startup would find the snapshot, so it cannot be aborted and every error is fatal.
      this.#ended = true;
      try {
        await this.#file.close();
        await this.#options.ended(true, this.lane);
      } catch (error) {
        throw failure.fail(storageError(error, `finish ${path}`));
      }
    });
  }

  /** Waits for pending calls before it closes the file. Has no effect after a commit or an abort. */
  abort(): Promise<void> {
    const done = this.#last.catch(() => undefined).then(() => this.#discard());
    this.#last = done.catch(() => undefined); // the caller gets the error
    return done;
  }

  async #discard(): Promise<void> {
    if (this.#ended) return;
    this.#ended = true;
    const { failure, leftovers, ended } = this.#options;
    try {
      await withContext(`remove ${this.#path}`, async () => {
        await this.#file.close();
        if (failure.error === undefined) await leftovers.tryRemove(this.#path, this.lane);
      });
    } finally {
      // The next snapshot reuses the file name, so it must not start until this file is removed.
      await ended(false, this.lane);
    }
  }

  /** Queues an operation. An error aborts the snapshot immediately, to free its space if the disk is full. */
  #next(work: () => Promise<void>): Promise<void> {
    const done = this.#last.then(async () => {
      if (this.#ended)
        throw new StorageError(
          'RAFT_STORAGE_CLOSED',
          'the snapshot was already committed or aborted; create a new one',
        );
      try {
        await work();
      } catch (error) {
        await this.#discard().catch((failed: StorageError) => this.#options.failure.fail(failed));
        throw error;
      }
    });
    this.#last = done;
    return done;
  }

  #preamble(): Buffer {
    const preamble = Buffer.alloc(PREAMBLE_BYTES);
    writePreamble(preamble, snapshotMagic, FORMAT_VERSION, this.#nonce);
    return preamble;
  }

  async #writeRecord(fields: Pick<Frame, 'firstIndex' | 'count' | 'type'>): Promise<void> {
    const { length } = this.#record;
    const frame = Buffer.alloc(frameBytes(length));
    frame.set(this.#record, FRAME_HEADER_BYTES);
    await this.#writeFrame(frame, { ...fields, payloadBytes: length, controlBytes: length });
  }

  async #writeChunk(): Promise<void> {
    const bytes = this.#filled;
    await this.#options.space.check(this.#size, bytes, this.lane);
    const fields = { firstIndex: this.#size, count: bytes, type: FrameType.snapshotChunk };
    await this.#writeFrame(this.#buffer, { ...fields, payloadBytes: bytes });
    this.#filled = 0;
    this.#size += bytes;
    this.#chunks++;
  }

  async #writeFrame(buffer: Buffer, { payloadBytes, controlBytes = 0, ...fields }: Frame): Promise<void> {
    const place = placeInSnapshot(this.#offset);
    const common = { ...place, writeOffset: place.offset, previous: this.#previous, flags: 0 };
    this.#previous = sealFrame(buffer, 0, payloadBytes, { ...common, ...fields, controlBytes }, this.#salt);
    await this.#put(buffer.subarray(0, frameBytes(payloadBytes)));
  }

  async #put(bytes: Buffer): Promise<void> {
    await writing(this.#options.failure, `write ${this.#path}`, async () => {
      if ((await this.#file.write(bytes, this.#offset)) < bytes.length) throw diskFull(`write ${this.#path}`);
      this.#unsynced += bytes.length;
      if (this.#unsynced < syncEveryBytes) return;
      await this.#file.sync();
      this.#unsynced = 0;
    });
    this.#offset += bytes.length;
  }
}
