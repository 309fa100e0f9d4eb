import { afterEach, expect, test } from 'vitest';
import { recordElapsedTime } from '../../src/expiry/attach.js';
import { ExpiryCluster } from './cluster.js';

const ttlMs = 100_000;
let cluster: ExpiryCluster;
afterEach(() => cluster.stop());

/** Writes a key and grants a lease when ticks have become rare. Returns their deadline. */
async function start(members = 3): Promise<number> {
  cluster = new ExpiryCluster(members, { quiesce: true, retainedEntries: 0 });
  await cluster.startAll();
  await cluster.set('other', 3_600_000);
  await cluster.advance(65_000);
  const dueAt = cluster.now + ttlMs;
  await cluster.set('key', ttlMs);
  await cluster.grant(ttlMs);
  return dueAt;
}

async function expectExpiry(dueAt: number): Promise<void> {
  const left = (): number[] => [cluster.leader.machine.size, cluster.leader.machine.leaseCount];
  await cluster.advance(dueAt - cluster.now);
  expect(left()).toEqual([2, 1]);
  await cluster.advance(1000);
  expect(left()).toEqual([1, 0]);
}

async function deploy(): Promise<void> {
  const { leader, followers } = cluster;
  for (const { id } of followers) {
    const { node } = await cluster.start(id);
    await cluster.wait(node.barrier());
    await cluster.advance(10);
  }
  await cluster.wait(leader.node.transferLeadership());
  await cluster.start(leader.id);
}

test.each(['the log', 'a snapshot'])('repeated rolling restarts from %s do not delay expiry', async (from) => {
  const dueAt = await start();
  for (let round = 0; round < 6; round++) {
    await cluster.advance(14_000);
    if (from === 'a snapshot') for (const { node } of cluster.members) await cluster.wait(node.snapshot());
    await deploy();
  }
  await expectExpiry(dueAt);
});

test('a restarted node that is elected before it could ask the leader gets the elapsed time from a follower', async () => {
  const dueAt = await start();
  await cluster.advance(30_000);
  const { id } = await cluster.start(cluster.followers[0]!.id, { forward: false });
  await cluster.wait(cluster.leader.node.transferLeadership(id));
  await expectExpiry(dueAt);
});

test('clean restarts of the only member do not delay expiry', async () => {
  const dueAt = await start(1);
  for (let round = 0; round < 3; round++) {
    await cluster.advance(14_000);
    await cluster.wait(recordElapsedTime(cluster.leader.node)!);
    await cluster.start(cluster.leader.id);
  }
  await expectExpiry(dueAt);
});

test('the commit latency of many ticks does not add up', async () => {
  const dueAt = await start();
  for (let write = 0; write < 20; write++) {
    await cluster.set('other', 3_600_000);
    await cluster.advance(490);
    for (const { id } of cluster.followers) cluster.stalled.add(id);
    await cluster.advance(150);
    cluster.stalled.clear();
    await cluster.advance(0);
  }
  await deploy();
  await expectExpiry(dueAt);
});

test('an idle cluster returns to one entry per minute after a deploy', async () => {
  await start();
  await deploy();
  await cluster.advance(ttlMs + 1000);
  const { applied } = cluster.leader;
  const before = applied.length;
  await cluster.advance(120_000);
  expect(applied.length - before).toBe(2);
});
