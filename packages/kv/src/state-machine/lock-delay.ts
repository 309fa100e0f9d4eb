// A cluster that takes over from another does not know all of that cluster's lock holders, and they keep working until
// their own deadlines. The callers of one lock normally use the same TTL, so each lock is delayed for the TTL of its
// next holder, as if the previous one had crashed when the earlier cluster stopped or, if that is unknown, when this one began.
//
// A new cluster waits for the caller's TTL, but for at least 10 s and at most 60 s. A healed cluster waits for the longest
// of three times: the caller's TTL, up to 60 s; the longest TTL that any of its locks has had, up to 10 s; and the full TTL
// of each client that was holding or waiting for this lock, unless that client has reconnected. A restored cluster does the same,
// without the limit of 10 s. Timeout errors mention the delay.
//
// The only replicated state is the marker, an ordinary lease on the lock `__recovery`, whose remaining time tells the
// time since then. Servers apply the delay to their responses (see `server/lock-delays.ts`). No command depends on
// it, so it cannot make replicas diverge.
import type { LogIndex } from '@raft/core';
import { defaultLeaseTtlMs, markerLock, maxDelayMs, restoredMarkerOffset } from '../limits.js';
import type { StoreAnswer, StoreQuery } from '../types.js';
import type { KvStore } from './store.js';

export function lockDelay(store: KvStore, { id, hasPredecessor }: StoreQuery & { type: 'lockDelay' }): StoreAnswer {
  const { leases, expirations } = store;
  const ttlOf = (lease: LogIndex): number => expirations.get(lease)!.ttlMs;
  const remainingOf = (lease: LogIndex): number => {
    const record = expirations.get(lease);
    return record === undefined ? 0 : (expirations.listener?.remainingMs(record) ?? record.ttlMs);
  };
  // A new cluster can have a `recoveredIndex` too, but only that of a restored or healed one is below its first revision.
  const isRecovered = leases.recoveredIndex > 0 && leases.recoveredIndex !== store.baseRevision;
  const marker = leases.queueOf(markerLock);
  const markerId = (marker.holders[0] ?? marker.firstWaiter)?.id;
  let ageMs: number | undefined;
  if (markerId !== undefined) ageMs = Math.max(ttlOf(markerId), maxDelayMs) - remainingOf(markerId);
  // A recovery has already arranged its own delay, which an operator may have ended.
  else if (hasPredecessor && !isRecovered) ageMs = expirations.listener?.elapsedMs() ?? 0;
  const markerTtlMs = markerId === undefined ? Math.max(0, Math.ceil(maxDelayMs - (ageMs ?? Infinity))) : 0;

  if (id <= leases.recoveredIndex) return { type: 'lockDelay', delayMs: undefined, markerTtlMs };
  const lock = leases.usable(id)?.lock ?? '';
  if (lock === '') return { type: 'lockDelay', delayMs: 0, markerTtlMs };
  let delayMs = remainingOf(leases.recoveredIndex);
  // A backup may lack any holder, so its marker delays all locks. It lasts for the longest known TTL plus `maxDelayMs`.
  if (markerId === leases.recoveredIndex + restoredMarkerOffset)
    delayMs = Math.max(delayMs, remainingOf(markerId) - maxDelayMs);
  if (ageMs !== undefined) {
    // After a recovery, the delay of all locks covers a holder whose TTL is longer than this one.
    const ttlMs = isRecovered ? ttlOf(id) : Math.max(ttlOf(id), defaultLeaseTtlMs);
    delayMs = Math.max(delayMs, Math.min(ttlMs, maxDelayMs) - ageMs);
    // This includes waiters, which may have got the lock in the lost writes.
    for (const restored of leases.restoredFor(lock)) delayMs = Math.max(delayMs, remainingOf(restored.id));
  }
  return { type: 'lockDelay', delayMs: Math.ceil(delayMs), markerTtlMs };
}
