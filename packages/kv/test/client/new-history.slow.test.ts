import { Readable } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { watch } from '../support/outcome.js';
import { virtualCluster, type VirtualCluster } from '../support/virtual-cluster.js';

const ttlMs = 30_000;

/** Keeps the nodes from electing a leader until the returned function is called. Clients still reach them. */
function delayFormation({ network }: VirtualCluster): () => void {
  const pairs = ['12', '13', '23'] as const;
  for (const [one, other] of pairs) network.cut(one!, other!);
  return () => {
    for (const [one, other] of pairs) network.heal(one!, other!);
  };
}

/** Returns a new cluster that an idle client of its predecessor has contacted. */
async function clusterWithPredecessor(): Promise<VirtualCluster> {
  const cluster = await virtualCluster();
  const { client } = cluster.connect();
  await cluster.run(client.get('k'));
  await cluster.restartEmpty();
  await cluster.run(client.get('k'));
  await cluster.advance(100);
  return cluster;
}

describe('a holder', () => {
  it('learns of a new cluster long before its next renewal, and loses all its leases', async () => {
    const cluster = await virtualCluster();
    const { client } = cluster.connect();
    const { signal } = await cluster.run(client.lock('l', { ttlMs: 3_600_000 }));
    const lease = await cluster.run(client.lease({ ttlMs: 3_600_000 }));
    await cluster.restartEmpty();
    await cluster.advance(1000);
    expect([signal.aborted, lease.signal.aborted]).toEqual([true, true]);
  });

  it('stops checking the history when it releases its lock', async () => {
    const cluster = await virtualCluster();
    const { client, sent } = cluster.connect();
    const { release } = await cluster.run(client.lock('l'));
    await cluster.advance(1200);
    await cluster.run(release());
    sent.length = 0;
    await cluster.advance(3000);
    expect(sent).toEqual([]);
  });

  it('keeps its lock from others if it reached the new servers only before they had a cluster', async () => {
    const cluster = await virtualCluster();
    const holder = cluster.connect();
    const first = await cluster.run(holder.client.lock('l', { ttlMs }));
    const form = delayFormation(cluster);
    await cluster.restartEmpty();
    await cluster.advance(500);
    holder.setConnected(false);
    form();
    const second = watch(cluster.connect().client.withLock('l', () => first.signal.aborted, { ttlMs }));
    await cluster.advance(ttlMs + 3000);
    expect(second.value).toBe(true);
  });
});

describe('a new cluster', () => {
  it('does not wait without a sign of a predecessor', async () => {
    const cluster = await virtualCluster();
    const call = watch(cluster.connect().client.withLock('l', () => 'ran'));
    await cluster.advance(100);
    expect(call.value).toBe('ran');
  });

  it('issues higher fencing tokens than its predecessor', async () => {
    const cluster = await virtualCluster();
    const nextToken = () => cluster.run(cluster.connect().client.withLock('l', ({ token }) => token));
    await nextToken();
    const before = await nextToken();
    await cluster.restartEmpty({ bootstrapFromClock: undefined });
    expect(await nextToken()).toBeGreaterThan(before);
  });

  it('delays each lock for its own TTL, but for at least 10 s and at most a minute', async () => {
    const cluster = await clusterWithPredecessor();
    const { client } = cluster.connect();
    const calls = [
      watch(client.once('short', () => {}, { rememberMs: Infinity, ttlMs: 2000 })),
      watch(client.withLock('semaphore', () => {}, { ttlMs, permits: 3 })),
      watch(client.withLock('long', () => {}, { ttlMs: 3_600_000 })),
    ];
    const settled: number[] = [];
    for (const ms of [8000, 3000, 17_000, 3000, 27_000, 3000]) {
      await cluster.advance(ms);
      settled.push(calls.filter((call) => call.settled).length);
    }
    expect(settled).toEqual([0, 1, 1, 2, 2, 3]);
    expect(await cluster.leases()).toEqual([]);
  });

  it('names the delay in a timeout, and skips a job that would have to wait', async () => {
    const cluster = await clusterWithPredecessor();
    const { client } = cluster.connect();
    await expect(cluster.run(client.lock('l', { timeoutMs: 1000 }))).rejects.toThrow(
      /timed out after 1000 ms.*an earlier one, whose holder may be running for another \d+ ms/,
    );
    expect(await cluster.run(client.tryWithLock('l', () => 'ran'))).toEqual({ acquired: false });
    expect(await cluster.run(client.locks())).toMatchObject([{ name: '__recovery' }]);
  });

  it('ends the delay when an operator revokes the marker', async () => {
    const cluster = await clusterWithPredecessor();
    const { client } = cluster.connect();
    const [marker] = await cluster.leases();
    const call = watch(client.withLock('l', () => 'ran', { ttlMs }));
    await cluster.advance(1000);
    expect(call.settled).toBe(false);
    await cluster.run(client.revokeLease(marker!.id));
    await cluster.advance(1100);
    expect(call.value).toBe('ran');
  });

  it('does not wait for a predecessor that it learns of after a minute', async () => {
    const cluster = await virtualCluster();
    const { client } = cluster.connect();
    await cluster.run(client.get('k'));
    await cluster.restartEmpty();
    await cluster.advance(60_000);
    const call = watch(client.withLock('l', () => 'ran'));
    await cluster.advance(500);
    expect([call.value, await cluster.leases()]).toEqual(['ran', []]);
  });
});

describe('a restored cluster', () => {
  /** No client of the old cluster reaches the new one. Without `usedTtlMs`, the backup is taken before any lock is used. */
  async function restoredCluster(usedTtlMs?: number): Promise<VirtualCluster> {
    const cluster = await virtualCluster();
    if (usedTtlMs !== undefined)
      await cluster.run(cluster.connect().client.withLock('used', () => {}, { ttlMs: usedTtlMs }));
    const backup = await cluster.backup();
    await cluster.restartEmpty({ restoreFrom: () => Readable.from([backup]) });
    return cluster;
  }

  it('delays each lock, semaphore, job and election for its own TTL, up to a minute', async () => {
    const cluster = await restoredCluster();
    const { client } = cluster.connect();
    const started: string[] = [];
    const job = (name: string) => () => void started.push(name);
    watch(client.once('once', job('once'), { rememberMs: Infinity, ttlMs: 2000 }));
    watch(client.withLock('semaphore', job('semaphore'), { ttlMs: 5000, permits: 3 }));
    client.whileLeader('election', job('election'), { ttlMs });
    watch(client.withLock('long', job('long'), { ttlMs: 3_600_000 }));
    const counts: number[] = [];
    for (const ms of [1000, 2000, 3000, 22_000, 3000, 27_000, 3000]) {
      await cluster.advance(ms);
      counts.push(new Set(started).size);
    }
    expect(counts).toEqual([0, 1, 2, 2, 3, 3, 4]);
  });

  it('delays all locks for the longest TTL of the backup', async () => {
    const cluster = await restoredCluster(90_000);
    const call = watch(cluster.connect().client.withLock('l', () => 'ran'));
    await cluster.advance(88_000);
    expect(call.settled).toBe(false);
    await cluster.advance(4000);
    expect(call.value).toBe('ran');
  });

  it.each([undefined, 3_600_000])('ends the delay when an operator revokes the marker (TTL: %s)', async (usedTtlMs) => {
    const cluster = await restoredCluster(usedTtlMs);
    const { client } = cluster.connect();
    const locks = await cluster.run(client.locks());
    expect(locks).toMatchObject([{ name: '__recovery', holders: [{}] }]);
    await cluster.run(client.revokeLease(locks[0]!.holders[0]!.token));
    expect(await cluster.run(client.tryWithLock('l', () => 'ran', { ttlMs }))).toMatchObject({ acquired: true });
  });
});
