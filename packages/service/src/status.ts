import type { LogIndex, NodeId, NodeStatus, PeerStatus } from '@raft/core';

/** The status of a server's node. */
export interface ServerStatus {
  readonly id: NodeId;
  readonly clusterId: string;
  /** Identity of the node's storage. */
  readonly storeId: string;
  readonly role: NodeStatus['role'];
  readonly term: number;
  readonly leaderId: NodeId | undefined;
  readonly commitIndex: LogIndex;
  readonly appliedIndex: LogIndex;
  readonly firstIndex: LogIndex;
  readonly lastIndex: LogIndex;
  /** Last log index in the snapshot; 0 without a snapshot. */
  readonly snapshotIndex: LogIndex;
  readonly membership: NodeStatus['membership'];
  /** The leader's view of its followers; empty on other nodes. */
  readonly peers: readonly Pick<PeerStatus, 'id' | 'matchIndex' | 'nextIndex' | 'state'>[];
  /** Version of the server's software. */
  readonly version: string;
  /** The disk is full: the node accepts no entries. */
  readonly diskFull: boolean;
  /** The node's disk answers in time, and its event loop is not blocked. */
  readonly healthy: boolean;
  /**
   * Milliseconds that a synced write takes on the node's disk: an average in which recent writes count most. 0 before
   * the first write.
   */
  readonly writeMs?: number;
  /**
   * Milliseconds within which 99 of 100 writes of the last seconds were answered by this server. 0 if there were none, or
   * if the server does not time them.
   */
  readonly writeP99Ms?: number;
  /** The candidate that has the node's vote in this term. */
  readonly votedFor?: NodeId | undefined;
  /** The first entry in the log of each of its last 16 terms, the oldest first. */
  readonly terms?: NodeStatus['terms'];
  /** Messages that the node has sent. A server may count only while its status is in demand: compare two answers. */
  readonly sent?: readonly { readonly to: NodeId; readonly kind: string; readonly count: number }[] | undefined;
  /** The node was removed from the cluster. */
  readonly removed: boolean;
  /** Bytes of heap that the server's process may use; undefined if it does not report them. */
  readonly memoryLimitBytes?: number | undefined;
}
