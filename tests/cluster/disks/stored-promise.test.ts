import type { HardState, Storage } from '@raft/core';
import { fileStorage } from '@raft/storage-file';
import { levelStorage } from '@raft/storage-level';
import { expect, test } from 'vitest';
import { LogState, restoredHardState } from '../../../packages/storage-file/src/log/log-state.js';
import { temporaryDirectory } from '../../support/cleanup.js';

const identity = { clusterId: 'c', nodeId: '1', groupId: 'g' };

test.each<[string, (options: { directory: string }) => Storage]>([
  ['file', fileStorage],
  ['LevelDB', levelStorage],
])('the %s backend restores the promise that the leader lease relies on', async (_name, create) => {
  const directory = temporaryDirectory();
  // The file backend encodes a hard state differently if the batch also truncates the log.
  for (const [promiseMs, truncateFrom] of [
    [5000, undefined],
    [500, 1],
  ]) {
    const hardState = { term: 2, votedFor: '2', commitIndex: 0, promiseMs };
    const before = create({ directory });
    await before.open(identity);
    await before.append({ hardState, truncateFrom, entries: [] });
    await before.close();
    const after = create({ directory });
    const restored = await after.open(identity);
    await after.close();
    expect(restored.hardState).toEqual(hardState);
  }
});

test('a promise that the file backend wrote to the superblock of a full disk counts until the term ends', () => {
  const hardState = (term: number, promiseMs: number): HardState => ({
    term,
    votedFor: '2',
    commitIndex: 0,
    promiseMs,
  });
  const log = new LogState();
  log.hardState = hardState(2, 500);
  expect(restoredHardState(log, hardState(2, 5000)).promiseMs).toBe(5000);
  expect(restoredHardState(log, hardState(1, 5000)).promiseMs).toBe(500);
});
