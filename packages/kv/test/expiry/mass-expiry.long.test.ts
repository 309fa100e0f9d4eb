import { expect, onTestFinished, test } from 'vitest';
import { ExpiryCluster } from './cluster.js';

test('a renewal waits for at most two batches while 100,000 leases expire', async () => {
  const cluster = new ExpiryCluster(1, { snapshotThresholdEntries: 0 });
  onTestFinished(() => cluster.stop());
  await cluster.startAll();
  const kept = await cluster.grant(60_000);
  const { leader } = cluster;
  for (let batch = 0; batch < 20; batch++) {
    const grants = Array.from({ length: 5000 }, () => cluster.propose({ grantLease: { ttlMs: 1000 } }, leader));
    await cluster.wait(Promise.all(grants));
  }
  const { machine } = leader;
  expect(machine.leaseCount).toBe(100_001);
  const deadline = cluster.now + 1000;
  await cluster.until(() => machine.leaseCount <= 100_000);
  expect(machine.leaseCount).toBeGreaterThan(98_000);
  while (machine.leaseCount > 1) {
    const before = machine.leaseCount;
    const result = await cluster.wait(cluster.propose({ renewLeases: { ids: [kept] } }));
    expect(result).toEqual({ type: 'renewLeases', missing: [] });
    expect(before - machine.leaseCount).toBeLessThanOrEqual(2000);
    await cluster.until(() => machine.leaseCount < before);
  }
  expect(cluster.now - deadline).toBeLessThan(200);
});
