import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { defineStateMachine } from '@raft/core';
import { joinCluster } from '@raft/embedded';
import type { StoreOverview } from '@raft/kv/internal';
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

test.each([false, true])('sends no values or errors, and names only if allowed (showNames: %s)', async (showNames) => {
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
    expect((await event()).match(/private-\w+|secret/g)).toEqual(showNames ? ['private-lock', 'private-job'] : null);
    expect(await metrics()).not.toMatch(/private|secret/);
  });
});

test('counts failed runs and overdue jobs, and keeps the count when a job is deleted', async () => {
  const { kv, metrics } = await start();
  const counts = async () => (await metrics()).match(/(?<=^raft_kv_(failed_runs_total|\w+_jobs) )\d+/gm)!.map(Number);
  await kv.set('__cron/a', cronRecord(['failed', 'failed', 'interrupted'], 60_000));
  await kv.set('__cron/b', cronRecord(['failed', 'completed'], -120_000));
  expect(await counts()).toEqual([3, 1, 1]);
  await kv.deletePrefix('__cron/');
  expect(await counts()).toEqual([3, 0, 0]);
});

test('reports a failed run of once until it succeeds', async () => {
  const { kv, overview, metrics } = await start({ showNames: true });
  await expect(kv.once('migrate', async () => Promise.reject(new Error('secret')))).rejects.toThrow('secret');
  expect((await overview()).jobs).toMatchObject([{ name: 'migrate', isFailing: true }]);
  await kv.once('migrate', () => {});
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
