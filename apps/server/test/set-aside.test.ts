import { mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { EntryType, StorageError } from '@raft/core';
import type { Logger } from '@raft/core';
import { prepareScratch, SetAside } from '@raft/storage-common/internal';
import { expect, it, onTestFinished, vi } from 'vitest';
import { memoryDirectory } from '../../../tests/support/memory-directory.js';
import { storages } from '../src/storages.js';
import type { StorageName } from '../src/storages.js';

const identity = { clusterId: 'shop', nodeId: 'a', groupId: 'default' };
const configuration = { voters: ['b'], outgoing: [], learners: [], returning: [], stores: {}, addresses: {} };
const foreign = { index: 100, term: 1, configuration, configurationIndex: 100 };
const [onlyScratch, withCopy] = [['raft-scratch-v1'], ['raft-scratch-v1', 'raft-set-aside-v1']];

/** A member whose log has three entries of 600 kB each, and that every snapshot replaces. */
async function member(backend: StorageName = 'simplefile', isHealed = false) {
  const directory = memoryDirectory();
  const path = join(directory, 'raft-set-aside-v1');
  const events: unknown[] = [];
  const logger: Logger = (_level, _message, fields) => void events.push(fields?.['event']);
  const make = (at: string) => storages[backend].make({ directory: at, logger() {} });
  const createStorage = vi.fn(make);
  const scratch = (await prepareScratch({ directory, isEphemeral: true, option: 'ephemeral' }))!;
  const setAside = new SetAside({ scratch, storage: await make(scratch.path), createStorage, logger });
  const { storage } = setAside;
  await storage.open(identity);
  onTestFinished(() => storage.close());
  const entries = [1, 2, 3].map((index) => ({
    index,
    term: 1,
    type: EntryType.command,
    data: new Uint8Array(600_000),
  }));
  await storage.append({ hardState: { term: 1, votedFor: undefined, commitIndex: 0 }, entries });
  const log = { clusterUuid: 'own', lastIndex: 3, lastTerm: 1, isHealed };
  setAside.setAsideBefore(() => log);
  return {
    createStorage,
    events,
    make,
    path,
    scratch,
    storage,
    discard: () => setAside.discard(log),
    receive: async () => (await storage.createSnapshot(foreign)).commit(),
    list: () => readdirSync(directory).toSorted(),
    kept: () => (JSON.parse(readFileSync(join(path, 'origin.json'), 'utf8')) as typeof log).clusterUuid,
    addEarlierCopy: (origin = {}) => {
      mkdirSync(path);
      const defaults = { clusterUuid: 'earlier', isHealed: false, bytes: 1, copiedAt: new Date() };
      writeFileSync(join(path, 'origin.json'), JSON.stringify({ ...defaults, ...origin }));
    },
  };
}

it.each(['simplefile', 'level'] as const)(
  'copies a %s log once, and keeps the earlier copy until a transfer succeeds',
  async (backend) => {
    const { addEarlierCopy, createStorage, events, kept, list, make, path, receive, storage } = await member(backend);
    addEarlierCopy();
    await (await storage.createSnapshot(foreign)).abort();
    expect(kept()).toBe('earlier');
    await receive();
    await receive();
    expect([kept(), list(), events]).toEqual(['own', withCopy, ['data_copying', 'data_set_aside']]);
    expect(createStorage).toHaveBeenCalledOnce();
    const copy = await make(path);
    onTestFinished(() => copy.close());
    expect(await copy.open(identity)).toMatchObject({ firstIndex: 1, lastIndex: 3, snapshot: undefined });
  },
);

it.each([
  { earlier: { bytes: 1e9 }, isHealed: false, winner: 'earlier' },
  { earlier: { bytes: 1 }, isHealed: true, winner: 'earlier' },
  { earlier: { bytes: 1e9, isHealed: true }, isHealed: false, winner: 'own' },
  { earlier: { bytes: 1e9, copiedAt: '2020-01-01' }, isHealed: true, winner: 'own' },
])('keeps the more valuable copy: %j', async ({ earlier, isHealed, winner }) => {
  const { addEarlierCopy, kept, list, receive } = await member('simplefile', isHealed);
  addEarlierCopy(earlier);
  await receive();
  expect([kept(), list()]).toEqual([winner, withCopy]);
});

it('gives up nothing while the disk is full', async () => {
  const { addEarlierCopy, createStorage, discard, kept, list, make, receive, scratch, storage } = await member();
  addEarlierCopy();
  const append = () => Promise.reject(new StorageError('RAFT_STORAGE_FULL', 'the disk is full'));
  for (const giveUp of [receive, discard]) {
    createStorage.mockImplementationOnce(async (at) => Object.assign(await make(at), { append }));
    await expect(giveUp()).rejects.toMatchObject({ code: 'RAFT_STORAGE_FULL' });
  }
  expect([kept(), list(), await storage.openSnapshot()]).toEqual(['earlier', withCopy, undefined]);
  expect(readdirSync(scratch.path)).not.toContain('DISCARDED');
  await discard();
  expect(kept()).toBe('own');
  expect(readdirSync(scratch.path)).toContain('DISCARDED');
});

it('joins without a copy if its snapshot is missing', async () => {
  const { events, list, receive, storage } = await member();
  await storage.compact(2);
  await receive();
  expect([list(), events]).toEqual([onlyScratch, ['data_copying', 'data_not_set_aside']]);
});

it.each([
  ['.tmp', 'earlier'],
  ['.new', 'own'],
])('after a crash that leaves a %s directory, keeps the %s copy', async (suffix, winner) => {
  const { addEarlierCopy, kept, list, path, receive, storage } = await member();
  await receive();
  await storage.close();
  renameSync(path, path + suffix);
  addEarlierCopy();
  await storage.open(identity);
  expect([kept(), list()]).toEqual([winner, withCopy]);
});
