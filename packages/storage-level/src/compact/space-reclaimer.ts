import type { FailStop } from '@raft/storage-common';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ClassicLevel } from 'classic-level';
import type { WriteTurns } from '../append/write-turns.js';
import type { Space } from '../disk/space.js';
import { withContext } from '../errors.js';
import { storeKey } from '../format/keys.js';
import { writeBufferBytes } from '../leveldb/options.js';

/** An estimate of what a deletion takes in LevelDB's log. */
const deletionBytes = 64;
/** So many deletions are worth a compaction, because every iterator steps over them until then. */
const manyDeletions = 100_000;
/** So many bytes are worth a compaction: usually, and while data are rejected because the disk is full. */
const manyBytes = 16 * 1024 * 1024;
const someBytes = 64 * 1024;
/** The most bytes that one compaction reads. Appends may have to wait for it. */
const compactionBytes = 32 * 1024 * 1024;
/** While others write, deletions take one part in so many of the time. They pause for this long at most. */
const timeShare = 5;
const longestPauseMs = 50;

export interface SpaceReclaimerOptions {
  readonly path: string;
  readonly level: ClassicLevel<Buffer, Buffer>;
  readonly failure: FailStop;
  readonly space: Space;
  readonly turns: WriteTurns;
}

/** A range of keys that contain consecutive numbers: those of entries, or of chunks. Both ends are included. */
export interface NumberedKeys {
  readonly key: (number: number) => Buffer;
  readonly from: number;
  readonly to: number;
}

/**
 * Deletes keys and gives back their space. LevelDB only records a deletion: the space comes back when the tables are compacted, and
 * LevelDB does that by itself only as more is written.
 */
export class SpaceReclaimer {
  readonly #options: SpaceReclaimerOptions;
  /** Compactions run one at a time: each occupies a thread of Node's pool, which appends need too. */
  #compacting: Promise<unknown> = Promise.resolve();
  /** The number of write turns after the last deletion, and the duration of that deletion. */
  #turnsTaken = 0;
  #lastMs = 0;

  constructor(options: SpaceReclaimerOptions) {
    this.#options = options;
  }

  /** The first key in the range that exists. */
  async firstKey({ key, from, to }: NumberedKeys): Promise<Buffer | undefined> {
    const { path, level } = this.#options;
    const range = { gte: key(from), lte: key(to), limit: 1 };
    const [found] = await withContext(`read ${path}`, () => level.keys(range).all());
    return found;
  }

  /** Deletes a short range in one write. Resolves with false when the disk is too full for that. */
  async delete({ key, from, to }: NumberedKeys, what: string): Promise<boolean> {
    const { path, level, space, turns } = this.#options;
    if (turns.taken > this.#turnsTaken) await sleep(Math.min(this.#lastMs * (timeShare - 1), longestPauseMs));
    if (!(await space.admits((to - from + 1) * deletionBytes, 'control'))) return false;
    const start = performance.now();
    const batch = level.batch();
    for (let number = from; number <= to; number++) batch.del(key(number));
    // All writes are synced. Of two unsynced ones a loss of power may leave only the second, which looks like damage.
    await turns.take(`delete ${what} from ${path}`, () => batch.write({ sync: true }));
    this.#lastMs = performance.now() - start;
    this.#turnsTaken = turns.taken;
    return true;
  }

  /**
   * Gives back the space of a range in which everything is deleted. Resolves with false when that is not worth it yet, or not
   * possible. `deletions` counts those since the last time.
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
    if (bytes > compactionBytes && from < to) {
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

  /** LevelDB removes a replaced table that was being read only after its next compaction. This starts a small one. */
  async removeTables(isClosed: () => boolean): Promise<void> {
    await this.#compact(storeKey, storeKey, isClosed, 0);
  }

  /**
   * LevelDB first writes its memory to a table, and then the merged tables. A full disk would end the database, so without room for
   * both this does nothing and resolves with false.
   */
  #compact(from: Buffer, to: Buffer, isClosed: () => boolean, bytes: number): Promise<boolean> {
    const { path, level, failure, space } = this.#options;
    const done = this.#compacting.then(async () => {
      if (isClosed() || failure.error || !(await space.hasRoom(writeBufferBytes + bytes))) return false;
      // LevelDB does not report an error here. It fails the next write instead.
      await withContext(`compact ${path}`, () => level.compactRange(from, to));
      return true;
    });
    this.#compacting = done.catch(() => undefined);
    return done;
  }
}
