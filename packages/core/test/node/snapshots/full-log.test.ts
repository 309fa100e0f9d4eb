import { expect, onTestFinished, test } from 'vitest';
import { StorageError } from '../../../src/index.js';
import { startShop } from '../support/shop.js';

test('a node whose log has filled the disk compacts it before any threshold, and continues', async () => {
  const shop = await startShop({ ids: ['1'], retainedEntries: 2 });
  onTestFinished(() => shop.cluster.end());
  for (let count = 0; count < 5; count++) await shop.order();
  shop.cluster.member('1').storage.failAppend = () =>
    shop.node('1').status().firstIndex === 1 ? new StorageError('RAFT_STORAGE_FULL', 'full') : undefined;
  expect(await shop.order()).toBe(6);
  expect(shop.logged('disk_full')).toHaveLength(1);
});
