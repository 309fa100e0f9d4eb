import { describe, expect, it } from 'vitest';
import { startCron } from '../../src/jobs/cron.js';
import { watch } from '../support/outcome.js';
import { manualJob } from '../../../../tests/support/jobs.js';
import { virtualCluster, type VirtualCluster } from '../support/virtual-cluster.js';

const ttlMs = 10_000;

/**
 * Disconnects the nodes from each other, and returns a function that reconnects a majority. The leader still appends
 * the requests that arrive in the next moments. It has the longest log of that majority, so they commit after the outage.
 */
function loseQuorum({ network, leaderId }: VirtualCluster): () => void {
  const leader = leaderId();
  const follower = leader === '1' ? '2' : '1';
  for (const id of ['1', '2', '3']) network.isolate(id);
  return () => {
    network.rejoin(leader);
    network.rejoin(follower);
  };
}

describe.each([12_000, 25_000, 55_000])('after an outage of %i ms, which is longer than the TTL', (outageMs) => {
  it('a lock is not blocked by a grant that committed late', async () => {
    const cluster = await virtualCluster();
    const { client, warnings } = cluster.connect();
    await cluster.run(client.set('open', 'session'));
    const restoreQuorum = loseQuorum(cluster);
    const call = watch(client.withLock('l', () => 'ran', { ttlMs }));
    await cluster.advance(outageMs);
    expect(warnings).toEqual([expect.stringContaining('could not acquire a lock; retrying')]);
    restoreQuorum();
    await cluster.advance(2000);
    expect(call.value).toBe('ran');
  });

  it('a lock is not blocked by a late grant that was the first write of its client', async () => {
    const cluster = await virtualCluster();
    const holder = cluster.connect();
    let restoreQuorum: (() => void) | undefined;
    holder.onSend = ({ grantLease }) => void (grantLease && (restoreQuorum ??= loseQuorum(cluster)));
    const call = watch(holder.client.withLock('l', () => 'ran', { ttlMs }));
    await cluster.advance(outageMs);
    expect(call.settled).toBe(false);
    restoreQuorum!();
    await cluster.advance(2000);
    expect(call.value).toBe('ran');
  });

  it('a lock is not blocked by a renewal that committed late', async () => {
    const cluster = await virtualCluster();
    const { client, sent } = cluster.connect();
    const manual = manualJob();
    watch(client.withLock('l', manual.job, { ttlMs }));
    await cluster.advance(ttlMs / 4 - 600);
    // Renewals are sent on a grid, so the second one follows the first by a known time.
    while (!sent.some(({ renewLeases }) => renewLeases)) await cluster.advance(1);
    await cluster.advance(2048 - 20);
    const restoreQuorum = loseQuorum(cluster);
    await cluster.advance(100);
    expect(sent.filter(({ renewLeases }) => renewLeases)).toHaveLength(2);
    // The leader must step down first, or it would append the release too.
    await cluster.advance(1000);
    manual.finish();
    await cluster.advance(outageMs - 1000);
    restoreQuorum();
    const next = watch(cluster.connect().client.withLock('l', () => 'ran'));
    await cluster.advance(2000);
    expect(next.value).toBe('ran');
  });
});

it('reports a grant whose lease expired during an outage as expired, and acquires the lock again', async () => {
  const cluster = await virtualCluster();
  const connection = cluster.connect();
  connection.losesResponse = ({ body }) => body === 'grantLease';
  const call = watch(connection.client.withLock('l', () => 'ran', { ttlMs: 1000 }));
  await cluster.advance(2000);
  connection.losesResponse = () => false;
  await cluster.advance(500);
  expect([call.value, connection.warnings]).toEqual(['ran', [expect.stringContaining('it expired or was revoked')]]);
});

it('resumes a cron job promptly after its lock was lost', async () => {
  const cluster = await virtualCluster();
  const { client } = cluster.connect();
  const tokens: number[] = [];
  let lostLock = false;
  startCron(client, {
    name: 'job',
    schedule: (timezone) => ({ pattern: '* * * * * *', timezone, next: (time) => time - (time % 1000) + 1000 }),
    job({ token, signal }) {
      tokens.push(token);
      return new Promise((resolve) => signal.addEventListener('abort', () => resolve((lostLock = true))));
    },
    options: { ttlMs: 1000 },
    graceMs: 0,
  });
  await cluster.advance(1500);
  await cluster.run(cluster.connect().client.revokeLease(tokens[0]!));
  for (let step = 0; step < 100; step++) if (!lostLock) await cluster.advance(10);
  await cluster.advance(300);
  expect(tokens).toHaveLength(2);
});
