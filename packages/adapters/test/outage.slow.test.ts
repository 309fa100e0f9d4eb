import { promisify } from 'node:util';
import express from 'express';
import { rateLimit } from 'express-rate-limit';
import { expect, onTestFinished, test, vi } from 'vitest';
import { watch } from '../../kv/test/support/outcome.js';
import { start } from '../../kv/test/support/routed-client.js';
import { virtualCluster } from '../../kv/test/support/virtual-cluster.js';
import { rateLimitStore } from '../src/express-rate-limit.js';
import { sessionStore } from '../src/express-session.js';
import { keyvStore } from '../src/keyv.js';
import type { AdapterKv, AdapterOptions } from '../src/options.js';
import { serve } from './support.js';

function callEverything(kv: AdapterKv, options?: AdapterOptions): Promise<unknown>[] {
  const [sessions, limits, cache] = [
    sessionStore(kv, options),
    rateLimitStore(kv, { ...options, prefix: 'rate/' }),
    keyvStore(kv, options),
  ];
  return [
    promisify((done) => sessions.length(done))(),
    promisify((done) => sessions.get('a', done))(),
    promisify((done) => sessions.set('b', {}, done))(),
    promisify((done) => sessions.touch('c', {}, done))(),
    promisify((done) => sessions.destroy('d', done))(),
    limits.increment('a'),
    limits.get('c'),
    limits.resetKey('d'),
    cache.get('a'),
    cache.set('b', ''),
    cache.delete('c'),
    cache.clear(),
    cache.iterator().next(),
  ];
}

async function startCluster() {
  const cluster = await virtualCluster();
  const app = cluster.connect();
  const ids = ['1', '2', '3'];
  function setQuorum(hasQuorum: boolean): void {
    for (const from of ids)
      for (const to of ids) if (from !== to) cluster.network[hasQuorum ? 'heal' : 'cut'](from, to);
  }
  await cluster.run(app.client.set('key', ''));
  return { ...cluster, app, kv: app.client, setQuorum };
}

test.each(['has a learner and no quorum', 'is unreachable'])(
  'calls wait as long as an election can take, and then fail quickly while the cluster %s',
  async (fault) => {
    const { app, kv, setQuorum, advance, run, leaderId } = await startCluster();
    if (fault.includes('learner')) await run(kv.changeMembers({ learners: [leaderId() === '1' ? '2' : '1'] }));
    const setUp = (isUp: boolean) => (fault === 'is unreachable' ? app.setConnected(isUp) : setQuorum(isUp));
    async function waitThroughElection() {
      setUp(false);
      const calls = Promise.all(callEverything(kv));
      const outcome = watch(calls);
      await advance(4000);
      expect(outcome.settled).toBe(false);
      setUp(true);
      await run(calls);
    }
    await waitThroughElection();
    setUp(false);
    for (const ms of [6500, 500]) {
      const calls = callEverything(kv).map((call) => watch(call));
      await advance(ms);
      const code = expect.stringMatching(/^RAFT_(TIMEOUT|UNKNOWN_OUTCOME)$/);
      for (const { error } of calls)
        expect(error).toMatchObject({ code, message: expect.stringContaining('no leader') });
    }
    setUp(true);
    await advance(3000);
    await run(Promise.all(callEverything(kv)));
    await waitThroughElection();
  },
);

test('a call waits 30 s while the cluster has a leader', async () => {
  const { app, kv, advance } = await startCluster();
  app.losesResponse = (request) => !request.status;
  const call = watch(keyvStore(kv).get('a'));
  await advance(29_000);
  expect(call.settled).toBe(false);
  await advance(1100);
  expect(call.error).toMatchObject({ code: 'RAFT_TIMEOUT' });
});

test('a read does not spend half of that time on a silent server', async () => {
  const { client, leader, silent, time, run } = await start('remote');
  await run(client.set('k', 'v'));
  silent.add(leader.id);
  const read = watch(keyvStore(client).get('a'));
  await time.advance(3000);
  expect([read.settled, read.error]).toEqual([true, undefined]);
});

test.each([400, 8000])('every call obeys a timeoutMs of %i', async (timeoutMs) => {
  const { kv, setQuorum, run } = await startCluster();
  setQuorum(false);
  await run(
    Promise.all(callEverything(kv, { timeoutMs }).map((call) => expect(call).rejects.toThrow(`${timeoutMs} ms`))),
  );
});

test('closing the client ends the calls', async () => {
  const { kv, setQuorum, advance, run } = await startCluster();
  setQuorum(false);
  const call = keyvStore(kv).get('a');
  await advance(1000);
  kv.close();
  await expect(run(call)).rejects.toMatchObject({ code: 'RAFT_ABORTED' });
});

test('localFallback counts per instance until the cluster is back, and warns', async () => {
  const { app, kv, setQuorum, advance, run } = await startCluster();
  onTestFinished(() => void vi.useRealTimers());
  const store = rateLimitStore(kv, { prefix: 'rate/', localFallback: true });
  const hit = async (client: string) => (await run(store.increment(client))).totalHits;
  await run(kv.increment('rate/c', 7));
  setQuorum(false);
  expect([await hit('a'), await hit('a'), await hit('b')]).toEqual([1, 2, 1]);
  expect(app.warnings).toEqual([expect.stringContaining('counting per instance')]);
  await run(store.decrement('a'));
  expect(app.warnings.slice(1)).toEqual([expect.stringContaining('failed to refund')]);
  expect(await hit('a')).toBe(2);
  vi.setSystemTime(Date.now() + 60_000);
  expect(await hit('a')).toBe(1);
  setQuorum(true);
  await advance(3000);
  expect(await hit('c')).toBe(8);
});

test.each([
  [true, 200],
  [false, 500],
])('with passOnStoreError %s, the status is %i', async (passOnStoreError, status) => {
  const { kv } = await startCluster();
  kv.close();
  const limiter = rateLimit({
    store: rateLimitStore(kv, { prefix: 'rate/' }),
    passOnStoreError,
    logger: { error() {}, warn() {} },
  });
  const url = await serve(express().use(limiter, (_request, response) => void response.end()));
  expect((await fetch(url)).status).toBe(status);
});
