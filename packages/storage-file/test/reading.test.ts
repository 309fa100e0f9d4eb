import assert from 'node:assert/strict';
import { seededRandom } from '@raft/core';
import { fileStorage } from '@raft/storage-file';
import type { FileSystem } from '@raft/storage-file';
import { test } from 'vitest';
import { SimulatedDisk } from './support/simulated-disk.js';

test('storage-file: rejects a read whose entries are compacted midway instead of returning a partial result', async () => {
  const right = new SimulatedDisk(seededRandom(1)).fileSystem();
  let afterSegment = async (): Promise<void> => {};
  const open: FileSystem['open'] = async (path, mode) => {
    const file = await right.open(path, mode);
    return mode === 'read' ? { ...file, close: () => file.close().then(afterSegment) } : file;
  };
  const storage = fileStorage({ directory: '/data', segmentBytes: 128 * 1024, fileSystem: { ...right, open } });
  await storage.open({ clusterId: 'c', nodeId: 'n1', groupId: 'g' });
  for (let index = 1; index <= 30; index++) {
    await storage.append({ entries: [{ index, term: 1, type: 1, data: new Uint8Array(10_000) }] });
  }
  assert.equal((await storage.entries(1, 30, 1_000_000)).length, 30);
  afterSegment = () => storage.compact(29);
  await assert.rejects(storage.entries(1, 30, 1_000_000), { code: 'RAFT_STORAGE_COMPACTED' });
  await storage.close();
});

test('storage-file: reads little more than the requested entries, and later reads do not overwrite them', async () => {
  const right = new SimulatedDisk(seededRandom(1)).fileSystem();
  let readBytes = 0;
  const open: FileSystem['open'] = async (path, mode) => {
    const file = await right.open(path, mode);
    const read: typeof file.read = (buffer, position) => {
      readBytes += buffer.length;
      return file.read(buffer, position);
    };
    return { ...file, read };
  };
  const storage = fileStorage({ directory: '/data', segmentBytes: 4 * 1024 * 1024, fileSystem: { ...right, open } });
  await storage.open({ clusterId: 'c', nodeId: 'n1', groupId: 'g' });
  for (let index = 1; index <= 30; index++) {
    await storage.append({ entries: [{ index, term: 1, type: 1, data: Buffer.alloc(100_000, index) }] });
  }
  readBytes = 0;
  const few = await storage.entries(5, 6, 4_000_000);
  assert.equal(Math.floor(readBytes / 1000), 200);
  const entries = [...few, ...(await storage.entries(1, 30, 4_000_000))];
  assert.equal(entries.filter(({ index, data }) => Buffer.alloc(100_000, index).equals(data)).length, 32);
  // The read of the last entry extends to the end of the file. The result must not retain that whole buffer.
  const [last] = await storage.entries(30, 30, 4_000_000);
  assert.equal(Math.floor(last!.data.buffer.byteLength / 1000), 100);
  await storage.close();
});
