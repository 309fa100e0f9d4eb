import type { LogIndex } from '@raft/core';
import type { GroupKeys } from '../format/keys.js';
import type { NumberedKeys } from '../leveldb/delete-range.js';
import type { LogState } from '../log/log-state.js';
import type { Leftovers } from './leftovers.js';
import type { SpaceReclaimer } from './space-reclaimer.js';

/** The number of keys deleted per write. Kept small because appends wait for the write. */
const keysPerWrite = 500;
/**
 * A write also deletes this many entries for each one that was appended since the previous write. A fixed number would
 * fall behind forever when many small entries arrive in each append.
 */
const deletionsPerAppendedEntry = 2;
/** The number of delete batches between attempts to reclaim disk space. */
const stepsBetween = 100;
/** An upper bound on the number of chunks in a snapshot (4 TiB of data). */
const maxChunks = 2 ** 24;
/** An upper bound on the number of snapshots aborted between two committed ones. */
const maxAborted = 1000;

/** Deletes compacted entries and old snapshots of a group, in the background and in small steps. */
export class Cleanup {
  readonly #keys: GroupKeys;
  readonly #state: LogState;
  readonly #reclaimer: SpaceReclaimer;
  readonly #onFailure: (error: unknown) => void;
  /** The index through which entries have been deleted. */
  #deletedThrough: LogIndex;
  /** The index through which entries should be deleted. */
  #deleteThrough: LogIndex;
  /** The number of deletions since space was last reclaimed. */
  #deletions = 0;
  /** The chunk count of each snapshot to delete, by snapshot ID. */
  readonly #snapshots: Map<number, number>;
  /**
   * The highest deleted snapshot ID. It is not persisted, so the initial value is an overestimate and the first range
   * may include a snapshot that is being written. This is safe because reclaiming space does not delete keys.
   */
  #deletedSnapshot: number;
  /** The key ranges before and after the latest snapshot in which deleted chunks may still take up space. */
  readonly #unreclaimed = new Set<'before' | 'after'>(['before', 'after']);
  #working: Promise<void> | undefined;
  #hasMore = false;
  #closed = false;

  constructor(
    keys: GroupKeys,
    state: LogState,
    leftovers: Leftovers,
    reclaimer: SpaceReclaimer,
    onFailure: (error: unknown) => void,
  ) {
    this.#keys = keys;
    this.#state = state;
    this.#reclaimer = reclaimer;
    this.#onFailure = onFailure;
    this.#deletedThrough = leftovers.after;
    this.#deleteThrough = leftovers.through;
    this.#snapshots = new Map(leftovers.snapshots);
    this.#deletedSnapshot = (state.snapshot?.id ?? 0) + maxAborted;
  }

  /** Deletes the entries up to `through`, which the log no longer contains. */
  deleteEntries(through: LogIndex): void {
    this.#deleteThrough = Math.max(this.#deleteThrough, through);
    this.start();
  }

  deleteSnapshot(id: number, chunks: number): void {
    this.#snapshots.set(id, chunks);
    this.start();
  }

  start(): void {
    this.#hasMore = true;
    if (!this.#closed) this.#working ??= this.#work();
  }

  /** Waits until all compacted entries are deleted. Resolves to false if the disk is too full to delete them. */
  async entriesDeleted(): Promise<boolean> {
    if (this.#deletedThrough < this.#deleteThrough) this.start();
    await this.idle();
    return this.#deletedThrough >= this.#deleteThrough;
  }

  /** Resolves when no cleanup is in progress. */
  async idle(): Promise<void> {
    while (this.#working) await this.#working;
  }

  /** Must be called when the log is reset to an earlier index, after {@link entriesDeleted} has resolved to true. */
  wentBackTo(index: LogIndex): void {
    this.#deletedThrough = Math.min(this.#deletedThrough, index);
    this.#deleteThrough = this.#deletedThrough;
  }

  /** Stops after the current batch. The remaining work is found the next time the group is opened. */
  async close(): Promise<void> {
    this.#closed = true;
    await this.#working;
  }

  readonly #isClosed = (): boolean => this.#closed;

  async #work(): Promise<void> {
    try {
      while (this.#hasMore && !this.#closed) {
        this.#hasMore = false;
        await this.#deleteEntries();
        await this.#reclaim();
      }
    } catch (error) {
      this.#onFailure(error);
    } finally {
      // This must follow the check of `hasMore` without an await, or a `start` in between would be lost.
      this.#working = undefined;
    }
  }

  async #deleteEntries(): Promise<void> {
    const key = (index: LogIndex): Buffer => this.#keys.entry(index);
    let { lastIndex } = this.#state;
    for (let step = 1; !this.#closed && this.#deletedThrough < this.#deleteThrough; step++) {
      // Capture `#deleteThrough`, which may grow during the search. The next iteration handles any increase.
      const end = this.#deleteThrough;
      // Seek to the next existing key, because resetting the log to a snapshot can leave a large gap.
      const next = await this.#reclaimer.firstKey({ key, from: this.#deletedThrough + 1, to: end });
      if (next === undefined) {
        this.#deletedThrough = end;
        continue;
      }
      const from = this.#keys.indexOf(next);
      // A reset to a snapshot moves the last index without appending anything.
      const appended = Math.max(0, this.#state.lastIndex - Math.max(lastIndex, this.#state.base.index));
      ({ lastIndex } = this.#state);
      const to = Math.min(end, from + keysPerWrite + deletionsPerAppendedEntry * appended - 1);
      if (!(await this.#reclaimer.delete({ key, from, to }, 'compacted entries'))) return;
      this.#deletedThrough = to;
      this.#deletions += to - from + 1;
      if (step % stepsBetween === 0) await this.#reclaim();
    }
  }

  /**
   * Under sustained writes, a compaction can take longer than the interval between snapshots. One compaction per snapshot
   * would then fall behind forever, so this deletes all old snapshots first, and reclaims their space together.
   */
  async #reclaim(): Promise<void> {
    for (const [id, chunks] of Array.from(this.#snapshots)) await this.#deleteSnapshot(id, chunks);
    await this.#reclaimEntries();
    await this.#reclaimSnapshots();
  }

  async #reclaimEntries(): Promise<void> {
    const keys = { key: (index: LogIndex) => this.#keys.entry(index), from: 0, to: this.#deletedThrough };
    if (this.#deletedThrough === 0) return;
    if (!this.#closed && (await this.#reclaimer.reclaim(keys, this.#deletions, this.#isClosed))) this.#deletions = 0;
  }

  async #deleteSnapshot(id: number, chunks: number): Promise<void> {
    const all: NumberedKeys = { key: (number) => this.#keys.chunk(id, number), from: 0, to: chunks - 1 };
    for (let from = 0; from < chunks; from += keysPerWrite) {
      if (this.#closed) return;
      const to = Math.min(chunks, from + keysPerWrite) - 1;
      if (!(await this.#reclaimer.delete({ ...all, from, to }, 'a snapshot'))) return;
    }
    this.#snapshots.delete(id);
    this.#deletedSnapshot = Math.max(this.#deletedSnapshot, id);
    if (chunks > 0) this.#unreclaimed.add('before').add('after');
  }

  /** Reclaims the space of deleted snapshots, once there is enough to justify a compaction. */
  async #reclaimSnapshots(): Promise<void> {
    const latest = this.#state.snapshot?.id ?? 0;
    const key = (number: number): Buffer => this.#keys.chunk(Math.floor(number / maxChunks), number % maxChunks);
    const ends = { before: [0, latest], after: [latest + 1, this.#deletedSnapshot + 1] } as const;
    for (const side of this.#unreclaimed) {
      const [from, to] = ends[side];
      if (this.#closed || from >= to) continue;
      const keys = { key, from: from * maxChunks, to: to * maxChunks - 1 };
      if (!(await this.#reclaimer.reclaim(keys, 0, this.#isClosed))) continue;
      this.#unreclaimed.delete(side);
      if (side === 'after') this.#deletedSnapshot = 0;
    }
  }
}
