import { expect, onTestFinished, test, vi } from 'vitest';
import { seededRandom } from '@raft/core';
import { realTime } from '@raft/core/internal';
import { fileStorage } from '@raft/storage-file';
import { entry, identity } from './support/model.js';
import { SimulatedDisk } from './support/simulated-disk.js';

const configuration = { voters: ['n1'], outgoing: [], learners: [], addresses: {}, stores: {}, returning: [] };
const meta = { index: 20, term: 1, configuration, configurationIndex: 1 };

test('files that cannot be removed stop neither the storage nor a restart, and are removed later', async () => {
  onTestFinished(() => void vi.restoreAllMocks());
  const timers = vi.spyOn(realTime, 'setTimeout');
  const disk = new SimulatedDisk(seededRandom(1)).fileSystem();
  const remove = vi.spyOn(disk, 'remove').mockRejectedValue(Object.assign(new Error('held'), { code: 'EPERM' }));
  const events = new Set<unknown>();
  const storage = fileStorage({
    directory: '/data',
    fileSystem: disk,
    segmentBytes: 128 * 1024,
    logger: (_level, _message, fields) => void events.add(fields?.['event']),
  });
  await storage.open(identity);
  for (let index = 1; index <= 20; index++) await storage.append({ entries: [entry(index, 1, 20_000)] });
  await storage.compact(20);
  for (const end of ['commit', 'commit', 'abort'] as const) await (await storage.createSnapshot(meta))[end]();
  await storage.close();
  expect(await storage.open(identity)).toMatchObject({ firstIndex: 21, snapshot: { index: 20 } });
  expect([...events]).toEqual(['storage_cleanup_failed']);

  const obsolete = new Set(['0000000001.log', '0000000001.snapshot', '0000000003.snapshot.tmp']);
  const remaining = async (): Promise<string[]> => (await disk.list('/data')).filter((name) => obsolete.has(name));
  expect(await remaining()).toHaveLength(3);
  remove.mockRestore();
  const [retry] = timers.mock.lastCall!;
  retry();
  await (await storage.createSnapshot(meta)).commit();
  await expect.poll(remaining).toEqual([]);
  await storage.close();
});
