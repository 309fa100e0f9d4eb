import { StorageError } from '@raft/core';
import type {
  Entry,
  GroupId,
  LogBatch,
  LogIndex,
  Restored,
  SnapshotMeta,
  SnapshotReader,
  SnapshotWriter,
} from '@raft/core';
import { FailStop } from '@raft/storage-common';
import { checkNewSnapshot } from '@raft/core/internal';
import { Cleanup } from './compact/cleanup.js';
import { findLeftovers } from './compact/leftovers.js';
import type { Database } from './database.js';
import { storageError, withContext } from './errors.js';
import { GroupKeys } from './format/keys.js';
import { hardStateOf } from './format/records.js';
import type { GroupRecord, SnapshotRecord, StoreRecord } from './format/records.js';
import { Group } from './log/group.js';
import { readEntries, scanEntries } from './log/log-reader.js';
import { LogState } from './log/log-state.js';
import { snapshotReader } from './snapshot/snapshot-reader.js';
import { LevelSnapshotWriter } from './snapshot/snapshot-writer.js';

/** The storage backend of one open group. */
export class GroupStorage {
  readonly #database: Database;
  readonly #group: Group;
  /** Corruption in this group's data stops only this group, not the whole database. */
  readonly #corruption: FailStop;
  #writing: LevelSnapshotWriter | undefined;
  /** The ID of the newest snapshot, whether or not it is committed. */
  #snapshotId: number;
  /** The number of open readers, by snapshot ID. */
  readonly #readers = new Map<number, number>();
  #closed = false;

  private constructor(database: Database, group: Group, snapshotId: number) {
    this.#database = database;
    this.#group = group;
    this.#corruption = new FailStop((error) =>
      database.logger('error', error.message, { event: 'storage_failed', error }),
    );
    this.#snapshotId = snapshotId;
  }

  get groupId(): GroupId {
    return this.#group.id;
  }

  /** `newStoreId` is the store id for a group that is not in the database yet. */
  static async open(
    database: Database,
    groupId: GroupId,
    newStoreId: string,
  ): Promise<{ storage: GroupStorage; restored: Restored }> {
    const keys = new GroupKeys(groupId);
    const { path, failure } = database;
    if (failure.error) {
      const message = `${path} has failed (${failure.error.message}); close all its groups, then reopen them`;
      throw new StorageError(failure.error.code, message, { cause: failure.error });
    }
    const record = database.records.get(groupId) ?? newGroupRecord(newStoreId, database.store);
    const { terms, configurations } = await withContext(`read ${path}`, () =>
      scanEntries(database, keys, groupId, record),
    );
    await database.checkSpace();
    const state = LogState.of(record, hardStateOf(record), terms);
    const leftovers = await withContext(`read ${path}`, () => findLeftovers(database, keys, record));
    const cleanup = new Cleanup(keys, state, leftovers, database.reclaimer, (error) => {
      failure.fail(storageError(error, `delete obsolete data of group ${groupId} from ${path}`));
    });
    const group = new Group(groupId, keys, state, cleanup);
    const snapshotId = Math.max(record.snapshot?.id ?? 0, ...leftovers.snapshots.keys());
    const storage = new GroupStorage(database, group, snapshotId);
    if (!database.records.has(groupId)) await database.writer.enqueue(group, { entries: [] }, 'control');
    database.records.set(groupId, record);
    database.groups.add(group);
    cleanup.start();
    const { storeId, hardState, firstIndex, lastIndex } = state;
    const snapshot = record.snapshot?.meta;
    const { repairs } = database;
    return {
      storage,
      restored: { storeId, hardState, firstIndex, lastIndex, terms, configurations, snapshot, repairs },
    };
  }

  async append(batch: LogBatch): Promise<void> {
    const { hardState, resetTo, truncateFrom, entries } = batch;
    this.#check();
    const purpose = entries.length > 0 ? 'data' : 'control';
    return this.#database.writer.enqueue(this.#group, { hardState, resetTo, truncateFrom, entries }, purpose);
  }

  async entries(from: LogIndex, to: LogIndex, maxBytes: number): Promise<Entry[]> {
    const { failure, path } = this.#database;
    this.#check();
    try {
      return await readEntries(this.#database, this.#group, from, to, maxBytes);
    } catch (error) {
      if (this.#closed) throw new StorageError('RAFT_STORAGE_CLOSED', `${path} was closed during a read`);
      const reason = storageError(error, `read ${path}`);
      if (reason.code === 'RAFT_STORAGE_COMPACTED') throw reason;
      throw (reason.code === 'RAFT_STORAGE_CORRUPT' ? this.#corruption : failure).fail(reason);
    }
  }

  async compact(through: LogIndex): Promise<void> {
    const { queued } = this.#group;
    this.#check();
    if (through < queued.firstIndex) return;
    const term = through <= queued.lastIndex ? queued.termOf(through) : 0;
    const change = { entries: [], compactTo: { index: through, term } };
    return this.#database.writer.enqueue(this.#group, change, 'control');
  }

  async createSnapshot(meta: SnapshotMeta): Promise<SnapshotWriter> {
    this.#check();
    const replaced = this.#group.state.snapshot;
    checkNewSnapshot(meta.index, replaced?.meta.index ?? 0, this.#writing !== undefined);
    const id = ++this.#snapshotId;
    const ended = (chunks: number, snapshot: SnapshotRecord | undefined): void => {
      this.#writing = undefined;
      if (snapshot === undefined) this.#group.cleanup.deleteSnapshot(id, chunks);
      else if (replaced !== undefined) this.#deleteUnlessRead(replaced);
    };
    const { isClosed } = this;
    const options = { database: this.#database, group: this.#group, meta, id, isClosed, ended };
    this.#writing = new LevelSnapshotWriter(options);
    return this.#writing;
  }

  async openSnapshot(): Promise<SnapshotReader | undefined> {
    this.#check();
    const { snapshot } = this.#group.state;
    if (snapshot === undefined) return undefined;
    const { id } = snapshot;
    this.#readers.set(id, (this.#readers.get(id) ?? 0) + 1);
    const closed = async (): Promise<void> => {
      const left = this.#readers.get(id)! - 1;
      if (left > 0) this.#readers.set(id, left);
      else this.#readers.delete(id);
      if (this.#group.state.snapshot?.id !== id) this.#deleteUnlessRead(snapshot);
    };
    return snapshotReader(this.#database, this.#group, snapshot, this.isClosed, closed);
  }

  /** Waits for any commit in progress. An unfinished snapshot is deleted the next time the group is opened. */
  async close(): Promise<void> {
    this.#closed = true;
    await this.#writing?.settled();
    this.#writing?.release();
    await this.#database.writer.settled(this.#group);
    this.#database.records.set(this.#group.id, this.#group.state.record);
    this.#database.groups.delete(this.#group);
    await this.#group.cleanup.close();
  }

  #check(): void {
    this.#database.failure.check();
    this.#corruption.check();
  }

  readonly isClosed = (): boolean => this.#closed;

  /** Deletes a snapshot unless it has open readers, in which case it is deleted when the last one closes. */
  #deleteUnlessRead({ id, bytes, chunkBytes }: SnapshotRecord): void {
    if (!this.#readers.has(id)) this.#group.cleanup.deleteSnapshot(id, Math.ceil(bytes / chunkBytes));
  }
}

/**
 * Creates the record for a group that is not in the database. If a repair may have dropped the group, it starts in term
 * 1 so that the node does not mistake it for part of a new cluster.
 */
function newGroupRecord(storeId: string, { mayLackGroups }: StoreRecord): GroupRecord {
  const state = new LogState(storeId);
  if (mayLackGroups) state.hardState = { term: 1, votedFor: undefined, commitIndex: 0 };
  return state.record;
}
