import type { Configuration, NodeId } from '../../types.js';
import type { WriteTimes } from './write-times.js';

// The parts of `RaftState` that belong to the extensions.

export interface Quiescence {
  /** A leader sends no heartbeats, or a follower expects none, until there is something to do. */
  isQuiescent: boolean;
  readonly unreachable: Map<NodeId, UnreachableMember>;
  /** The host resumes other groups first (`Raft.hold`). */
  isHeld: boolean;
}

interface UnreachableMember {
  /** When a quiescent leader probes the member next; Infinity while the transport reports it as disconnected. */
  probeAt: number;
  pauseMs: number;
}

export interface DiskHealth {
  readonly writeTimes: WriteTimes;
  /** Since when the disk has left a write unanswered; Infinity: no write is in flight. */
  pendingSince: number;
  /** Rejections of writes up to this one are known. */
  rejectedSequence: number;
  /** When entries are written next while the disk is full; undefined: the disk has room. */
  retryAt: number | undefined;
  fullSince: number;
  /** The write that finds out whether there is room again. */
  retrySequence: number | undefined;
}

export interface ApplyHealth {
  /** One batch or one restore has been running for at least an election timeout. */
  isStalled: boolean;
  /** Until then, this node tells its leader that it should not take over. */
  slowUntil: number;
  /** When a stalled leader may next try to hand over, and how many voters of priority 0 it has tried. */
  handoverAt: number;
  handovers: number;
}

export interface Forwarding {
  /**
   * The last number that the leader has taken of each sender's commands, for each of the sender's latest processes: a
   * lower one is a repetition. It outlives the leadership.
   */
  readonly taken: Map<NodeId, readonly number[]>;
  nextRequestId: number | undefined;
}

export interface Founding {
  /** The members that the operator named. */
  readonly configuration: Configuration;
  /** The members that have answered and belong to no cluster, this node included. */
  readonly newcomers: Set<NodeId>;
  /** A member that has seen an election: it belongs to a cluster, or has just founded this one. */
  established: NodeId | undefined;
  readonly majorityFoundsAt: number;
  rounds: number;
  notice: 'silence' | 'cluster' | undefined;
}
