import type { JobContext } from '@raft/core';
import { describe, expect, it } from 'vitest';
import { startCron } from '../../src/jobs/cron.js';
import { decodeCronRecord } from '../../src/jobs/records.js';
import { watch } from '../support/outcome.js';
import { manualJob } from '../../../../tests/support/jobs.js';
import { type TestClient, virtualCluster, type VirtualCluster } from '../support/virtual-cluster.js';

const ttlMs = 1000;

/** Starts a cron job that is due once, 100 ms from now. */
function cronOnce(cluster: VirtualCluster, { client }: TestClient, job: (context: JobContext) => unknown) {
  const at = 800;
  const schedule = {
    pattern: 'once',
    timezone: 'UTC',
    next: (after: number) => (after < at ? at : undefined),
  };
  const { stop } = startCron(client, { name: 'job', schedule: () => schedule, job, options: { ttlMs }, graceMs: 0 });
  const record = async () => decodeCronRecord((await cluster.run(cluster.connect().client.get('__cron/job')))!.value)!;
  return { record, stop };
}

/** Lets the lease of a client expire in the cluster. */
async function loseLock(cluster: VirtualCluster, connection: TestClient): Promise<void> {
  connection.setConnected(false);
  await cluster.advance(2 * ttlMs);
  connection.setConnected(true);
}

const kinds = {
  cron(cluster: VirtualCluster, connection: TestClient, job: (context: JobContext) => unknown) {
    const { record } = cronOnce(cluster, connection, job);
    return async () => (await record()).totals.completed > 0;
  },
  once(cluster: VirtualCluster, { client }: TestClient, job: (context: JobContext) => unknown) {
    const call = watch(client.once('job', job, { rememberMs: Infinity, ttlMs }));
    return async () => {
      const isRecorded = (await cluster.run(cluster.connect().client.get('__once/job'))) !== undefined;
      expect(call.code).toBe(isRecorded ? 'done' : 'RAFT_LEASE_LOST');
      return isRecorded;
    };
  },
};

describe.each(['cron', 'once'] as const)('a %s job that returns after its lease has ended', (kind) => {
  async function running(onStart: (context: JobContext) => unknown = () => {}) {
    const cluster = await virtualCluster();
    const connection = cluster.connect();
    const manual = manualJob();
    const isDone = kinds[kind](cluster, connection, (context) => (onStart(context), manual.job(context)));
    await cluster.advance(300);
    expect(manual.runs).toHaveLength(1);
    return { cluster, connection, manual, isDone };
  }

  it('is recorded as done although the cluster has expired the lease, and its signal aborts', async () => {
    const { cluster, connection, manual, isDone } = await running(({ isHeld }) => isHeld());
    await loseLock(cluster, connection);
    manual.finish();
    await cluster.advance(3 * ttlMs);
    expect([await isDone(), manual.runs.length, manual.runs[0]!.signal.aborted]).toEqual([true, 1, true]);
  });

  it('is recorded as done right after a blocked event loop, with one warning', async () => {
    const { cluster, connection, manual, isDone } = await running();
    manual.runs[0]!.signal.addEventListener('abort', () => {});
    connection.blockedMs = 5000;
    manual.finish();
    await cluster.advance(3 * ttlMs);
    expect([await isDone(), manual.runs.length, manual.runs[0]!.signal.aborted]).toEqual([true, 1, true]);
    expect(connection.warnings).toEqual([expect.stringMatching(/blocked.* at least 4\d{3} ms.*a lock.*raise ttlMs$/)]);
  });

  it('is interrupted if it took its signal and continued after a block, and the log says what to change', async () => {
    const { cluster, connection, manual, isDone } = await running(({ signal }) => signal);
    connection.blockedMs = ttlMs;
    await cluster.advance(2 * ttlMs);
    manual.finish();
    await cluster.advance(3 * ttlMs);
    expect(await isDone()).toBe(false);
    const advice = { cron: /repeats.*attempt 1.*lost the lock.*signal.*ttlMs.*thread/, once: /blocked.*raise ttlMs$/ };
    expect(connection.warnings).toContainEqual(expect.stringMatching(advice[kind]));
  });

  it('is recorded as done before a drain ends', async () => {
    const { cluster, connection, manual, isDone } = await running();
    await loseLock(cluster, connection);
    const closed = connection.client.drain().then(() => connection.client.close());
    manual.finish();
    await cluster.run(closed);
    expect([await isDone(), await cluster.leases()]).toEqual([true, []]);
    expect(connection.warnings).not.toContainEqual(expect.stringMatching(/could not record|still running/));
  });

  it.each(['revokeLease', 'grantLease'])('is recorded as done if a shutdown begins during its %s', async (step) => {
    const { cluster, connection, manual, isDone } = await running();
    await loseLock(cluster, connection);
    const sent = new Promise<void>((resolve) => (connection.onSend = ({ body }) => void (body === step && resolve())));
    manual.finish();
    await cluster.run(sent.then(() => connection.client[Symbol.asyncDispose]()));
    expect([await isDone(), await cluster.leases()]).toEqual([true, []]);
  });

  it('does not hold up a shutdown while its successor has the lock', async () => {
    const { cluster, connection, manual, isDone } = await running();
    await loseLock(cluster, connection);
    await cluster.run(cluster.connect().client.lock(`__${kind}/job`));
    const closed = watch(connection.client[Symbol.asyncDispose]());
    manual.finish();
    await cluster.advance(ttlMs);
    expect([closed.code, await isDone()]).toEqual(['done', false]);
  });

  const nothing = (): void => {};
  it.each<[string, (context: JobContext) => unknown, (context: JobContext) => unknown]>([
    ['isHeld', nothing, ({ isHeld }) => isHeld()],
    ['its signal', ({ signal }) => signal, nothing],
    ['its token', ({ token }) => token, nothing],
  ])('is interrupted if it could have been stopped through %s', async (_, before, after) => {
    const { cluster, connection, manual, isDone } = await running(before);
    await loseLock(cluster, connection);
    after(manual.runs[0]!);
    manual.finish();
    await cluster.advance(3 * ttlMs);
    expect(await isDone()).toBe(false);
    if (kind === 'cron') expect(connection.warnings).toContainEqual(expect.stringContaining('repeats the run'));
    expect(connection.warnings).not.toContainEqual(expect.stringContaining('was blocked'));
  });
});

it.each([true, false])('stop records a cron run that lost its lock, or warns (connected: %s)', async (isConnected) => {
  const cluster = await virtualCluster();
  const connection = cluster.connect({ timeoutMs: ttlMs });
  const manual = manualJob();
  const { record, stop } = cronOnce(cluster, connection, manual.job);
  await cluster.advance(300);
  await loseLock(cluster, connection);
  connection.setConnected(isConnected);
  const stopped = stop();
  manual.finish();
  await cluster.run(stopped);
  const warnings = connection.warnings.filter((line) => line.includes('may run again'));
  expect([(await record()).totals.completed, warnings.length]).toEqual(isConnected ? [1, 0] : [0, 1]);
});

describe('a stale holder', () => {
  it.each(['running', 'completed'])("leaves a cron job's record alone if its successor is %s", async (state) => {
    const cluster = await virtualCluster();
    const [stale, successor] = [cluster.connect({ owner: 'stale' }), cluster.connect({ owner: 'successor' })];
    const [first, second] = [manualJob(), manualJob()];
    const { record } = cronOnce(cluster, stale, first.job);
    await cluster.advance(300);
    cronOnce(cluster, successor, second.job);
    await loseLock(cluster, stale);
    if (state === 'completed') second.finish();
    await cluster.advance(100);
    const before = await record();
    expect([...before.recent, ...before.running].at(-1)).toMatchObject({ owner: 'successor', attempt: 2 });
    first.finish();
    await cluster.advance(3 * ttlMs);
    expect(await record()).toEqual(before);
  });

  it("leaves a successor's record of a once job alone", async () => {
    const cluster = await virtualCluster();
    const [stale, successor] = [cluster.connect({ owner: 'stale' }), cluster.connect({ owner: 'successor' })];
    const manual = manualJob();
    const call = watch(stale.client.once('job', manual.job, { rememberMs: Infinity, ttlMs }));
    await cluster.advance(10);
    const next = watch(successor.client.once('job', () => 2, { rememberMs: Infinity }));
    await loseLock(cluster, stale);
    const before = await cluster.run(successor.client.get('__once/job'));
    manual.finish();
    await cluster.advance(3 * ttlMs);
    expect([call.code, next.value]).toEqual(['RAFT_LEASE_LOST', { ran: true, result: 2 }]);
    expect(await cluster.run(successor.client.get('__once/job'))).toEqual(before);
  });
});

it('logs one warning for a block that costs several locks', async () => {
  const cluster = await virtualCluster();
  const connection = cluster.connect();
  const locks = await cluster.run(Promise.all(['a', 'b', 'c'].map((name) => connection.client.lock(name))));
  connection.blockedMs = 11_000;
  expect(locks.map(({ isHeld }) => isHeld())).toEqual([false, false, false]);
  expect(connection.warnings.filter((line) => line.includes('blocked'))).toEqual([expect.stringMatching(/10\d{3} ms/)]);
});
