import type { StorageIdentity } from './storage.js';
import type { Configuration, Entry, EntryType, GroupId, HardState, LogIndex, SnapshotMeta, Term } from './types.js';

/**
 * Inspects and repairs offline storage, which may be corrupt. Each durable backend exports a function that opens an
 * inspector for a directory. The inspector locks the directory until it is closed, so no node can start on it. The
 * function throws {@link StorageError} `RAFT_STORAGE_IN_USE` if the directory is in use, and `RAFT_STORAGE_IO` if it
 * contains no data for this backend.
 *
 * If the directory holds several groups, an inspector can be opened for one of them. If none is selected, `records` and
 * `verify` cover all groups, and the other methods throw {@link InvalidArgumentError}.
 *
 * All methods reject a directory in another release's format (`RAFT_STORAGE_CORRUPT`, with the version). Reads never
 * modify anything, not even a torn tail. `repair` and `recover` make changes only with `apply: true`, and are atomic:
 * if they are interrupted after their commit point, the next node start or inspector completes them.
 */
export interface StorageInspector {
  /** The owner of the storage. Undefined if its record is lost, or if there are several groups and none was chosen. */
  readonly identity: StoreIdentity | undefined;

  /** Reads all records in file order, including corrupt and superseded ones. */
  records(): AsyncIterable<StorageRecord>;

  /**
   * Reads log entries starting at `from` (default: the first). On corruption, yields the preceding entries and then
   * throws {@link StorageError} `RAFT_STORAGE_CORRUPT`.
   */
  entries(from?: LogIndex): AsyncIterable<Entry>;

  /**
   * Verifies all checksums, that the log has no gaps, and that the hard state and snapshot are consistent with it.
   * Reports corruption in the result instead of rejecting.
   */
  verify(): Promise<Verification>;

  /**
   * Truncates the log at the first corrupt record. If nothing before it is usable, the log restarts after the snapshot,
   * or at entry 1 if the snapshot is also corrupt. Rebuilds a lost identity record from other records, and deletes a
   * corrupt snapshot that the log does not need. Throws {@link StorageError} `RAFT_STORAGE_CORRUPT` if the corruption
   * cannot be repaired, and {@link InvalidArgumentError} if `copyTo` exists.
   */
  repair(options: ChangeOptions): Promise<RepairPlan>;

  /**
   * Starts a new cluster from this storage after the old cluster has permanently lost its quorum. Appends the given
   * configuration in a later term, and records the new cluster ID so that nodes from the old cluster are rejected.
   * Throws {@link StorageError} `RAFT_STORAGE_CORRUPT` if the storage is corrupt: repair it first, or use another
   * node's storage if corruption remains.
   *
   * The entry's data comes from `encodeRecoveryEntry`. At its next start, the node closes all sessions and continues
   * the log at a much higher index, so that indexes from the old cluster are not reused.
   */
  recover(options: RecoverOptions): Promise<RecoverPlan>;

  /** Releases the lock. Safe to call twice. */
  close(): Promise<void>;
}

/** The identity that a storage has recorded. */
export interface StoreIdentity extends StorageIdentity {
  readonly storeId: string;
}

/**
 * - `store`: the storage's identity; `segment`: a log file header; `hardState`: term and vote;
 * - log changes: `entry`; `truncate` (from `index` on); `reset` (the next entry follows `index`); `compact` (through
 *   `index`);
 * - `snapshot`: snapshot metadata; `chunk`: part of its data; `snapshotEnd`;
 * - `unknown`: bytes that are not a valid record.
 */
export type StorageRecordKind =
  | 'store'
  | 'segment'
  | 'hardState'
  | 'entry'
  | 'truncate'
  | 'reset'
  | 'compact'
  | 'snapshot'
  | 'chunk'
  | 'snapshotEnd'
  | 'unknown';

export interface StorageRecord {
  readonly kind: StorageRecordKind;
  /** Path relative to the directory. */
  readonly file: string;
  /** Byte offset in the file, or the record number for database backends. */
  readonly offset: number;
  /** Size in bytes. */
  readonly size: number;
  /** `torn` means that a crash interrupted the last write, which was never acknowledged. Startup removes it. */
  readonly state: 'intact' | 'torn' | 'damaged';
  readonly index?: LogIndex | undefined;
  readonly term?: Term | undefined;
  /** Type of an entry. */
  readonly type?: EntryType | undefined;
  /** Human-readable details, such as a vote, an identity or the kind of corruption. */
  readonly note?: string | undefined;
}

/** An inclusive range of entries. `to` is undefined if the end is unknown. */
export interface IndexRange {
  readonly from: LogIndex;
  readonly to: LogIndex | undefined;
}

export interface StorageProblem {
  /**
   * - `torn`: a crash interrupted the last write or left garbage in unwritten space. No acknowledged data is lost, and
   *   startup repairs it.
   * - `snapshot`: the log is intact, but the snapshot is corrupt. The node must fetch a new one from the leader.
   * - `corrupt`: the node refuses to start.
   */
  readonly kind: 'torn' | 'snapshot' | 'corrupt';
  /** Path relative to the directory. */
  readonly file: string;
  /** See {@link StorageRecord.offset}. */
  readonly offset: number | undefined;
  /** The affected entries. */
  readonly entries: IndexRange | undefined;
  /** A sentence that names file, offset and entries. */
  readonly message: string;
}

export interface Verification {
  /** Number of records that were checked. */
  readonly records: number;
  /** Empty if the storage is intact. */
  readonly problems: readonly StorageProblem[];
  /** The chosen group, or all groups with an intact record. */
  readonly groups: readonly GroupVerification[];
}

/** The content of a group up to the first problem. */
export interface GroupVerification {
  /** Undefined if its record is lost. */
  readonly groupId: GroupId | undefined;
  readonly hardState: HardState;
  readonly firstIndex: LogIndex;
  readonly lastIndex: LogIndex;
  readonly lastTerm: Term;
  readonly snapshot: SnapshotMeta | undefined;
}

export interface ChangeOptions {
  /** Whether to make the changes. If false, this is a dry run that only returns the plan. */
  readonly apply: boolean;
  /** Path of a new directory for copies of all files that are changed or deleted. It must not exist. */
  readonly copyTo: string;
}

export interface RecoverOptions extends ChangeOptions {
  /** ID of the new cluster. Must differ from the old cluster's ID. */
  readonly clusterId: string;
  /**
   * Members of the new cluster. This node must be a voter. A cluster UUID is generated unless one is given. Recover one
   * node and start the other members empty. Several nodes may be recovered with the same UUID only if their logs are
   * identical. The log then jumps by a fixed amount, so two such recoveries of the same backup reuse indexes.
   */
  readonly configuration: Configuration;
}

export interface RepairPlan {
  /** The changes, one sentence each. Empty if there is nothing to repair. */
  readonly steps: readonly string[];
  /**
   * Remaining corruption, one sentence each: a corrupt snapshot that the log depends on. In a running cluster, the node
   * fetches a new one from the leader.
   */
  readonly left: readonly string[];
  /** Entries that the repair discards. If the range has no end, their number is unknown and may be 0. */
  readonly lost: IndexRange | undefined;
  /**
   * Whether acknowledged entries or votes may be lost. If so, the storage gets a new store ID, so the cluster treats it
   * as replaced and ignores its votes until it is readmitted.
   */
  readonly forgets: boolean;
  readonly applied: boolean;
}

export interface RecoverPlan {
  /** The changes, one sentence each. */
  readonly steps: readonly string[];
  readonly before: StoreIdentity;
  readonly after: StoreIdentity;
  /** The last entry that this node knows to be committed. */
  readonly commitIndex: LogIndex;
  /**
   * The last entry. Entries after the commit index become committed in the new cluster, even if they were not in the
   * old one.
   */
  readonly lastIndex: LogIndex;
  /** The entry with the new configuration. */
  readonly entry: { readonly index: LogIndex; readonly term: Term };
  readonly applied: boolean;
}
