import { describe, expect, it } from 'vitest';
import type { LockOptions } from '../../src/index.js';
import { watch } from '../support/outcome.js';
import { manualJob } from '../../../../tests/support/jobs.js';
import { virtualCluster, type VirtualCluster } from '../support/virtual-cluster.js';

/** Calls `withLock` from a new client. */
async function contend(cluster: VirtualCluster, options: LockOptions = {}) {
  const connection = cluster.connect();
  const manual = manualJob();
  const call = watch(connection.client.withLock('l', manual.job, { ttlMs: 1000, ...options }));
  await cluster.advance(10);
  return { connection, manual, runs: manual.runs, call };
}

describe('withLock', () => {
  it('hands the lock over in order and immediately, with increasing tokens across a failover', async () => {
    const cluster = await virtualCluster();
    const all = [];
    for (let count = 0; count < 3; count++) all.push(await contend(cluster, { ttlMs: 4000 }));
    for (const [at, { manual, call }] of all.entries()) {
      expect(all.map(({ runs }) => runs.length)).toEqual([0, 1, 2].map((other) => (other <= at ? 1 : 0)));
      if (at === 0) {
        cluster.network.isolate(cluster.leaderId());
        await cluster.advance(3000);
      }
      manual.finish();
      await cluster.advance(20);
      expect(call.value).toBe('finished');
      expect(manual.runs[0]!.signal.aborted).toBe(true);
    }
    const [first, second, third] = all.map(({ runs }) => runs[0]!.token);
    expect([first! < second!, second! < third!]).toEqual([true, true]);
    expect(await cluster.leases()).toEqual([]);
  });

  it('lets a wrapper replace parts of the context', async () => {
    const { connect, run } = await virtualCluster();
    const parts = { signal: AbortSignal.abort(), token: -1 };
    expect(await run(connect().client.withLock('l', (context) => Object.assign(context, parts)))).toMatchObject(parts);
  });

  it('limits only the wait with timeoutMs, and promotes no one when a waiter leaves', async () => {
    const cluster = await virtualCluster();
    const holder = await contend(cluster, { timeoutMs: 100 });
    const leaving = await contend(cluster, { timeoutMs: 200 });
    const last = await contend(cluster);
    await cluster.advance(7000);
    expect([leaving.call.code, last.call.code, last.runs.length]).toEqual(['RAFT_TIMEOUT', 'pending', 0]);
    expect(holder.runs[0]!.isHeld()).toBe(true);
    expect(await cluster.leases()).toHaveLength(2);
  });

  it('skips a waiter whose lease has expired, which then queues again', async () => {
    const cluster = await virtualCluster();
    const [holder, expired, next] = [await contend(cluster), await contend(cluster), await contend(cluster)];
    expired.connection.setConnected(false);
    await cluster.advance(1500);
    expired.connection.setConnected(true);
    holder.manual.finish();
    await cluster.advance(1000);
    expect([expired.runs.length, next.runs.length]).toEqual([0, 1]);
    next.manual.finish();
    await cluster.advance(20);
    expect(expired.runs[0]!.token).toBeGreaterThan(next.runs[0]!.token);
  });

  it('keeps the lock through a disconnect of half the TTL', async () => {
    const cluster = await virtualCluster();
    const [holder, waiter] = [await contend(cluster, { ttlMs: 2000 }), await contend(cluster)];
    for (const connectedMs of [450, 700, 900]) {
      await cluster.advance(connectedMs);
      holder.connection.setConnected(false);
      await cluster.advance(1000);
      holder.connection.setConnected(true);
    }
    await cluster.advance(2000);
    expect([holder.runs[0]!.isHeld(), waiter.runs.length]).toEqual([true, 0]);
  });

  it('aborts a disconnected holder before its successor starts, and fences off its writes', async () => {
    const cluster = await virtualCluster();
    const holder = await contend(cluster);
    const { signal, token } = holder.runs[0]!;
    holder.connection.setConnected(false);
    expect(await cluster.run(cluster.connect().client.withLock('l', () => signal.aborted))).toBe(true);
    holder.connection.setConnected(true);
    const { client } = holder.connection;
    const write = client.transaction({ compare: [{ lock: 'l', token }], success: [{ set: 'a', value: 'v' }] });
    expect(await cluster.run(write)).toMatchObject({ succeeded: false });
    expect(await cluster.run(client.get('a'))).toBeUndefined();
    holder.manual.finish();
    await cluster.advance(10);
    expect(holder.call.code).toBe('RAFT_LEASE_LOST');
  });

  it('applies a retried acquire and a retried release once', async () => {
    const cluster = await virtualCluster();
    const connection = cluster.connect();
    const losses = new Set(['grantLease', 'revokeLease']);
    connection.losesResponse = ({ body }) => losses.delete(body ?? '');
    const result = connection.client.withLock('l', () => 'ran', { timeoutMs: 2000 });
    expect([await cluster.run(result), losses.size]).toEqual(['ran', 0]);
    expect(await cluster.leases()).toEqual([]);
  });

  it.each([
    ['is aborted', 'RAFT_ABORTED'],
    ['times out', 'RAFT_TIMEOUT'],
  ])('leaves nothing behind if it %s while its grant is in flight', async (_, code) => {
    const cluster = await virtualCluster();
    const connection = cluster.connect();
    connection.losesResponse = ({ body }) => body === 'grantLease';
    const controller = new AbortController();
    const { job, runs } = manualJob();
    const call = watch(connection.client.withLock('l', job, { signal: controller.signal, timeoutMs: 200 }));
    await cluster.advance(100);
    if (code === 'RAFT_ABORTED') controller.abort();
    await cluster.advance(400);
    expect(call.code).toBe(code);
    expect(await cluster.leases()).toHaveLength(1);
    connection.losesResponse = () => false;
    await cluster.advance(400);
    expect([await cluster.leases(), runs]).toEqual([[], []]);
  });

  it("holds the lock until the job ends, after the caller's signal aborts or the client is disposed of", async () => {
    const cluster = await virtualCluster();
    const controller = new AbortController();
    const holder = await contend(cluster, { signal: controller.signal });
    const [second, third] = [await contend(cluster), await contend(cluster)];
    controller.abort();
    await cluster.advance(1500);
    expect([holder.runs[0]!.signal.aborted, second.runs.length]).toEqual([true, 0]);
    holder.manual.finish();
    await cluster.advance(20);
    const disposal = watch(second.connection.client[Symbol.asyncDispose]());
    await cluster.advance(4990);
    expect([second.runs[0]!.isHeld(), second.connection.warnings]).toEqual([true, []]);
    await cluster.advance(110);
    expect(second.connection.warnings).toEqual([expect.stringContaining('grace period of 5000 ms')]);
    expect([second.runs[0]!.signal.aborted, third.runs.length, disposal.code]).toEqual([true, 0, 'pending']);
    second.manual.finish();
    await cluster.advance(20);
    expect([second.call.code, third.runs.length, disposal.code]).toEqual(['RAFT_LEASE_LOST', 1, 'done']);
  });

  it('succeeds if the job ends within the grace period, during which leases are kept', async () => {
    const cluster = await virtualCluster();
    const [holder, waiter] = [await contend(cluster), await contend(cluster)];
    const { client, warnings } = holder.connection;
    const lease = await cluster.run(client.lease({ ttlMs: 1000 }));
    void client.drain({ graceMs: 8000 });
    const disposal = watch(client[Symbol.asyncDispose]());
    await cluster.advance(6000);
    expect([lease.isHeld(), waiter.runs.length]).toEqual([true, 0]);
    holder.manual.finish();
    await cluster.advance(20);
    expect([holder.call.value, waiter.runs.length, disposal.code, warnings]).toEqual(['finished', 1, 'done', []]);
    expect(await cluster.leases()).toHaveLength(1);
  });

  it('leaves the queue when its client is disposed of', async () => {
    const cluster = await virtualCluster();
    await contend(cluster);
    const waiter = await contend(cluster);
    await cluster.run(waiter.connection.client[Symbol.asyncDispose]());
    expect(waiter.call.code).toBe('RAFT_ABORTED');
    expect(await cluster.leases()).toHaveLength(1);
  });
});

describe('whileLeader', () => {
  it('never starts a run before the previous one has ended', async () => {
    const cluster = await virtualCluster();
    const connection = cluster.connect();
    const manual = manualJob();
    const errors: unknown[] = [];
    const stop = connection.client.whileLeader('e', manual.job, { ttlMs: 500, onError: (error) => errors.push(error) });
    await cluster.advance(10);
    connection.setConnected(false);
    await cluster.advance(1000);
    connection.setConnected(true);
    await cluster.advance(1000);
    expect(manual.runs.map(({ signal }) => signal.aborted)).toEqual([true]);
    manual.fail(manual.runs[0]!.signal.reason as Error);
    await cluster.advance(20);
    expect(manual.runs.map(({ signal }) => signal.aborted)).toEqual([true, false]);
    const stopping = watch(stop());
    await cluster.advance(100);
    expect(stopping.code).toBe('pending');
    manual.finish();
    await cluster.advance(20);
    expect([stopping.code, errors]).toEqual(['done', []]);
  });

  it('reports an error of the job, and restarts the job after a growing backoff', async () => {
    const cluster = await virtualCluster();
    const { client, warnings } = cluster.connect();
    const signals: AbortSignal[] = [];
    client.whileLeader('e', ({ signal }) => {
      signals.push(signal);
      if (signals.length < 4) throw new Error('broken');
    });
    await cluster.advance(690);
    expect(warnings).toEqual(Array.from({ length: 3 }, () => 'whileLeader failed: Error: broken'));
    await cluster.advance(30);
    expect(signals.map(({ aborted }) => aborted)).toEqual([true, true, true, false]);
  });
});

describe('once', () => {
  it('runs again on the same client after its record is deleted', async () => {
    const { connect, run } = await virtualCluster();
    const { client } = connect();
    await run(client.once('job', () => 1, { rememberMs: Infinity }));
    await run(client.delete('__once/job'));
    expect(await run(client.once('job', () => 2, { rememberMs: Infinity }))).toEqual({ ran: true, result: 2 });
  });

  it('records a job that completes while its client is disposed of', async () => {
    const cluster = await virtualCluster();
    const { client } = cluster.connect();
    const manual = manualJob();
    const first = watch(client.once('job', manual.job, { rememberMs: Infinity, ttlMs: 1000 }));
    await cluster.advance(10);
    const second = watch(cluster.connect().client.once('job', () => {}, { rememberMs: Infinity }));
    void client[Symbol.asyncDispose]();
    await cluster.advance(3000);
    manual.finish();
    await cluster.advance(20);
    expect([first.value, second.value]).toEqual([{ ran: true, result: 'finished' }, { ran: false }]);
  });

  it.each(['retry', 'skip'] as const)('writes a permanent record with rememberMs: Infinity (%s)', async (mode) => {
    const cluster = await virtualCluster();
    const { client } = cluster.connect();
    const call = (job: () => unknown) =>
      cluster.run(client.once('job', job, { rememberMs: Infinity, ifInterrupted: mode }));
    await expect(call(() => Promise.reject(new Error('failed')))).rejects.toThrow('failed');
    expect((await call(() => {})).ran).toBe(mode === 'retry');
    expect(await call(() => {})).toEqual({ ran: false });
    const { items } = await cluster.run(client.listPage('__once/'));
    // The second record describes the failed attempt, which was retried.
    expect(items.map(({ ephemeral }) => ephemeral)).toEqual(mode === 'retry' ? [undefined, true] : [undefined]);
  });

  describe.each([
    ['retry', true],
    ['skip', false],
  ] as const)('with ifInterrupted: %s', (ifInterrupted, ran) => {
    it.each(['dies', 'throws', 'is aborted', 'is revoked'])(
      `reports ran: ${ran} to a waiter if the first run %s`,
      async (how) => {
        const cluster = await virtualCluster();
        const [first, second] = [cluster.connect().client, cluster.connect().client];
        const manual = manualJob();
        const controller = new AbortController();
        const interrupted = watch(
          first.once('job', manual.job, {
            rememberMs: Infinity,
            ifInterrupted,
            ttlMs: 1000,
            signal: controller.signal,
          }),
        );
        await cluster.advance(10);
        if (how === 'dies') first.close();
        if (how === 'throws') manual.fail(new Error('broken'));
        if (how === 'is aborted') controller.abort();
        if (how === 'is revoked') {
          await cluster.run(second.revokeLease(manual.runs[0]!.token));
          await cluster.advance(300);
          expect(manual.runs[0]!.signal.aborted).toBe(true);
        }
        manual.finish();
        await cluster.advance(10);
        expect(interrupted.error).toBeInstanceOf(Error);
        expect(await cluster.run(second.once('job', () => {}, { rememberMs: Infinity, ifInterrupted }))).toMatchObject({
          ran,
        });
      },
    );
  });
});
