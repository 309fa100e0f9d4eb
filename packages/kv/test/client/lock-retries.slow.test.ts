import { RaftError } from '@raft/core';
import { describe, expect, it } from 'vitest';
import type { KvClientOptions, OnceOptions } from '../../src/index.js';
import { watch } from '../support/outcome.js';
import { manualJob } from '../../../../tests/support/jobs.js';
import { virtualCluster } from '../support/virtual-cluster.js';
import { world } from '../support/world.js';

/** Starts a `once` job on a client whose timeout is much shorter than the TTL. */
async function runningOnce(clientOptions: Partial<KvClientOptions> = {}, options: Partial<OnceOptions> = {}) {
  const cluster = await virtualCluster();
  const connection = cluster.connect({ timeoutMs: 200, ...clientOptions });
  const manual = manualJob();
  const call = watch(connection.client.once('job', manual.job, { rememberMs: Infinity, ttlMs: 3000, ...options }));
  await cluster.advance(10);
  expect(manual.runs).toHaveLength(1);
  return { cluster, connection, manual, call };
}

describe('once', () => {
  it("records a job that ends during an outage longer than the client's timeout, even if its caller aborts", async () => {
    const controller = new AbortController();
    const { cluster, connection, manual, call } = await runningOnce({}, { signal: controller.signal });
    const waiter = watch(cluster.connect().client.once('job', () => {}, { rememberMs: Infinity }));
    connection.setConnected(false);
    manual.finish();
    await cluster.advance(1000);
    controller.abort();
    connection.setConnected(true);
    await cluster.advance(500);
    expect([call.value, waiter.value]).toEqual([{ ran: true, result: 'finished' }, { ran: false }]);
  });

  it('keeps trying to record a job beyond one TTL while renewals succeed', async () => {
    const { cluster, connection, manual, call } = await runningOnce({}, { ttlMs: 500 });
    connection.losesResponse = ({ body }) => body === 'transaction';
    manual.finish();
    await cluster.advance(1200);
    connection.losesResponse = () => false;
    await cluster.advance(100);
    expect(call.value).toEqual({ ran: true, result: 'finished' });
  });

  it('stops trying to record a job one TTL after the lock is lost', async () => {
    const { cluster, connection, manual, call } = await runningOnce({}, { ttlMs: 500 });
    connection.setConnected(false);
    manual.finish();
    await cluster.advance(1500);
    expect(call.code).toBe('RAFT_LEASE_LOST');
  });

  it.each([
    ['maxInFlight', 1],
    ["the session's window", 1100],
  ])("records a job while the application's writes fill %s", async (_, count) => {
    const { cluster, connection, manual } = await runningOnce({ maxInFlight: count });
    connection.losesResponse = ({ body }) => body === 'set' || body === 'batch';
    for (let n = 0; n < count; n++) watch(connection.client.set('k', 'v', { timeoutMs: 60_000 }));
    await cluster.advance(1);
    manual.finish();
    await cluster.advance(10);
    expect(await cluster.run(cluster.connect().client.get('__once/job'))).toBeDefined();
  });

  it.each(['get', 'transaction'])('with skip, runs the job although responses to its %s are lost', async (type) => {
    const cluster = await virtualCluster();
    const connection = cluster.connect({ timeoutMs: 200 });
    connection.losesResponse = ({ body }) => body === type && connection.sent.some(({ grantLease }) => grantLease);
    const call = watch(
      connection.client.once('job', () => 7, { rememberMs: Infinity, ttlMs: 3000, ifInterrupted: 'skip' }),
    );
    await cluster.advance(600);
    expect(call.code).toBe('pending');
    connection.losesResponse = () => false;
    await cluster.advance(200);
    expect(call.value).toEqual({ ran: true, result: 7 });
  });
});

it('passes on a lock that was released during an outage when the outage ends, not when the TTL does', async () => {
  const cluster = await virtualCluster();
  const connection = cluster.connect({ timeoutMs: 200 });
  const manual = manualJob();
  const holder = watch(connection.client.withLock('l', manual.job, { ttlMs: 30_000 }));
  await cluster.advance(10);
  const waiter = watch(cluster.connect().client.withLock('l', () => 'next'));
  connection.setConnected(false);
  manual.finish();
  await cluster.advance(1000);
  expect([holder.value, waiter.code]).toEqual(['finished', 'pending']);
  connection.setConnected(true);
  await cluster.advance(1500);
  expect(waiter.value).toBe('next');
});

it.each(['RAFT_STORAGE_FULL', 'RAFT_MEMORY_FULL'] as const)(
  'retries the record and the release after %s',
  async (code) => {
    const { clock, servers, client } = world({ logger() {} });
    const refusals = { record: 3, release: 3 };
    servers.on('a', ({ request, answer, error }) => {
      const isRecord = Boolean(request.transaction?.success?.[0]?.set);
      if ((isRecord && refusals.record-- > 0) || (request.revokeLease && refusals.release-- > 0))
        error(new RaftError(code, 'full'));
      else if (request.grantLease) answer({ grantLease: { id: 1, holdsLock: true } });
      else if (request.transaction) answer({ transaction: { succeeded: true, results: [{ get: {} }] } });
      else answer({ [request.body!]: {} });
    });
    const call = watch(client.once('job', () => 7, { rememberMs: Infinity }));
    await clock.advance(8000);
    expect([call.value, refusals, clock.timers]).toEqual([{ ran: true, result: 7 }, { record: -1, release: -1 }, 0]);
  },
);

it('lets the caller of once abort while the cluster is full, and still records the job', async () => {
  const { clock, servers, client } = world({ logger() {} });
  let isFull = true;
  let isRecorded = false;
  servers.on('a', ({ request, answer, error }) => {
    const isRecord = Boolean(request.transaction?.success?.[0]?.set);
    if (isRecord && isFull) return error(new RaftError('RAFT_MEMORY_FULL', 'full'));
    isRecorded ||= isRecord;
    if (request.grantLease) answer({ grantLease: { id: 1, holdsLock: true } });
    else if (request.transaction) answer({ transaction: { succeeded: true, results: [{ get: {} }] } });
    else answer({ [request.body!]: {} });
  });
  const controller = new AbortController();
  const call = watch(client.once('job', () => 7, { rememberMs: Infinity, signal: controller.signal }));
  await clock.advance(3000);
  controller.abort();
  await clock.advance(1100);
  expect(call.error).toMatchObject({ code: 'RAFT_MEMORY_FULL' });
  isFull = false;
  await clock.advance(1100);
  expect([isRecorded, clock.timers]).toEqual([true, 0]);
});

it("keeps a lease when a renewal takes longer than the client's timeout", async () => {
  const { clock, servers, client } = world({ timeoutMs: 100 });
  servers.on('a', ({ request, answer }) => {
    if (request.grantLease) answer({ grantLease: { id: 1 } });
    else clock.setTimer(clock.now() + 150, () => answer({ renewLeases: {} }));
  });
  const lease = await client.lease({ ttlMs: 3000 });
  await clock.advance(6000);
  expect(lease.isHeld()).toBe(true);
  client.close();
});

it('keeps a waiter that has to queue again while the client is at maxInFlight', async () => {
  const cluster = await virtualCluster();
  const manual = manualJob();
  watch(cluster.connect().client.withLock('l', manual.job));
  await cluster.advance(10);
  const connection = cluster.connect({ maxInFlight: 1 });
  const waiter = watch(connection.client.withLock('l', () => 'ran'));
  await cluster.advance(10);
  connection.losesResponse = ({ body }) => body === 'get';
  watch(connection.client.get('k', { timeoutMs: 600 }));
  await cluster.run(cluster.connect().client.revokeLease((await cluster.leases()).at(-1)!.id));
  manual.finish();
  await cluster.advance(1000);
  expect(waiter.value).toBe('ran');
});
