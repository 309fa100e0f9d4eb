import type { StorageError } from './errors.js';
import type { Entry, GroupId, HardState, LogIndex, NodeId, SnapshotMeta, TermRun } from './types.js';

/**
 * Stores one group's log, hard state and snapshot. Implement this interface to add a storage backend.
 *
 * - **Order.** Calls to `append` may overlap. They take effect and resolve in call order.
 * - **Durability.** Once `append` resolves, its batch survives a process or machine crash, unless the backend is
 *   documented as volatile. Batches are atomic: after a crash, a batch is either complete or absent, and is present
 *   only if all earlier batches are.
 * - **Buffers.** Neither side modifies `Entry.data`, so both may keep references to it.
 * - **Disk full.** An `append` that rejects with `RAFT_STORAGE_FULL` has no effect. Appends issued after it but before
 *   its rejection also reject, and the next one continues from the previous state. A batch that contains only a hard
 *   state should still succeed.
 * - **Invalid calls.** A call that rejects with {@link InvalidArgumentError} (`RAFT_INVALID_ARGUMENT`) has no effect,
 *   and the storage remains usable. Before `open` and after `close`, all other methods reject with
 *   `RAFT_STORAGE_CLOSED`.
 * - **Errors.** Any other {@link StorageError} is fatal: the node stops, and every later call except `close` rejects. A
 *   failed write or fsync is never retried, because the operating system may have dropped the data.
 *   (`RAFT_STORAGE_COMPACTED`, and `RAFT_STORAGE_CORRUPT` from a snapshot's chunks, are not fatal.)
 */
export interface Storage {
  /**
   * Locks the storage, creates it if it is new, repairs a torn tail, and resolves with its content. Throws
   * {@link StorageError}: `RAFT_STORAGE_IN_USE`, `RAFT_STORAGE_IDENTITY` (another node's or cluster's),
   * `RAFT_STORAGE_CORRUPT` (naming file and offset), `RAFT_STORAGE_IO`.
   *
   * A storage that breaks between calls, for example because its files were deleted, may report that to `onFailure`
   * until it is closed. The node then stops immediately instead of at its next write.
   *
   * A wrapper must pass `onFailure` through.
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
   * Starts writing a new snapshot alongside the current one. Throws {@link InvalidArgumentError} if another is being
   * written, or if the new one would be older than the current one.
   */
  createSnapshot(meta: SnapshotMeta): Promise<SnapshotWriter>;

  /**
   * Opens the current snapshot, if any. It stays readable until the reader is closed, even if a newer one is committed.
   */
  openSnapshot(): Promise<SnapshotReader | undefined>;

  /**
   * Durably records that the open storage is a copy of a member that runs elsewhere, and keeps the data. From then on,
   * `open` throws `RAFT_STORAGE_IDENTITY`. Without this method, the copy counts as the member if it restarts while the
   * member is down.
   */
  markAsCopy?(): Promise<void>;

  /**
   * Durably stores a backup of a state that differs from the other members, before their snapshot overwrites it. Resolves
   * with its location, for the log. Keep the first backup and the latest one. On `RAFT_STORAGE_FULL`, the node refuses the
   * snapshot for now. Without this method, the state is overwritten without a copy.
   */
  readonly saveDifferingState?: ((backup: AsyncIterable<Uint8Array>) => Promise<string>) | undefined;

  /** True if the data is lost when the process exits. A node then takes no snapshot when it stops. */
  readonly volatile?: boolean | undefined;

  /** Completes pending appends and releases the storage. Safe to call twice, and after an error. */
  close(): Promise<void>;
}

/** The owner of a storage directory or backend. It is recorded at creation, and no other node can open it afterward. */
export interface StorageIdentity {
  readonly clusterId: string;
  readonly nodeId: NodeId;
  readonly groupId: GroupId;
}

/** The content of a storage when it is opened. */
export interface Restored {
  /**
   * Generated randomly when the storage is created. If it is empty, the cluster cannot detect that the storage was
   * replaced and its votes were lost.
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
  /** Metadata of the current snapshot. The data is verified when it is read. */
  readonly snapshot: SnapshotMeta | undefined;
  /** One log message for each repair made by `open`, such as truncating a torn tail or removing a leftover file. */
  readonly repairs: readonly string[];
}

/** An atomic change of the log. Its parts take effect in the order of the fields. */
export interface LogBatch {
  readonly hardState?: HardState | undefined;
  /**
   * Deletes the whole log, so that the next entry follows this position. Used when a snapshot conflicts with the log
   * (paper, figure 13).
   */
  readonly resetTo?: TermRun | undefined;
  /**
   * Deletes this entry and all later ones. Must be between the first index and one past the last index, which is a
   * no-op.
   */
  readonly truncateFrom?: LogIndex | undefined;
  /** Consecutive entries that continue the log. */
  readonly entries: readonly Entry[];
}

/**
 * Writes one snapshot. After `commit`, `abort` or the storage's `close`, `write` and `commit` throw
 * `RAFT_STORAGE_CLOSED`.
 */
export interface SnapshotWriter {
  /** Appends a chunk of any size. Resolves when the writer is ready for the next one (backpressure). */
  write(chunk: Uint8Array): Promise<void>;
  /** Makes the snapshot durable, then makes it the current snapshot. */
  commit(): Promise<void>;
  /** Deletes what was written. Safe to call twice. */
  abort(): Promise<void>;
}

export interface SnapshotReader {
  readonly meta: SnapshotMeta;
  /** Total bytes of the chunks. */
  readonly size: number;
  /**
   * Reads verified chunks starting at `offset` (bytes, default 0). Throws {@link StorageError} `RAFT_STORAGE_CORRUPT`
   * on corruption. The storage remains usable, and the node replaces the snapshot by taking a new one or getting the
   * leader's.
   *
   * With `mayReuse`, the caller is done with each chunk when it requests the next, so one buffer can serve them all.
   */
  chunks(offset?: number, mayReuse?: boolean): AsyncIterable<Uint8Array>;
  /** Closes the reader, after which `chunks` throws `RAFT_STORAGE_CLOSED`. Idempotent. */
  close(): Promise<void>;
}
