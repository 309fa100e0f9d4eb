import { InvalidArgumentError, type LogIndex } from '@raft/core';
import { fromBinary, toBinary } from '../bytes.js';
import type {
  StoreAnswer,
  KvChange,
  KvItem,
  KvPage,
  StoreQuery,
  KvSelection,
  LeaseInfo,
  StoredChange,
  StoredLock,
} from '../types.js';
import { noLease, ownTtl } from './arena/record.js';
import { cloneSpan, compareSpans } from './arena/spans.js';
import { queryEtcd, startLargeRead } from './etcd/evaluation.js';
import { changeOf, type History } from './history.js';
import { keyTime, leaseTime } from './lease-time.js';
import type { Lease } from './leases.js';
import { lockDelay } from './lock-delay.js';
import { metadataOf, valueOf } from './map.js';
import { ReadBudget } from './read-budget.js';
import type { KvStore } from './store.js';

/** Maximum items, and key and value bytes, per page of keys, changes or leases. A page always holds at least one. */
const maxPageItems = 1000;
export const maxPageBytes: number = 1024 * 1024;

/** Throws {@link InvalidArgumentError} if the values of a `getMany` do not fit in one response. */
export function runQuery(store: KvStore, query: StoreQuery): StoreAnswer {
  switch (query.type) {
    case 'get':
      return get(store, query);
    case 'getMany':
      return getMany(store, query.keys);
    case 'list':
      return { type: 'list', ...list(store, query) };
    case 'changes':
      return changesSince(store, query);
    case 'detailedChanges':
      return detailedChanges(store.history, query);
    case 'historyBounds': {
      // Each etcd watch starts with this query, and its client may never write.
      store.savesWholeHistory = true;
      const { history, compactedRevision, baseRevision: base, isBaseEmpty } = store;
      const oldest = Math.max(compactedRevision, history.oldestDetailed);
      return { type: 'historyBounds', latest: history.latest, oldest, base, isBaseEmpty };
    }
    case 'listLeases':
      return listLeases(store, query);
    case 'listLocks':
      return listLocks(store, query);
    case 'etcd':
      return queryEtcd(store, query);
    case 'etcdLargeRead':
      return startLargeRead(store, query.operation);
    case 'lockChanges':
      return store.lockChanges.since(query.from);
    case 'lockDelay':
      return lockDelay(store, query);
    case 'keyTime':
      return keyTime(store, query);
    case 'leaseTime':
      return leaseTime(store, query);
    case 'lease': {
      const lease = store.leases.usable(query.id);
      return { type: 'lease', lease: lease && leaseInfo(store, lease) };
    }
  }
}

function get({ map }: KvStore, query: StoreQuery & { type: 'get' }): StoreAnswer {
  const stored = map.find(query.key, 0, query.key.length);
  if (stored !== undefined && query.maxBytes !== undefined && stored.valueBytes > query.maxBytes) {
    return { type: 'get', found: undefined, leftOutBytes: stored.valueBytes };
  }
  if (stored !== undefined && query.borrow !== undefined) {
    query.borrow(stored.bytes.subarray(stored.valueStart, stored.valueEnd), metadataOf(stored));
    return { type: 'get', found: undefined };
  }
  if (query.visit === undefined) return { type: 'get', found: stored && valueOf(stored) };
  if (stored !== undefined) query.visit(stored.value, stored.revision, metadataOf(stored));
  return { type: 'get', found: undefined };
}

function getMany({ map, history }: KvStore, keys: readonly Uint8Array[]): StoreAnswer {
  const budget = new ReadBudget();
  const items = keys.map((key) => {
    const stored = map.find(key, 0, key.length);
    if (!budget.take(stored?.valueBytes ?? 0)) throw new InvalidArgumentError(ReadBudget.exceeded);
    return stored && valueOf(stored);
  });
  return { type: 'getMany', items, revision: history.latest };
}

function listLeases(store: KvStore, { after, withLabels }: StoreQuery & { type: 'listLeases' }): StoreAnswer {
  const leases: LeaseInfo[] = [];
  let bytes = 0;
  for (const lease of store.leases.from(after + 1)) {
    if (leases.length >= maxPageItems || bytes > maxPageBytes) return { type: 'listLeases', leases, more: true };
    bytes += lease.lock.length;
    leases.push(withLabels === true ? labeledInfo(store, lease) : leaseInfo(store, lease));
  }
  return { type: 'listLeases', leases, more: false };
}

/** A page ends with the lock that reaches a limit, so it has fewer than 2000 holders. */
function listLocks(store: KvStore, query: StoreQuery & { type: 'listLocks' }): StoreAnswer {
  const prefix = query.prefix === undefined ? '' : toBinary(query.prefix);
  const after = query.after === undefined ? '' : toBinary(query.after);
  const locks: StoredLock[] = [];
  let items = 0;
  let bytes = 0;
  for (const { key: name, length } of store.leases.locksFrom(
    after > prefix ? after : prefix,
    query.onlyContended === true,
  )) {
    if (!name.startsWith(prefix)) break;
    if (name === after) continue;
    if (items >= maxPageItems || bytes > maxPageBytes) return { type: 'listLocks', locks, more: true };
    const queue = store.leases.queueOf(name);
    const holders = queue.holders.map((lease) => {
      const { owner, heldMs } = store.describe(lease);
      return { owner, token: lease.id, heldMs };
    });
    items += Math.max(1, holders.length);
    bytes += name.length;
    locks.push({
      name: fromBinary(name),
      holders,
      waiters: length - holders.length,
      ...(queue.firstWaiter && { waitedMs: store.describe(queue.firstWaiter).ageMs }),
    });
  }
  return { type: 'listLocks', locks, more: false };
}

function labeledInfo(store: KvStore, lease: Lease): LeaseInfo {
  const info = leaseInfo(store, lease);
  const { owner, ageMs, heldMs } = store.describe(lease);
  return { ...info, owner, ageMs, ...(info.holdsLock && { heldMs }) };
}

function leaseInfo(store: KvStore, lease: Lease): LeaseInfo {
  const { leases, expirations } = store;
  const { id, lock } = lease;
  const keys = store.keyCountOf(lease);
  const { ttlMs } = expirations.get(id)!;
  if (lock === '') return { id, ttlMs, keys, lock: undefined, holdsLock: false };
  return { id, ttlMs, keys, lock: fromBinary(lock), holdsLock: leases.holds(lease) };
}

function list({ map, history, expirations }: KvStore, query: StoreQuery & { type: 'list' }): KvPage {
  const revision = history.latest;
  const { prefix, after } = query;
  const limit = Math.min(query.limit ?? maxPageItems, maxPageItems);
  const items: KvItem[] = [];
  let bytes = 0;
  const startsAfter = after !== undefined && compareSpans(after, 0, after.length, prefix, 0, prefix.length) > 0;
  const cursor = map.seek(startsAfter ? after : prefix);
  for (let stored = cursor.next(); stored?.hasPrefix(prefix) === true; stored = cursor.next()) {
    if (items.length === 0 && after !== undefined && stored.compareKey(after, 0, after.length) === 0) continue;
    bytes += stored.valueEnd - stored.keyStart;
    if (items.length >= limit || (items.length > 0 && bytes > maxPageBytes)) return { items, more: true, revision };
    const item = { key: cloneSpan(stored.bytes, stored.keyStart, stored.keyEnd), ...valueOf(stored) };
    if (stored.lease === noLease) items.push(item);
    else if (stored.lease !== ownTtl) items.push({ ...item, ephemeral: true });
    else items.push({ ...item, ephemeral: true, ttlMs: expirations.ofKey(stored.handle).ttlMs });
  }
  return { items, more: false, revision };
}

/** Never splits the changes of one revision, unless the caller can resume with `skip`. */
function changesSince(
  { history, isUpgraded, latestDeletion }: KvStore,
  { select, from, visit, needsValue, skip }: StoreQuery & { type: 'changes' },
): StoreAnswer {
  const { oldest, latest } = history;
  const next = Math.max(from, latest + 1);
  if (from === 0) return { type: 'changes', changes: [], next, more: false };
  if (from < oldest) return { type: 'forgotten', oldest, ...(isUpgraded && { latestDeletion }) };
  if (visit !== undefined)
    return visitChanges(history, history.from(from, needsValue, skip), visit, skip !== undefined);
  const isSelected = selector(select);
  const changes: KvChange[] = [];
  let bytes = 0;
  for (const change of history.from(from, isSelected)) {
    if (!isSelected(change.key)) continue;
    const isFull = changes.length >= maxPageItems || bytes > maxPageBytes;
    if (isFull && change.revision !== changes.at(-1)?.revision) {
      return { type: 'changes', changes, next: change.revision, more: true };
    }
    bytes += change.key.length + (change.value?.length ?? 0);
    changes.push(changeOf(change));
  }
  return { type: 'changes', changes, next, more: false };
}

function detailedChanges(history: History, query: StoreQuery & { type: 'detailedChanges' }): StoreAnswer {
  const { from, needsValue, skip, visit } = query;
  if (from < history.oldestDetailed) return { type: 'forgotten', oldest: history.oldestDetailed };
  return visitChanges(history, history.detailedFrom(from, needsValue, skip), visit, true);
}

function visitChanges(
  history: History,
  changes: Iterable<StoredChange>,
  visit: (change: StoredChange) => boolean,
  canSplit: boolean,
): StoreAnswer {
  let lastRevision: LogIndex | undefined;
  for (const change of changes) {
    const { revision } = change;
    if (lastRevision !== undefined && (canSplit || revision > lastRevision)) {
      return { type: 'changes', changes: [], next: revision, more: true };
    }
    if (!visit(change)) lastRevision = revision;
  }
  return { type: 'changes', changes: [], next: history.latest + 1, more: false };
}

function selector(select: KvSelection | undefined): (key: string) => boolean {
  if (select === undefined) return () => true;
  if ('key' in select) {
    const wanted = toBinary(select.key);
    return (key) => key === wanted;
  }
  const prefix = toBinary(select.prefix);
  return (key) => key.startsWith(prefix);
}
