import type { KvLimits } from '@raft/kv';
import {
  checkKeyBytes,
  checkValueBytes,
  CompareResult,
  CompareTarget,
  type EtcdCompare,
  type EtcdOperation,
  maxEtcdItems,
  SortOrder,
  SortTarget,
  toBinary,
} from '@raft/kv/internal';
import { Code, EtcdError, etcdError } from '../errors.js';
import {
  type Compare,
  type DeleteRangeRequest,
  type PutRequest,
  type RangeRequest,
  type RequestOp,
  schema,
  type TxnRequest,
} from '../wire/schema.js';

/** etcd's default limit on each list of a transaction. A nested transaction gets what its parent's longest list leaves. */
const maxListItems = 128;
/** Well below the nesting at which a replica could not decode the command. */
const maxDepth = 32;

const noBytes = new Uint8Array(0);

/** Validates one request and converts it to the store's operation. Its methods throw for an invalid request. */
export class Validator {
  /** Whether any branch writes. */
  writes = false;
  /** The number of puts in all branches. */
  puts = 0;
  /** Ranges that select the records which any branch may return. */
  readonly returned: EtcdOperation[] = [];
  readonly #limits: KvLimits;
  #readsRevision = false;
  #items = 0;

  constructor(limits: KvLimits) {
    this.#limits = limits;
  }

  range(range: RangeRequest): EtcdOperation {
    this.#checkKeys(range);
    if (!isBetween(range.sortOrder, SortOrder.descend) || !isBetween(range.sortTarget, SortTarget.value)) {
      throw etcdError('invalidSortOption');
    }
    this.#readsRevision ||= range.revision > 0;
    this.returned.push({ range });
    return { range };
  }

  put(put: PutRequest): EtcdOperation {
    if (put.key.length === 0) throw etcdError('emptyKey');
    if (put.ignoreValue && put.value.length > 0) throw etcdError('valueProvided');
    if (put.ignoreLease && put.lease !== 0) throw etcdError('leaseProvided');
    checkKeyBytes(put.key.length, this.#limits);
    checkValueBytes(put.value.length, this.#limits);
    this.writes = true;
    this.puts++;
    if (put.prevKv) this.#returns(put.key, noBytes);
    return { put };
  }

  deleteRange(deleteRange: DeleteRangeRequest): EtcdOperation {
    this.#checkKeys(deleteRange);
    this.writes = true;
    if (deleteRange.prevKv) this.#returns(deleteRange.key, deleteRange.rangeEnd);
    return { deleteRange };
  }

  txn(request: TxnRequest): EtcdOperation {
    const operation = this.#txn(request, maxListItems, 1);
    writesOf(request.success);
    writesOf(request.failure);
    if (this.writes && this.#readsRevision) {
      const message = 'a transaction that writes cannot read at a revision; send that range as a separate request';
      throw new EtcdError(Code.unimplemented, message);
    }
    return operation;
  }

  #txn({ compare, success, failure }: TxnRequest, maxItems: number, depth: number): EtcdOperation {
    const longest = Math.max(compare.length, success.length, failure.length);
    this.#items += compare.length + success.length + failure.length;
    if (longest > maxItems || this.#items > maxEtcdItems || depth > maxDepth) throw etcdError('tooManyOps');
    const convert = ({ requestRange, requestPut, requestDeleteRange, requestTxn }: RequestOp): EtcdOperation => {
      if (requestRange) return this.range(requestRange);
      if (requestPut) return this.put(requestPut);
      if (requestDeleteRange) return this.deleteRange(requestDeleteRange);
      if (requestTxn) return this.#txn(requestTxn, maxItems - longest, depth + 1);
      // This is what etcd reports for an empty operation.
      throw etcdError('keyNotFound');
    };
    return {
      txn: {
        compare: compare.map((one) => this.#compare(one)),
        success: success.map(convert),
        failure: failure.map(convert),
      },
    };
  }

  #returns(key: Uint8Array, rangeEnd: Uint8Array): void {
    this.returned.push({ range: { ...schema.RangeRequest.create(), key, rangeEnd } });
  }

  #compare(compare: Compare): EtcdCompare {
    this.#checkKeys(compare);
    const { key, rangeEnd, target, result } = compare;
    if (!isBetween(target, CompareTarget.lease) || !isBetween(result, CompareResult.notEqual)) {
      throw new EtcdError(Code.invalidArgument, `invalid comparison: unknown target ${target} or result ${result}`);
    }
    // An operand for another target counts as absent.
    const value = (target === CompareTarget.value && compare.value) || noBytes;
    checkValueBytes(value.length, this.#limits);
    const number = [compare.version, compare.createRevision, compare.modRevision, 0, compare.lease][target] ?? 0;
    return { key, rangeEnd, target, result, value, number };
  }

  /** A bound may be one byte longer than a key, because clients append a zero byte to continue after a key. */
  #checkKeys({ key, rangeEnd }: { key: Uint8Array; rangeEnd: Uint8Array }): void {
    if (key.length === 0) throw etcdError('emptyKey');
    const longest = Math.max(key.length, rangeEnd.length);
    if (rangeEnd.length === 0 || longest > this.#limits.maxKeyBytes + 1) checkKeyBytes(longest, this.#limits);
  }
}

function isBetween(value: number, highest: number): boolean {
  return value >= 0 && value <= highest;
}

interface Writes {
  readonly puts: Set<string>;
  readonly deletes: { readonly start: string; readonly end: string }[];
}

/**
 * Enforces etcd's rule that a branch does not put a key twice, or put a key that it deletes. The two branches of a nested
 * transaction do not conflict with each other.
 *
 * Like etcd, this accepts a put within an open-ended delete, and a nested put that a later nested transaction deletes.
 * The store applies such writes in order.
 */
function writesOf(operations: readonly RequestOp[]): Writes {
  const { puts, deletes }: Writes = { puts: new Set(), deletes: [] };
  const addPut = (key: string): void => {
    if (puts.has(key) || deletes.some(({ start, end }) => start <= key && key < end)) throw etcdError('duplicateKey');
    puts.add(key);
  };
  for (const { requestDeleteRange: request } of operations) {
    if (request === undefined) continue;
    const start = toBinary(request.key);
    deletes.push({ start, end: request.rangeEnd.length === 0 ? `${start}\0` : toBinary(request.rangeEnd) });
  }
  for (const { requestTxn } of operations) {
    if (requestTxn === undefined) continue;
    const success = writesOf(requestTxn.success);
    const failure = writesOf(requestTxn.failure);
    for (const key of new Set([...success.puts, ...failure.puts])) addPut(key);
    deletes.push(...success.deletes, ...failure.deletes);
  }
  for (const { requestPut } of operations) if (requestPut !== undefined) addPut(toBinary(requestPut.key));
  return { puts, deletes };
}
