// The parts of the transactions behind locks and elections. The key layout matches etcd's Go client: a contender's
// key is NAME/LEASE, with the lease ID in hexadecimal, and the key that was created first holds the lock.
import { CompareTarget, type EtcdResponse, SortOrder, SortTarget } from '@raft/kv/internal';
import {
  type Compare,
  type KeyValue,
  type RangeRequest,
  type RequestOp,
  schema,
  type TxnRequest,
} from '../wire/schema.js';

export const prefixOf = (name: Uint8Array): Uint8Array => Buffer.concat([name, Buffer.from('/')]);

export const keyOf = (name: Uint8Array, lease: number): Uint8Array =>
  Buffer.concat([prefixOf(name), Buffer.from(lease.toString(16))]);

export const transaction = (success: RequestOp[], ...compare: Compare[]): TxnRequest => ({
  ...schema.TxnRequest.create(),
  compare,
  success,
});

/** Without a lease, the key keeps the one that it has. */
export const put = (key: Uint8Array, value: Uint8Array, lease: number): RequestOp => ({
  ...schema.RequestOp.create(),
  requestPut: { ...schema.PutRequest.create(), key, value, lease, ignoreLease: lease === 0 },
});

export const remove = (key: Uint8Array): RequestOp => ({
  ...schema.RequestOp.create(),
  requestDeleteRange: { ...schema.DeleteRangeRequest.create(), key },
});

export const get = (range: Partial<RangeRequest>): RequestOp => ({
  ...schema.RequestOp.create(),
  requestRange: { ...schema.RangeRequest.create(), ...range },
});

/** Omits the values, which a waiter would otherwise keep in memory. */
export const keysOnly = (...reads: RequestOp[]): RequestOp[] =>
  reads.map(({ requestRange }) => get({ ...requestRange, keysOnly: true }));

/** Gets the oldest contender, or with `before`, the newest one that was created before that revision. */
export function getContender(name: Uint8Array, before?: number): RequestOp {
  const order =
    before === undefined
      ? { sortOrder: SortOrder.ascend }
      : { sortOrder: SortOrder.descend, maxCreateRevision: before - 1 };
  // "0" follows "/".
  const rangeEnd = Buffer.concat([name, Buffer.from('0')]);
  return get({ key: prefixOf(name), rangeEnd, limit: 1, sortTarget: SortTarget.create, ...order });
}

export const createdAt = (key: Uint8Array, createRevision: number): Compare => ({
  ...schema.Compare.create(),
  key,
  target: CompareTarget.create,
  createRevision,
});

export const modifiedAt = (key: Uint8Array, modRevision: number): Compare => ({
  ...schema.Compare.create(),
  key,
  target: CompareTarget.mod,
  modRevision,
});

export const found = (response: EtcdResponse | undefined): KeyValue | undefined =>
  response?.type === 'range' ? response.kvs[0] : undefined;
