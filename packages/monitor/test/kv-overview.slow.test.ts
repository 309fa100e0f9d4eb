import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { defineStateMachine } from '@raft/core';
import { joinCluster } from '@raft/embedded';
import type { CronRecord, StoreOverview } from '@raft/kv/internal';
import { expect, onTestFinished, test } from 'vitest';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import { cronRecord } from '../../../tests/support/cron-records.js';
import { monitor } from '../src/index.js';
import type { MonitorOptions } from '../src/index.js';

skipStalls();

const counter = defineStateMachine({ initial: { count: 0 }, commands: { add: (state) => ++state.count }, queries: {} });

/** Monitors an embedded node that also runs an application's state machine. */
async function start(options: MonitorOptions = {}) {
  const cluster = await joinCluster({ ephemeral: true, stateMachine: counter(), maxMemoryBytes: 2 ** 26 });
  const server = createServer(monitor(cluster.node, options)).listen(0, '127.0.0.1');
  onTestFinished(async () => {
    server.close().closeAllConnections();
    await cluster.close();
  });
  await once(server, 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const event = async (): Promise<string> => {
    let text = '';
    for await (const chunk of (await fetch(`${url}/events`)).body!.pipeThrough(new TextDecoderStream())) {
      if ((text += chunk).includes('\n\n')) break;
    }
    return text.slice('data: '.length, text.indexOf('\n\n'));
  };
  const overview = async () => (JSON.parse(await event()) as { store: StoreOverview }).store;
  return { kv: cluster.kv, event, overview, metrics: async () => (await fetch(`${url}/metrics`)).text() };
}

test.each([false, true])('sends no values, and names and errors only if allowed (showNames: %s)', async (showNames) => {
  const { kv, event, overview, metrics } = await start(showNames ? { showNames } : {});
  await kv.set('secret-key', 'secret-value');
  await kv.set('__cron/private-job', cronRecord(['completed', 'failed'], 60_000));
  await kv.set('__cron/secret-invalid', 'secret');
  await kv.withLock('private-lock', async ({ token }) => {
    expect(await overview()).toMatchObject({
      keys: 3,
      memory: { limitBytes: 2 ** 26 },
      locks: [{ holders: [{ token, owner: expect.stringContaining(`:${process.pid}`) }], waiters: 0, isStuck: false }],
      jobs: [{ isFailing: true, isOverdue: false, runs: [{ outcome: 'completed' }, { outcome: 'failed' }] }],
    });
    expect((await event()).match(/private-\w+|secret[-\w]*|UTC/g)).toEqual(
      showNames ? ['private-lock', 'private-job', 'UTC', 'secret'] : null,
    );
    expect(await metrics()).not.toMatch(showNames ? /private-lock|secret/ : /private|secret/);
  });
});

test('counts failed runs and overdue jobs, and keeps the count when a job is deleted', async () => {
  const { kv, metrics } = await start();
  const counts = async () => (await metrics()).match(/(?<=^raft_kv_(failed_runs_total|\w+_jobs) )\d+/gm)!.map(Number);
  await kv.set('__cron/a', cronRecord(['failed', 'failed', 'interrupted'], 60_000));
  await kv.set('__cron/b', cronRecord(['failed', 'completed'], -120_000));
  expect(await counts()).toEqual([3, 1, 1, 1]);
  await kv.deletePrefix('__cron/');
  expect(await counts()).toEqual([3, 0, 0, 0]);
});

test('names a bounded number of jobs for each problem', async () => {
  const { kv, metrics } = await start({ showNames: true });
  const series = async () => (await metrics()).match(/(?<=^raft_kv_job_problem\{).*(?=\} 1$)/gm);
  const failed = JSON.parse(cronRecord(['failed'], 600_000)) as CronRecord;
  const running = [{ ...failed.recent[0], state: 'waiting', failures: 1, crashes: 0 }];
  await kv.set('__cron/retrying', JSON.stringify({ ...failed, running }));
  await kv.set('__cron/recovered', cronRecord(['failed', 'completed'], 600_000));
  await kv.set('__cron/a"b\\c', cronRecord(['completed', 'interrupted'], 600_000));
  for (const end of 'ab') await kv.set(`__cron/${'x'.repeat(120)}${end}`, cronRecord([], -120_000));
  expect(await series()).toEqual([
    'name="retrying",problem="failing"',
    `name="${'x'.repeat(120)}…",problem="overdue"`,
    String.raw`name="a\"b\\c",problem="abandoned"`,
  ]);
  for (let n = 0; n < 25; n++) await kv.set(`__cron/${n}`, cronRecord(['failed'], -120_000));
  expect(await series()).toHaveLength(60);
});

test('shows the pattern and the last error of a job that has recovered, escaped and bounded', async () => {
  const { kv, overview } = await start({ showNames: true });
  await kv.set('__cron/a', cronRecord(['failed', 'completed'], 60_000).replace('secret', 'x'.repeat(5000)));
  const text = expect.stringMatching(/^Error: \\\w+\[2Jx{189}…$/);
  expect((await overview()).jobs).toMatchObject([{ pattern: '* * * * *', isFailing: false, lastError: { text } }]);
});

test('hides the error of once without showNames', async () => {
  const { kv, overview, event } = await start();
  await expect(
    kv.once('migrate', async () => Promise.reject(new Error('secret')), { rememberMs: Infinity }),
  ).rejects.toThrow('secret');
  expect((await overview()).jobs).toMatchObject([{ isFailing: true }]);
  expect(await event()).not.toMatch(/secret|migrate/);
});

test('shows a requested run as due now', async () => {
  const { kv, overview } = await start();
  const running = [{ scheduledAt: 1, attempt: 0, owner: '', startedAt: 1, state: 'waiting', failures: 0, crashes: 0 }];
  await kv.set('__cron/a', JSON.stringify({ ...(JSON.parse(cronRecord([], 600_000)) as CronRecord), running }));
  expect((await overview()).jobs).toMatchObject([{ nextInMs: 0, isOverdue: false, runs: [] }]);
});

test.each([60_000, Infinity])(
  'reports a failed run of once that is not retried, with rememberMs %d',
  async (rememberMs) => {
    const { kv, overview, metrics } = await start({ showNames: true });
    const call = kv.once('charge', async () => Promise.reject(new Error('declined')), {
      rememberMs,
      ifInterrupted: 'skip',
    });
    await expect(call).rejects.toThrow('declined');
    expect((await overview()).jobs).toMatchObject([{ name: 'charge', isFailing: true }]);
    expect(await metrics()).toContain('\nraft_kv_failed_runs_total 1\n');
  },
);

test('reports a failed run of once until it succeeds', async () => {
  const { kv, overview, metrics } = await start({ showNames: true });
  await expect(
    kv.once('migrate', async () => Promise.reject(new Error('secret')), { rememberMs: Infinity }),
  ).rejects.toThrow('secret');
  expect((await overview()).jobs).toMatchObject([
    { name: 'migrate', isFailing: true, lastError: { text: 'Error: secret' } },
  ]);
  await kv.once('migrate', () => {}, { rememberMs: Infinity });
  await expect.poll(async () => (await overview()).jobs).toEqual([]);
  expect(await metrics()).toContain('\nraft_kv_failed_runs_total 1\n');
});

test('lists the locks and jobs that need attention first, however many others there are', async () => {
  const { kv, overview } = await start({ showNames: true });
  const names = Array.from({ length: 50 }, (_, at) => `a${at}`);
  await Promise.all(names.map(async (name) => kv.set(`__cron/${name}`, cronRecord(['completed'], 60_000))));
  await kv.set('__cron/z', cronRecord([], -120_000));
  let release!: () => void;
  const held = new Promise<void>((resolve) => (release = resolve));
  const jobs = [...names, 'z', 'z', '__cron/z', '__cron/z'].map(async (name) => kv.withLock(name, async () => held));
  await expect.poll(async () => (await kv.locks()).reduce((sum, { waiters }) => sum + 1 + waiters, 0)).toBe(54);
  const { locks, lockCount, jobs: listed, jobCount } = await overview();
  release();
  await Promise.all(jobs);
  expect([lockCount, locks.length, jobCount, listed.length]).toEqual([51, 20, 51, 20]);
  expect([locks[0], listed[0]]).toMatchObject([
    { name: 'z', waiters: 1 },
    { name: 'z', isOverdue: true },
  ]);
});
