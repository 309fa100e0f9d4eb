import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { statfsSync } from 'node:fs';
import { join } from 'node:path';
import type { Storage } from '@raft/core';
import { fileStorage } from '@raft/storage-file';
import { levelStorage } from '@raft/storage-level';
import { describe, expect, test, vi } from 'vitest';
import type { TestContext } from 'vitest';
import { temporaryDirectory } from '../../support/cleanup.js';
import { isLong, variants } from '../../support/tier.js';

const MiB = 1024 * 1024;
const full = { code: 'RAFT_STORAGE_FULL' };
const chunk = randomBytes(MiB / 4);
const configuration = { voters: ['1'], outgoing: [], learners: [], addresses: {}, stores: {}, returning: [] };

describe.for([
  { name: 'simplefile', create: fileStorage, reserveMiB: 0 },
  { name: 'level', create: levelStorage, reserveMiB: 256 },
])('snapshots on a small disk: $name', { timeout: 60_000 }, ({ create, reserveMiB }) => {
  /** Opens the backend with its default options on a tmpfs that has `usableMiB` for entries. */
  async function openDisk(context: TestContext, usableMiB: number) {
    const root = temporaryDirectory();
    const { status } = spawnSync('mount', ['-t', 'tmpfs', '-o', `size=${reserveMiB + usableMiB}m`, 'tmpfs', root]);
    if (status !== 0) context.skip('requires root and tmpfs support');
    const storage = create({ directory: join(root, 'data') });
    context.onTestFinished(() => storage.close().finally(() => spawnSync('umount', ['-l', root])));
    await storage.open({ clusterId: 'c', nodeId: '1', groupId: 'g' });
    const disk = {
      storage,
      lastIndex: 0,
      freeMiB(): number {
        const { bavail, bsize } = statfsSync(root);
        return (bavail * bsize) / MiB;
      },
      async append(data = chunk): Promise<void> {
        await storage.append({ entries: [{ index: disk.lastIndex + 1, term: 1, type: 1, data }] });
        disk.lastIndex++;
      },
      async fill(): Promise<never> {
        for (;;) await disk.append();
      },
    };
    return disk;
  }

  test('a snapshot that does not fit leaves space for the log and the state', async (context) => {
    const disk = await openDisk(context, 80);
    await disk.append();
    const rejections: unknown[] = [];
    let leastFreeMiB = Number.POSITIVE_INFINITY;
    const append = async (): Promise<void> => {
      await disk.append(chunk.subarray(0, 8192)).catch((error: unknown) => rejections.push(error));
      leastFreeMiB = Math.min(leastFreeMiB, disk.freeMiB());
    };
    for (let attempt = 0; attempt < (isLong ? 5 : 1); attempt++) {
      await expect(snapshot(disk.storage, 1, 100, append)).rejects.toMatchObject(full);
      await expect
        .poll(() => append().then(() => disk.freeMiB() - reserveMiB), { timeout: 20_000 })
        .toBeGreaterThan(40);
    }
    expect(rejections).toEqual([]);
    expect(leastFreeMiB).toBeGreaterThan(reserveMiB / 2 + 4);
  });

  test.for(
    variants([
      { usableMiB: 50, snapshotMiB: 2 },
      { usableMiB: 45, snapshotMiB: 3 },
    ]),
  )('compacts a log that has filled $usableMiB MiB', async ({ usableMiB, snapshotMiB }, context) => {
    const disk = await openDisk(context, usableMiB);
    await expect(disk.fill()).rejects.toMatchObject(full);
    await snapshot(disk.storage, disk.lastIndex, snapshotMiB);
    await disk.storage.compact(disk.lastIndex);
    for (let count = 0; count < 20; count++) await vi.waitFor(() => disk.append(), 20_000);
  });

  test('the log does not reserve most of a nearly full disk in advance', async (context) => {
    const disk = await openDisk(context, 20);
    for (let count = 0; count < 8; count++) await disk.append();
    expect(disk.freeMiB() - reserveMiB).toBeGreaterThan(10);
  });

  test('a large snapshot for compaction may use all but a small reserve', async (context) => {
    const disk = await openDisk(context, 60 + reserveMiB / 2);
    await disk.append();
    await expect(snapshot(disk.storage, 1, 49)).resolves.toBeUndefined();
  });

  test('a follower installs a snapshot that takes most of the free space', async (context) => {
    const disk = await openDisk(context, 24);
    await disk.append();
    await snapshot(disk.storage, 100, 19);
    await disk.storage.append({ resetTo: { index: 100, term: 1 }, entries: [] });
    disk.lastIndex = 100;
    await vi.waitFor(() => disk.append(), 20_000);
  });

  test('a snapshot from the leader does not take the last free byte', async (context) => {
    const disk = await openDisk(context, 16);
    const check = async (): Promise<void> => expect(disk.freeMiB()).toBeGreaterThan(reserveMiB / 2 + 0.5);
    await expect(snapshot(disk.storage, 100, 300, check)).rejects.toMatchObject(full);
  });
});

test('level accepts entries while a compaction copies snapshot chunks, and then restores its reserve', async (context) => {
  let freeMiB = 300;
  const storage = levelStorage({ directory: temporaryDirectory(), freeBytes: async () => freeMiB * MiB });
  context.onTestFinished(() => storage.close());
  await storage.open({ clusterId: 'c', nodeId: '1', groupId: 'g' });
  let index = 0;
  const append = () => storage.append({ entries: [{ index: ++index, term: 1, type: 1, data: chunk }] });
  await append();
  const writer = await storage.createSnapshot({ index, term: 1, configuration, configurationIndex: 1 });
  await writer.write(new Uint8Array(4 * MiB));
  freeMiB = 254;
  // Write enough to outlast the cached measurement of the free space.
  for (let count = 0; count < 6; count++) await append();
  await writer.abort();
  await vi.waitFor(() => expect(append()).rejects.toMatchObject(full), 20_000);
});

async function snapshot(
  storage: Storage,
  index: number,
  sizeMiB: number,
  afterChunk?: () => Promise<void>,
): Promise<void> {
  const writer = await storage.createSnapshot({ index, term: 1, configuration, configurationIndex: 1 });
  for (let bytes = 0; bytes < sizeMiB * MiB; bytes += chunk.length) {
    await writer.write(chunk);
    await afterChunk?.();
  }
  await writer.commit();
}
