import type { StoreAnswer, StoreQuery } from '../types.js';
import { noLease, ownTtl } from './arena/record.js';
import { cloneSpan } from './arena/spans.js';
import type { KvStore } from './store.js';

/** The time that a lease has left on this node's clock, and optionally its keys. */
export function leaseTime(store: KvStore, { id, withKeys }: StoreQuery & { type: 'leaseTime' }): StoreAnswer {
  const { leases, expirations, map } = store;
  const lease = leases.usable(id);
  if (lease === undefined) return { type: 'leaseTime', lease: undefined };
  const record = expirations.get(id)!;
  const remainingMs = expirations.listener?.remainingMs(record) ?? record.ttlMs;
  const keys = Array.from(withKeys ? map.keepLive(leases.handlesOf(lease)) : [], (handle) => {
    const { bytes, keyStart, keyEnd } = map.at(handle);
    return cloneSpan(bytes, keyStart, keyEnd);
  });
  return { type: 'leaseTime', lease: { ttlMs: record.ttlMs, remainingMs, keyCount: lease.keys, keys } };
}

/** The time that a key's TTL or lease has left on this node's clock. */
export function keyTime({ expirations, map }: KvStore, { key }: StoreQuery & { type: 'keyTime' }): StoreAnswer {
  const stored = map.find(key, 0, key.length);
  if (stored === undefined) return { type: 'keyTime', remainingMs: 0, isAbsent: true };
  if (stored.lease === noLease) return { type: 'keyTime', remainingMs: Infinity };
  const record = stored.lease === ownTtl ? expirations.ofKey(stored.handle) : expirations.get(stored.lease)!;
  const remainingMs = Math.ceil(expirations.listener?.remainingMs(record) ?? record.ttlMs);
  // Rounding must not exceed the TTL, which may be the largest integer that a response can hold.
  return { type: 'keyTime', remainingMs: Math.min(remainingMs, record.ttlMs) };
}
