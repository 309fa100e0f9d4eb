import keyvTestSuite, { keyvIteratorTests } from '@keyv/test-suite';
import { Keyv } from 'keyv';
import * as vitest from 'vitest';
import { expect, test } from 'vitest';
import { keyvStore } from '../src/keyv.js';
import { longTimeout, startKv } from './support.js';

const kv = await startKv();
const store = () => keyvStore(kv, longTimeout);

vitest.describe('the published suite', () => {
  keyvTestSuite(vitest, Keyv, store);
  keyvIteratorTests(vitest, Keyv, store);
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
