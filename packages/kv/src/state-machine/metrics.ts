import type { MachineMetric } from '@raft/core/internal';
import type { KvStore } from './store.js';

/** The metrics that `@raft/monitor` reports for the store. Each takes constant time to read. */
export function metricsOf(store: KvStore): MachineMetric[] {
  const metric = (type: MachineMetric['type'], name: string, help: string, read: () => number): MachineMetric => ({
    type,
    name: `raft_kv_${name}`,
    help,
    read,
  });
  return [
    metric('gauge', 'leases', 'Number of leases, including lock holders and waiters', () => store.leases.size),
    metric('gauge', 'ttl_keys', 'Number of keys with a TTL', () => store.expirations.size - store.leases.size),
    metric('gauge', 'locks', 'Number of locks that are held or waited for', () => store.leases.locks),
    metric('gauge', 'lock_waiters', 'Number of leases queued behind another for a lock', () => store.leases.waiters),
    metric('counter', 'expired_leases_total', 'Number of leases that expired', () => store.expired.leases),
    metric('counter', 'expired_keys_total', 'Number of keys whose TTL expired', () => store.expired.keys),
  ];
}
