// Conditional writes and TTLs are sent as transactions. An older server rejects those, whereas it would silently ignore
// a new field of a set or delete request.
import { type CallOptions, InvalidArgumentError, type LogIndex, RaftError } from '@raft/core';
import { checkInteger, checkType } from '@raft/core/internal';
import type { Bytes } from '../bytes.js';
import type { DeleteResult, KvValue, OperationResult, SetResult } from '../types.js';
import type { Comparison, KeyLifetime, Transactions } from './transactions.js';

export interface SetOptions extends CallOptions, KeyLifetime {
  /** Makes it a type error to pass a lease as the options. Pass `{ lease }` instead. */
  readonly revoke?: never;
}

/** Requires the key to have this revision, or to be absent. */
export type SetCondition = { readonly ifRevision: LogIndex } | { readonly ifAbsent: true };

export interface DeleteCondition {
  readonly ifRevision: LogIndex;
}

export interface AnySetOptions extends SetOptions {
  readonly ifRevision?: LogIndex | undefined;
  readonly ifAbsent?: boolean | undefined;
}

export type ConditionalSetResult =
  | { readonly succeeded: true; readonly revision: LogIndex }
  /** `current` is undefined if the key is absent. */
  | { readonly succeeded: false; readonly current: KvValue | undefined };

export interface ConditionalDeleteResult extends DeleteResult {
  /** Whether the key had the expected revision. If not, nothing was deleted. */
  readonly succeeded: boolean;
}

export interface DeletePrefixResult {
  /** The number of deleted keys. */
  readonly deleted: number;
  readonly revision: LogIndex;
}

export interface IncrementOptions extends CallOptions {
  /** If this call creates the key, deletes it after this many milliseconds. An existing key keeps its lifetime. */
  readonly ttlMs?: number | undefined;
}

export interface IncrementResult {
  /** The new value of the counter. */
  readonly value: number;
  readonly revision: LogIndex;
}

/** A lease has a `ttlMs` and a `signal`, so it would pass for options that set a TTL. */
export function rejectLease(options: SetOptions | null): void {
  if (typeof options?.revoke !== 'function') return;
  throw new InvalidArgumentError('invalid options: got a lease; pass { lease } to attach the key to it');
}

export function needsTransaction({ ttlMs, lease, ifRevision, ifAbsent = false }: AnySetOptions): boolean {
  return ttlMs !== undefined || lease !== undefined || ifRevision !== undefined || ifAbsent;
}

export async function setInTransaction(
  transactions: Transactions,
  key: Bytes,
  value: Bytes,
  options: AnySetOptions,
): Promise<SetResult | ConditionalSetResult> {
  const { ttlMs, lease, ifRevision, ifAbsent = false } = options;
  const success = [{ set: key, value, ttlMs, ...(lease !== undefined && { lease }) }];
  if (ifRevision === undefined && !ifAbsent) {
    return { revision: (await transactions.run({ success }, options)).revision };
  }
  if (ifAbsent) checkType('ifAbsent', ifAbsent, 'boolean');
  if (ifRevision !== undefined && ifAbsent) throw new InvalidArgumentError('cannot set both ifRevision and ifAbsent');
  const condition: Comparison =
    ifRevision === undefined ? { key, absent: ifAbsent } : { key, revision: checkInteger('ifRevision', ifRevision, 0) };
  const { succeeded, revision, results } = await transactions.run(
    { compare: [condition], success, failure: [{ get: key }] },
    options,
  );
  return succeeded ? { succeeded, revision } : { succeeded, current: onlyResult(results, 'get').found };
}

export async function increment(
  transactions: Transactions,
  key: Bytes,
  by: number,
  options: IncrementOptions,
): Promise<IncrementResult> {
  const { ttlMs } = options;
  checkInteger('increment', by, Number.MIN_SAFE_INTEGER);
  const add = [{ increment: key, by }];
  const create = [{ set: key, value: String(by), ttlMs }];
  const { succeeded, results, revision } = await transactions.run(
    ttlMs === undefined ? { success: add } : { compare: [{ key, absent: false }], success: add, failure: create },
    options,
  );
  // Adding 0 turns -0 into 0.
  return { value: succeeded ? onlyResult(results, 'increment').value : by + 0, revision };
}

export async function deleteIfRevision(
  transactions: Transactions,
  key: Bytes,
  ifRevision: LogIndex,
  options: CallOptions,
): Promise<ConditionalDeleteResult> {
  const { succeeded, revision, results } = await transactions.run(
    {
      compare: [{ key, revision: checkInteger('ifRevision', ifRevision, 0) }],
      success: [{ delete: key }],
      failure: [{ get: key }],
    },
    options,
  );
  const existed = succeeded ? onlyResult(results, 'delete').existed : onlyResult(results, 'get').found !== undefined;
  return { succeeded, existed, revision };
}

/** Returns the result of a branch with one operation. */
export function onlyResult<Type extends OperationResult['type']>(
  [result]: readonly OperationResult[],
  type: Type,
): OperationResult & { readonly type: Type } {
  if (result?.type === type) return result as OperationResult & { readonly type: Type };
  throw new RaftError('RAFT_CHANNEL_REFUSED', `invalid response: expected a ${type} result`, { maybeDone: true });
}
