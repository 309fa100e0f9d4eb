import { randomBytes } from 'node:crypto';
import { seededRandom } from '@raft/core';
import { fileStorage } from '@raft/storage-file';
import { expect, onTestFinished, test, vi } from 'vitest';
import { SimulatedDisk } from './support/simulated-disk.js';

const MiB = 2 ** 20;
const configuration = { voters: ['1'], outgoing: [], learners: [], addresses: {}, stores: {}, returning: [] };

async function store(data: Uint8Array) {
  const freeBytes = vi.fn(async () => 2000 * MiB);
  const fileSystem = { ...new SimulatedDisk(seededRandom(1)).fileSystem(), freeBytes };
  const storage = fileStorage({ directory: '/data', segmentBytes: 128 * 1024, fileSystem });
  await storage.open({ clusterId: 'c', nodeId: '1', groupId: 'g' });
  onTestFinished(() => storage.close());
  const writer = await storage.createSnapshot({ index: 1, term: 1, configuration, configurationIndex: 1 });
  freeBytes.mockClear();
  await writer.write(data);
  const measurements = freeBytes.mock.calls.length;
  await writer.commit();
  return { storage, measurements };
}

test('a snapshot measures the free space once per MiB', async () => {
  expect((await store(new Uint8Array(5 * MiB))).measurements).toBe(5);
});

test.each([
  [true, 1],
  [undefined, 3],
])('with mayReuse %s, three chunks use %i buffers', async (mayReuse, expected) => {
  const data = randomBytes(2.5 * MiB);
  const reader = (await (await store(data)).storage.openSnapshot())!;
  const buffers = new Set();
  const copies = [];
  for await (const chunk of reader.chunks(5, mayReuse)) {
    buffers.add(chunk.buffer);
    copies.push(Buffer.from(chunk));
  }
  await reader.close();
  expect(Buffer.concat(copies).equals(data.subarray(5))).toBe(true);
  expect(buffers.size).toBe(expected);
});
