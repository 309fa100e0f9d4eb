import type { LogIndex } from '@raft/core';
import { finish } from '@raft/core/internal';
import { toBinary } from '../../bytes.js';
import type { Pair } from '../arena/record.js';
import { compareSpans, copySpan } from '../arena/spans.js';
import { pairOf } from '../map.js';
import type { KvStore } from '../store.js';
import {
  Abort,
  Budget,
  type BudgetLimits,
  commandLimits,
  oneStepLimits,
  readLimits,
  smallReadLimits,
} from './budget.js';
import { contains, type Item, KeyView, rangeOf } from './key-view.js';
import { countOf, itemsOf, keyValueOf, readRange } from './range.js';
import { frozenState, liveState, type ReadState, revisionOf } from './read-state.js';
import { type Steps } from './steps.js';
import {
  CompareResult,
  CompareTarget,
  type EtcdCompare,
  type EtcdDeleteRange,
  type EtcdKeyValue,
  type EtcdLargeRead,
  type EtcdOperation,
  type EtcdPut,
  type EtcdQuery,
  type EtcdRange,
  type EtcdResponse,
  type EtcdResult,
  maxEtcdItems,
} from './types.js';

/** Applies all of an operation, or nothing. */
export function applyEtcd(store: KvStore, operation: EtcdOperation, index: LogIndex): EtcdResult {
  return finish(new Evaluation(store, liveState(store), commandLimits, index).run(operation));
}

export function queryEtcd(store: KvStore, { operation, onlyIfSmall }: EtcdQuery): EtcdResult {
  const limits = onlyIfSmall === true ? smallReadLimits : oneStepLimits;
  return finish(new Evaluation(store, liveState(store), limits, undefined).run(operation));
}

export function startLargeRead(store: KvStore, operation: EtcdOperation): EtcdLargeRead {
  const state = frozenState(store, operation);
  const steps = new Evaluation(store, state, readLimits, undefined).run(operation);
  return { type: 'etcdLargeRead', steps, close: () => state.close() };
}

export function compactEtcd(store: KvStore, revision: LogIndex): EtcdResult {
  const current = revisionOf(store);
  if (revision > current) return { type: 'etcdFailure', reason: 'futureRevision' };
  if (store.compactedRevision > 0 && revision <= store.compactedRevision) {
    return { type: 'etcdFailure', reason: 'compacted' };
  }
  store.compactedRevision = revision;
  return { type: 'etcd', response: { type: 'compact', revision: current } };
}

/** Evaluates one request against a view of the store, and changes the store only when nothing can fail anymore. */
class Evaluation {
  /** Only for writes. */
  readonly #store: KvStore;
  readonly #state: ReadState;
  readonly #budget: Budget;
  /** Undefined in a query. */
  readonly #index: LogIndex | undefined;
  /** Includes the pending writes. */
  readonly #view: KeyView;
  readonly #writes: (() => void)[] = [];
  #items = 0;

  constructor(store: KvStore, state: ReadState, limits: BudgetLimits, index: LogIndex | undefined) {
    this.#store = store;
    this.#state = state;
    this.#budget = new Budget(limits);
    this.#index = index;
    this.#view = new KeyView(state.keys, this.#budget);
  }

  *run(operation: EtcdOperation): Steps<EtcdResult> {
    let response: EtcdResponse;
    try {
      // If both the lease and the key are missing, etcd reports the lease, except in a transaction.
      if (operation.put) this.#checkLease(operation.put);
      response = yield* this.#evaluate(operation);
    } catch (error) {
      if (error instanceof Abort) return { type: 'etcdFailure', reason: error.reason };
      throw error;
    }
    for (const write of this.#writes) write();
    return { type: 'etcd', response };
  }

  get #revision(): LogIndex {
    return this.#writes.length > 0 ? this.#index! : this.#state.revision;
  }

  *#evaluate({ range, put, deleteRange, txn }: EtcdOperation): Steps<EtcdResponse> {
    if (this.#budget.endsStep()) yield;
    if (range) {
      const view = range.revision > 0 ? yield* this.#pastView(range) : this.#view;
      return yield* readRange(view, range, this.#budget, this.#revision);
    }
    if (txn) {
      this.#items += txn.compare.length + txn.success.length + txn.failure.length;
      if (this.#items > maxEtcdItems) throw Abort.for('malformed');
      let succeeded = true;
      for (const compare of txn.compare) succeeded &&= yield* this.#holds(compare);
      const responses: EtcdResponse[] = [];
      for (const operation of succeeded ? txn.success : txn.failure) responses.push(yield* this.#evaluate(operation));
      return { type: 'txn', revision: this.#revision, succeeded, responses };
    }
    if (this.#index !== undefined && put?.key.length) return this.#put(put, this.#index);
    if (this.#index !== undefined && deleteRange?.key.length) return this.#delete(deleteRange, this.#index);
    throw Abort.for('malformed');
  }

  /** Comparisons at every depth see the state before the transaction. */
  *#holds(compare: EtcdCompare): Steps<boolean> {
    const { target, result, value, number } = compare;
    let isEmpty = true;
    for (const item of itemsOf(new KeyView(this.#state.keys, this.#budget), compare)) {
      if (item === undefined || this.#budget.endsStep()) yield;
      if (item === undefined) continue;
      isEmpty = false;
      this.#budget.visit(0, Math.min(value.length, item.valueEnd - item.valueStart));
      const order =
        target === CompareTarget.value
          ? compareSpans(item.bytes, item.valueStart, item.valueEnd, value, 0, value.length)
          : numberOf(item, target) - number;
      if (!satisfies(order, result)) return false;
    }
    // A missing key has no value, and 0 for every number.
    return !isEmpty || (target !== CompareTarget.value && satisfies(-number, result));
  }

  /** A past revision is the current state with the previous record of each key's first later change. */
  *#pastView(request: EtcdRange): Steps<KeyView> {
    const { revision } = request;
    // Replicas keep different amounts of history, so no command may read it.
    if (this.#index !== undefined) throw Abort.for('malformed');
    const state = this.#state;
    if (revision > state.revision) throw Abort.for('futureRevision');
    if (revision < state.oldestReadable) throw Abort.for('compacted');
    const view = new KeyView(state.keys, this.#budget);
    const range = rangeOf(request);
    const isNeeded = (key: string): boolean => {
      // Skipping a change is much cheaper than examining a key.
      this.#budget.visit(1 / 8, key.length);
      return range !== undefined && contains(range, key) && !view.isOverridden(key);
    };
    for (const change of state.history.after(revision, isNeeded)) {
      this.#budget.work(change === undefined ? 1 : 4);
      if (this.#budget.endsStep()) yield;
      if (change === undefined) continue;
      const { key, value, previous } = change;
      if (value === undefined && previous === undefined) throw Abort.for('compacted');
      this.#budget.visit(0, (value?.length ?? 0) + (previous?.value.length ?? 0));
      view.set(key, previous && { ...previous, ...pairOf(key, previous.value) });
    }
    return view;
  }

  #checkLease({ lease }: EtcdPut): void {
    if (lease !== 0 && this.#store.leases.usable(lease) === undefined) throw Abort.for('leaseNotFound');
  }

  #put(request: EtcdPut, index: LogIndex): EtcdResponse {
    const store = this.#store;
    const { key, ignoreValue, ignoreLease } = request;
    const previous = this.#view.get(key);
    if (previous === undefined && (ignoreValue || ignoreLease)) throw Abort.for('keyNotFound');
    this.#checkLease(request);
    const prevKv = request.prevKv && previous ? keyValueOf(previous, this.#budget) : undefined;
    const value = ignoreValue ? (prevKv ?? keyValueOf(previous!, this.#budget)).value : request.value;
    const pair = join(key, value);
    const lease = ignoreLease ? previous!.lease : request.lease;
    const createRevision = previous?.createRevision ?? index;
    const version = (previous?.version ?? 0) + 1;
    const { bytes, keyStart, keyEnd, valueStart, valueEnd } = pair;
    const item = { bytes, keyStart, keyEnd, valueStart, valueEnd, revision: index, createRevision, version, lease };
    this.#view.set(toBinary(key), item);
    this.#writes.push(() => {
      const current = store.map.find(key, 0, key.length);
      // This also keeps the rest of a TTL that KvClient has set.
      if (ignoreLease) store.replaceValue(current!, pair, index);
      else store.put(current, pair, index, lease);
    });
    return { type: 'put', revision: index, prevKv };
  }

  #delete(request: EtcdDeleteRange, index: LogIndex): EtcdResponse {
    const store = this.#store;
    const { key } = request;
    const deleted = finish(countOf(this.#view, request));
    const prevKvs: EtcdKeyValue[] = [];
    for (const item of request.prevKv ? itemsOf(this.#view, request) : []) {
      if (item !== undefined) prevKvs.push(keyValueOf(item, this.#budget));
    }
    if (deleted > 0 && request.rangeEnd.length === 0) {
      this.#view.set(toBinary(key), undefined);
      this.#writes.push(() => store.delete(store.map.find(key, 0, key.length)!, index));
    } else if (deleted > 0) {
      const range = rangeOf(request)!;
      this.#view.delete(range);
      this.#writes.push(() => store.deleteKeys(range, index));
    }
    return { type: 'deleteRange', revision: this.#revision, deleted, prevKvs };
  }
}

function numberOf(item: Item, target: number): number {
  if (target === CompareTarget.version) return item.version;
  if (target === CompareTarget.create) return item.createRevision;
  return target === CompareTarget.mod ? item.revision : Math.max(item.lease, 0);
}

function satisfies(order: number, result: number): boolean {
  if (result === CompareResult.equal) return order === 0;
  if (result === CompareResult.greater) return order > 0;
  return result === CompareResult.less ? order < 0 : order !== 0;
}

function join(key: Uint8Array, value: Uint8Array): Pair {
  const bytes = new Uint8Array(key.length + value.length);
  copySpan(key, 0, key.length, bytes, 0);
  copySpan(value, 0, value.length, bytes, key.length);
  return { bytes, keyStart: 0, keyEnd: key.length, valueStart: key.length, valueEnd: bytes.length };
}
