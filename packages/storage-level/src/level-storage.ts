import { randomUUID } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { InvalidArgumentError, StorageError } from '@raft/core';
import type {
  Entry,
  GroupId,
  LogBatch,
  Logger,
  LogIndex,
  Restored,
  SnapshotMeta,
  SnapshotReader,
  SnapshotWriter,
  Storage,
  StorageIdentity,
} from '@raft/core';
import { bindContext, guard, guardLogger, logFailure, warnOfMisspeltOptions } from '@raft/core/internal';
import {
  checkDirectoryPath,
  checkIdentity,
  copyMarkerName,
  MarkedAsCopyError,
  saveDifferingState,
  syncDirectory,
} from '@raft/storage-common/internal';
import { deleteGroup } from './compact/delete-group.js';
import type { Database, DatabaseOptions } from './database.js';
import { exists } from './disk/file-system.js';
import { defaultReserveBytes } from './disk/space.js';
import { withContext } from './errors.js';
import { GroupStorage } from './group-storage.js';
import { openDatabase } from './start/open-database.js';

export interface LevelStorageOptions {
  /** The data directory, which is created if it does not exist. Only one process can open it at a time. */
  readonly directory: string;
  /**
   * Disk space to keep free, in bytes. Below this threshold, entries are rejected with
   * `RAFT_STORAGE_FULL`; terms and votes are rejected only below one eighth of it. LevelDB needs up to 156 MiB for
   * compaction, so with a smaller reserve a write may fail, which stops the storage backend. 0 disables the check, so a
   * full disk is always fatal. The threshold for snapshots is up to a quarter higher, or a quarter lower if the log
   * cannot grow without the snapshot. Each free inode counts as at most 4 MiB of free space. Default: 256 MiB.
   */
  readonly reserveBytes?: number | undefined;
  readonly logger?: Logger | undefined;
  /** Overrides the free disk space in bytes, for tests. Default: the value reported by the file system. */
  readonly freeBytes?: (() => Promise<number>) | undefined;
}

/** A database shared by multiple groups on one node. Concurrent appends are combined into one write and one fsync. */
export interface LevelDatabase {
  /**
   * Returns the storage backend for a group. If `groupId` is omitted, the group is determined when the backend is
   * opened. The database stays open as long as any of its backends is open.
   */
  storage(groupId?: GroupId): Storage;
}

/** The result of {@link levelDatabase}. If no group is open, each of these calls opens and closes the database. */
export interface ManagedLevelDatabase extends LevelDatabase {
  /** Returns the sorted ids of all stored groups, whether or not they are open. */
  groups(): Promise<GroupId[]>;
  /**
   * Deletes a group's log, vote and snapshot, atomically and durably. Resolves to false if the group does not exist.
   * Rejects with `RAFT_STORAGE_IN_USE` while the group is open.
   *
   * Appends of other groups wait for the deletion.
   */
  deleteGroup(groupId: GroupId): Promise<boolean>;
}

/**
 * Stores multiple groups of one node in a shared database. Throws {@link InvalidArgumentError} for invalid options.
 *
 * If several groups write faster than the database can reclaim space, it delays each large append by up to 100 ms.
 */
export function levelDatabase(options: LevelStorageOptions): ManagedLevelDatabase {
  const shared = new SharedDatabase(options);
  return {
    storage: (groupId) => new LevelStorage(shared, groupId, false),
    groups: () => shared.groups(),
    deleteGroup: (groupId) => shared.deleteGroup(groupId),
  };
}

/**
 * Stores one group in a dedicated database. Throws {@link InvalidArgumentError} for invalid options.
 *
 * LevelDB uses the thread pool of Node.js, so raise `UV_THREADPOOL_SIZE` if the application uses it heavily. Entries
 * and snapshots share one write-ahead log, so a snapshot can double the write latency on a disk with slow fsyncs.
 *
 * With the default `reserveBytes`, it rejects entries when 64 or fewer inodes are free, as on a full disk.
 *
 * The volume must be able to fsync directories. If it does not report its free space, the backend warns, and stops if
 * the disk fills up.
 *
 * @example
 * ```ts
 * import { levelStorage } from '@raft/storage-level';
 *
 * const storage = levelStorage({ directory: 'data/1' }); // pass it to startNode
 * ```
 */
export function levelStorage(options: LevelStorageOptions): Storage {
  return new LevelStorage(new SharedDatabase(options), undefined, true);
}

type OnFailure = ((error: StorageError) => void) | undefined;

/** Opens the database with its first group, and closes it with the last one. */
class SharedDatabase {
  readonly directory: string;
  readonly #options: DatabaseOptions;
  #database: Database | undefined;
  #isCopy = false;
  readonly #groups = new Map<GroupId, OnFailure>();
  /** Repairs that were made while no group was open. The next groups to be opened report them. */
  readonly #unreportedRepairs = new Set<string>();
  /** Serializes opening, closing, listing and deleting. */
  #last: Promise<unknown> = Promise.resolve();

  constructor(options: LevelStorageOptions) {
    warnOfMisspeltOptions(options, { directory: true, reserveBytes: true, logger: true, freeBytes: true });
    const { directory, reserveBytes = defaultReserveBytes, logger, freeBytes } = options;
    checkDirectoryPath(directory);
    if (!Number.isSafeInteger(reserveBytes) || reserveBytes < 0) {
      throw new InvalidArgumentError(`invalid reserveBytes ${reserveBytes}: must be a non-negative integer`);
    }
    // The application may change its working directory before the database is opened, or opened again.
    this.directory = resolve(directory);
    this.#options = {
      directory: this.directory,
      reserveBytes,
      logger: guardLogger(logger),
      freeBytes: freeBytes && bindContext(freeBytes),
    };
  }

  open(identity: StorageIdentity, only: boolean, onFailure: OnFailure): Promise<Database> {
    return this.#serialize(async () => {
      const { groupId } = identity;
      if (this.#groups.has(groupId)) {
        const message = `group ${groupId} is already open in this database; close its storage first`;
        throw new StorageError('RAFT_STORAGE_IN_USE', message);
      }
      const database = this.#database ?? (await openDatabase(this.#options, identity));
      try {
        checkOwner(database, identity, only);
        if (this.#database === undefined) {
          const marker = join(this.directory, copyMarkerName(identity));
          this.#isCopy = await withContext(`look for ${marker}`, () => exists(marker));
        }
        if (this.#isCopy) throw new MarkedAsCopyError(this.directory, identity);
      } catch (error) {
        if (this.#database === undefined) await database.close();
        throw error;
      }
      if (this.#database === undefined) await database.watch((error) => this.#report(error));
      this.#database = database;
      database.repairs.unshift(...this.#unreportedRepairs);
      this.#unreportedRepairs.clear();
      this.#groups.set(groupId, onFailure && guard(onFailure, logFailure(this.#options.logger, 'onFailure')));
      return database;
    });
  }

  /** Marks the directory, and thereby all of its groups. A group must be open. */
  markAsCopy(): Promise<void> {
    return this.#serialize(async () => {
      if (this.#isCopy) return;
      const marker = join(this.directory, copyMarkerName(this.#database!.store));
      await withContext(`create ${marker}`, async () => {
        await writeFile(marker, '', { mode: 0o600 });
        await syncDirectory(this.directory);
      });
      this.#isCopy = true;
    });
  }

  close(groupId: GroupId): Promise<void> {
    return this.#serialize(async () => {
      this.#groups.delete(groupId);
      if (this.#groups.size > 0) return;
      const database = this.#database;
      this.#database = undefined;
      await database?.close();
    });
  }

  groups(): Promise<GroupId[]> {
    return this.#withDatabase(async (database) => [...(database?.records.keys() ?? [])].toSorted());
  }

  async deleteGroup(groupId: GroupId): Promise<boolean> {
    if (typeof groupId !== 'string') throw new InvalidArgumentError('the group id must be a string');
    return this.#withDatabase(async (database) => {
      if (this.#groups.has(groupId))
        throw new StorageError(
          'RAFT_STORAGE_IN_USE',
          `cannot delete group ${groupId}: it is open; stop its node first`,
        );
      return database !== undefined && deleteGroup(database, groupId);
    });
  }

  /** Passes undefined if the directory has no database yet. */
  #withDatabase<T>(work: (database: Database | undefined) => Promise<T>): Promise<T> {
    return this.#serialize(async () => {
      this.#database?.failure.check();
      if (this.#database !== undefined) return work(this.#database);
      const database = await openDatabase(this.#options);
      for (const repair of database?.repairs ?? []) this.#unreportedRepairs.add(repair);
      try {
        return await work(database);
      } finally {
        await database?.close();
      }
    });
  }

  #report(error: StorageError): void {
    for (const onFailure of this.#groups.values()) onFailure?.(error);
  }

  #serialize<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#last.then(work);
    this.#last = done.catch(() => undefined);
    return done;
  }
}

/** Verifies the database's identity. If `only` is set, the database must not contain any other group. */
function checkOwner({ store, records, path }: Database, identity: StorageIdentity, only: boolean): void {
  const other = only ? [...records.keys()].find((id) => id !== identity.groupId) : undefined;
  const { clusterId, nodeId } = store;
  checkIdentity(path, { clusterId, nodeId, groupId: other ?? identity.groupId }, identity);
}

class LevelStorage implements Storage {
  readonly #shared: SharedDatabase;
  readonly #groupId: GroupId | undefined;
  readonly #only: boolean;
  #open: GroupStorage | undefined;
  #opening: Promise<Restored> | undefined;
  #closing: Promise<void> = Promise.resolve();

  constructor(shared: SharedDatabase, groupId: GroupId | undefined, only: boolean) {
    this.#shared = shared;
    this.#groupId = groupId;
    this.#only = only;
  }

  async open(identity: StorageIdentity, onFailure?: OnFailure): Promise<Restored> {
    const { directory } = this.#shared;
    if (this.#open || this.#opening) {
      throw new StorageError('RAFT_STORAGE_IN_USE', `the storage in ${directory} is already open; close it first`);
    }
    this.#opening = this.#openGroup(identity, onFailure);
    try {
      return await this.#opening;
    } finally {
      this.#opening = undefined;
    }
  }

  async #openGroup(identity: StorageIdentity, onFailure: OnFailure): Promise<Restored> {
    const { groupId } = identity;
    if (this.#groupId !== undefined && this.#groupId !== groupId) {
      const message = `this storage is for group ${this.#groupId}, not for group ${groupId}; use a separate storage for each group`;
      throw new StorageError('RAFT_STORAGE_IDENTITY', message);
    }
    if (Buffer.byteLength(groupId) > 1000)
      throw new InvalidArgumentError('the group id must be at most 1000 bytes long');
    // Ignore a failed `close`: its caller has already received the error.
    await this.#closing.catch(() => undefined);
    const database = await this.#shared.open(identity, this.#only, onFailure);
    try {
      const { storage, restored } = await GroupStorage.open(database, groupId, randomUUID());
      this.#open = storage;
      return restored;
    } catch (error) {
      await this.#shared.close(groupId);
      throw error;
    }
  }

  async append(batch: LogBatch): Promise<void> {
    return this.#use().append(batch);
  }

  async entries(from: LogIndex, to: LogIndex, maxBytes: number): Promise<Entry[]> {
    return this.#use().entries(from, to, maxBytes);
  }

  async compact(through: LogIndex): Promise<void> {
    return this.#use().compact(through);
  }

  async createSnapshot(meta: SnapshotMeta): Promise<SnapshotWriter> {
    return this.#use().createSnapshot(meta);
  }

  async openSnapshot(): Promise<SnapshotReader | undefined> {
    return this.#use().openSnapshot();
  }

  async markAsCopy(): Promise<void> {
    this.#use();
    return this.#shared.markAsCopy();
  }

  async saveDifferingState(backup: AsyncIterable<Uint8Array>): Promise<string> {
    return saveDifferingState(this.#shared.directory, this.#use().groupId, backup);
  }

  async close(): Promise<void> {
    await this.#opening?.catch(() => undefined);
    const open = this.#open;
    this.#open = undefined;
    if (open !== undefined) this.#closing = this.#closeGroup(open);
    await this.#closing;
  }

  async #closeGroup(open: GroupStorage): Promise<void> {
    try {
      await open.close();
    } finally {
      await this.#shared.close(open.groupId);
    }
  }

  #use(): GroupStorage {
    if (this.#open) return this.#open;
    throw new StorageError('RAFT_STORAGE_CLOSED', `the storage in ${this.#shared.directory} is not open`);
  }
}
