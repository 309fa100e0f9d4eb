import type { InstallSnapshot, InstallSnapshotResponse, Message, ProposeResponse } from '../messages.js';
import type { LogBatch } from '../storage.js';
import type { LogIndex, NodeId, Term } from '../types.js';

/** The work of the host after a flush, in any order. It may pass in the next events before any of it is done. */
export interface Effects {
  /** The batch for `Storage.append`. Once that has resolved, the host calls `persisted(sequence)`. */
  readonly write: { readonly sequence: number; readonly batch: LogBatch } | undefined;
  /** The host sends them at once: a message that promises durability is among them only after the disk has answered. */
  readonly messages: readonly Message[];
  /** Entries to read from the storage for `entriesLoaded`. */
  readonly loads: readonly LoadRequest[];
  readonly reads: readonly ReadOutcome[];
  readonly roleChange: RoleChange | undefined;
  /** The index for `Storage.compact`: no member needs the entries up to this one. */
  readonly compactTo: LogIndex | undefined;
  /** Followers that need a snapshot, each once until it is installed or the host calls `snapshotFailed`. */
  readonly snapshotsToSend: readonly SnapshotRequest[];
  /** The followers' answers to chunks of snapshots, for the sender of the chunks. */
  readonly snapshotAcks: readonly InstallSnapshotResponse[];
  /** Chunks of the leader's snapshot to write, in order. The host answers each with `chunkReceived`. */
  readonly chunks: readonly InstallSnapshot[];
  /** Followers for which this leader has stopped retaining entries. Each will need another snapshot. */
  readonly laggards: readonly Laggard[];
  /** The leader's answers to commands that `forward` has sent. */
  readonly forwarded: readonly ProposeResponse[];
  readonly transfer: TransferOutcome | undefined;
  /** Members that have another storage than the one they were admitted with. A leader reports each storage once. */
  readonly wiped: readonly NodeId[];
  /** The index of a committed configuration that has removed this node; reported once. */
  readonly removed: LogIndex | undefined;
  /** The voters whose votes are missing after many campaigns in vain; reported once until there is a leader. */
  readonly missingVotes: MissingVotes | undefined;
  /** Why this node has not founded a cluster yet, in one line for the operator. */
  readonly founding: string | undefined;
  /** Members of another cluster whose messages were dropped. */
  readonly strangers: readonly Stranger[];
  /** True: the storage has no room for entries. False: it has room again. */
  readonly diskFull: boolean | undefined;
}

/** The host reads `Storage.openSnapshot()` and sends each chunk to `peer` with `Raft.snapshotChunk`. */
export interface SnapshotRequest {
  readonly peer: NodeId;
  readonly term: Term;
}

export interface Laggard {
  readonly id: NodeId;
  /** `stuck`: it has made no progress for several election timeouts. `slow`: it needs more entries than are retained. */
  readonly why: 'stuck' | 'slow';
  /** How long the leader waits before it sends the follower another snapshot. */
  readonly pauseMs: number;
}

export interface MissingVotes {
  readonly silent: readonly NodeId[];
  /** Voters that have later entries or a live leader. */
  readonly refused: readonly NodeId[];
  /** Voters that lost their storage. Their votes do not count: they may have voted for another candidate before. */
  readonly wiped: readonly NodeId[];
}

export interface Stranger {
  readonly id: NodeId;
  readonly clusterUuid: string;
}

export interface TransferOutcome {
  /** The new leader; undefined if the transfer has failed. */
  readonly leaderId: NodeId | undefined;
  readonly reason: string;
}

/** Why a command cannot be proposed now. It certainly has not entered the log. */
export type ProposalRejection = 'notLeader' | 'overloaded' | 'transferring' | 'diskFull';

/** Why a change of the membership or a transfer of the leadership has not begun. */
export type ChangeRejection =
  | { readonly why: 'notLeader' }
  /** The leader has not committed an entry of its term yet: try again in a moment. */
  | { readonly why: 'notReady' }
  /** `index` is that of the configuration in progress. */
  | { readonly why: 'inProgress'; readonly index: LogIndex }
  /** `index` is that of the configuration in force. */
  | { readonly why: 'conflict'; readonly index: LogIndex }
  /** A leadership transfer is in progress, or the disk is full. */
  | { readonly why: 'transferring' | 'diskFull' }
  /** The request can never succeed; `message` says why, and what to do. */
  | { readonly why: 'invalid'; readonly message: string };

export type ActiveRole = 'leader' | 'follower' | 'candidate' | 'preCandidate';

/** Entries that a lagging follower needs and that are no longer in memory. The host answers with `entriesLoaded`. */
export interface LoadRequest {
  readonly peer: NodeId;
  readonly term: Term;
  readonly from: LogIndex;
  readonly to: LogIndex;
  readonly maxBytes: number;
}

export interface ReadOutcome {
  readonly id: number;
  /** The read may be answered once this index is applied. Undefined: there is no leader to confirm an index. */
  readonly index: LogIndex | undefined;
}

export interface RoleChange {
  readonly role: ActiveRole;
  readonly term: Term;
  readonly leaderId: NodeId | undefined;
  readonly reason: string;
  /** Set when a leader steps down on its own. `reason` is the same in words. */
  readonly cause?: 'noQuorum' | 'disk' | 'paused' | 'removed';
}

// Former names

/** @deprecated Use `ProposalRejection`. */
export type ProposalRefusal = ProposalRejection;
/** @deprecated Use `ChangeRejection`. */
export type ChangeRefusal = ChangeRejection;
