import { promisify } from 'node:util';
import { joinCluster } from '@raft/embedded';
import express from 'express';
import { rateLimit } from 'express-rate-limit';
import { afterAll, expect, test, vi } from 'vitest';
import { freeBasePort } from '../../../tests/support/ports.js';
import { rateLimitStore } from '../src/express-rate-limit.js';
import { sessionStore } from '../src/express-session.js';
import { keyvStore } from '../src/keyv.js';
import { serve } from './support.js';

// The other two instances never start.
const listen = `127.0.0.1:${await freeBasePort()}`;
const cluster = await joinCluster({ discover: listen, listen, ephemeral: true, logger() {} });
afterAll(() => cluster.close());

test('every call has the short timeout', async () => {
  const [sessions, limits, cache] = [sessionStore(cluster.kv), rateLimitStore(cluster.kv), keyvStore(cluster.kv)];
  const calls = [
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
  await Promise.all(calls.map((call) => expect(call).rejects.toThrow('400 ms')));
});

test('a failed refund warns instead of rejecting', async () => {
  using warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  await rateLimitStore(cluster.kv).decrement('a');
  expect(warn).toHaveBeenCalledWith(expect.objectContaining({ message: expect.stringContaining('400 ms') }));
});

test.each([
  [true, 200],
  [false, 500],
])('with passOnStoreError %s, the status is %i', async (passOnStoreError, status) => {
  const store = rateLimitStore(cluster.kv, { timeoutMs: 1 });
  const limiter = rateLimit({ store, passOnStoreError, logger: { error() {}, warn() {} } });
  const url = await serve(express().use(limiter, (_request, response) => void response.end()));
  expect((await fetch(url)).status).toBe(status);
});
