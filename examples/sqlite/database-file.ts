// An open SQLite file: its connections, its WAL, and long reads that run while writes continue.
import { randomUUID } from 'node:crypto';
import { closeSync, createReadStream, fsync, openSync, read, statfsSync, statSync } from 'node:fs';
import { open, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { backup, DatabaseSync } from 'node:sqlite';
import { promisify } from 'node:util';
import { setUpWriter } from './commands.ts';
import { CHECKPOINT_PAGES, checkpointInThread, hasWalResetBug } from './wal-checkpoint.ts';

const CHUNK_BYTES = 2 ** 20;
const SMALL_WAL_BYTES = 8 * 2 ** 20;
/** A value or error message that is too long for a string crashes Node.js. */
const limits = { length: 16 * 2 ** 20 };

export async function syncPath(path: string, flags: 'r' | 'r+'): Promise<void> {
  const handle = await open(path, flags);
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}

export class DatabaseFile {
  readonly writer: DatabaseSync;
  readonly reader: DatabaseSync;
  readonly #path: string;
  /** Stays open as long as the connections, because closing any descriptor of a file drops SQLite's POSIX locks. */
  readonly #descriptor: number;
  readonly #views = new Set<AbortController>();
  readonly #pending = new Set<Promise<unknown>>();

  constructor(path: string) {
    this.#path = path;
    this.writer = new DatabaseSync(path, { timeout: 1000, limits });
    try {
      // Commits skip fsync. A power failure loses only the latest ones, which the Raft log replays.
      this.writer.exec(`PRAGMA journal_mode = wal; PRAGMA synchronous = normal; PRAGMA foreign_keys = on;
        PRAGMA journal_size_limit = ${SMALL_WAL_BYTES}; PRAGMA wal_checkpoint(PASSIVE)`);
      setUpWriter(this.writer);
    } catch (error) {
      this.writer.close();
      throw error;
    }
    this.reader = new DatabaseSync(path, { readOnly: true, limits });
    this.#descriptor = openSync(path, 'r+');
  }

  async sync(): Promise<void> {
    await this.#track(Promise.all([syncPath(`${this.#path}-wal`, 'r+'), promisify(fsync)(this.#descriptor)]));
  }

  /** Calls `work` with a connection that keeps seeing the database as it is now. The WAL grows until `work` ends. */
  view<T>(work: (connection: DatabaseSync, signal: AbortSignal) => Promise<T>): Promise<T> {
    const connection = new DatabaseSync(this.#path, { readOnly: true });
    connection.exec('BEGIN; SELECT applied FROM raft');
    // The first automatic checkpoint after the view would move the whole WAL on the main thread.
    this.writer.exec('PRAGMA wal_autocheckpoint = 0');
    const view = new AbortController();
    this.#views.add(view);
    const run = async () => {
      try {
        return await work(connection, view.signal);
      } finally {
        await this.#endView(view, connection);
      }
    };
    return this.#track(run());
  }

  /** Aborts the open views if they have let the WAL grow too large. */
  limitWal(maxBytes: number): void {
    if (this.#views.size > 0 && this.#walBytes > maxBytes)
      this.#abortViews(`the WAL exceeds maxWalBytes (${maxBytes}); raise it or reduce the write load`);
  }

  /** Streams the database as it is now, as a SQLite file. */
  async *stream(scratchDirectory: string): AsyncGenerator<Uint8Array> {
    if (this.#views.size === 0 && this.#checkpoint()) return yield* this.#streamInPlace();
    // Another reader needs an older version, so the latest pages have to stay in the WAL.
    this.#requireSpaceForCopy(scratchDirectory);
    const copy = join(scratchDirectory, randomUUID());
    try {
      await this.view((connection, signal) => backup(connection, copy, { progress: () => signal.throwIfAborted() }));
      yield* createReadStream(copy, { highWaterMark: CHUNK_BYTES });
    } finally {
      await rm(copy, { force: true });
    }
  }

  /** Aborts the open views, and waits until nothing uses the file in the background. Their callers get any errors. */
  async drain(): Promise<void> {
    this.#abortViews('it is being closed or replaced');
    await Promise.allSettled(this.#pending);
  }

  close(): void {
    if (!this.writer.isOpen) return;
    this.reader.close();
    this.writer.close();
    if (this.#pending.size === 0) closeSync(this.#descriptor);
    else void this.drain().then(() => closeSync(this.#descriptor));
  }

  /** After a complete checkpoint, the file has every page, and SQLite does not change it while a view is open. */
  async *#streamInPlace(): AsyncGenerator<Uint8Array> {
    let signal!: AbortSignal;
    const { promise: finished, resolve: finish } = Promise.withResolvers<void>();
    const ended = this.view((_, aborted) => {
      signal = aborted;
      return finished;
    });
    // End the view even if the consumer has stopped reading.
    signal.addEventListener('abort', () => finish());
    try {
      for (let position = 0; ;) {
        signal.throwIfAborted();
        const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
        const { bytesRead } = await this.#track(promisify(read)(this.#descriptor, chunk, 0, CHUNK_BYTES, position));
        signal.throwIfAborted();
        if (bytesRead === 0) return;
        position += bytesRead;
        yield chunk.subarray(0, bytesRead);
      }
    } finally {
      finish();
      await ended;
    }
  }

  /** The temporary copy and the node's snapshot must both fit, because a full disk would stop this member. */
  #requireSpaceForCopy(directory: string): void {
    const { bavail, blocks, bsize, frsize } = statfsSync(directory);
    const unit = frsize || bsize;
    const isKnown = unit > 0 && blocks > 0 && bavail >= 0 && bavail <= blocks;
    if (!isKnown || bavail * unit > 2 * (statSync(this.#path).size + this.#walBytes)) return;
    // The node has abandoned any digest by now. Without that reader, the next attempt does not need a copy.
    this.#abortViews('a snapshot needs the file');
    throw new Error(`not enough disk space to copy ${this.#path} while another reader is active; try again`);
  }

  /** Returns whether the whole WAL was moved into the file. */
  #checkpoint(): boolean {
    const { busy, log, checkpointed } = this.writer.prepare('PRAGMA wal_checkpoint(PASSIVE)').get()!;
    return busy === 0 && log === checkpointed;
  }

  async #endView(view: AbortController, connection: DatabaseSync): Promise<void> {
    try {
      connection.close();
      if (!this.writer.isOpen || this.#walBytes <= SMALL_WAL_BYTES) return;
      if (hasWalResetBug(this.writer)) this.#checkpoint();
      else await checkpointInThread(this.#path, this.#descriptor);
    } finally {
      this.#views.delete(view);
      if (this.writer.isOpen && this.#views.size === 0)
        this.writer.exec(`PRAGMA wal_autocheckpoint = ${CHECKPOINT_PAGES}`);
    }
  }

  #abortViews(reason: string): void {
    for (const view of this.#views) view.abort(new Error(`cannot finish reading ${this.#path}: ${reason}`));
  }

  #track<T>(work: Promise<T>): Promise<T> {
    const forget = () => this.#pending.delete(work);
    this.#pending.add(work);
    work.then(forget, forget);
    return work;
  }

  get #walBytes(): number {
    return statSync(`${this.#path}-wal`).size;
  }
}
