import type { LogIndex } from '@raft/core';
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
