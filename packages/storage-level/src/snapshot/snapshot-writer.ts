import { StorageError } from '@raft/core';
import type { SnapshotMeta, SnapshotWriter } from '@raft/core';
import type { Database } from '../database.js';
import { encodeChunk } from '../format/records.js';
import type { SnapshotRecord } from '../format/records.js';
import type { Group } from '../log/group.js';

const chunkBytes = 256 * 1024;
/** Chunks per write. Every write is fsynced; otherwise a power failure could lose one write but keep the next. */
const chunksPerWrite = 4;

export interface LevelSnapshotWriterOptions {
  readonly database: Database;
  readonly group: Group;
  readonly meta: SnapshotMeta;
  readonly id: number;
  /** Whether the storage was closed. */
  readonly isClosed: () => boolean;
  /** Called once, with the number of chunks written. `snapshot` is defined after a commit. */
  readonly ended: (chunks: number, snapshot: SnapshotRecord | undefined) => void;
}

/** Writes snapshot chunks under new keys. Committing replaces the previous snapshot in the group's record. */
export class LevelSnapshotWriter implements SnapshotWriter {
  readonly #options: LevelSnapshotWriterOptions;
  #buffer = Buffer.alloc(chunkBytes * chunksPerWrite);
  #filled = 0;
  #chunks = 0;
  #bytes = 0;
  /** The bytes that were reported to `Space.addUnsettled`. */
  #unsettledBytes = 0;
  #ended = false;
  /** Determined before the first write, so that a snapshot cannot earn the reserve by filling the disk itself. */
  #isLogBlocked: boolean | undefined;
  /** Serializes calls, which may overlap with each other and with closing the storage backend. */
  #last: Promise<void> = Promise.resolve();

  constructor(options: LevelSnapshotWriterOptions) {
    this.#options = options;
  }

  write(chunk: Uint8Array): Promise<void> {
    return this.#next(async () => {
      for (let at = 0; at < chunk.length;) {
        const part = chunk.subarray(at, at + this.#buffer.length - this.#filled);
        this.#buffer.set(part, this.#filled);
        this.#filled += part.length;
        this.#bytes += part.length;
        at += part.length;
        if (this.#filled === this.#buffer.length) await this.#flush();
      }
    });
  }

  commit(): Promise<void> {
    return this.#next(async () => {
      const { database, group, id, meta } = this.#options;
      await this.#flush();
      const snapshot = { id, meta, bytes: this.#bytes, chunkBytes };
      await database.writer.enqueue(group, { entries: [], snapshot }, 'control');
      this.#end(snapshot);
    });
  }

  async abort(): Promise<void> {
    await this.settled();
    this.#end(undefined);
  }

  /** Resolves when no call is in progress. */
  async settled(): Promise<void> {
    await this.#last.catch(() => undefined); // the caller gets the error
  }

  /** Runs `work` after the previous call. An error aborts the snapshot. */
  #next(work: () => Promise<void>): Promise<void> {
    this.#last = this.#last.then(async () => {
      const { database, isClosed } = this.#options;
      if (this.#ended || isClosed()) {
        throw new StorageError(
          'RAFT_STORAGE_CLOSED',
          'the snapshot was already committed or aborted; create a new one',
        );
      }
      database.failure.check();
      try {
        await work();
      } catch (error) {
        this.#end(undefined);
        throw error;
      }
    });
    return this.#last;
  }

  #end(snapshot: SnapshotRecord | undefined): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#buffer = Buffer.alloc(0);
    this.#options.ended(this.#chunks, snapshot);
    void this.#options.group.cleanup.idle().then(() => this.release());
  }

  /** Ends the loan that entries get because of this snapshot. */
  release(): void {
    this.#setUnsettled(0);
  }

  #setUnsettled(bytes: number): void {
    this.#options.database.space.addUnsettled(bytes - this.#unsettledBytes);
    this.#unsettledBytes = bytes;
  }

  async #flush(): Promise<void> {
    if (this.#filled === 0) return;
    const { database, group, id, meta } = this.#options;
    this.#isLogBlocked ??= await database.isLogBlocked(group, meta.index);
    const puts: [Buffer, Buffer][] = [];
    for (let at = 0; at < this.#filled; at += chunkBytes) {
      const key = group.keys.chunk(id, this.#chunks++);
      const data = this.#buffer.subarray(at, Math.min(at + chunkBytes, this.#filled));
      puts.push([key, encodeChunk(database.salt, key, data)]);
    }
    this.#filled = 0;
    await database.putChunks(puts, this.#bytes, this.#isLogBlocked);
    this.#setUnsettled(this.#bytes);
  }
}
