import { existsSync } from 'node:fs';
import { mkdtemp, rm, stat, truncate } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Storage } from '@raft/core';
import { storageSuite } from '@raft/testkit';
import { testSuite } from '@raft/testkit/vitest';
import { expect, test } from 'vitest';
import { journalStorage } from './journal.ts';

// The suite calls fsync thousands of times, which is slow on a real disk.
const place = existsSync('/dev/shm') ? '/dev/shm' : tmpdir();

async function open() {
  const directory = await mkdtemp(join(place, 'journal-'));
  const storages: Storage[] = [];
  return {
    directory,
    storage() {
      const storage = journalStorage(directory);
      storages.push(storage);
      return storage;
    },
    async dispose() {
      for (const storage of storages) await storage.close();
      await rm(directory, { recursive: true, force: true });
    },
  };
}

const supports = { crash: false, fullDisk: false, faultyDisk: false, damage: false };
testSuite(storageSuite({ name: 'the journal', open, supports }));

test('discards a write that a crash truncated, and keeps the earlier ones', async () => {
  const { directory, storage, dispose } = await open();
  const owner = { clusterId: 'c', nodeId: '1', groupId: 'g' };
  const entry = (index: number) => ({ index, term: 1, type: 1, data: new Uint8Array(10) }) as const;
  const first = storage();
  await first.open(owner);
  for (const index of [1, 2, 3]) await first.append({ entries: [entry(index)] });
  await first.close();
  const journal = join(directory, 'journal');
  await truncate(journal, (await stat(journal)).size - 1);
  const second = storage();
  expect(await second.open(owner)).toMatchObject({ firstIndex: 1, lastIndex: 2 });
  await second.append({ entries: [entry(3)] });
  await second.close();
  expect(await storage().open(owner)).toMatchObject({ lastIndex: 3 });
  await dispose();
});
