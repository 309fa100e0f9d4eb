import type { Entry, EntryType, LogIndex, NodeId, SnapshotMeta, Term } from './types.js';

/** The messages between members of a group (paper, figure 2, and the extensions in the thesis). */
export type Message =
  | RequestVote
  | RequestVoteResponse
  | AppendEntries
  | AppendEntriesResponse
  | InstallSnapshot
  | InstallSnapshotResponse
  | TimeoutNow
  | ReadIndex
  | ReadIndexResponse
  | Propose
  | ProposeResponse;

interface Header {
  readonly from: NodeId;
  readonly to: NodeId;
  /**
   * The sender's term. In a pre-vote request, and in the answer that grants it, the term in which the candidate would
   * campaign.
   */
  readonly term: Term;
  /**
   * The sender's cluster (`Configuration.clusterUuid`). Messages of another cluster are dropped. Empty in answers to a
   * leader while the sender knows none; absent from versions without it.
   */
  readonly clusterUuid?: string | undefined;
}

export interface RequestVote extends Header {
  readonly type: 'requestVote';
  /** Whether it only asks if a campaign could succeed. Neither side records anything then (thesis, section 9.6). */
  readonly preVote: boolean;
  /**
   * Whether the leader has requested this campaign. Then a vote is not denied because that leader is alive (thesis,
   * section 3.10).
   */
  readonly transfer: boolean;
  readonly lastLogIndex: LogIndex;
  readonly lastLogTerm: Term;
  /** Id of the sender's storage ({@link Restored.storeId}); empty if it has none. */
  readonly storeId: string;
}

export interface RequestVoteResponse extends Header {
  readonly type: 'requestVoteResponse';
  readonly preVote: boolean;
  readonly granted: boolean;
  readonly storeId: string;
  /** The committed entry that has removed the candidate from the cluster, if one has. */
  readonly removedBy?: LogIndex | undefined;
}

export interface AppendEntries extends Header {
  readonly type: 'appendEntries';
  /** The entry before `entries`. The follower must have it (paper, section 5.3). */
  readonly prevLogIndex: LogIndex;
  readonly prevLogTerm: Term;
  readonly leaderCommit: LogIndex;
  /**
   * Number of the leader's latest heartbeat round. The follower answers at once with the same number (thesis, section
   * 6.4).
   */
  readonly round: number;
  /** Consecutive from `prevLogIndex + 1`; empty in a heartbeat. */
  readonly entries: readonly Entry[];
  /** Whether the group becomes quiescent: no heartbeat follows this one, and the receiver expects none. */
  readonly quiesce: boolean;
  /**
   * Whether a message without entries must not overtake earlier ones, because it has to find out if they have arrived.
   * Only for the sender's transport, which does not send it. Default false.
   */
  readonly inOrder?: boolean;
  /**
   * The storage that the leader's configuration records for the receiver; empty if none. Absent once the receiver has
   * reported the cluster's UUID, and from versions that know of none.
   */
  readonly recordedStoreId?: string | undefined;
}

export interface AppendEntriesResponse extends Header {
  readonly type: 'appendEntriesResponse';
  /** The highest round that the follower has received from this leader in this term. */
  readonly round: number;
  /** Up to this index, the follower's log is on its disk and matches the leader's. It never decreases within a term. */
  readonly matchIndex: LogIndex;
  /** Set if the follower lacks the entry at `prevLogIndex`. */
  readonly rejection: Rejection | undefined;
  readonly storeId: string;
  /** The follower's priority as a leader (`RaftNodeOptions.priority`); 0 also while it could not lead. */
  readonly priority: number;
  /** The latest version of commands that the follower's state machine understands. Undefined: 0. */
  readonly commandVersion?: number | undefined;
}

export interface Rejection {
  /** The rejected `prevLogIndex`, by which the leader recognizes late answers. */
  readonly prevLogIndex: LogIndex;
  /**
   * The follower's last entry that may match the leader's log: at most `prevLogIndex`, with a term of at most
   * `prevLogTerm`.
   */
  readonly hintIndex: LogIndex;
  readonly hintTerm: Term;
}

/** A chunk of the leader's snapshot, for a follower that needs compacted entries (paper, figure 13). */
export interface InstallSnapshot extends Header {
  readonly type: 'installSnapshot';
  readonly round: number;
  readonly snapshot: SnapshotMeta;
  /** Number of the snapshot among those of this leader. Chunks of different streams never mix. */
  readonly streamId: number;
  /** Offset of `data` in the snapshot, in bytes. */
  readonly offset: number;
  readonly data: Uint8Array;
  /** CRC-32 of `data`. */
  readonly checksum: number;
  /** Whether this is the last chunk. */
  readonly done: boolean;
}

export interface InstallSnapshotResponse extends Header {
  readonly type: 'installSnapshotResponse';
  readonly round: number;
  readonly streamId: number;
  /**
   * Index of the snapshot (`SnapshotMeta.index`). With `refused`, perhaps a later one, which the next snapshot has to
   * cover.
   */
  readonly index: LogIndex;
  /** Offset of the next byte that the follower wants. It has written all bytes before it. */
  readonly offset: number;
  /**
   * - `continue`: the follower waits for more chunks, or installs the snapshot;
   * - `installed`: the snapshot is durable and restored, or no longer needed;
   * - `refused`: the follower cannot take it now, and the leader starts again later;
   * - `damaged`: the chunks arrived as they were sent, but their bytes are not what was written, so the leader has to
   *   take another snapshot.
   */
  readonly outcome: 'continue' | 'installed' | 'refused' | 'damaged';
  readonly storeId: string;
}

/** The leader asks the receiver to campaign at once, so that it takes over (thesis, section 3.10). */
export interface TimeoutNow extends Header {
  readonly type: 'timeoutNow';
}

/** A follower requests an index at which it may answer reads (thesis, section 6.4). */
export interface ReadIndex extends Header {
  readonly type: 'readIndex';
  /** Number of the request, which the response repeats. */
  readonly id: number;
  /** Whether the leader may answer because of its lease, without a heartbeat round. */
  readonly lease: boolean;
  /**
   * Turns the message into an administrative call to any member, such as a forwarded membership change. Transports carry
   * it unchanged. A receiver that does not know this field responds as to a read, which tells the sender so.
   */
  readonly admin?: string | undefined;
}

export interface ReadIndexResponse extends Header {
  readonly type: 'readIndexResponse';
  readonly id: number;
  /** Undefined if the receiver does not lead. */
  readonly index: LogIndex | undefined;
  /** The response to {@link ReadIndex.admin}. */
  readonly admin?: string | undefined;
}

/** Commands that a follower forwards to the leader. */
export interface Propose extends Header {
  readonly type: 'propose';
  /** Number of the first command among those of this follower. The others have the next numbers. */
  readonly id: number;
  readonly commands: readonly ForwardedCommand[];
}

export interface ForwardedCommand {
  readonly type: EntryType;
  readonly data: Uint8Array;
}

/**
 * The first `accepted` commands are in the leader's log, from `index` on, in the term of this message. The others
 * certainly are not.
 */
export interface ProposeResponse extends Header {
  readonly type: 'proposeResponse';
  readonly id: number;
  readonly index: LogIndex;
  readonly accepted: number;
  /** Number of commands in the request. */
  readonly count: number;
  /** Why the others were rejected; undefined if none was. */
  readonly refusal: ProposeRejection | undefined;
}

export type ProposeRejection = 'notLeader' | 'overloaded' | 'transferring' | 'diskFull';
/** @deprecated Use `ProposeRejection`. */
export type ProposeRefusal = ProposeRejection;
