import assert from 'node:assert';
import { KvClient } from '@raft/kv';
import { kvV1 } from '@raft/proto';
import { tcpConnector } from '@raft/transport-tcp';
import { expect, it } from 'vitest';
import { freeBasePort } from '../../support/ports.js';
import { ServerCluster } from '../support/cluster.js';
import { useBuilds } from '../support/upgrade.js';

/** The last commit that supports only command version 1. */
const release = '1eaaa8ee';
const lock = Buffer.from('lock');
const ttlMs = 600_000;
const builds = useBuilds();

it(`can be rolled back to ${release} until a semaphore is used`, async (context) => {
  const old = await builds.get(release, context);
  const directory = `${old}-data`;
  const basePort = await freeBasePort();
  const cluster = new ServerCluster({ transport: 'tcp', storage: 'simplefile', directory, basePort });

  async function send(id: string, request: kvV1.Request.$Properties): Promise<kvV1.Response> {
    const channel = tcpConnector().connect(cluster.addresses[Number(id) - 1]!);
    try {
      const payload = kvV1.Request.encode({ ...request, forward: true, timeoutMs: 60_000 }).finish();
      return kvV1.Response.decode(await channel.request(payload, { timeoutMs: 60_000 }));
    } finally {
      channel.close();
    }
  }
  async function grant(owner: string): Promise<number> {
    const { grantLease, error } = await send('1', { grantLease: { ttlMs, lock, owner } });
    assert(grantLease?.id, error?.message ?? '');
    return grantLease.id;
  }
  async function replace(id: string, root?: string): Promise<void> {
    await cluster.stop(id);
    cluster.start(id, root);
    await cluster.leader(60_000);
    await cluster.converged();
  }
  const permit = { grantPermit: { ttlMs, lock: Buffer.from('semaphore'), permits: 2, owner: 'c' } };

  try {
    cluster.startAll();
    await cluster.leader(60_000);
    // One lease is in the snapshots, and the other and its renewal are only in the logs.
    const holder = await grant('a');
    await cluster.converged();
    for (const id of cluster.ids) await send(id, { snapshot: {} });
    const waiter = await grant('b');
    await send('2', { renewLeases: { ids: [waiter], owner: 'b', agesMs: [5], heldMs: [0] } });

    for (const id of cluster.ids) {
      await replace(id, old);
      expect((await send(id, { check: {} })).check?.ok).toBe(true);
    }
    const { listLeases } = await send('1', { listLeases: {} });
    expect(listLeases?.leases).toMatchObject([{ id: holder, holdsLock: true }, { id: waiter }]);
    await expect(send('1', permit)).rejects.toMatchObject({ code: 'RAFT_CHANNEL_REFUSED' });

    for (const id of ['1', '2']) await replace(id);
    await send('1', { transferLeadership: { target: '3' } });
    expect(await cluster.leader(60_000)).toBe('3');
    expect((await send('1', permit)).error?.message).toContain('still at version 1: the leader, node 3');

    await replace('3');
    const leader = await cluster.leader(60_000);
    const follower = cluster.ids.find((id) => id !== leader)!;
    const holds = async (): Promise<unknown> => (await send(follower, permit)).grantLease?.holdsLock;
    expect([await holds(), await holds(), await holds()]).toEqual([true, true, false]);
    await send('3', { snapshot: {} });
    await replace('3');
    expect((await send('3', { check: {} })).check?.ok).toBe(true);
    const { listLocks } = await send('3', { listLocks: { after: lock } });
    expect(listLocks?.locks).toMatchObject([{ holders: [{ owner: 'c' }, { owner: 'c' }], waiters: 1 }]);

    await cluster.stop('3');
    expect((await cluster.start('3', old).ended).code).not.toBe(0);
  } finally {
    await cluster.killAll();
  }
});

it('can be rolled back to 6d99cd88 until expire is called with all members upgraded', async (context) => {
  const old = await builds.get('6d99cd88', context);
  const basePort = await freeBasePort();
  const cluster = new ServerCluster({ transport: 'tcp', storage: 'simplefile', directory: `${old}-data`, basePort });
  let expectedTtlMs = ttlMs;

  async function withClient(use: (kv: KvClient) => Promise<unknown>): Promise<void> {
    await using kv = new KvClient({ peers: cluster.addresses, connector: tcpConnector() });
    await use(kv);
    expect((await kv.listPage('key')).items).toMatchObject([{ ttlMs: expectedTtlMs }]);
    expect((await kv.check()).ok).toBe(true);
  }
  const set = (kv: KvClient) => kv.set('key', 'value', { ttlMs: ++expectedTtlMs });
  const expire = (kv: KvClient) => kv.expire('key', ++expectedTtlMs);
  async function replace(id: string, root?: string): Promise<void> {
    await cluster.stop(id);
    cluster.start(id, root);
    await cluster.leader(60_000);
    await cluster.converged();
  }

  try {
    cluster.startAll();
    await cluster.leader(60_000);
    await withClient(set);
    for (const id of cluster.ids) {
      await replace(id, old);
      await withClient((kv) => Promise.all([set(kv), expire(kv)]));
    }
    for (const id of cluster.ids) {
      await replace(id);
      await withClient(expire);
    }
    await withClient((kv) => kv.snapshot(cluster.addresses[2]!));
    await withClient(expire);
    await replace('3');
    await withClient(async () => {});

    await cluster.stop('3');
    expect((await cluster.start('3', old).ended).code).not.toBe(0);
  } finally {
    await cluster.killAll();
  }
});
