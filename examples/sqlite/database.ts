import { existsSync, mkdirSync, rmSync } from 'node:fs';
import { open, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import type { Applied, StateMachine } from '@raft/core';
import { execute, setAppliedIndex } from './commands.ts';
import { DatabaseFile, syncPath } from './database-file.ts';
import { Codecs } from './protocol.ts';
import type { Command, Outcome, Rows, Statement } from './protocol.ts';
import { hashRows, select } from './queries.ts';

/** One fsync of a whole database would stall the Raft log, which is usually on the same disk. */
const SYNC_EVERY_BYTES = 4 * 2 ** 20;

/** A replicated SQLite database. Each node has its own file. */
export class Database extends Codecs implements StateMachine<Command, Outcome, Statement, Rows> {
  /** Snapshots and digests each read in a separate transaction. */
  readonly hasIsolatedSnapshots = true;
  readonly #path: string;
  readonly #scratchDirectory: string;
  readonly #maxWalBytes: number;
  #file: DatabaseFile;

  /** A snapshot or digest fails if the writes that it overlaps with grow the WAL beyond `maxWalBytes`. */
  constructor(path: string, { maxWalBytes = 2 ** 30 } = {}) {
    super();
    this.#path = path;
    this.#maxWalBytes = maxWalBytes;
    this.#scratchDirectory = `${path}-scratch`;
    // A crash can leave a partial copy of the database.
    rmSync(this.#scratchDirectory, { recursive: true, force: true });
    mkdirSync(this.#scratchDirectory, { recursive: true });
    this.#file = new DatabaseFile(path);
  }

  appliedIndex(): number {
    return this.#file.reader.prepare('SELECT applied FROM raft').get()!['applied'] as number;
  }

  apply(entries: readonly Applied<Command>[]): Outcome[] {
    const outcomes = entries.map((entry) => execute(this.#file.writer, entry));
    this.#file.limitWal(this.#maxWalBytes);
    return outcomes;
  }

  query(statement: Statement): Rows {
    return select(this.#file.reader, statement);
  }

  /** Lets the node compact its log without a copy of the database. */
  sync(): Promise<void> {
    return this.#file.sync();
  }

  async *snapshot(): AsyncGenerator<Uint8Array> {
    yield* this.#file.stream(this.#scratchDirectory);
    await this.sync();
  }

  /** Files with equal tables can differ, for example in their change counters, so `check` compares the rows instead. */
  digest(): Promise<string> {
    return this.#file.view(hashRows);
  }

  async restore(chunks: AsyncIterable<Uint8Array>, index = 0): Promise<void> {
    const next = join(this.#scratchDirectory, 'next');
    try {
      // The node has stored this snapshot, and restores it again after a crash, so free the old file's disk space first.
      // Index 0 means a backup, which the node has not stored and which may not even be a database.
      if (index > 0) {
        await writeFile(next, '', { flush: true });
        await this.#replaceWith(next);
      }
      await writeDurably(next, chunks);
      const restored = new DatabaseSync(next);
      try {
        setAppliedIndex(restored, index);
      } finally {
        restored.close();
      }
      await this.#replaceWith(next);
    } finally {
      for (const suffix of ['', '-wal', '-shm']) await rm(next + suffix, { force: true });
    }
  }

  close(): void {
    this.#file.close();
  }

  async #replaceWith(next: string): Promise<void> {
    await this.#file.drain();
    this.#file.close();
    // Closing the last connection removes the WAL, which must not be applied to the replacement.
    if (existsSync(`${this.#path}-wal`)) throw new Error(`cannot replace ${this.#path}: another connection is open`);
    await this.#syncDirectory();
    await rename(next, this.#path);
    await this.#syncDirectory();
    this.#file = new DatabaseFile(this.#path);
  }

  async #syncDirectory(): Promise<void> {
    if (process.platform !== 'win32') await syncPath(dirname(this.#path), 'r');
  }
}

async function writeDurably(path: string, chunks: AsyncIterable<Uint8Array>): Promise<void> {
  const file = await open(path, 'w');
  let syncing: Promise<void> | undefined;
  let unsyncedBytes = 0;
  try {
    for await (const chunk of chunks) {
      await file.appendFile(chunk);
      unsyncedBytes += chunk.length;
      if (unsyncedBytes < SYNC_EVERY_BYTES) continue;
      unsyncedBytes = 0;
      // Keep writing during one fsync.
      await syncing;
      syncing = file.datasync();
      syncing.catch(() => 'the next await throws this error');
    }
    await syncing;
    await file.sync();
  } finally {
    await file.close();
  }
}
