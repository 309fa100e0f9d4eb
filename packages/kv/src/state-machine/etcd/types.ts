// The operations of etcd's KV service, as kv.proto's EtcdOperation decodes, and their results.
import type { LogIndex } from '@raft/core';

/** An empty `rangeEnd` selects only `key`, and a single zero byte selects every key from `key` on. */
export interface EtcdKeys {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
}

export const SortOrder = { none: 0, ascend: 1, descend: 2 } as const;
export const SortTarget = { key: 0, version: 1, create: 2, mod: 3, value: 4 } as const;
export const CompareTarget = { version: 0, create: 1, mod: 2, value: 3, lease: 4 } as const;
export const CompareResult = { equal: 0, greater: 1, less: 2, notEqual: 3 } as const;

/** The limit on the comparisons and operations of a transaction, at all depths together. */
export const maxEtcdItems = 1024;

export interface EtcdRange extends EtcdKeys {
  readonly limit: number;
  readonly revision: number;
  readonly sortOrder: number;
  readonly sortTarget: number;
  readonly keysOnly: boolean;
  readonly countOnly: boolean;
  readonly minModRevision: number;
  readonly maxModRevision: number;
  readonly minCreateRevision: number;
  readonly maxCreateRevision: number;
}

export interface EtcdPut {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  readonly lease: number;
  readonly prevKv: boolean;
  readonly ignoreValue: boolean;
  readonly ignoreLease: boolean;
}

export interface EtcdDeleteRange extends EtcdKeys {
  readonly prevKv: boolean;
}

export interface EtcdCompare extends EtcdKeys {
  readonly target: number;
  readonly result: number;
  readonly value: Uint8Array;
  readonly number: number;
}

export interface EtcdTxn {
  readonly compare: readonly EtcdCompare[];
  readonly success: readonly EtcdOperation[];
  readonly failure: readonly EtcdOperation[];
}

/** Has exactly one field. */
export interface EtcdOperation {
  readonly range?: EtcdRange | null;
  readonly put?: EtcdPut | null;
  readonly deleteRange?: EtcdDeleteRange | null;
  readonly txn?: EtcdTxn | null;
}

export interface EtcdKeyValue {
  readonly key: Uint8Array;
  readonly createRevision: LogIndex;
  readonly modRevision: LogIndex;
  readonly version: number;
  readonly value: Uint8Array;
  readonly lease: LogIndex;
}

/** `revision` is the store's after the operation. */
export type EtcdResponse = { readonly revision: LogIndex } & (
  | { readonly type: 'range'; readonly kvs: EtcdKeyValue[]; readonly more: boolean; readonly count: number }
  | { readonly type: 'put'; readonly prevKv: EtcdKeyValue | undefined }
  | { readonly type: 'deleteRange'; readonly deleted: number; readonly prevKvs: EtcdKeyValue[] }
  | { readonly type: 'txn'; readonly succeeded: boolean; readonly responses: EtcdResponse[] }
  | { readonly type: 'compact' }
);

export type EtcdFailure =
  | 'keyNotFound'
  | 'leaseNotFound'
  | 'compacted'
  | 'futureRevision'
  | 'tooManyKeys'
  | 'responseTooLarge'
  | 'malformed';

/** After a failure, nothing was changed. */
export type EtcdResult =
  | { readonly type: 'etcd'; readonly response: EtcdResponse }
  | { readonly type: 'etcdFailure'; readonly reason: EtcdFailure };

/** Runs an operation that does not write. It fails with a limit if it would take more than a few milliseconds. */
export interface EtcdQuery {
  readonly type: 'etcd';
  readonly operation: EtcdOperation;
  /** Applies much lower limits, so that the caller can schedule a large read separately. */
  readonly onlyIfSmall?: boolean;
}

/** Starts an operation that does not write, with the full limits of a read. */
export interface EtcdLargeQuery {
  readonly type: 'etcdLargeRead';
  readonly operation: EtcdOperation;
}

/** A read of the state at the time of its query. Commands may be applied between its steps. */
export interface EtcdLargeRead {
  readonly type: 'etcdLargeRead';
  /** Each step takes a few milliseconds. */
  readonly steps: Iterator<undefined, EtcdResult, void>;
  /** Must be called, because the store copies the records that change until then. */
  close(): void;
}
