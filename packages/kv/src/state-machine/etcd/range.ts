import type { LogIndex } from '@raft/core';
import { cloneSpan, compareSpans } from '../arena/spans.js';
import type { Budget } from './budget.js';
import { type Item, type KeyView, rangeOf } from './key-view.js';
import { sortInSteps, type Steps } from './steps.js';
import { type EtcdKeys, type EtcdKeyValue, type EtcdRange, type EtcdResponse, SortOrder, SortTarget } from './types.js';

const noBytes = new Uint8Array(0);

/** Copies an item. A key with its own TTL appears to have no lease. */
export function keyValueOf(item: Item, budget: Budget, keysOnly: boolean = false): EtcdKeyValue {
  const { bytes, keyStart, keyEnd, valueStart, valueEnd } = item;
  budget.copy(keyEnd - keyStart + (keysOnly ? 0 : valueEnd - valueStart));
  return {
    key: cloneSpan(bytes, keyStart, keyEnd),
    createRevision: item.createRevision,
    modRevision: item.revision,
    version: item.version,
    value: keysOnly ? noBytes : cloneSpan(bytes, valueStart, valueEnd),
    lease: Math.max(item.lease, 0),
  };
}

/** The selected items in key order, and undefined at the end of each step. A single key needs only the hash index. */
export function itemsOf(view: KeyView, keys: EtcdKeys): Iterable<Item | undefined> {
  if (keys.rangeEnd.length === 0) {
    const item = view.get(keys.key);
    return item === undefined ? [] : [item];
  }
  const range = rangeOf(keys);
  return range === undefined ? [] : view.scan(range);
}

export function* countOf(view: KeyView, keys: EtcdKeys): Steps<number> {
  if (keys.rangeEnd.length === 0) return view.get(keys.key) === undefined ? 0 : 1;
  const range = rangeOf(keys);
  return range === undefined ? 0 : yield* view.count(range);
}

/** As in etcd, `count` ignores the limit and the revision filters. */
export function* readRange(view: KeyView, request: EtcdRange, budget: Budget, revision: LogIndex): Steps<EtcdResponse> {
  if (request.countOnly) return { type: 'range', revision, kvs: [], more: false, count: yield* countOf(view, request) };
  const { sortOrder, sortTarget } = request;
  // The limit is a double, and a command that did not pass through the etcd port can have a fractional one.
  const limit = request.limit > 0 ? Math.ceil(request.limit) : Infinity;
  const isFiltered =
    request.minModRevision !== 0 ||
    request.maxModRevision !== 0 ||
    request.minCreateRevision !== 0 ||
    request.maxCreateRevision !== 0;
  const isInKeyOrder = sortTarget === SortTarget.key && sortOrder !== SortOrder.descend;
  // Given a sort target but neither an order nor a filter, etcd sorts only the first `limit + 1` keys.
  const stopsEarly = isInKeyOrder || (sortOrder === SortOrder.none && !isFiltered);
  const items: Item[] = [];
  let count = 0;
  for (const item of itemsOf(view, request)) {
    if (item === undefined) {
      yield;
      continue;
    }
    count++;
    if (!isFiltered || passesFilters(item, request)) items.push(item);
    if (stopsEarly && items.length > limit) {
      count = yield* countOf(view, request);
      break;
    }
  }
  const sorted = isInKeyOrder ? items : yield* sort(items, request, budget);
  const more = sorted.length > limit;
  if (more) sorted.length = limit;
  const kvs: EtcdKeyValue[] = [];
  for (const item of sorted) {
    kvs.push(keyValueOf(item, budget, request.keysOnly));
    if (budget.endsStep()) yield;
  }
  return { type: 'range', revision, kvs, more, count };
}

function passesFilters({ revision, createRevision }: Item, request: EtcdRange): boolean {
  return (
    revision >= request.minModRevision &&
    revision <= (request.maxModRevision || Infinity) &&
    createRevision >= request.minCreateRevision &&
    createRevision <= (request.maxCreateRevision || Infinity)
  );
}

/** Equal items stay in key order. */
function* sort(items: Item[], { sortOrder, sortTarget }: EtcdRange, budget: Budget): Steps<Item[]> {
  if (sortTarget === SortTarget.key) return items.toReversed();
  const sign = sortOrder === SortOrder.descend ? -1 : 1;
  if (sortTarget === SortTarget.value) {
    // Charge an upper bound, which does not depend on the sorting algorithm.
    const rounds = 32 - Math.clz32(items.length);
    for (const item of items.length > 1 ? items : []) {
      budget.visit(rounds / 4, rounds * (item.valueEnd - item.valueStart));
      if (budget.endsStep()) yield;
    }
    const byValue = ({ bytes, valueStart, valueEnd }: Item, other: Item): number => {
      budget.work(1 / 2, valueEnd - valueStart);
      return sign * compareSpans(bytes, valueStart, valueEnd, other.bytes, other.valueStart, other.valueEnd);
    };
    return yield* sortInSteps(items, byValue, budget);
  }
  const field =
    sortTarget === SortTarget.version ? 'version' : sortTarget === SortTarget.create ? 'createRevision' : 'revision';
  // Read each record once, because they are scattered in memory.
  const ranks: number[] = [];
  const positions: number[] = [];
  for (const item of items) {
    positions.push(ranks.push(sign * item[field]) - 1);
    budget.work(1 / 2);
    if (budget.endsStep()) yield;
  }
  const sorted = yield* sortInSteps(positions, (a, b) => ranks[a]! - ranks[b]!, budget);
  return sorted.map((position) => items[position]!);
}
