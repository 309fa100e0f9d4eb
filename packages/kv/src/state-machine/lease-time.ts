import type { StoreAnswer, StoreQuery } from '../types.js';
import { cloneSpan } from './arena/spans.js';
import type { KvStore } from './store.js';

/** The time that a lease has left on this node's clock, and optionally its keys. */
export function leaseTime(store: KvStore, { id, withKeys }: StoreQuery & { type: 'leaseTime' }): StoreAnswer {
  const { leases, expirations, map } = store;
  const lease = leases.usable(id);
  if (lease === undefined) return { type: 'leaseTime', lease: undefined };
  const record = expirations.get(id)!;
  const remainingMs = expirations.listener?.remainingMs?.(record) ?? record.ttlMs;
  const keys = Array.from(withKeys ? map.keepLive(leases.handlesOf(lease)) : [], (handle) => {
    const { bytes, keyStart, keyEnd } = map.at(handle);
    return cloneSpan(bytes, keyStart, keyEnd);
  });
  return { type: 'leaseTime', lease: { ttlMs: record.ttlMs, remainingMs, keyCount: lease.keys, keys } };
}
