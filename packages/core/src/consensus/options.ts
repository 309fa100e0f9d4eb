import type { Random } from '../clock.js';
import type { Configuration, HardState, LogIndex, NodeId, SnapshotMeta, TermRun } from '../types.js';

/** Durations are in milliseconds. */
export interface RaftOptions {
  readonly id: NodeId;
  readonly heartbeatIntervalMs: number;
  /** Whether an idle leader lengthens the interval as far as all election timeouts allow (`idle-heartbeats.ts`). */
  readonly slowsIdleHeartbeats?: boolean | undefined;
  readonly electionTimeoutMs: { readonly min: number; readonly max: number };
  readonly preVote: boolean;
  readonly checkQuorum: boolean;
  /** How long a leader waits for new entries to carry the commit index to a follower that has no caller waiting. */
  readonly commitNoticeDelayMs: number;
  readonly maxMessageBytes: number;
  readonly maxInflightMessages: number;
  readonly maxInflightBytes: number;
  readonly maxUncommittedBytes: number;
  /** Size limit of the in-memory cache of recent entries. */
  readonly cacheBytes: number;
  /** Number of entries to keep behind a snapshot, so that slightly lagging followers can catch up from the log. */
  readonly retainedEntries: number;
  /** Approximate limit for the size of the retained entries. */
  readonly retainedBytes: number;
  /** How much faster one clock may run than another, as a fraction below 1. */
  readonly maxClockDrift: number;
  /**
   * Leaders transfer leadership to higher-priority voters. With priority 0, a node leads only if no other voter can.
   */
  readonly priority: number;
  /** Whether an idle group stops its heartbeats. */
  readonly quiesce: boolean;
  /** Interval between attempts to write entries while the disk is full. */
  readonly diskRetryMs: number;
  /** ID of this node's storage (`Restored.storeId`). If empty, replacing the storage goes undetected. */
  readonly storeId: string;
  /** The highest command version that this node supports. Default 0. */
  readonly commandVersion?: number | undefined;
  /** The highest command version that this node enables as the leader without a request. Default `commandVersion`. */
  readonly automaticVersion?: number | undefined;
  /** A command version whose application part is the highest that this node reports (`withAppVersionOf`). */
  readonly appVersionLimit?: number | undefined;
  /** For a definition with a `version`: the lowest command version that needs a switch, and time entries after it. */
  readonly versionedFrom?: number | undefined;
  /** This node's record for `Configuration.commandNames`, if its commands have names. */
  readonly commandNames?: string | undefined;
  /** Whether the state machine may have had data before the first entry, which only a snapshot can carry. */
  readonly mayHaveImportedState?: boolean | undefined;
  /** Whether an empty follower gets a snapshot if possible, because its code may treat old commands differently. */
  readonly avoidsReplay?: boolean | undefined;
  readonly random: Random;
}

/** The options that may change while the node runs. */
export type RaftSettings = Pick<
  RaftOptions,
  | 'avoidsReplay'
  | 'heartbeatIntervalMs'
  | 'slowsIdleHeartbeats'
  | 'electionTimeoutMs'
  | 'commitNoticeDelayMs'
  | 'maxUncommittedBytes'
  | 'retainedEntries'
>;

/** The state loaded from storage at startup. */
export interface InitialState {
  readonly hardState: HardState;
  readonly firstIndex: LogIndex;
  readonly lastIndex: LogIndex;
  readonly terms: readonly TermRun[];
  /** The configurations in the log, in order. */
  readonly configurations: readonly ConfigurationAt[];
  readonly snapshot?: SnapshotMeta | undefined;
  /**
   * Set if the snapshot is unreadable, so the log cannot be applied until a leader sends a new one. The node still has
   * its log and vote, so it appends entries and votes. It campaigns only to pass its log on to a candidate that needs it.
   */
  readonly needsSnapshot?: boolean | undefined;
  /**
   * The initial members. A node with an empty log bootstraps a cluster with them, unless one of them already belongs to
   * a cluster.
   */
  readonly founding?: Configuration | undefined;
  /** See the node option `bootstrapFromClock`. */
  readonly foundsFromClock?: boolean | undefined;
  /** See the node option `isNew`. */
  readonly isNew?: boolean | undefined;
  /** Identifies the backup that the cluster must be founded from. */
  readonly backupId?: number | undefined;
  /** A hash of the data that this founder starts with, if it can be compared. */
  readonly stateHash?: number | undefined;
  /** Set if the host stores its initial state as a snapshot in place of the first entry (`Raft.initialStateStored`). */
  readonly storesInitialState?: boolean | undefined;
  /** Set if the node ID was generated together with the storage, so that a node with a new disk has a new ID. */
  readonly hasUniqueId?: boolean | undefined;
  /** Set if no other node can ever reach this one (`Transport.standalone`). */
  readonly standalone?: boolean | undefined;
  /** See `Transport.reconnectMs`. */
  readonly reconnectMs?: number | undefined;
}

/** `lease` skips the heartbeat round that `linearizable` requires, and relies on the members' clocks instead. */
export type ReadLevel = 'linearizable' | 'lease';

export interface ConfigurationAt {
  /** The index of the entry that introduced the configuration. */
  readonly index: LogIndex;
  readonly configuration: Configuration;
}
