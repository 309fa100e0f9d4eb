import keyvTestSuite, { keyvIteratorTests } from '@keyv/test-suite';
import { Keyv } from 'keyv';
import { Keyv as Keyv6 } from 'keyv-6';
import * as vitest from 'vitest';
import { expect, test } from 'vitest';
import { keyvStore } from '../src/keyv.js';
import { startKv } from './support.js';

const kv = await startKv();
const store = () => keyvStore(kv);

vitest.describe('the published suite', () => {
  // Its types are from a release of Vitest that had `bench`, which it does not call.
  keyvTestSuite(vitest as never, Keyv, store);
  keyvIteratorTests(vitest as never, Keyv, store);
});

test.each([true, false])('clears only its own namespace, with useKeyPrefix %s', async (useKeyPrefix) => {
  const caches = ['a', 'a/b', 'a:b'].map((namespace) => new Keyv(store(), { namespace, useKeyPrefix }));
  for (const cache of caches) await cache.set('key', 1);
  await caches[0]?.clear();
  expect(await Promise.all(caches.map((cache) => cache.get('key')))).toEqual([undefined, 1, 1]);
});

test('passes the TTL to the cluster, so that unread values are freed', async () => {
  await store().set('key', 'value', 600_000.5);
  expect(await kv.ttl('keyv//key')).toBeLessThanOrEqual(600_001);
});

test('Keyv 6 clears only its own namespace', async () => {
  const caches = [new Keyv6(store()), new Keyv6(store(), { namespace: 'a' })];
  for (const cache of caches) await cache.set('key', 1);
  await caches[0]?.clear();
  expect(await Promise.all(caches.map((cache) => cache.get('key')))).toEqual([undefined, 1]);
});

test('namespaces and keys with colons never overlap', async () => {
  const options = { prefix: 'colons/' };
  const keys = ['k', ':k', '::k', 'a::k', 'a:::k', 'b::k', 'a::b::k', '2001:db8::1', '\uffff003a:k', '\uffff::'];
  const caches = [
    ...[undefined, 'a', 'a:', 'a::', 'a::b', 'a\uffff003a', ':'].map(
      (namespace) => new Keyv6(keyvStore(kv, options), namespace ? { namespace } : {}),
    ),
    new Keyv(keyvStore(kv, options), { namespace: 'a', useKeyPrefix: false }) as unknown as Keyv6,
  ];
  for (const [at, cache] of caches.entries()) await Promise.all(keys.map((key) => cache.set(key, at)));
  for (const [at, cache] of caches.entries()) {
    const listed = await Array.fromAsync(cache.iterator() as AsyncIterable<[string, unknown]>);
    expect(new Map(listed)).toEqual(new Map(keys.map((key) => [key, at])));
    await cache.clear();
    expect(await Promise.all(keys.map((key) => cache.get(key)))).toEqual(keys.map(() => undefined));
  }
  expect((await kv.listPage('colons/')).items).toEqual([]);
});

test('Keyv 5 without a namespace reads and clears a stored key with two colons', async () => {
  const plain = keyvStore(kv, { prefix: 'plain/' });
  await kv.set('plain//ban:2001:db8::1', '1');
  expect(await plain.get('ban:2001:db8::1')).toBe('1');
  await plain.clear();
  expect(await kv.get('plain//ban:2001:db8::1')).toBeUndefined();
});

test.each([
  [undefined, 'a:b:', 'stored//a:b:'],
  ['app:v1', '::1', 'stored//app:v1::::1'],
])('Keyv 6 with the namespace %s reads and clears the stored key %s', async (namespace, key, whole) => {
  const cache = new Keyv6(keyvStore(kv, { prefix: 'stored/' }), namespace ? { namespace } : {});
  await kv.set(whole, '{"value":1}');
  expect(await cache.get(key)).toBe(1);
  await cache.clear();
  expect(await kv.get(whole)).toBeUndefined();
});

test('Keyv 6 sends a batch without waiting for each key', async () => {
  const cache = new Keyv6(store(), { namespace: 'batch' });
  const keys = Array.from({ length: 501 }, (_, at) => `${at}`);
  using set = vitest.vi.spyOn(kv, 'set');
  const sentTogether = new Promise((resolve) => {
    set.mockImplementationOnce((...args) => kv.set(...args).finally(() => resolve(set.mock.calls.length - 1)));
  });
  await cache.setMany(keys.map((key) => ({ key, value: key, ttl: 600_000 })));
  expect(await sentTogether).toBe(500);
  expect(await kv.ttl('keyv//batch::500')).toBeLessThanOrEqual(600_000);
  expect(await cache.getMany(keys)).toEqual(keys);
  expect(await cache.deleteMany(['0', 'absent'])).toEqual([true, false]);
  expect(await cache.hasMany(['0', '1'])).toEqual([false, true]);
});
