import assert from 'node:assert/strict';
import { seededRandom } from '@raft/core';
import type { Storage } from '@raft/core';
import { currentSnapshot } from './stored-snapshot.js';
import {
  assertLog,
  assertRejects,
  batch,
  codeOf,
  commands,
  opened,
  openedInTerm,
  plain,
  reopened,
  takeSnapshot,
} from './world.js';
import type { DamagedPart, StorageCase, StorageWorld } from './world.js';

const count = 30;
const entryBytes = 1000;

/** Returns incompressible bytes, so that the middle of the stored file is snapshot data and not metadata. */
function noise(bytes: number): Uint8Array {
  const random = seededRandom(1);
  return Uint8Array.from({ length: bytes }, () => random() * 256);
}

async function damage(world: StorageWorld, part: DamagedPart): Promise<void> {
  assert.ok(world.damage, 'supports.damage is set, but the world has no damage method');
  await world.damage(part);
}

/** Reads the whole log and asserts that it matches the appended entries. Storage errors propagate to the caller. */
async function readLog(world: StorageWorld): Promise<void> {
  const { storage, restored } = await opened(world);
  assert.equal(restored.lastIndex, count, 'acknowledged entries are missing');
  for (const entry of commands(1, count, 1, entryBytes)) {
    const read = await storage.entries(entry.index, entry.index, entryBytes);
    assert.deepEqual(plain(read), plain([entry]), `entry ${entry.index} differs from the one appended`);
  }
}

/** Reads the snapshot until an error occurs. Returns the data read so far and the error code, if any. */
async function readCorruptSnapshot(
  storage: Storage,
): Promise<{ readonly data: Buffer; readonly code: string | undefined }> {
  const reader = await storage.openSnapshot();
  assert.ok(reader, 'openSnapshot returned no reader for the corrupt snapshot');
  const read: Uint8Array[] = [];
  let code: string | undefined;
  try {
    for await (const chunk of reader.chunks()) read.push(chunk);
  } catch (error) {
    code = codeOf(error);
  }
  await reader.close();
  return { data: Buffer.concat(read), code };
}

/** Cases for on-disk corruption, which the storage backend must detect instead of returning corrupt data. */
export const damageCases: readonly StorageCase[] = [
  {
    name: 'a corrupt log entry is detected at open or on read',
    needs: 'damage',
    async run(world) {
      const { storage } = await openedInTerm(world, 1);
      for (const entry of commands(1, count, 1, entryBytes)) await storage.append(batch([entry]));
      await storage.close();
      await damage(world, 'log');
      await assertRejects(readLog(world), 'RAFT_STORAGE_CORRUPT', 'reading a corrupt log');
    },
  },
  {
    name: 'a corrupt snapshot is detected on read and can be replaced',
    needs: 'damage',
    async run(world) {
      const { storage } = await openedInTerm(world, 3);
      const whole = noise(3_000_000);
      await storage.append(batch(commands(1, 5, 3)));
      await takeSnapshot(storage, 3, [whole]);
      // A backend may not move the snapshot data to its final file until the next open, so reopen first.
      await (await reopened(world, storage)).storage.close();
      await damage(world, 'snapshot');
      const again = await opened(world);
      const { data, code } = await readCorruptSnapshot(again.storage);
      assert.ok(data.equals(whole.subarray(0, data.length)), 'the reader returned corrupt data');
      assert.equal(code, 'RAFT_STORAGE_CORRUPT', `reading a corrupt snapshot ended with ${code ?? 'no error'}`);
      await again.storage.append(batch(commands(6, 6, 3)));
      await assertLog(again.storage, commands(1, 6, 3));
      await takeSnapshot(again.storage, 4, [whole]);
      assert.ok(
        (await currentSnapshot(again.storage))?.equals(whole),
        'the replacement snapshot differs from the data written',
      );
    },
  },
];
