import type { LogIndex } from '@raft/core';
import { cloneSpan, compareSpans } from '../arena/spans.js';
import type { Budget } from './budget.js';
import { type Item, type KeyView, rangeOf } from './key-view.js';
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

/** The selected items in key order. A single key needs only the hash index. */
export function itemsOf(view: KeyView, keys: EtcdKeys): Iterable<Item> {
  if (keys.rangeEnd.length === 0) {
    const item = view.get(keys.key);
    return item === undefined ? [] : [item];
  }
  const range = rangeOf(keys);
  return range === undefined ? [] : view.scan(range);
}

export function countOf(view: KeyView, keys: EtcdKeys): number {
  if (keys.rangeEnd.length === 0) return view.get(keys.key) === undefined ? 0 : 1;
  const range = rangeOf(keys);
  return range === undefined ? 0 : view.count(range);
}

/** As in etcd, `count` ignores the limit and the revision filters. */
export function readRange(view: KeyView, request: EtcdRange, budget: Budget, revision: LogIndex): EtcdResponse {
  if (request.countOnly) return { type: 'range', revision, kvs: [], more: false, count: countOf(view, request) };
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
    count++;
    if (!isFiltered || passesFilters(item, request)) items.push(item);
    if (stopsEarly && items.length > limit) {
      count = countOf(view, request);
      break;
    }
  }
  const sorted = isInKeyOrder ? items : sort(items, request, budget);
  const more = sorted.length > limit;
  if (more) sorted.length = limit;
  return {
    type: 'range',
    revision,
    kvs: sorted.map((item) => keyValueOf(item, budget, request.keysOnly)),
    more,
    count,
  };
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
function sort(items: Item[], { sortOrder, sortTarget }: EtcdRange, budget: Budget): Item[] {
  if (sortTarget === SortTarget.key) return items.toReversed();
  const sign = sortOrder === SortOrder.descend ? -1 : 1;
  if (sortTarget === SortTarget.value) {
    // The number of comparisons depends on the JavaScript engine, so charge an upper bound.
    const rounds = 32 - Math.clz32(items.length);
    if (items.length > 1)
      for (const item of items) budget.visit(rounds / 4, rounds * (item.valueEnd - item.valueStart));
    return items.toSorted(
      (a, b) => sign * compareSpans(a.bytes, a.valueStart, a.valueEnd, b.bytes, b.valueStart, b.valueEnd),
    );
  }
  const field =
    sortTarget === SortTarget.version ? 'version' : sortTarget === SortTarget.create ? 'createRevision' : 'revision';
  // Read each record once, because they are scattered in memory.
  return items
    .map((item) => ({ item, rank: sign * item[field] }))
    .toSorted((a, b) => a.rank - b.rank)
    .map(({ item }) => item);
}
