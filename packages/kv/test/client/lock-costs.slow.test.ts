import { describe, expect, it } from 'vitest';
import { watch } from '../support/outcome.js';
import { manualJob } from '../../../../tests/support/jobs.js';
import { type TestClient, virtualCluster } from '../support/virtual-cluster.js';

/** Returns the types of the requests since the last call, without those that find the leader or keep a session. */
const takeRequests = ({ sent }: TestClient): unknown[] =>
  sent
    .splice(0)
    .map(({ body }) => body)
    .filter((type) => /get|transaction|grantLease|revokeLease/.test(type ?? ''));

async function connected() {
  const cluster = await virtualCluster();
  const connection = cluster.connect();
  await cluster.run(connection.client.set('k', 'v'));
  return { cluster, connection, client: connection.client };
}

describe('once', () => {
  async function done() {
    const setup = await connected();
    await setup.cluster.run(setup.client.once('job', () => {}, { rememberMs: Infinity }));
    return setup;
  }

  it('writes three entries for a new job, and none for a job that is done', async () => {
    const { cluster, connection, client } = await done();
    expect(takeRequests(connection)).toEqual(['get', 'grantLease', 'get', 'transaction', 'revokeLease']);
    expect(await cluster.run(client.once('job', () => {}, { rememberMs: Infinity }))).toEqual({ ran: false });
    expect(takeRequests(connection)).toEqual(['get']);
  });

  it('waits for a run that was recorded before it started', async () => {
    const { cluster, client } = await connected();
    const manual = manualJob();
    watch(client.once('job', manual.job, { rememberMs: Infinity, ifInterrupted: 'skip' }));
    await cluster.advance(10);
    const second = watch(client.once('job', () => {}, { rememberMs: Infinity }));
    await cluster.advance(50);
    expect(second.code).toBe('pending');
    manual.finish();
    await cluster.advance(10);
    expect(second.value).toEqual({ ran: false });
  });

  it('keeps reading through an outage until its timeout, its signal or the closing of the client', async () => {
    const { cluster } = await done();
    const [open, closing] = [cluster.connect({ timeoutMs: 50 }), cluster.connect()];
    open.setConnected(false);
    closing.setConnected(false);
    const controller = new AbortController();
    const calls = [
      open.client.once('job', () => {}, { rememberMs: Infinity, ttlMs: 100 }),
      open.client.once('job', () => {}, { rememberMs: Infinity, timeoutMs: 300 }),
      open.client.once('job', () => {}, { rememberMs: Infinity, signal: controller.signal }),
      closing.client.once('job', () => {}, { rememberMs: Infinity }),
    ].map((call) => watch(call));
    await cluster.advance(290);
    expect(calls.map(({ code }) => code)).toEqual(['pending', 'pending', 'pending', 'pending']);
    controller.abort();
    void closing.client.drain();
    await cluster.advance(20);
    expect(calls.map(({ code }) => code)).toEqual(['pending', 'RAFT_TIMEOUT', 'RAFT_ABORTED', 'RAFT_ABORTED']);
    open.setConnected(true);
    await cluster.advance(1200);
    expect(calls[0]!.value).toEqual({ ran: false });
  });

  it('rejects for a job that is done if its signal has already aborted', async () => {
    const { cluster, client } = await done();
    const call = cluster.run(client.once('job', () => {}, { rememberMs: Infinity, signal: AbortSignal.abort() }));
    await expect(call).rejects.toMatchObject({ code: 'RAFT_ABORTED' });
  });

  it('runs the job again in a cluster that has lost the record', async () => {
    const { cluster, client } = await done();
    await cluster.restartEmpty();
    expect(await cluster.run(client.once('job', () => 2, { rememberMs: Infinity }))).toEqual({ ran: true, result: 2 });
  });
});

describe('a request for a lock', () => {
  /** Queues `count` calls of one client, the first of which holds the lock. */
  async function queued(count: number) {
    const setup = await connected();
    const manual = manualJob();
    for (let n = 0; n < count; n++) watch(setup.client.withLock('l', manual.job));
    await setup.cluster.advance(10);
    takeRequests(setup.connection);
    return { ...setup, manual };
  }

  it("is sent with the next release if two of the client's leases are ahead of it, and keeps its order", async () => {
    const { cluster, connection, client, manual } = await queued(2);
    const order: number[] = [];
    for (const n of [1, 2]) watch(client.withLock('l', () => order.push(n)));
    await cluster.advance(1);
    expect(takeRequests(connection)).toEqual([]);
    manual.finish();
    await cluster.advance(1);
    expect(takeRequests(connection)).toEqual(['revokeLease', 'grantLease', 'grantLease']);
    watch(client.withLock('l', () => order.push(3)));
    manual.finish();
    await cluster.advance(20);
    expect(order).toEqual([1, 2, 3]);
  });

  it.each([
    [1, 0],
    [2, 5],
  ])("behind %i of the client's leases is sent within %i ms without a release", async (count, ms) => {
    const { cluster, connection, client } = await queued(count);
    watch(client.withLock('l', () => {}));
    await cluster.advance(ms);
    expect(takeRequests(connection)).toEqual(['grantLease']);
  });

  it('starts to poll with the next release too', async () => {
    const { cluster, connection, client, manual } = await queued(2);
    watch(client.withLock('l', () => {}));
    await cluster.advance(6);
    expect(connection.sent.splice(0).map(({ body }) => body)).toEqual(['grantLease']);
    manual.finish();
    await cluster.advance(1);
    expect(connection.sent.map(({ body }) => body)).toEqual(['revokeLease', 'waitForLock']);
  });

  it('is not delayed for another lock or by tryWithLock', async () => {
    const { cluster, connection, client } = await queued(2);
    watch(client.withLock('other', manualJob().job));
    watch(client.tryWithLock('l', () => {}));
    await cluster.advance(0);
    expect(takeRequests(connection)).toEqual(['grantLease', 'grantLease']);
  });

  it('is never sent if it is aborted during the delay', async () => {
    const { cluster, connection, client } = await queued(2);
    const controller = new AbortController();
    const call = watch(client.withLock('l', () => {}, { signal: controller.signal }));
    controller.abort();
    await cluster.advance(1);
    expect(call.code).toBe('RAFT_ABORTED');
    await cluster.advance(10);
    expect(takeRequests(connection)).toEqual([]);
  });
});
