import { describe, expect, it } from 'vitest';
import { resultCodec } from '../../src/state-machine/result-codec.js';
import { virtualCluster } from '../support/virtual-cluster.js';

const ttl = { ttlMs: 1000 };

describe('increment with ttlMs', () => {
  it('reports the rest of the window in one request, without extending it', async () => {
    const { connect, run, advance } = await virtualCluster();
    const { client, sent } = connect();
    expect(await run(client.increment('k', 1, ttl))).toMatchObject({ value: 1, remainingMs: 1000 });
    await advance(600);
    sent.length = 0;
    const { value, remainingMs } = await run(client.increment('k', 1, ttl));
    expect([value, Math.round(remainingMs! / 100), sent.length]).toEqual([2, 4, 1]);
    await advance(600);
    expect(await run(client.get('k'))).toBeUndefined();
  });

  it('gives a permanent key its TTL in one write, which a concurrent plain increment keeps', async () => {
    const { connect, run, advance } = await virtualCluster();
    const { client } = connect();
    await run(client.set('k', '0'));
    const results = await run(Promise.all([client.increment('k', 1, ttl), client.increment('k', 1)]));
    expect(results).toMatchObject([{ value: 1, remainingMs: expect.closeTo(1000, -2) }, { value: 2 }]);
    expect((await run(client.listPage('k'))).items).toMatchObject([{ value: Buffer.from('2'), ttlMs: 1000 }]);
    await advance(1200);
    expect(await run(client.get('k'))).toBeUndefined();
  });

  it.each([
    [4, 3],
    [5, 2],
  ])('at command version %i, leaves a permanent key at version %i', async (commandVersion, version) => {
    const { connect, run } = await virtualCluster(undefined, commandVersion);
    const { client, sent } = connect();
    await run(client.set('k', '0'));
    await run(client.increment('k', 1, ttl));
    expect(sent.some(({ transaction }) => transaction?.success?.[0]?.increment?.ttlMs === 1000)).toBe(true);
    expect((await run(client.listPage('k'))).items).toMatchObject([{ value: Buffer.from('1'), version, ttlMs: 1000 }]);
  });

  it.each([4, 5])(
    'loses none of the concurrent increments of a permanent key at command version %i',
    async (version) => {
      const { connect, run, advance } = await virtualCluster(undefined, version);
      const clients = [connect().client, connect().client];
      await run(clients[0]!.increment('k', -1));
      const results = await run(Promise.all([...clients, ...clients].map((client) => client.increment('k', 1, ttl))));
      expect(results.map(({ value }) => value).toSorted((a, b) => a - b)).toEqual([0, 1, 2, 3]);
      const { revision } = results.find(({ value }) => value === 3)!;
      const { items } = await run(clients[0]!.listPage('k'));
      expect(items).toMatchObject([{ value: Buffer.from('3'), revision, ttlMs: 1000 }]);
      await advance(1200);
      expect(await run(clients[0]!.get('k'))).toBeUndefined();
    },
  );

  it.each([4, 5])('does not overwrite a later write at command version %i', async (version) => {
    const { connect, run } = await virtualCluster(undefined, version);
    const { client } = connect();
    await run(client.set('k', '1'));
    const [counter, { revision }] = await run(Promise.all([client.increment('k', 1, ttl), client.set('k', '7')]));
    expect(counter).toEqual({ value: 2, revision: expect.any(Number) });
    const [item] = (await run(client.listPage('k'))).items;
    expect([item!.revision, item!.ephemeral]).toEqual([revision, undefined]);
  });

  it('keeps a key attached to its lease', async () => {
    const { connect, run } = await virtualCluster();
    const { client } = connect();
    const lease = await run(client.lease({ ttlMs: 60_000 }));
    await run(client.set('k', '1', { lease }));
    expect((await run(client.increment('k', 1, ttl))).remainingMs).toBeGreaterThan(59_000);
    expect(await run(client.get('k'))).toMatchObject({ lease: lease.id });
  });

  it('below command version 5, resolves and warns if the increment was applied but the TTL could not be set', async () => {
    const { connect, run } = await virtualCluster(undefined, 4);
    const caller = connect();
    await run(caller.client.set('k', '1'));
    caller.onSend = ({ transaction }) => void (transaction?.success?.[0]?.set && caller.setConnected(false));
    const result = await run(caller.client.increment('k', 1, { ...ttl, timeoutMs: 500 }));
    expect(result).toEqual({ value: 2, revision: expect.any(Number) });
    expect(caller.warnings).toContainEqual(expect.stringContaining('could not set the TTL'));
  });

  it('adds nothing to the result in the session table, which earlier releases must agree on', () => {
    const results = [{ type: 'increment', value: 2 }] as const;
    const bytes = resultCodec.encode({ type: 'transaction', succeeded: true, revision: 7, results });
    expect(Buffer.from(bytes).toString('hex')).toBe('ca010f080110071a09290000000000000040');
  });
});
