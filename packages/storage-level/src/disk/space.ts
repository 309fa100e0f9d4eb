import { statfs } from 'node:fs/promises';
import { StorageError } from '@raft/core';
import { realTime } from '@raft/core/internal';
import { availableBytes, ignoreUnsupported } from '@raft/storage-common/internal';
import { sizeOptions, writeBufferBytes } from '../leveldb/options.js';

/** `data` writes (entries) leave space for `control` writes (terms, votes, compactions, deletions). */
export type Purpose = 'data' | 'control';

export interface SpaceOptions {
  readonly directory: string;
  readonly reserveBytes: number;
  /** Overrides the free disk space, for tests. Default: the value reported by the file system. */
  readonly freeBytes?: (() => Promise<number>) | undefined;
}

/**
 * LevelDB writes merged tables before it removes the old ones, so a compaction temporarily needs extra space:
 *
 *    108 MiB  12 tables of level 0, each a write buffer (8 MiB) and the write that did not fit into it (1 MiB)
 *     30 MiB  the tables of level 1 that overlap them (more than that would have been merged before)
 *     18 MiB  the next write buffer, as a table and as a new log
 *    156 MiB
 *
 * Compactions between other levels need less: 25 tables of 4 MiB. The rest of the reserve is for terms and votes, and
 * for obsolete tables that are still being read.
 */
export const defaultReserveBytes: number = 256 * 1024 * 1024;
/** Entries must leave the whole reserve free; terms and votes must leave only 1/controlShare of it. */
const controlShare = 8;
/** The total of the table above. */
const compactionBytes = 156 * 1024 * 1024;
/** The limit for snapshots is up to 1/snapshotShare of the reserve above or below the limit for entries. */
const snapshotShare = 4;

/** Each table needs an inode, so a free inode counts as the space of one table. */
const bytesPerInode = sizeOptions.maxFileSize;

const checkEveryMs = 100;
const checkEveryBytes = 1024 * 1024;

/**
 * Rejects writes before the disk fills up. A write that fails inside LevelDB may leave a partial record in its WAL,
 * after which the database must be closed. LevelDB also needs free space for compaction.
 */
export class Space {
  readonly #options: SpaceOptions;
  #free = Number.POSITIVE_INFINITY;
  #checkedAt = Number.NEGATIVE_INFINITY;
  #written = 0;
  #unsettledBytes = 0;
  #hasSeenFreeInodes = false;
  /** Whether inodes, rather than bytes, limited the last measurement. */
  #lacksInodes = false;

  constructor(options: SpaceOptions) {
    this.#options = options;
  }

  /** Returns whether there is enough space to write `bytes` more bytes. */
  admits(bytes: number, purpose: Purpose): Promise<boolean> {
    return this.leaves(bytes, this.#reserveFor(purpose));
  }

  /**
   * Returns the space that a snapshot must leave free once it has grown to `bytes`. That is normally more than the
   * reserve, so that the snapshot fails before entries do. The excess is at most the snapshot's size, so that a small
   * snapshot can still compact the log. If the log cannot grow without the snapshot, it may use part of the reserve.
   */
  snapshotReserve(bytes: number, isLogBlocked: boolean): number {
    const { reserveBytes } = this.#options;
    const margin = Math.floor(reserveBytes / snapshotShare);
    if (!isLogBlocked) return reserveBytes + Math.min(bytes, margin);
    // A reserve that is large enough for any compaction must stay so.
    return Math.max(reserveBytes - margin, reserveBytes >= compactionBytes ? compactionBytes : 0);
  }

  /** Returns whether `reserve` bytes stay free after writing `bytes` more bytes. */
  async leaves(bytes: number, reserve: number): Promise<boolean> {
    const { reserveBytes } = this.#options;
    if (reserveBytes === 0) return true;
    const now = realTime.now();
    const isNear = this.#free - this.#written - bytes < Math.max(reserve, reserveBytes);
    if (isNear || this.#written > checkEveryBytes || now - this.#checkedAt > checkEveryMs) {
      this.#free = await this.#measure();
      this.#checkedAt = now;
      this.#written = 0;
    }
    if (this.#free - this.#written - bytes < reserve) return false;
    this.#written += bytes;
    return true;
  }

  /** Returns whether entries have more space than one write buffer, which LevelDB can claim at any time for a flush. */
  hasRoomForEntries(): Promise<boolean> {
    return this.leaves(0, this.snapshotReserve(writeBufferBytes, false) - this.#loan);
  }

  /**
   * Adjusts the size of the snapshots that are being written or cleaned up. LevelDB copies their chunks when it compacts,
   * which can briefly take the free space below the reserve. Entries may borrow as much, so that they are not rejected.
   */
  addUnsettled(bytes: number): void {
    this.#unsettledBytes += bytes;
  }

  get #loan(): number {
    return Math.min(this.#unsettledBytes, this.#options.reserveBytes - this.snapshotReserve(0, true));
  }

  /** Returns whether a compaction can temporarily use `bytes` of disk space. Never uses the cached measurement. */
  async canCompact(bytes: number): Promise<boolean> {
    const { reserveBytes } = this.#options;
    return reserveBytes === 0 || (await this.#measure()) - bytes >= reserveBytes / controlShare;
  }

  /** Whether snapshots or entries may be rejected, based on the last known free space. */
  get isShort(): boolean {
    return this.#free - this.#written < this.snapshotReserve(Number.POSITIVE_INFINITY, false);
  }

  full(action: string, purpose: Purpose, reserve: number = this.#reserveFor(purpose)): StorageError {
    const { directory } = this.#options;
    const cause = this.#lacksInodes
      ? `too few inodes are free for ${directory}, which must leave ${Math.ceil(reserve / bytesPerInode)} free; delete other files on that file system`
      : `less than ${reserve} bytes are free for ${directory}; free some space or lower reserveBytes`;
    return new StorageError('RAFT_STORAGE_FULL', `cannot ${action}: ${cause}`);
  }

  #reserveFor(purpose: Purpose): number {
    const { reserveBytes } = this.#options;
    return purpose === 'data' ? reserveBytes - this.#loan : reserveBytes / controlShare;
  }

  async #measure(): Promise<number> {
    const { directory, freeBytes } = this.#options;
    if (freeBytes) return freeBytes();
    const { bytes, inodeBytes } = await freeSpaceIn(directory);
    // A file system without a limit on inodes may always report that none are free. A real count is not 0 at first,
    // because LevelDB has just replaced its log and manifest.
    this.#hasSeenFreeInodes ||= inodeBytes > 0;
    this.#lacksInodes = this.#hasSeenFreeInodes && inodeBytes < bytes;
    return this.#lacksInodes ? inodeBytes : bytes;
  }
}

/** Returns the free bytes, and the bytes of tables that the free inodes allow. Each is Infinity if it is unknown. */
export async function freeSpaceIn(directory: string): Promise<{ bytes: number; inodeBytes: number }> {
  const space = await statfs(directory).catch(ignoreUnsupported);
  const bytes = space && availableBytes(space);
  const hasInodes = space !== undefined && bytes !== undefined && space.files > 0 && space.ffree >= 0;
  return {
    bytes: bytes ?? Number.POSITIVE_INFINITY,
    inodeBytes: hasInodes ? space.ffree * bytesPerInode : Number.POSITIVE_INFINITY,
  };
}
