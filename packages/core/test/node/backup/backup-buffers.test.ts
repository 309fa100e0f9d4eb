import { expect, onTestFinished, test } from 'vitest';
import { BackupCheck } from '../../../src/node/backup/format.js';
import { testCluster } from '../support/cluster.js';

/** Backs up `command` from a storage that overwrites its chunks whenever it may. */
async function backUp(command: string, chunkBytes: number, corruptFromEnd?: number) {
  const cluster = testCluster({ ids: ['1'] });
  onTestFinished(() => cluster.end());
  const { node, storage } = await cluster.elect();
  const { openSnapshot } = storage;
  let allocations = 0;
  storage.openSnapshot = async () => {
    const reader = (await openSnapshot())!;
    const stored = Buffer.concat(await collect(reader.chunks()));
    if (corruptFromEnd !== undefined) stored[stored.length - corruptFromEnd]! ^= 1;
    async function* chunks(offset = 0, mayReuse = false) {
      for (let at = offset; at < stored.length; at += chunkBytes) {
        const chunk = Buffer.from(stored.subarray(at, at + chunkBytes));
        if (!mayReuse) allocations++;
        yield chunk;
        if (mayReuse) chunk.fill(0);
      }
    }
    return { meta: reader.meta, size: reader.size, chunks, close: () => reader.close() };
  };
  const collecting = node.propose(command).then(() => collect(node.backup()));
  let isSettled = false;
  void Promise.allSettled([collecting]).then(() => (isSettled = true));
  await cluster.clock.until(() => isSettled, 'the backup ends');
  const bytes = Buffer.concat(await collecting);
  const check = new BackupCheck();
  check.add(bytes);
  check.finish();
  expect(bytes.includes(command)).toBe(true);
  return allocations;
}

async function collect(chunks: AsyncIterable<Uint8Array>): Promise<Uint8Array[]> {
  const parts = [];
  for await (const chunk of chunks) parts.push(chunk);
  return parts;
}

test('a backup lets the storage reuse its buffer, and yields chunks that the consumer can keep', async () => {
  expect(await backUp('abcdefg'.repeat(100_000), 50_000)).toBe(1);
});

test.each([1, 3, 4, 7])('a backup is intact with reused chunks of %i bytes', async (chunkBytes) => {
  await expect(backUp('command', chunkBytes)).resolves.toBeGreaterThan(0);
});

test.each([1, 6])('a backup detects corruption that the storage missed, %i bytes from the end', async (fromEnd) => {
  await expect(backUp('command', 7, fromEnd)).rejects.toMatchObject({ code: 'RAFT_STORAGE_CORRUPT' });
});
