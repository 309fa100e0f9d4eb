import type { LogIndex, NodeId, NodeStatus, PeerStatus } from '@raft/core';
import type { BTree } from './state-machine/btree.js';

/** A value in the tree. It changes in place only if no snapshot shares it. */
export interface Stored {
  readonly key: string;
  value: string;
  revision: LogIndex;
}

/**
 * The change that one command made to one key, with binary strings (see bytes.ts). It is immutable, because watches
 * share it.
 */
export interface StoredChange {
  readonly revision: LogIndex;
  readonly key: string;
  /** Undefined for a deletion. */
  readonly value: string | undefined;
}

/** The map, sorted by the bytes of the keys. */
export type Tree = BTree<string, Stored>;

/** The value of a key. */
export interface KvValue {
  readonly value: Uint8Array;
  /** Log index of the key's last write. */
  readonly revision: LogIndex;
}

export interface KvItem extends KvValue {
  readonly key: Uint8Array;
}

/** One page of a listing, in the order of the keys' bytes. */
export interface KvPage {
  readonly items: readonly KvItem[];
  /** Whether more keys follow the last one. */
  readonly more: boolean;
}

export interface SetResult {
  readonly revision: LogIndex;
}

export interface DeleteResult {
  /** Whether the key was there. */
  readonly existed: boolean;
  /** Log index of the deletion. */
  readonly revision: LogIndex;
}

export type CompareAndSetResult =
  | { readonly swapped: true; readonly revision: LogIndex }
  /** `current` is the value that was there instead of the expected one; undefined if the key is absent. */
  | { readonly swapped: false; readonly current: KvValue | undefined };

/** The keys that a watch selects. */
export type KvSelection = { readonly key: Uint8Array } | { readonly prefix: Uint8Array };

/** The change that one command made to one key. */
export type KvChange =
  | { readonly type: 'put'; readonly key: Uint8Array; readonly value: Uint8Array; readonly revision: LogIndex }
  | { readonly type: 'delete'; readonly key: Uint8Array; readonly revision: LogIndex };

/** Changes in order, without a gap from the requested revision to `next`. */
export interface KvChanges {
  readonly changes: readonly KvChange[];
  /** The revision to request next: every change below it is in this answer or an earlier one. */
  readonly next: LogIndex;
}

/** The result of an applied command. */
export type KvResult =
  | ({ readonly type: 'set' } & SetResult)
  | ({ readonly type: 'delete' } & DeleteResult)
  | ({ readonly type: 'compareAndSet' } & CompareAndSetResult)
  /** The entry holds no valid command, and nothing was changed. */
  | { readonly type: 'malformed' };

export type KvQuery =
  | {
      readonly type: 'get';
      readonly key: Uint8Array;
      /** Leaves a longer value out of the answer, which gives its length. Default: no limit. */
      readonly maxBytes?: number | undefined;
      /** Receives the value instead of the answer, as a binary string (latin1); not called for an absent key. */
      readonly visit?: ((value: string, revision: LogIndex) => void) | undefined;
    }
  | {
      readonly type: 'list';
      readonly prefix: Uint8Array;
      /** Gives only keys after this one. */
      readonly after?: Uint8Array | undefined;
      /** Most keys in the page. Default and maximum: 1000. */
      readonly limit?: number | undefined;
    }
  | {
      readonly type: 'changes';
      /** Default: all keys. */
      readonly select?: KvSelection | undefined;
      /**
       * The first revision of interest. With 0 the answer has no changes, and its `next` is the revision after the
       * latest change.
       */
      readonly from: LogIndex;
      /**
       * Receives each change, whatever its key, instead of the answer. When it returns false the query stops after this
       * revision, and the answer says `more`.
       */
      readonly visit?: ((change: StoredChange) => boolean) | undefined;
    };

export type KvAnswer =
  | {
      readonly type: 'get';
      readonly found: KvValue | undefined;
      /** Length of the value that `maxBytes` has left out, in bytes; `found` is undefined then. */
      readonly leftOutBytes?: number;
    }
  | ({ readonly type: 'list' } & KvPage)
  /** `more`: the history has further changes that did not fit in the answer. */
  | ({ readonly type: 'changes'; readonly more: boolean } & KvChanges)
  /** The history has dropped changes since the requested revision; it is complete from `oldest` on. */
  | { readonly type: 'forgotten'; readonly oldest: LogIndex };

/** The status of a server's node. */
export interface KvStatus {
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
