import type { StorageIdentity } from './storage.js';
import type { Configuration, Entry, EntryType, GroupId, HardState, LogIndex, SnapshotMeta, Term } from './types.js';

/**
 * Reads and repairs a storage that no node has open, damaged or not. Each durable storage exports a function that opens
 * an inspector for a directory. It locks the directory until it is closed, so that no node starts meanwhile. That
 * function throws {@link StorageError} `RAFT_STORAGE_IN_USE` for a directory in use, and `RAFT_STORAGE_IO` for one
 * without such a storage.
 *
 * An inspector may be opened for one of several groups. Without a group, `records` and `verify` cover all of them, and
 * the other methods throw {@link InvalidArgumentError}.
 *
 * All methods reject a directory in the format of another release (`RAFT_STORAGE_CORRUPT`, with the version). Reading
 * changes nothing, and leaves even a torn tail. `repair` and `recover` change something only with `apply: true`, and
 * then completely or not at all: if they are interrupted after the decision, the next start or inspector completes
 * them.
 */
export interface StorageInspector {
  /** The owner of the storage. Undefined if its record is lost, or if there are several groups and none was chosen. */
  readonly identity: StoreIdentity | undefined;

  /** Reads every record in the order of the files, also damaged and superseded ones. */
  records(): AsyncIterable<StorageRecord>;

  /**
   * Reads the entries of the log, beginning at `from` (default: the first). Throws {@link StorageError}
   * `RAFT_STORAGE_CORRUPT` at damage, after the entries before it.
   */
  entries(from?: LogIndex): AsyncIterable<Entry>;

  /**
   * Checks all checksums, that the log has no gap, and that hard state and snapshot fit to it. Reports damage instead
   * of rejecting.
   */
  verify(): Promise<Verification>;

  /**
   * Cuts the log at the first damage; if nothing before it can be used, the log begins again after the snapshot, or at
   * entry 1 if that is damaged too. Restores a lost record of the owner from other records, and deletes a damaged
   * snapshot that the log does not need. Throws {@link StorageError} `RAFT_STORAGE_CORRUPT` for damage that cannot be
   * repaired, and {@link InvalidArgumentError} if `copyTo` exists.
   */
  repair(options: ChangeOptions): Promise<RepairPlan>;

  /**
   * Makes this storage the start of a new cluster after the old one has lost its quorum for good. Appends an entry with
   * the given configuration, in a later term, and records the new cluster id, so that nodes of the old cluster are
   * rejected. Throws {@link StorageError} `RAFT_STORAGE_CORRUPT` for a damaged storage: repair it first, or use another
   * node's if damage is left.
   *
   * The entry's data come from `encodeRecoveryEntry`. At its next start, the node ends all sessions and continues the
   * log at a much higher index, so that it reuses no index of the old cluster.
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
 * - `store`: the identity of the storage; `segment`: the beginning of a log file; `hardState`: term and vote;
 * - changes of the log: `entry`; `truncate` (from `index` on); `reset` (the next entry follows `index`); `compact`
 *   (through `index`);
 * - `snapshot`: metadata of a snapshot; `chunk`: a part of its data; `snapshotEnd`;
 * - `unknown`: bytes that are no record.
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
  /** Offset in the file, in bytes; in a database, which has no offsets, the number of the record. */
  readonly offset: number;
  /** Size in bytes. */
  readonly size: number;
  /** `torn`: a crash interrupted the last write, which was never acknowledged. A start removes it. */
  readonly state: 'intact' | 'torn' | 'damaged';
  readonly index?: LogIndex | undefined;
  readonly term?: Term | undefined;
  /** Type of an entry. */
  readonly type?: EntryType | undefined;
  /** Further details for people: a vote, an identity, the kind of damage. */
  readonly note?: string | undefined;
}

/** Entries from one index to another, both included. `to` is undefined if the end is not known. */
export interface IndexRange {
  readonly from: LogIndex;
  readonly to: LogIndex | undefined;
}

export interface StorageProblem {
  /**
   * - `torn`: a crash interrupted the last write, or left bytes where nothing was written. All acknowledged data are
   *   there, and a start repairs it.
   * - `snapshot`: the log is intact, but the snapshot is damaged. The node has to fetch another from its leader.
   * - `corrupt`: a node refuses to start.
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
  /** Whether to make the changes. With `false`, the plan only says what they would be. */
  readonly apply: boolean;
  /** Path of a new directory for copies of all files that are changed or deleted. It must not exist. */
  readonly copyTo: string;
}

export interface RecoverOptions extends ChangeOptions {
  /** Id of the new cluster, which must differ from that of the old one. */
  readonly clusterId: string;
  /**
   * Members of the new cluster, with this node among the voters. A cluster UUID is made at random unless it has one.
   * Recover one storage and start the other members empty. Several storages may be given the same UUID only if their
   * logs are identical; the log then jumps by a fixed amount, so two such recoveries of one backup reuse indexes.
   */
  readonly configuration: Configuration;
}

export interface RepairPlan {
  /** The changes, one sentence each. Empty if there is nothing to repair. */
  readonly steps: readonly string[];
  /**
   * Damage that is left, one sentence each: a damaged snapshot that the log needs. In a running cluster, the node
   * fetches another from its leader.
   */
  readonly left: readonly string[];
  /** Entries that are lost, or would be. Without an end, their number is not known, and may be 0. */
  readonly lost: IndexRange | undefined;
  /**
   * Whether acknowledged entries or votes may be lost. Then the storage gets another store id, so that the cluster
   * treats it as a replaced one, and does not count its votes before it is readmitted.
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
   * The last entry. Those after the commit index may not have been committed in the old cluster, but are in the new
   * one.
   */
  readonly lastIndex: LogIndex;
  /** The entry with the new configuration. */
  readonly entry: { readonly index: LogIndex; readonly term: Term };
  readonly applied: boolean;
}
