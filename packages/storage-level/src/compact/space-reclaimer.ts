import { realTime } from '@raft/core/internal';
import type { FailStop } from '@raft/storage-common';
import type { ClassicLevel } from 'classic-level';
import type { WriteQueue } from '../append/write-queue.js';
import type { Space } from '../disk/space.js';
import { withContext } from '../errors.js';
import { storeKey } from '../format/keys.js';
import { deleteRange } from '../leveldb/delete-range.js';
import type { NumberedKeys } from '../leveldb/delete-range.js';
import { writeBufferBytes } from '../leveldb/options.js';

/** The estimated size of a deletion in LevelDB's WAL. */
export const deletionBytes = 64;
/** This many deletions justify a compaction, because iterators must skip their tombstones until then. */
const manyDeletions = 100_000;
/** The reclaimable bytes that justify a compaction: `manyBytes` normally, `someBytes` while the disk is full. */
const manyBytes = 16 * 1024 * 1024;
const someBytes = 64 * 1024;
/**
 * The size of the range in one compaction. Large parts are cheaper, because each part first rewrites all recent writes,
 * but closing has to wait for the current part. Small parts need less free disk space.
 */
const largestPartBytes = 512 * 1024 * 1024;
const smallestPartBytes = 32 * 1024 * 1024;
/** While other writes are active, deletions are throttled to 1/timeShare of the time, with a cap on each pause. */
const timeShare = 5;
const longestPauseMs = 50;
/** For each group whose compaction has to wait, appends pause this long per MiB, up to a limit per write. */
const pauseMsPerMiB = 20;
const longestAppendPauseMs = 100;

export interface SpaceReclaimerOptions {
  readonly path: string;
  readonly level: ClassicLevel<Buffer, Buffer>;
  readonly failure: FailStop;
  readonly space: Space;
  readonly writeQueue: WriteQueue;
}

/**
 * Deletes keys and reclaims their disk space. A LevelDB deletion only writes a tombstone. The space is freed when the
 * tables are compacted, which LevelDB does automatically only as more data is written.
 */
export class SpaceReclaimer {
  readonly #options: SpaceReclaimerOptions;
  /** Compactions run one at a time: each occupies a thread of Node's pool, which appends need too. */
  #compacting: Promise<unknown> = Promise.resolve();
  #pendingCompactions = 0;
  /** The write count after the last deletion, and how long that deletion took. */
  #writesSubmitted = 0;
  #lastMs = 0;

  constructor(options: SpaceReclaimerOptions) {
    this.#options = options;
  }

  /**
   * Returns how long to delay an append of this size. Each compaction first rewrites the recent writes of all groups. At
   * full speed that takes seconds, so a group would wait for all the others while its obsolete entries accumulate.
   */
  appendPauseMs(bytes: number): number {
    const waiting = Math.max(0, this.#pendingCompactions - 1);
    return Math.min(Math.floor((waiting * pauseMsPerMiB * bytes) / 2 ** 20), longestAppendPauseMs);
  }

  /** Returns the first existing key in the range. */
  async firstKey({ key, from, to }: NumberedKeys): Promise<Buffer | undefined> {
    const { path, level } = this.#options;
    const range = { gte: key(from), lte: key(to), limit: 1 };
    const [found] = await withContext(`read ${path}`, () => level.keys(range).all());
    return found;
  }

  /** Deletes a range in one write. Resolves to false if the disk is too full. */
  async delete({ key, from, to }: NumberedKeys, what: string): Promise<boolean> {
    const { path, level, space, writeQueue } = this.#options;
    if (writeQueue.submitted > this.#writesSubmitted)
      await new Promise<void>((resolve) =>
        realTime.setTimeout(resolve, Math.min(this.#lastMs * (timeShare - 1), longestPauseMs)),
      );
    if (!(await space.admits((to - from + 1) * deletionBytes, 'control'))) return false;
    const start = realTime.now();
    const batch = level.batch();
    await deleteRange(batch, { key, from, to });
    // Fsync every write. Otherwise a power failure could lose one write but keep the next, which looks like corruption.
    await writeQueue.submit(`delete ${what} from ${path}`, () => batch.write({ sync: true }));
    this.#lastMs = realTime.now() - start;
    this.#writesSubmitted = writeQueue.submitted;
    return true;
  }

  /**
   * Reclaims the space of a fully deleted range. Resolves to false if that is not yet worthwhile or not possible.
   * `deletions` is the number of deletions since space was last reclaimed.
   */
  async reclaim(keys: NumberedKeys, deletions: number, isClosed: () => boolean): Promise<boolean> {
    const worth = this.#options.space.isShort ? someBytes : manyBytes;
    if (deletions < manyDeletions && (await this.#size(keys)) < worth) return false;
    return this.#compactInParts(keys, isClosed, await this.#size(keys));
  }

  async #size({ key, from, to }: NumberedKeys): Promise<number> {
    const { path, level } = this.#options;
    return withContext(`measure ${path}`, () => level.approximateSize(key(from), key(to)));
  }

  /** Halves the range until it is small enough for one compaction. Resolves with false unless all of it was compacted. */
  async #compactInParts(keys: NumberedKeys, isClosed: () => boolean, bytes: number): Promise<boolean> {
    const { key, from, to } = keys;
    const fits = bytes <= largestPartBytes && (await this.#options.space.canCompact(writeBufferBytes + bytes));
    if (!fits && bytes > smallestPartBytes && from < to) {
      const middle = Math.floor((from + to) / 2);
      let isDone = true;
      for (const half of [
        { key, from, to: middle },
        { key, from: middle + 1, to },
      ]) {
        const size = await this.#size(half);
        if (size > 0 && !(await this.#compactInParts(half, isClosed, size))) isDone = false;
      }
      return isDone;
    }
    return this.#compact(key(from), key(to), isClosed, bytes);
  }

  /**
   * Triggers a small compaction. If an obsolete table was being read, LevelDB removes it only after the next
   * compaction.
   */
  async removeTables(isClosed: () => boolean): Promise<void> {
    await this.#compact(storeKey, storeKey, isClosed, 0);
  }

  /**
   * Compacts a range. LevelDB first flushes its memtable and then writes the merged tables. Running out of disk space
   * would be fatal, so this does nothing and resolves to false unless there is space for both.
   */
  #compact(from: Buffer, to: Buffer, isClosed: () => boolean, bytes: number): Promise<boolean> {
    const { path, level, failure, space } = this.#options;
    const done = this.#compacting.then(async () => {
      if (isClosed() || failure.error || !(await space.canCompact(writeBufferBytes + bytes))) return false;
      // LevelDB does not report an error here. It fails the next write instead.
      await withContext(`compact ${path}`, () => level.compactRange(from, to));
      return true;
    });
    this.#pendingCompactions++;
    this.#compacting = done.catch(() => undefined).then(() => this.#pendingCompactions--);
    return done;
  }
}
