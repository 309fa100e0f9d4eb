import { afterEach, expect, test } from 'vitest';
import { defineTables, StorageError, table } from '../../../src/index.js';
import { startShop } from '../support/shop.js';
import type { Shop } from '../support/shop.js';

let shop: Shop;
afterEach(() => shop.cluster.end());

test.each(['commands', 'rows'] as const)(
  'a voter with a corrupt snapshot passes on the entries that it covers, with tables that replicate %s',
  async (replicate) => {
    const machine = defineTables({
      version: 1,
      replicate,
      tables: { counts: table<{ n: number }>() },
      commands: { order: (db, key: string) => ++(db.counts.get(key) ?? db.counts.set(key, { n: 0 })).n },
      queries: { fees: (db, key: string) => db.counts.get(key)?.n },
    });
    shop = await startShop({ machine: () => machine() });
    const { cluster } = shop;
    await shop.order();
    cluster.network.isolate('3');
    await shop.order();
    await shop.run(shop.node('2').snapshot());
    await shop.run(shop.node('1').stop());

    const { storage } = cluster.member('2');
    const { openSnapshot } = storage;
    storage.openSnapshot = async () => {
      storage.openSnapshot = openSnapshot;
      throw new StorageError('RAFT_STORAGE_CORRUPT', 'checksum mismatch');
    };
    await shop.restart('2');
    expect(shop.node('2').status().appliedIndex).toBe(0);
    cluster.network.heal();

    expect(await shop.read('3')).toBe(2);
    expect(await shop.order('3')).toBe(3);
    expect([await shop.read('2'), await shop.read('3')]).toEqual([3, 3]);
  },
);
