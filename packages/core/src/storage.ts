import type { StorageError } from './errors.js';
import type { Entry, GroupId, HardState, LogIndex, NodeId, SnapshotMeta, TermRun } from './types.js';

/**
 * Keeps one group's log, hard state and snapshot. Implement it to keep them in another place; the node calls the
 * methods.
 *
 * - **Order.** Calls of `append` may overlap. They take effect and resolve in the order of the calls.
 * - **Durability.** Once `append` has resolved, its batch survives a crash of the process and of the machine (a
 *   volatile storage says in its documentation that it does not). A batch is atomic: after a crash it is complete or
 *   missing, and never there without the batches before it.
 * - **Buffers.** Neither side ever writes to `Entry.data`, so either may keep a reference to it.
 * - **Disk full.** An `append` that rejects with `RAFT_STORAGE_FULL` has changed nothing. Those that were called after
 *   it and before its rejection reject too; the next one continues from the state before. A batch with only a hard
 *   state should have room even then.
 * - **Invalid calls.** A call that rejects with {@link InvalidArgumentError} (`RAFT_INVALID_ARGUMENT`) has changed
 *   nothing, and the storage goes on. Before `open` and after `close`, all other methods reject with
 *   `RAFT_STORAGE_CLOSED`.
 * - **Errors.** After any other {@link StorageError} the storage is broken: the node stops, and every later call except
 *   `close` rejects. A write or fsync that has failed is never repeated, as the operating system may have dropped its
 *   data. (`RAFT_STORAGE_COMPACTED`, and `RAFT_STORAGE_CORRUPT` from a snapshot's chunks, break nothing.)
 */
export interface Storage {
  /**
   * Locks the storage, creates it if it is new, repairs a torn tail, and resolves with its content. Throws
   * {@link StorageError}: `RAFT_STORAGE_IN_USE`, `RAFT_STORAGE_IDENTITY` (another node's or cluster's),
   * `RAFT_STORAGE_CORRUPT` (naming file and offset), `RAFT_STORAGE_IO`.
   *
   * A storage that breaks between calls, for example because its files were deleted, may report that to `onFailure`
   * until it is closed. The node then stops immediately instead of at its next write.
   */
  open(identity: StorageIdentity, onFailure?: (error: StorageError) => void): Promise<Restored>;

  /**
   * Writes a batch and resolves once it is durable. Throws {@link InvalidArgumentError} for a batch that does not
   * follow the log, and `RAFT_STORAGE_FULL`.
   */
  append(batch: LogBatch): Promise<void>;

  /**
   * Reads durable entries `from` to `to`, both included: at least one, and more as long as they fit in `maxBytes` of
   * data; none if `from` is past the end of the log. Throws {@link StorageError} `RAFT_STORAGE_COMPACTED` (not fatal)
   * when `from` is before the log's first entry.
   */
  entries(from: LogIndex, to: LogIndex, maxBytes: number): Promise<Entry[]>;

  /**
   * Deletes the entries up to and including `through`, and keeps the term of `through`. May overlap with `append`.
   * Throws {@link InvalidArgumentError} if `through` is past the end of the log.
   */
  compact(through: LogIndex): Promise<void>;

  /**
   * Starts to write a snapshot beside the present one. Throws {@link InvalidArgumentError} while another is being
   * written, and if it would be older than the present one.
   */
  createSnapshot(meta: SnapshotMeta): Promise<SnapshotWriter>;

  /**
   * Opens the present snapshot, if there is one. It stays readable until the reader is closed, even if a newer one is
   * committed.
   */
  openSnapshot(): Promise<SnapshotReader | undefined>;

  /** Completes pending appends and releases the storage. Safe to call twice, and after an error. */
  close(): Promise<void>;
}

/** The owner of a storage. It is recorded when the storage is created, and no other node can open it then. */
export interface StorageIdentity {
  readonly clusterId: string;
  readonly nodeId: NodeId;
  readonly groupId: GroupId;
}

/** The content of a storage when it is opened. */
export interface Restored {
  /**
   * Made at random when the storage was created. Empty if the storage has none; then the cluster cannot detect
   * that it was replaced, and that its votes are lost.
   */
  readonly storeId: string;
  /** In a new storage, term 0 and no vote. */
  readonly hardState: HardState;
  /** Index of the first entry: 1 in a new storage, or one past the last compacted entry. */
  readonly firstIndex: LogIndex;
  /** Index of the last entry; `firstIndex − 1` if the log is empty. */
  readonly lastIndex: LogIndex;
  /**
   * The terms of the log, one item per run, beginning at `firstIndex − 1`: the last compacted entry, or index 0 with
   * term 0.
   */
  readonly terms: readonly TermRun[];
  /** The entries of type `configuration` in the log, in order. */
  readonly configurations: readonly Entry[];
  /** Metadata of the present snapshot. Its data are verified when they are read. */
  readonly snapshot: SnapshotMeta | undefined;
  /**
   * Repairs that `open` has made, one sentence each, for the log: a torn tail that was cut, a leftover that was
   * removed.
   */
  readonly repairs: readonly string[];
}

/** An atomic change of the log. Its parts take effect in the order of the fields. */
export interface LogBatch {
  readonly hardState?: HardState | undefined;
  /**
   * Deletes the whole log, so that the next entry follows this one. For a snapshot that conflicts with the log (paper,
   * figure 13).
   */
  readonly resetTo?: TermRun | undefined;
  /**
   * Deletes this entry and all after it. At least the first index of the log, and at most one past the last, where it
   * deletes nothing.
   */
  readonly truncateFrom?: LogIndex | undefined;
  /** Consecutive entries, of which the first follows the last one of the log. */
  readonly entries: readonly Entry[];
}

/**
 * Writes one snapshot. After `commit`, `abort` or the storage's `close`, `write` and `commit` throw
 * `RAFT_STORAGE_CLOSED`.
 */
export interface SnapshotWriter {
  /** Appends a chunk of any size, and resolves when there is room for the next one. */
  write(chunk: Uint8Array): Promise<void>;
  /** Makes the snapshot durable, and then the present one. */
  commit(): Promise<void>;
  /** Deletes what was written. Safe to call twice. */
  abort(): Promise<void>;
}

export interface SnapshotReader {
  readonly meta: SnapshotMeta;
  /** Total bytes of the chunks. */
  readonly size: number;
  /**
   * Reads verified chunks, beginning at `offset` (bytes, default 0). Throws {@link StorageError} `RAFT_STORAGE_CORRUPT`
   * at damage. The storage goes on then, and the node replaces the snapshot by another, of its own state or from its
   * leader.
   */
  chunks(offset?: number): AsyncIterable<Uint8Array>;
  /** Ends the reading: `chunks` throws `RAFT_STORAGE_CLOSED` from then on. Safe to call twice. */
  close(): Promise<void>;
}
