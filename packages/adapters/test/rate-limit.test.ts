import express from 'express';
import { rateLimit } from 'express-rate-limit';
import { expect, test } from 'vitest';
import { rateLimitStore } from '../src/express-rate-limit.js';
import { longTimeout, serve, startKv } from './support.js';

const kv = await startKv();
const store = rateLimitStore(kv, longTimeout);

test('two servers share a limit', async () => {
  const responses = [];
  for (let server = 0; server < 2; server++) {
    const limiter = rateLimit({ limit: 1, windowMs: 3_600_000, store: rateLimitStore(kv, longTimeout) });
    responses.push(await fetch(await serve(express().use(limiter, (_request, response) => void response.end()))));
  }
  expect(responses.map(({ status }) => status)).toEqual([200, 429]);
  expect(Number(responses[1]?.headers.get('Retry-After'))).toBeGreaterThan(60);
  await store.resetAll();
  expect(await store.get('127.0.0.1')).toBeUndefined();
});

test('a refund keeps the window, and does not start one', async () => {
  await Promise.all([store.increment('a'), store.increment('a'), store.decrement('a')]);
  expect(await store.get('a')).toMatchObject({ totalHits: 1 });
  expect(await kv.ttl('rate/a')).toBeLessThanOrEqual(60_000);
  await store.resetKey('a');
  await store.decrement('a');
  expect(await store.get('a')).toBeUndefined();
});

test('counts a client whose name is too long for a key', async () => {
  expect(await store.increment('x'.repeat(5000))).toMatchObject({ totalHits: 1 });
});

test.each([
  ['undefined', undefined],
  ['a long array', ['y'.repeat(5000)]],
])('counts a client whose name is %s', async (_, client) => {
  expect(await store.increment(client as never)).toMatchObject({ totalHits: 1 });
});

test.each([{ prefix: '' }, { timeoutMs: 0 }, { timeout: 1 }])('rejects the options %o', (options) => {
  expect(() => rateLimitStore(kv, options as object)).toThrow(Object.keys(options)[0]);
});

test('rejects a cluster in place of its kv', () => {
  expect(() => rateLimitStore({ kv } as never)).toThrow('cluster.kv');
});
