import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ClassicLevel } from 'classic-level';
import { expect, test } from 'vitest';
import { SLOT_BYTES } from '@raft/storage-common/internal';
import { levelDatabase } from '@raft/storage-level';
import type { LevelDatabase } from '@raft/storage-level';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { ownerOf } from '../src/format/keys.js';
import { databaseName, superblockName } from '../src/format/layout.js';
import { entries, entry, takeSnapshot } from './support/model.js';

async function open(database: LevelDatabase, groupId: string) {
  const storage = database.storage(groupId);
  return { storage, restored: await storage.open({ clusterId: 'c', nodeId: '1', groupId }) };
}

async function withGroups(ids: readonly string[], freeBytes?: () => Promise<number>) {
  const directory = join(temporaryDirectory(), 'data');
  const database = levelDatabase({ directory, freeBytes });
  expect(await database.groups()).toEqual([]);
  for (const { storage } of await Promise.all(ids.map((id) => open(database, id)))) {
    await storage.append({ hardState: { term: 1, votedFor: '2', commitIndex: 0 }, entries: entries(1, 10, 1, 100) });
    await takeSnapshot(storage, 5, 1000);
    await storage.close();
  }
  return { directory, database };
}

test('lists groups, and deletes all keys of one, while none is open', async () => {
  const { directory, database } = await withGroups(['b', 'a', 'ab']);
  expect(await database.groups()).toEqual(['a', 'ab', 'b']);
  expect(await Promise.all([database.deleteGroup('a'), database.deleteGroup('a')])).toEqual([true, false]);
  expect(await database.groups()).toEqual(['ab', 'b']);
  const level = new ClassicLevel<Buffer, Buffer>(join(directory, databaseName), { keyEncoding: 'buffer' });
  const owners = new Set((await level.keys().all()).flatMap((key) => ownerOf(key) ?? []));
  await level.close();
  expect(owners).toEqual(new Set(['ab', 'b']));
});

test('deletes only closed groups, while another group writes, and the id can be used again', async () => {
  const { database } = await withGroups(['a', 'b']);
  const { storage } = await open(database, 'b');
  await expect(database.deleteGroup('b')).rejects.toMatchObject({ code: 'RAFT_STORAGE_IN_USE' });
  await expect(database.deleteGroup(1 as never)).rejects.toMatchObject({ code: 'RAFT_INVALID_ARGUMENT' });
  const deleting = database.deleteGroup('a');
  for (let index = 11; index < 40; index++) await storage.append({ entries: [entry(index, 1)] });
  await deleting;
  const again = await open(database, 'a');
  expect(again.restored).toMatchObject({ lastIndex: 0, snapshot: undefined, hardState: { term: 0 } });
  await Promise.all([storage.close(), again.storage.close()]);
  expect(await database.groups()).toEqual(['a', 'b']);
});

test('keeps the group if the disk is too full to delete it', async () => {
  let freeBytes = 1e12;
  const { database } = await withGroups(['a'], async () => freeBytes);
  freeBytes = 0;
  await expect(database.deleteGroup('a')).rejects.toMatchObject({ code: 'RAFT_STORAGE_FULL' });
  expect(await database.groups()).toEqual(['a']);
});

test('listing hides neither a repair nor corruption', async () => {
  const { directory, database } = await withGroups(['a']);
  const superblock = join(directory, superblockName);
  writeFileSync(superblock, readFileSync(superblock).fill(1, 2 * SLOT_BYTES));
  await database.groups();
  const { storage, restored } = await open(database, 'a');
  await storage.close();
  expect(restored.repairs).not.toEqual([]);
  rmSync(superblock);
  await expect(database.groups()).rejects.toMatchObject({ code: 'RAFT_STORAGE_CORRUPT' });
});
