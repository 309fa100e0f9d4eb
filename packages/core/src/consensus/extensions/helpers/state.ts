import type { Configuration, NodeId } from '../../../types.js';
import type { DiskLag } from '../availability/disk-lag.js';
import type { DiskWriteTimes } from '../availability/write-times.js';

// The parts of `RaftState` that belong to the extensions.

export interface Quiescence {
  /** While true, a leader sends no heartbeats and a follower expects none. */
  isQuiescent: boolean;
  readonly unreachable: Map<NodeId, UnreachableMember>;
  /** Whether this group is waiting while the host resumes other groups first (`Raft.hold`). */
  isHeld: boolean;
}

interface UnreachableMember {
  /** When a quiescent leader probes the member next; Infinity while the transport reports it as disconnected. */
  probeAt: number;
  pauseMs: number;
}

/**
 * The host's leader-only jobs: there are `none`, all are `waiting` to start, or one is `running` and must end before a
 * successor starts.
 */
export type JobActivity = 'none' | 'waiting' | 'running';

export interface DiskHealth {
  readonly writeTimes: DiskWriteTimes;
  readonly lag: DiskLag;
  /** When the current wait for the disk began, or Infinity if no awaited write is in flight. */
  pendingSince: number;
  /** The last write that contained more than the commit index (see `stored-commit.ts`). */
  awaitedSequence: number;
  /** Failures of writes up to this sequence number have already been handled. */
  rejectedSequence: number;
  /** When to retry writing entries to a full disk. Undefined if the disk is not full. */
  retryAt: number | undefined;
  fullSince: number;
  /** The sequence number of the write that tests whether space is available again. */
  retrySequence: number | undefined;
}

export interface ApplyHealth {
  /** The state machine applies entries, but some calls wait, for example for an index. */
  isRebuilding: boolean;
  /** One batch or one restore has been running for at least an election timeout. */
  isStalled: boolean;
  /** Until this time, the node reports priority 0 so that the leader does not transfer leadership to it. */
  slowUntil: number;
  /** When a stalled leader may next try to hand over, and how many voters of priority 0 it has tried. */
  handoverAt: number;
  handovers: number;
}

export interface Forwarding {
  /**
   * The last request ID that the leader has seen from each recent process of each sender. IDs up to that one are
   * duplicates. This is kept after the node loses leadership.
   */
  readonly taken: Map<NodeId, readonly number[]>;
  nextRequestId: number | undefined;
}

/** See `unverified-stores.ts`. `wiped` means that the configuration records another store. */
export type StoreStatus = 'verified' | 'unverified' | 'wiped';

export interface Founding {
  /** The initial configuration that the operator specified. */
  readonly configuration: Configuration;
  /** The members that have responded and do not belong to a cluster yet, including this node. */
  readonly newcomers: Set<NodeId>;
  /** The store ID of each member that has polled this node, and so was an empty founder. Includes this node. */
  readonly founders: Map<NodeId, string>;
  /** The members whose latest message says that they are empty, and only wait to join. They never poll. */
  readonly joining: Set<NodeId>;
  /** The members whose latest response had no cluster UUID, including this node. */
  readonly withoutUuid: Set<NodeId>;
  /** Set if the state machine's own data becomes the first snapshot. */
  initialState: 'waiting' | 'storing' | undefined;
  /** A member that has seen an election, so it belongs to an existing cluster or has just bootstrapped this one. */
  established: NodeId | undefined;
  readonly isNew: boolean;
  readonly backupId: number | undefined;
  readonly stateHash: number | undefined;
  /** The members whose latest poll disagrees with `backupId` or `stateHash`, with the kind of difference. */
  readonly mismatches: Map<NodeId, 'backup' | 'state'>;
  /** Whether each member that has polled this node wants to start from the clock. Undefined if this node does not. */
  readonly fromClock: Map<NodeId, boolean> | undefined;
  /** What the host must store as the first snapshot, once this node has decided to start the log from the clock. */
  firstSnapshot: Configuration | undefined;
  rounds: number;
  /** What the latest notice was about. A number grows with what this node knows about the empty members. */
  notice: number | 'cluster' | 'mismatch' | undefined;
}

/** See `slow-runs.ts`. */
export interface SlowRun {
  readonly endedAt: number;
  readonly toleratedMs: number;
  /** The leader has stepped down or crashed, and no leader has made contact since. */
  isLeaderGone: boolean;
}
