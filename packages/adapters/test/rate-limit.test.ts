import express from 'express';
import { rateLimit } from 'express-rate-limit';
import { expect, test, vi } from 'vitest';
import { virtualCluster } from '../../kv/test/support/virtual-cluster.js';
import { rateLimitStore } from '../src/express-rate-limit.js';
import { serve, startKv } from './support.js';

const kv = await startKv();
const store = rateLimitStore(kv, { prefix: 'rate/' });

test('two servers share a limit', async () => {
  const responses = [];
  for (let server = 0; server < 2; server++) {
    const limiter = rateLimit({ limit: 1, windowMs: 3_600_000, store: rateLimitStore(kv, { prefix: 'shared/' }) });
    responses.push(await fetch(await serve(express().use(limiter, (_request, response) => void response.end()))));
  }
  expect(responses.map(({ status }) => status)).toEqual([200, 429]);
  expect(Number(responses[1]?.headers.get('Retry-After'))).toBeGreaterThan(60);
  const admin = rateLimitStore(kv, { prefix: 'shared/' });
  expect(await admin.get('127.0.0.1')).toMatchObject({ totalHits: 2 });
  await admin.resetAll();
  expect(await admin.get('127.0.0.1')).toBeUndefined();
});

test.each([undefined, {}, { localFallback: true }])('requires a prefix, which the options %o lack', (options) => {
  expect(() => rateLimitStore(kv, options as never)).toThrow('requires a prefix');
});

test('limiters with equal settings count and reset separately', async () => {
  const [login, reset] = [rateLimitStore(kv, { prefix: 'login/' }), rateLimitStore(kv, { prefix: 'reset/' })];
  for (const limits of [login, reset]) rateLimit({ store: limits, windowMs: 7_200_000, limit: 5 });
  await Promise.all([login.increment('a'), login.increment('a'), reset.increment('a')]);
  await login.resetAll();
  expect([await login.get('a'), await reset.get('a')]).toMatchObject([undefined, { totalHits: 1 }]);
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
  ['long, with a lone surrogate', `${'y'.repeat(5000)}\ud800`],
  ['long, with another one', `${'y'.repeat(5000)}\ud801`],
  ['a long array', ['y'.repeat(5000)]],
])('counts a client whose name is %s', async (_, client) => {
  expect(await store.increment(client as never)).toMatchObject({ totalHits: 1 });
});

test.each([{ prefix: '' }, { prefix: '\ud800' }, { timeoutMs: 0 }, { timeout: 1 }])(
  'rejects the options %o',
  (options) => {
    expect(() => rateLimitStore(kv, { prefix: 'rate/', ...options })).toThrow(Object.keys(options)[0]);
  },
);

test('rejects a cluster in place of its kv', () => {
  expect(() => rateLimitStore({ kv } as never, { prefix: 'rate/' })).toThrow('cluster.kv');
});

test.each([
  ['has ended', 0],
  ['has ended only on another replica', 20],
])('hits in a window that %s share one new window', async (client, remainingMs) => {
  await kv.increment(`rate/${client}`, 1000, { ttlMs: 3_600_000 });
  const increment = kv.increment.bind(kv);
  let delay: Promise<unknown> | undefined;
  using _ = vi.spyOn(kv, 'increment').mockImplementation(async (...args) => {
    const [hit] = await Promise.all([increment(...args), delay]);
    return hit.value > 1000 ? { ...hit, remainingMs } : hit;
  });
  const early = Promise.all([1, 2, 3].map(() => rateLimitStore(kv, { prefix: 'rate/' }).increment(client)));
  // This hit lands in the old window, but gets its response after the others have started the new one.
  delay = early;
  const late = store.increment(client);
  delay = undefined;
  expect(new Set([...(await early), await late].map(({ totalHits }) => totalHits))).toEqual(new Set([1, 2, 3, 4]));
});

test('a window ends with its TTL, although the key is deleted later', async () => {
  const { connect, run, advance } = await virtualCluster();
  const limits = rateLimitStore(connect().client, { prefix: 'rate/' });
  limits.init({ windowMs: 1000, limit: 1 });
  await run(limits.increment('a'));
  await advance(1000);
  expect(await run(limits.get('a'))).toBeUndefined();
  expect(await run(limits.increment('a'))).toMatchObject({ totalHits: 1 });
});
