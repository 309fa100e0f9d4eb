import { readFileSync } from 'node:fs';
import { createNode } from '@raft/core';
import { instrumentsOf } from '@raft/core/internal';
import { KvStateMachine } from '@raft/kv';
import { kvV1 } from '@raft/proto';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { expect, onTestFinished, test, vi } from 'vitest';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import { loadPromClient, Metrics } from '../src/metrics.js';

skipStalls();

test('reports the leases, locks and expirations of a key-value store that has no service', async () => {
  const transport = memoryNetwork().transport({ nodeId: '1' });
  const stateMachine = new KvStateMachine();
  const node = createNode({ id: '1', transport, storage: memoryStorage(), stateMachine, bootstrap: { 1: '1' } });
  onTestFinished(() => node.stop().then(() => transport.close()));
  // The first scrape may come before the node has started.
  await loadPromClient();
  const metrics = new Metrics(instrumentsOf(node)!);
  const scrape = async (): Promise<Record<string, number>> => {
    const lines = (await metrics.render([], { version: '' })).matchAll(/^raft_kv_(\w+)(?<!_sum) (\d+)$/gm);
    return Object.fromEntries([...lines].map(([, name, value]) => [name!, Number(value)]));
  };
  await scrape();
  await transport.start();
  await node.start();
  const propose = (command: kvV1.Command.$Properties) => node.propose(kvV1.Command.encode(command).finish());
  const grant = async (lock: string, ttlMs = 60_000): Promise<number> =>
    ((await propose({ grantLease: { ttlMs, lock: Buffer.from(lock) } })) as unknown as { id: number }).id;
  await vi.waitUntil(() => node.status().commandVersion === 5, { timeout: 60_000 });

  const holder = await grant('a');
  for (const lock of ['a', 'a', 'a', 'b', '']) await grant(lock);
  await propose({ revokeLease: { id: holder } });
  await grant('c', 1);
  const success = [1, 1, 60_000].map((ttlMs, at) => ({ set: { key: Uint8Array.of(at), ttlMs } }));
  await propose({ transaction: { success } });

  const expected = {
    leases: 5,
    ttl_keys: 1,
    locks: 2,
    lock_waiters: 2,
    expired_leases_total: 1,
    expired_keys_total: 2,
    lock_wait_seconds_count: 4,
    lock_hold_seconds_count: 2,
    failed_runs_total: 0,
    failing_jobs: 0,
    overdue_jobs: 0,
    abandoned_jobs: 0,
  };
  await expect.poll(scrape).toEqual(expected);
  expect(await scrape()).toEqual(expected);
  const alerts = readFileSync(new URL('../../../apps/server/deploy/prometheus/alerts.yaml', import.meta.url), 'utf8');
  const declared = (await metrics.render([], { version: '', showNames: true })).match(/(?<=# TYPE raft_kv_)\w+/g);
  expect(declared).toEqual(expect.arrayContaining([...alerts.match(/(?<=raft_kv_)\w+/g)!]));
});
