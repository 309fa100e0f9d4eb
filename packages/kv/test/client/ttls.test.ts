import { ChannelError } from '@raft/core';
import { describe, expect, it, vi } from 'vitest';
import type { KvClient } from '../../src/index.js';
import { virtualCluster } from '../support/virtual-cluster.js';

async function startAt(commandVersion: number) {
  const cluster = await virtualCluster(undefined, commandVersion);
  const caller = cluster.connect();
  await cluster.run(caller.client.set('key', '1', { ttlMs: 1000 }));
  return { ...cluster, caller, kv: caller.client };
}

describe.each([2, 3])('ttl and expire with command version %i', (version) => {
  const start = () => startAt(version);

  it('counts down, and starts again after expire', async () => {
    const { kv, run, advance } = await start();
    for (let round = 0; round < 2; round++) {
      await advance(600);
      expect(await run(kv.ttl('key'))).toBeCloseTo(400, -2);
      await run(kv.expire('key', 1000));
    }
  });

  it.each<[string, (kv: KvClient) => Promise<{ revision: number }>]>([
    ['set', (kv) => kv.set('key', '2')],
    ['deletePrefix', (kv) => kv.deletePrefix('k')],
    ['comparison', (kv) => kv.transaction({ compare: [{ key: 'key', version: 2 }] })],
  ])('is applied before a later %s and the writes that follow it', async (_, write) => {
    const { kv, run } = await start();
    const calls = [kv.expire('key', 5000), write(kv), kv.set('other', ''), kv.revokeLease(1), kv.expire('key', 5000)];
    const revisions = (await run(Promise.all(calls))).map(({ revision }) => revision);
    expect(revisions).toEqual([...new Set(revisions)].toSorted((a, b) => a - b));
  });

  it('keeps the value past the first deadline, and deletes the key at the new one', async () => {
    const { kv, run, advance } = await start();
    await run(kv.expire('key', 2000));
    await advance(1900);
    expect(await run(kv.increment('key'))).toMatchObject({ value: 2 });
    await advance(300);
    expect(await run(kv.expire('key', 2000))).toMatchObject({ existed: false });
  });

  it('shares a write between consecutive calls with the same TTL', async () => {
    const { kv, run } = await start();
    await run(Promise.all([5000, 5000, 5000, 9000, 5000].map((ttlMs) => kv.expire('key', ttlMs))));
    expect((await run(kv.listPage('key'))).items).toMatchObject([{ version: 4, ttlMs: 5000 }]);
  });

  it('writes once if a response is lost', async () => {
    const { kv, run, caller } = await start();
    let writes = 0;
    caller.losesResponse = ({ transaction, setTtl }) => Boolean(transaction ?? setTtl) && writes++ === 0;
    await run(kv.expire('key', 5000));
    expect([writes, (await run(kv.get('key')))?.version]).toEqual([2, 2]);
  });

  it('keeps the writes of competing clients', async () => {
    const { kv, run, connect } = await start();
    const clients = Array.from({ length: 8 }, () => connect().client);
    await run(Promise.all(clients.flatMap((client) => [client.expire('key', 5000), client.increment('key')])));
    expect(await run(kv.increment('key'))).toMatchObject({ value: 10 });
  });

  it('drops a waiting write that times out or is aborted, and sends the next', async () => {
    const { kv, run, caller } = await start();
    const stop = new AbortController();
    caller.setConnected(false);
    const renewal = kv.expire('key', 60_000);
    const dropped = Promise.allSettled([
      kv.delete('key', { timeoutMs: 50 }),
      kv.delete('key', { signal: stop.signal }),
    ]);
    const next = kv.set('other', '');
    stop.abort();
    expect(await run(dropped)).toMatchObject([
      { reason: { code: 'RAFT_TIMEOUT' } },
      { reason: { code: 'RAFT_ABORTED' } },
    ]);
    caller.setConnected(true);
    await run(Promise.all([renewal, next]));
    expect(caller.sent.some((request) => request.delete)).toBe(false);
  });

  it('lets the caller reuse the buffers of expire and of a waiting write', async () => {
    const { kv, run } = await start();
    const [key, value] = [Buffer.from('key'), Buffer.from('2')];
    const calls = Promise.all([kv.expire(key, 5000), kv.set(key, value)]);
    key.fill('x');
    value.fill('9');
    expect((await run(calls))[0].existed).toBe(true);
    expect(await run(kv.increment('key'))).toMatchObject({ value: 3 });
  });

  it('does not let a lock request overtake a release that waits for expire', async () => {
    const { kv, run } = await start();
    const { token } = await run(kv.lock('job'));
    const earlier = [kv.expire('key', 5000), kv.set('key', '2'), kv.revokeLease(token)];
    const job = vi.fn();
    await run(Promise.all([kv.tryWithLock('job', job), ...earlier]));
    expect(job).toHaveBeenCalled();
  });

  it('sends waiting writes before a graceful close', async () => {
    const { kv, run, connect } = await start();
    await run(Promise.all([kv.expire('key', 5000), kv.delete('key'), kv[Symbol.asyncDispose]()]));
    expect(await run(connect().client.get('key'))).toBeUndefined();
  });
});

describe('the expire command', () => {
  it('takes one log entry and no read, in call order with the writes of all keys', async () => {
    const { kv, run, caller } = await startAt(3);
    const calls = Array.from({ length: 20 }, () => [kv.expire('key', 5000), kv.set('other', ''), kv.set('key', '2')]);
    const revisions = (await run(Promise.all(calls.flat()))).map(({ revision }) => revision);
    expect(revisions).toEqual(revisions.map((_, at) => revisions[0]! + at));
    expect(caller.sent.filter(({ get }) => get)).toEqual([]);
  });

  it('does not hold back later writes once the cluster has accepted it', async () => {
    const { kv, run, caller } = await startAt(3);
    await run(Promise.all([kv.expire('key', 5000), kv.set('a', ''), kv.set('b', '')]));
    caller.sent.length = 0;
    await run(Promise.all([kv.expire('key', 5000), kv.set('key', '2'), kv.expire('key', 5000)]));
    expect(caller.sent.map(({ batch }) => batch?.requests?.length)).toEqual([3]);
  });
});

describe('the fallback of expire', () => {
  it.each([false, true])('is used until the servers are upgraded (after a lost response: %s)', async (isLost) => {
    const { kv, run, advance, caller } = await startAt(3);
    const attempts = () => caller.sent.filter(({ setTtl }) => setTtl).length;
    caller.onSend = ({ setTtl }) => {
      if (!setTtl) return;
      if (isLost && attempts() === 1) throw new ChannelError('RAFT_CHANNEL_LOST', 'lost', 'maybe');
      throw new ChannelError('RAFT_CHANNEL_REFUSED', 'unknown request', 'maybe');
    };
    for (const ttlMs of [50_000, 60_000]) expect(await run(kv.expire('key', ttlMs))).toMatchObject({ existed: true });
    expect(attempts()).toBe(isLost ? 2 : 1);

    caller.onSend = () => {};
    await advance(10_000);
    caller.sent.length = 0;
    await run(kv.expire('key', 5000));
    expect(attempts()).toBeGreaterThan(0);
    expect(caller.sent.filter(({ get }) => get)).toEqual([]);
  });
});
