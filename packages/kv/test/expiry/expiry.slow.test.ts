import { afterEach, describe, expect, test, vi } from 'vitest';
import { expirationsOf } from '../../src/state-machine/state-machine.js';
import { ExpiryCluster } from './cluster.js';
import type { Member } from './cluster.js';

let cluster: ExpiryCluster;
afterEach(() => cluster.stop());

async function start(...args: ConstructorParameters<typeof ExpiryCluster>): Promise<void> {
  cluster = new ExpiryCluster(...args);
  await cluster.startAll();
  await cluster.advance(500);
}

const has = ({ machine }: Member, id: number | string): boolean => expirationsOf(machine).get(id) !== undefined;
const isGone = (id: number | string) => (): boolean => cluster.members.every((member) => !has(member, id));
const count = ({ applied }: Member, body: string): number => applied.filter((each) => each.body === body).length;
const renew = (id: number, member?: Member): Promise<unknown> =>
  cluster.propose({ renewLeases: { ids: [id] } }, member);
const renewed = { type: 'renewLeases', missing: [] };

describe('with a stable leader', () => {
  test.each([
    { size: 1, quiesce: false },
    { size: 3, quiesce: false },
    { size: 3, quiesce: true },
  ])('keys expire on every node within 200 ms of their deadline, and never early (%j)', async ({ size, quiesce }) => {
    await start(size, { quiesce });
    const since = cluster.now;
    const ttls = [1, 30, 45, 3000, 3001, 3041, 9000];
    for (const ttlMs of ttls.toReversed()) await cluster.set(`key ${ttlMs}`, ttlMs);
    for (const ttlMs of ttls) {
      const lateMs = (await cluster.until(isGone(`key ${ttlMs}`))) - since - ttlMs;
      expect(lateMs).toBeGreaterThanOrEqual(0);
      expect(lateMs).toBeLessThan(200);
    }
    expect(cluster.members.map(({ machine }) => machine.size)).toEqual(Array(size).fill(0));
  });

  test('expirations and ticks are exempt from the refusals of an overload', async () => {
    await start(1);
    await cluster.set('key', 9000);
    const propose = vi.spyOn(cluster.leader.node, 'propose');
    await cluster.until(isGone('key'));
    expect(propose.mock.calls.length).toBeGreaterThan(1);
    expect(propose.mock.calls.filter(([, options]) => options?.shed !== false)).toEqual([]);
  });

  test('a renewal or a new write replaces the deadline', async () => {
    await start(3);
    const id = await cluster.grant(1000);
    await cluster.set('shorter', 60_000);
    await cluster.set('forever', 1000);
    await cluster.advance(900);
    const since = cluster.now;
    await cluster.wait(renew(id));
    await cluster.set('shorter', 500);
    await cluster.set('forever', 0);
    expect((await cluster.until(isGone('shorter'))) - since).toSatisfy((ms: number) => ms >= 500 && ms < 700);
    expect((await cluster.until(isGone(id))) - since).toSatisfy((ms: number) => ms >= 1000 && ms < 1200);
    expect([cluster.leader.machine.size, count(cluster.leader, 'expire')]).toEqual([1, 2]);
  });

  test('ticks slow down to one per minute, and stop when nothing can expire', async () => {
    await start(1, { quiesce: true });
    await cluster.advance(10_000);
    expect(cluster.leader.applied).toEqual([]);
    await cluster.set('key', 600_000);
    await cluster.advance(64_000);
    expect(count(cluster.leader, 'tick')).toBe(8);
    await cluster.advance(300_000);
    expect(count(cluster.leader, 'tick')).toBe(13);
    await cluster.set('key', 0);
    await cluster.advance(600_000);
    expect([count(cluster.leader, 'tick'), count(cluster.leader, 'expire')]).toEqual([13, 0]);
  });

  test('a jump of the wall clock neither ends nor extends a lease', async () => {
    await start(3);
    const since = cluster.now;
    const id = await cluster.grant(5000);
    for (const offsetMs of [86_400_000, -86_400_000]) {
      cluster.wallOffsetMs = offsetMs;
      await cluster.advance(2000);
    }
    expect((await cluster.until(isGone(id))) - since).toSatisfy((ms: number) => ms >= 5000 && ms < 5200);
  });

  test('a TTL beyond 2^31 ms lasts its full length', async () => {
    await start(1, { quiesce: true });
    const ttlMs = 2 ** 31 + 5000;
    const since = cluster.now;
    await cluster.set('long', ttlMs);
    await cluster.set('longest', Number.MAX_SAFE_INTEGER);
    await cluster.advance(1000);
    // Skip most of the time, which would otherwise take a tick per minute.
    cluster.now += ttlMs - 3000;
    await cluster.advance(1000);
    await cluster.startAll();
    expect(has(cluster.leader, 'long')).toBe(true);
    expect((await cluster.until(isGone('long'))) - since - ttlMs).toSatisfy((ms: number) => ms >= 0 && ms < 4000);
    expect(has(cluster.leader, 'longest')).toBe(true);
  });
});

describe('a leader that has lost contact', () => {
  test('does not expire a lease that was renewed through its successor', async () => {
    await start(3);
    const id = await cluster.grant(3000);
    const old = cluster.leader;
    cluster.stalled.add(old.id);
    cluster.network.isolate(old.id);
    await cluster.advance(2000);
    expect(await cluster.wait(renew(id))).toEqual(renewed);
    await cluster.advance(1500);
    cluster.stalled.clear();
    cluster.network.heal();
    await cluster.advance(1000);
    expect(cluster.members.map((member) => has(member, id))).toEqual([true, true, true]);
  });

  test('acknowledges no renewal without a quorum', async () => {
    await start(3);
    const id = await cluster.grant(30_000);
    cluster.network.isolate(cluster.leader.id);
    await expect(cluster.wait(renew(id))).rejects.toMatchObject({ code: 'RAFT_UNKNOWN_OUTCOME' });
  });

  test('leaves an expiry that it could not commit to its successor', async () => {
    await start(3);
    const id = await cluster.grant(1000);
    await cluster.advance(990);
    const old = cluster.leader;
    cluster.network.isolate(old.id);
    await cluster.until(() => cluster.members.filter((member) => !has(member, id)).length === 2, 2000);
    expect(has(old, id)).toBe(true);
  });
});

test('an expiry has no effect if a renewal is ahead of it in the log', async () => {
  await start(3);
  const id = await cluster.grant(1000);
  await cluster.advance(900);
  for (const follower of cluster.followers) cluster.stalled.add(follower.id);
  const renewal = renew(id);
  await cluster.advance(250);
  cluster.stalled.clear();
  expect(await cluster.wait(renewal)).toEqual(renewed);
  await cluster.advance(100);
  expect([count(cluster.leader, 'expire'), has(cluster.leader, id)]).toEqual([1, true]);
  await cluster.until(isGone(id), 1200);
});

test.each([
  { stallMs: 400, delayMs: 0 },
  { stallMs: 900, delayMs: 300 },
  // The node steps down after such a long stall, and is elected again.
  { stallMs: 3000, delayMs: 150 },
])('a leader lets waiting renewals through after its own stall (%j)', async ({ stallMs, delayMs }) => {
  await start(1);
  const [kept, abandoned] = [await cluster.grant(400), await cluster.grant(400)];
  const { node } = cluster.leader;
  cluster.now += stallMs;
  await cluster.advance(0);
  await cluster.until(() => node.status().role === 'leader');
  await cluster.advance(delayMs);
  expect(await cluster.wait(renew(kept))).toEqual(renewed);
  await cluster.until(isGone(abandoned), 600);
  expect(has(cluster.leader, kept)).toBe(true);
});

test('a holder that keeps renewing keeps its lease through failovers', async () => {
  await start(3);
  const id = await cluster.grant(3000);
  for (let failover = 0; failover < 5; failover++) {
    await cluster.advance(1000);
    const [old, follower] = [cluster.leader, cluster.followers[0]!];
    await old.node.stop();
    await cluster.advance(1200);
    expect(await cluster.wait(renew(id, follower))).toEqual(renewed);
    await cluster.start(old.id);
  }
  expect(count(cluster.leader, 'expire')).toBe(0);
});

describe('an abandoned lease and key', () => {
  test('expire on time although leadership keeps moving', async () => {
    await start(3);
    const since = cluster.now;
    const id = await cluster.grant(5000);
    await cluster.set('key', 5000);
    while (cluster.now < since + 5500) {
      expect(has(cluster.leader, id) || cluster.now >= since + 5000).toBe(true);
      await cluster.wait(cluster.leader.node.transferLeadership());
      // This is too short for a tick.
      await cluster.advance(230);
    }
    expect([isGone(id)(), isGone('key')()]).toEqual([true, true]);
  });

  test.each([
    { size: 1, from: 'the log' },
    { size: 3, from: 'the log' },
    { size: 3, from: 'a snapshot' },
  ])('expire, but not early, although all $size nodes keep restarting from $from', async ({ size, from }) => {
    await start(size, { retainedEntries: 0 });
    const since = cluster.now;
    const id = await cluster.grant(10_000);
    await cluster.set('key', 10_000);
    for (let restart = 0; restart < 10 && has(cluster.leader, id); restart++) {
      if (from === 'a snapshot') for (const { node } of cluster.members) await cluster.wait(node.snapshot());
      await cluster.startAll();
      await cluster.advance(2000);
      expect(has(cluster.leader, id) || cluster.now >= since + 10_000).toBe(true);
    }
    expect([isGone(id)(), isGone('key')()]).toEqual([true, true]);
  });

  test('expire under a leader that learned of them from an installed snapshot', async () => {
    await start(3, { retainedEntries: 0 });
    const late = cluster.followers[0]!;
    await late.node.stop();
    const since = cluster.now;
    const id = await cluster.grant(10_000);
    await cluster.advance(8000);
    await cluster.wait(cluster.leader.node.snapshot());
    const member = await cluster.start(late.id);
    await cluster.until(() => has(member, id));
    await cluster.wait(cluster.leader.node.transferLeadership(late.id));
    expect(count(member, 'grantLease')).toBe(0);
    expect((await cluster.until(isGone(id))) - since).toSatisfy((ms: number) => ms >= 10_000 && ms < 11_000);
  });
});

test('ticks from before a renewal do not count against it after a restart', async () => {
  await start(1);
  const id = await cluster.grant(20_000);
  await cluster.advance(15_000);
  const since = cluster.now;
  await cluster.wait(renew(id));
  await cluster.advance(1000);
  await cluster.startAll();
  expect((await cluster.until(isGone(id), 30_000)) - since).toBeGreaterThanOrEqual(20_000);
});

describe('a rejected expiry', () => {
  test('is retried when the node has capacity again', async () => {
    await start(3, { maxPending: 1 });
    await cluster.set('key', 100);
    const { leader } = cluster;
    for (const follower of cluster.followers) cluster.stalled.add(follower.id);
    const blocker = leader.node.registerSession();
    await cluster.advance(300);
    expect(leader.warnings).toEqual(['failed to expire 1 leases or keys; will retry']);
    cluster.stalled.clear();
    await cluster.wait(blocker);
    await cluster.until(isGone('key'), 1000);
  });

  test('is split until it fits into an entry', async () => {
    await start(1, { maxEntryBytes: 1000 });
    for (let key = 0; key < 300; key++) await cluster.set(`a somewhat long key ${key}`, 1000);
    await cluster.until(() => cluster.leader.machine.size === 0);
  });
});
