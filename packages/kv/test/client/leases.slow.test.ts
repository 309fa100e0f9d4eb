import { seededRandom } from '@raft/core';
import { describe, expect, it } from 'vitest';
import { type Due, DueQueue } from '../../src/due-queue.js';
import { watch } from '../support/outcome.js';
import { virtualCluster } from '../support/virtual-cluster.js';
import { world } from '../support/world.js';

const lost = { code: 'RAFT_LEASE_LOST' };

describe('a lease', () => {
  it('keeps its keys while the client lives, and deletes them when it is revoked', async () => {
    const cluster = await virtualCluster();
    const { client } = cluster.connect();
    const lease = await cluster.run(client.lease({ ttlMs: 500 }));
    await cluster.run(client.set('a', 'v', { lease }));
    await cluster.advance(2000);
    expect(await cluster.run(client.get('a'))).toMatchObject({ lease: lease.id });
    expect(await cluster.leases()).toMatchObject([{ id: lease.id, ttlMs: 500, keys: 1 }]);
    await cluster.run(lease.revoke());
    expect(lease.signal.reason).toMatchObject(lost);
    expect(await cluster.run(client.get('a'))).toBeUndefined();
    await expect(cluster.run(client.set('a', 'v', { lease }))).rejects.toMatchObject({ code: 'RAFT_LEASE_NOT_FOUND' });
  });

  it('survives a failover', async () => {
    const cluster = await virtualCluster();
    const lease = await cluster.run(cluster.connect().client.lease({ ttlMs: 1500 }));
    cluster.network.isolate(cluster.leaderId());
    await cluster.advance(4000);
    expect(lease.isHeld()).toBe(true);
    expect(await cluster.leases()).toHaveLength(1);
  });

  it('is lost at the first renewal after another client has revoked it', async () => {
    const cluster = await virtualCluster();
    const lease = await cluster.run(cluster.connect().client.lease({ ttlMs: 1000 }));
    const { signal } = lease;
    expect(await cluster.run(cluster.connect().client.revokeLease(lease.id))).toMatchObject({ existed: true });
    await cluster.advance(260);
    expect(signal.reason).toMatchObject(lost);
    expect(await cluster.leases()).toEqual([]);
  });

  it('aborts its signal before the cluster expires it', async () => {
    const cluster = await virtualCluster();
    const holder = cluster.connect();
    const { signal } = await cluster.run(holder.client.lease({ ttlMs: 1000 }));
    holder.setConnected(false);
    await cluster.advance(910);
    expect(signal.reason).toMatchObject(lost);
    expect(await cluster.leases()).toHaveLength(1);
    await cluster.advance(300);
    expect(await cluster.leases()).toEqual([]);
  });

  it('reports a loss synchronously after a blocked event loop', async () => {
    const cluster = await virtualCluster();
    const holder = cluster.connect();
    const lease = await cluster.run(holder.client.lease({ ttlMs: 1000 }));
    const { signal } = lease;
    holder.blockedMs = 1000;
    expect([signal.aborted, lease.isHeld(), signal.aborted]).toEqual([false, false, true]);
  });

  it('ignores jumps of the wall clock, and supports a TTL beyond 2^31 ms', async () => {
    const cluster = await virtualCluster();
    const { client, sent } = cluster.connect();
    const long = await cluster.run(client.lease({ ttlMs: 2 ** 40 }));
    await cluster.run(client.set('a', 'v', { ttlMs: 2 ** 32 + 1 }));
    await cluster.advance(500);
    expect(sent.filter(({ renewLeases }) => renewLeases)).toEqual([]);
    const short = await cluster.run(client.lease({ ttlMs: 1000 }));
    cluster.wallOffsetMs = 2 ** 41;
    expect([long.isHeld(), short.isHeld()]).toEqual([true, true]);
    await cluster.advance(1500);
    expect(await cluster.leases()).toHaveLength(2);
    expect(await cluster.run(client.get('a'))).toBeDefined();
  });

  it('is lost in a new history, where its id cannot affect another lease', async () => {
    const cluster = await virtualCluster();
    const { client } = cluster.connect();
    const old = await cluster.run(client.lease({ ttlMs: 60_000 }));
    await cluster.restartEmpty();
    const fresh = await cluster.run(cluster.connect().client.lease({ ttlMs: 60_000 }));
    expect(fresh.id).toBe(old.id);
    const changed = { code: 'RAFT_HISTORY_CHANGED' };
    await expect(cluster.run(client.set('a', 'v', { lease: old }))).rejects.toMatchObject(changed);
    await expect(cluster.run(client.set('a', 'v', { lease: old.id }))).rejects.toMatchObject(changed);
    await expect(cluster.run(client.revokeLease(old.id))).rejects.toMatchObject(changed);
    const guarded = client.transaction({ compare: [{ lock: 'l', token: old.id }] });
    await expect(cluster.run(guarded)).rejects.toMatchObject(changed);
    expect(old.isHeld()).toBe(false);
    await cluster.run(old.revoke());
    expect((await cluster.leases()).filter(({ lock }) => lock === undefined)).toHaveLength(1);
    // Numbers that the new history has returned are valid, even if they are as low as the old ones.
    await cluster.run(client.leases().next());
    expect(await cluster.run(client.revokeLease(fresh.id))).toMatchObject({ existed: true });
  });

  it('is revoked when its client is disposed of, and only aborted when it is closed', async () => {
    const cluster = await virtualCluster();
    const [closed, disposed] = [cluster.connect().client, cluster.connect().client];
    const leases = await cluster.run(Promise.all([closed.lease(), disposed.lease(), disposed.lease()]));
    closed.close();
    await cluster.run(disposed[Symbol.asyncDispose]());
    expect(leases.map(({ signal }) => signal.reason as unknown)).toMatchObject([lost, lost, lost]);
    expect(await cluster.leases()).toMatchObject([{ id: leases[0].id }]);
  });
});

/** A client whose servers grant leases immediately, and respond to renewals after `delayMs`. */
function granting(options: Parameters<typeof world>[0] = {}) {
  const setup = world(options);
  const state = { lastId: 0, delayMs: 0, paused: '' };
  for (const address of ['a', 'b', 'c']) {
    setup.servers.on(address, ({ request, answer }) => {
      if (state.paused === address) return;
      if (request.grantLease) answer({ grantLease: { id: ++state.lastId } });
      if (request.revokeLease) answer({ revokeLease: { existed: true } });
      if (request.renewLeases)
        setup.clock.setTimer(setup.clock.now() + state.delayMs, () => answer({ renewLeases: {} }));
    });
  }
  const renewals = () => setup.servers.asked.filter(({ request }) => request.renewLeases);
  return { ...setup, state, renewals };
}

describe('renewals', () => {
  it('share one timer and go out in full batches', async () => {
    const { client, clock, renewals } = granting();
    for (let round = 0; round < 50; round++) {
      await Promise.all(Array.from({ length: 100 }, () => client.lease({ ttlMs: 8192 })));
      await clock.advance(1);
    }
    // The other timer watches for a silent server, and runs out shortly after the last call.
    expect(clock.timers).toBe(2);
    await clock.advance(2048);
    expect(renewals().map(({ request }) => request.renewLeases?.ids?.length)).toEqual(Array(10).fill(500));
    client.close();
    expect(clock.timers).toBe(0);
  });

  it('leave no timer after the last lease is revoked', async () => {
    const { client, clock } = granting();
    await (await client.lease()).revoke();
    await clock.advance(200);
    expect(clock.timers).toBe(0);
  });

  it('count the deadline from when the request was sent, and accept a slow response', async () => {
    const { client, clock, state } = granting();
    const lease = await client.lease({ ttlMs: 1024 });
    state.delayMs = 500;
    await clock.advance(257);
    state.delayMs = 60_000;
    await clock.advance(900);
    expect(lease.isHeld()).toBe(true);
    await clock.advance(30);
    expect(lease.isHeld()).toBe(false);
  });

  it('abandon a paused server after a tenth of the TTL', async () => {
    const { client, clock, state, renewals } = granting();
    await client.lease({ ttlMs: 2048 });
    state.paused = 'a';
    await clock.advance(512 + 210);
    expect(renewals().map(({ address }) => address)).toEqual(['a', 'b']);
  });

  it('are exempt from maxInFlight', async () => {
    const { client, clock } = granting({ maxInFlight: 1 });
    const lease = await client.lease({ ttlMs: 1000 });
    const unanswered = watch(client.get('k'));
    await clock.advance(2000);
    expect([unanswered.code, lease.isHeld()]).toEqual(['pending', true]);
  });

  it('confirm a lease whose grant took longer than its TTL', async () => {
    const cluster = await virtualCluster();
    const holder = cluster.connect();
    holder.setConnected(false);
    const granting = holder.client.lease({ ttlMs: 500 });
    await cluster.advance(1000);
    holder.setConnected(true);
    expect((await cluster.run(granting)).isHeld()).toBe(true);
  });

  it('are ordered by a queue that matches a sorted list', () => {
    const random = seededRandom(1);
    const items: Due[] = Array.from({ length: 50 }, () => ({ dueAt: 0, position: -1 }));
    const queue = new DueQueue<Due>();
    const queued = new Set<Due>();
    for (let step = 0; step < 5000; step++) {
      const item = (random() < 0.3 ? queue.first : undefined) ?? items[Math.floor(random() * items.length)]!;
      if (random() < 0.4) {
        queue.remove(item);
        queued.delete(item);
      } else {
        queue.schedule(item, Math.floor(random() * 100));
        queued.add(item);
      }
      expect(queue.first?.dueAt ?? Infinity, `seed 1, step ${step}`).toBe(
        Math.min(...[...queued].map(({ dueAt }) => dueAt)),
      );
    }
  });
});
