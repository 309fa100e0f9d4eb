import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { afterEach, expect, test } from 'vitest';
import { defineObjects, defineStateMachine } from '../../../src/index.js';
import { BackupCheck } from '../../../src/node/backup/format.js';
import { type Shop, shops, startShop } from '../support/shop.js';

let shop: Shop;
afterEach(() => shop.cluster.end());

type Options = Parameters<typeof startShop>[0];

async function backUp(options: Options = {}): Promise<Buffer> {
  shop = await startShop({ ids: ['1'], ...options });
  await shop.order();
  return shop.run(buffer(shop.node('1').backup()));
}

async function restore(bytes: Uint8Array, options: Options = {}): Promise<unknown> {
  await shop.cluster.end();
  shop = await startShop({ ids: ['1'], restoreFrom: () => Readable.from([bytes]), ...options });
  return shop.read('1');
}

test('a stale backup needs no quorum, says so however it is chunked, and restores with a warning', async () => {
  shop = await startShop({ clusterId: 'shop', groupId: 'eu' });
  await shop.order();
  await Promise.all(['1', '2'].map((id) => shop.node(id).stop()));
  await expect(shop.run(buffer(shop.node('3').backup()))).rejects.toMatchObject({ code: 'RAFT_TIMEOUT' });
  await shop.restart('3');
  const bytes = await shop.run(buffer(shop.node('3').backup({ stale: true })));
  const check = new BackupCheck();
  for (const byte of bytes) check.add(Uint8Array.of(byte));
  const { clusterUuid, appliedIndex: index } = shop.node('3').status();
  expect(check.describe()).toMatchObject({
    clusterId: 'shop',
    clusterUuid,
    groupId: 'eu',
    nodeId: '3',
    index,
    commands: ['order'],
    stale: true,
  });
  expect(await restore(bytes)).toEqual([1]);
  expect(shop.logged('backup_stale')).toHaveLength(1);
});

test.each([
  ['a', 0],
  ['b', 1],
])("restoring group a's backup into group %s gives %i warnings", async (groupId, count) => {
  expect(await restore(await backUp({ groupId: 'a' }), { groupId })).toEqual([1]);
  expect(shop.logged('backup_other_group')).toHaveLength(count);
});

test.each([
  ['defineStateMachine', defineStateMachine],
  ['defineObjects', defineObjects],
] as const)('%s refuses a backup unless they share a command', async (name, define) => {
  const bytes = await backUp({ machine: shops[name] });
  const having = (commands: object) => ({
    machine: (define as (given: object) => () => object)({
      initial: {},
      commands,
      queries: { fees: (state: object) => state },
    }),
  });
  await expect(restore(bytes, having({ say() {} }))).rejects.toThrow('defines none of its commands (order)');
  expect(await restore(bytes, having({ say() {}, order() {} }))).toEqual({ fees: [1] });
});

test('a restore names a compressed backup and an export', async () => {
  await expect(restore(gzipSync(await backUp()))).rejects.toThrow('compressed with gzip');
  await expect(restore(Buffer.from('{"key":"a","value":"b"}\n'.repeat(3)))).rejects.toThrow('raft-client import');
});
