import type { ClassicLevel } from 'classic-level';
import type { GroupId, Logger, LogIndex, StorageError } from '@raft/core';
import { realTime } from '@raft/core/internal';
import { FailStop, watchDirectory } from '@raft/storage-common';
import type { DirectoryWatch } from '@raft/storage-common';
import { DurabilityRecorder } from './append/durability-recorder.js';
import { WriteQueue } from './append/write-queue.js';
import { Writer } from './append/writer.js';
import { SpaceReclaimer } from './compact/space-reclaimer.js';
import { Space, type SpaceOptions } from './disk/space.js';
import type { SuperblockFile } from './disk/superblock-file.js';
import { storageError, withContext } from './errors.js';
import { saltOf } from './format/records.js';
import type { GroupRecord, StoreRecord } from './format/records.js';
import { requiredFiles } from './leveldb/required-files.js';
import type { Group } from './log/group.js';
import type { DatabaseContent } from './start/database-content.js';

export interface DatabaseOptions extends SpaceOptions {
  readonly logger: Logger;
}

export interface OpenedDatabase {
  /** The directory's real path. */
  readonly path: string;
  readonly level: ClassicLevel<Buffer, Buffer>;
  readonly superblock: SuperblockFile;
  readonly content: DatabaseContent;
  /** One message for each repair made at startup. */
  readonly repairs: readonly string[];
  /** Releases the directory's lock. */
  readonly release: () => Promise<void>;
}

/** The minimum interval between attempts to reclaim space while the disk is full. */
const reclaimEveryMs = 1000;

/** An open database that holds the groups of one node. See start/open-database.ts for how it is opened. */
export class Database {
  readonly path: string;
  readonly level: ClassicLevel<Buffer, Buffer>;
  readonly salt: number;
  readonly failure: FailStop;
  readonly logger: Logger;
  readonly space: Space;
  readonly writer: Writer;
  readonly reclaimer: SpaceReclaimer;
  /** The records of all groups. A group's record is stale while the group is open. */
  readonly records: Map<GroupId, GroupRecord>;
  /** The open groups. */
  readonly groups: Set<Group> = new Set();
  readonly repairs: string[];
  readonly store: StoreRecord;
  readonly #opened: OpenedDatabase;
  readonly #recorder: DurabilityRecorder;
  readonly #writeQueue: WriteQueue;
  #watch: DirectoryWatch | undefined;
  #reclaiming: Promise<void> | undefined;
  #reclaimedAt = Number.NEGATIVE_INFINITY;

  constructor(options: DatabaseOptions, opened: OpenedDatabase) {
    const { path, level, superblock, content, repairs } = opened;
    const { store, root, records, checksums } = content;
    this.#opened = opened;
    this.path = path;
    this.level = level;
    this.store = store;
    this.salt = saltOf(store.databaseId);
    this.records = records;
    this.repairs = [...repairs];
    this.logger = options.logger;
    const failure = new FailStop((error) => options.logger('error', error.message, { event: 'storage_failed', error }));
    const space = new Space({ ...options, directory: path });
    const writeQueue = new WriteQueue(failure);
    this.failure = failure;
    this.space = space;
    this.#writeQueue = writeQueue;
    this.reclaimer = new SpaceReclaimer({ path, level, failure, space, writeQueue });
    this.#recorder = new DurabilityRecorder({ path, file: superblock, failure, writes: () => this.writer.writes });
    this.writer = new Writer({
      path,
      level,
      salt: this.salt,
      failure,
      space,
      writeQueue,
      root,
      checksums,
      mark: (writes) => superblock.mark(writes),
      written: (bytes) => this.#recorder.written(bytes),
      pauseMs: (bytes) => this.reclaimer.appendPauseMs(bytes),
      rejected: () => this.#reclaimSpace(),
    });
  }

  /** Fails the database and calls `onLost` if its files are deleted or replaced before it is closed. */
  async watch(onLost: (error: StorageError) => void): Promise<void> {
    this.#watch = await watchDirectory({
      directory: this.path,
      files: requiredFiles(this.path),
      onLost: (error) => onLost(this.failure.fail(error)),
      warn: (message, error) => this.logger('warn', message, { event: 'storage_check_failed', error }),
    });
  }

  /**
   * Returns whether no log can grow before `group` has stored its snapshot at `index`: either the disk is full, or the
   * only group is a follower that is catching up.
   */
  async isLogBlocked(group: Group, index: LogIndex): Promise<boolean> {
    if (this.groups.size === 1 && index > group.queued.lastIndex) return true;
    return !(await this.space.hasRoomForEntries());
  }

  /**
   * Durably writes the chunks that bring a snapshot to `snapshotBytes`. Throws {@link StorageError} `RAFT_STORAGE_FULL`
   * if disk space is too low.
   */
  async putChunks(
    puts: readonly (readonly [Buffer, Buffer])[],
    snapshotBytes: number,
    isLogBlocked: boolean,
  ): Promise<void> {
    this.failure.check();
    const bytes = puts.reduce((sum, [, value]) => sum + value.length, 0);
    const reserve = this.space.snapshotReserve(snapshotBytes, isLogBlocked);
    if (!(await this.space.leaves(bytes, reserve))) {
      this.#reclaimSpace();
      throw this.space.full(`write a snapshot to ${this.path}`, 'data', reserve);
    }
    const batch = this.level.batch();
    for (const [key, value] of puts) batch.put(key, value);
    this.writer.countTowardFence(bytes);
    await this.#writeQueue.submit(`write a snapshot to ${this.path}`, () => batch.write({ sync: true }));
  }

  /** Starts reclaiming space if the disk is too full to accept data. */
  async checkSpace(): Promise<void> {
    if (!(await this.space.admits(0, 'data'))) this.#reclaimSpace();
  }

  /** Reclaims the disk space of all deleted data, even if the gain is small. */
  #reclaimSpace(): void {
    const now = realTime.now();
    if (this.#reclaiming || now - this.#reclaimedAt < reclaimEveryMs) return;
    this.#reclaimedAt = now;
    for (const { cleanup } of this.groups) cleanup.start();
    this.#reclaiming = this.reclaimer
      .removeTables(() => this.groups.size === 0)
      .catch((error: unknown) => void this.failure.fail(storageError(error, `compact ${this.path}`)))
      .finally(() => {
        this.#reclaiming = undefined;
      });
  }

  /**
   * Closes the database; all groups must be closed first. Every resource, including the lock, is released even if
   * closing another one fails. The first error is then thrown.
   */
  async close(): Promise<void> {
    this.#watch?.close();
    await this.writer.idle();
    await this.#reclaiming;
    await this.#recorder.close();
    const { superblock, release } = this.#opened;
    let failure: StorageError | undefined;
    for (const close of [() => this.level.close(), () => superblock.close(), release])
      await withContext(`close ${this.path}`, close).catch((error: StorageError) => (failure ??= error));
    if (failure !== undefined) throw failure;
  }
}
