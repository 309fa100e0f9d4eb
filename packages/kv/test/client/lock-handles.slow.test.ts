import { hostname } from 'node:os';
import { describe, expect, it } from 'vitest';
import type { LockOptions } from '../../src/index.js';
import { watch } from '../support/outcome.js';
import { virtualCluster } from '../support/virtual-cluster.js';

async function held(options: LockOptions = {}) {
  const cluster = await virtualCluster();
  const connection = cluster.connect();
  const lock = await cluster.run(connection.client.lock('l', { ttlMs: 1000, ...options }));
  return { cluster, connection, client: connection.client, lock };
}

describe('lock', () => {
  it('is held until it is disposed of, and a second release does not affect the next holder', async () => {
    const { cluster, connection, client, lock } = await held();
    const next = client.lock('l');
    const waiting = watch(next);
    await cluster.advance(3000);
    expect([lock.isHeld(), lock.signal.aborted, waiting.code]).toEqual([true, false, 'pending']);
    const disposing = lock[Symbol.asyncDispose]();
    expect(lock.isHeld()).toBe(false);
    await cluster.run(disposing);
    const { token } = await cluster.run(next);
    expect([lock.signal.aborted, token > lock.token]).toEqual([true, true]);
    const { release } = lock;
    await cluster.run(release());
    expect(await cluster.leases()).toMatchObject([{ id: token, holdsLock: true }]);
    expect(connection.sent.filter(({ revokeLease }) => revokeLease)).toHaveLength(1);
    expect(connection.warnings).toEqual([]);
  });

  it('stays locked after its signal aborts, until it is released', async () => {
    const controller = new AbortController();
    const { cluster, lock } = await held({ signal: controller.signal });
    controller.abort();
    await cluster.advance(3000);
    expect([lock.signal.aborted, lock.isHeld(), (await cluster.leases()).length]).toEqual([true, false, 1]);
    await cluster.run(lock.release());
    expect(await cluster.leases()).toEqual([]);
  });

  it('reports a lost lease, which neither delays a shutdown nor fails the release', async () => {
    const { cluster, connection, client, lock } = await held();
    await cluster.run(cluster.connect().client.revokeLease(lock.token));
    await cluster.advance(400);
    expect([lock.isHeld(), lock.signal.reason]).toMatchObject([false, { code: 'RAFT_LEASE_LOST' }]);
    const draining = watch(client.drain());
    await cluster.advance(1);
    expect(draining.settled).toBe(true);
    await cluster.run(lock.release());
    expect(connection.warnings).toEqual([expect.stringContaining('a lock was lost before it was released')]);
  });

  it('gets the grace period of a shutdown, which rejects waiting and new calls', async () => {
    const { cluster, connection, client, lock } = await held();
    const waiting = watch(client.lock('l'));
    await cluster.advance(10);
    const closing = watch(client[Symbol.asyncDispose]());
    const late = watch(client.lock('other'));
    await cluster.advance(3000);
    expect([lock.isHeld(), closing.settled]).toEqual([true, false]);
    expect([waiting.code, late.code]).toEqual(['RAFT_ABORTED', 'RAFT_ABORTED']);
    await cluster.run(lock.release());
    await cluster.advance(50);
    expect([closing.settled, await cluster.leases(), connection.warnings]).toEqual([true, [], []]);
  });

  it('does not pass on when the client closes before the release', async () => {
    const { cluster, client, lock } = await held({ ttlMs: 60_000 });
    await cluster.run(client[Symbol.asyncDispose]());
    expect([lock.signal.aborted, lock.isHeld()]).toEqual([true, false]);
    await cluster.run(lock.release());
    expect(await cluster.leases()).toMatchObject([{ id: lock.token, holdsLock: true }]);
  });

  it('rejects invalid arguments', async () => {
    const { client } = await held();
    const invalid: unknown[] = [{ permits: 0 }, { permits: 1.5 }, { permits: '2' }, { permit: 2 }, () => {}];
    const calls = [
      ...invalid.map((options) => client.lock('l', options as LockOptions)),
      client.lock(''),
      client.once('job', () => {}, { rememberMs: Infinity, permits: 2 } as never),
      client.locks({ prefix: 'l' } as object),
    ];
    await Promise.all(calls.map((call) => expect(call).rejects.toMatchObject({ code: 'RAFT_INVALID_ARGUMENT' })));
  });
});

describe('permits', () => {
  it('does not delay a request while a permit may be free', async () => {
    const { cluster, connection, client } = await held({ permits: 3 });
    await cluster.run(client.lock('l', { permits: 3 }));
    connection.sent.length = 0;
    watch(client.lock('l', { permits: 3 }));
    await cluster.advance(1);
    expect(connection.sent.filter(({ grantPermit }) => grantPermit)).toHaveLength(1);
  });
});

describe('owners', () => {
  it('lists locks with their holders and waiters, and leases with their owners', async () => {
    const { cluster, client, lock } = await held();
    const named = cluster.connect({ owner: 'web-2' }).client;
    await cluster.advance(3000);
    watch(named.lock('l'));
    const other = await cluster.run(named.lock('größe'));
    const owner = `${hostname()}:${process.pid}`;
    const locks = await cluster.run(client.locks());
    expect(locks).toMatchObject([
      { name: 'größe', holders: [{ owner: 'web-2', token: other.token }], waiters: 0 },
      { name: 'l', holders: [{ owner, token: lock.token }], waiters: 1 },
    ]);
    expect(locks.map(({ holders }) => Math.round(holders[0]!.heldMs / 3000))).toEqual([0, 1]);
    expect((await cluster.leases()).map((lease) => lease.owner)).toEqual([owner, 'web-2', 'web-2']);
  });

  it('lists more locks than fit in one page', async () => {
    const { cluster, connection, client } = await held();
    const names = Array.from({ length: 300 }, (_, at) => `m${100 + at}`.padEnd(4000, 'x'));
    await cluster.run(Promise.all(names.map((name) => client.lock(name))));
    expect((await cluster.run(client.locks())).map(({ name }) => name)).toEqual(['l', ...names]);
    expect(connection.sent.filter(({ listLocks }) => listLocks)).toHaveLength(2);
  });

  it('rejects an invalid owner', async () => {
    const cluster = await virtualCluster();
    expect(() => cluster.connect({ owner: 7 as unknown as string })).toThrow('invalid owner');
    expect(() => cluster.connect({ owner: 'x'.repeat(5000) })).toThrow('invalid owner');
  });
});
