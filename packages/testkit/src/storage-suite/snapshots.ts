import assert from 'node:assert/strict';
import { RaftError } from '@raft/core';
import type { Restored, SnapshotMeta, SnapshotWriter, Storage } from '@raft/core';
import { currentSnapshot, readAll } from './stored-snapshot.js';
import {
  assertLog,
  assertRejects,
  batch,
  commands,
  delays,
  opened,
  openedInTerm,
  pattern,
  reopened,
  snapshotMeta,
  takeSnapshot,
  waitIterations,
} from './world.js';
import type { StorageCase } from './world.js';

/** Asserts that the current snapshot is complete and has one of these indices. */
async function assertCurrentSnapshot(storage: Storage, restored: Restored, allowed: readonly number[]): Promise<void> {
  const index = restored.snapshot?.index ?? 0;
  assert.ok(allowed.includes(index), `snapshot ${index} was restored, expected ${allowed.join(' or ')}`);
  const found = await currentSnapshot(storage);
  assert.ok(found?.equals(pattern(dataBytes, index)), `snapshot ${index} has the wrong data`);
}

/** Avoids `deepEqual`, which needs too much time and memory to describe how two large buffers differ. */
async function assertData(storage: Storage, expected: Uint8Array): Promise<void> {
  const found = await currentSnapshot(storage);
  assert.ok(found !== undefined, 'there is no snapshot');
  assert.equal(found.length, expected.length, `the snapshot has ${found.length} bytes instead of ${expected.length}`);
  const at = found.findIndex((byte, index) => byte !== expected[index]);
  assert.ok(at < 0, `the snapshot differs from the data written at byte ${at}`);
}

/** Checks the metadata of the reader, which the leader sends to followers. */
async function assertMeta(storage: Storage, meta: SnapshotMeta): Promise<void> {
  const reader = await storage.openSnapshot();
  assert.deepEqual(reader?.meta, meta, 'the snapshot reader has the wrong metadata');
  await reader?.close();
}

/**
 * Runs `meanwhile` after reading the first chunk of snapshot 3, and asserts that the reader can still read the rest and
 * restart from an offset.
 */
async function assertStaysReadable(storage: Storage, meanwhile: () => Promise<void>): Promise<void> {
  const whole = pattern(2_900_000, 1);
  await takeSnapshot(storage, 3, [whole.subarray(0, 300_000), whole.subarray(300_000)]);
  const reader = await storage.openSnapshot();
  assert.ok(reader);
  const seen: Uint8Array[] = [];
  for await (const chunk of reader.chunks()) {
    if (seen.length === 0) await meanwhile();
    seen.push(chunk);
  }
  assert.ok(bytes(...seen).equals(whole), 'the data read differs from the data written');
  const end = await readAll(reader.chunks(200_000));
  assert.ok(end.equals(whole.subarray(200_000)), 'the data reread from an offset differs from the data written');
  assert.deepEqual([reader.meta.index, reader.size], [3, 2_900_000]);
  await reader.close();
}

/** Resolves with false if the storage was closed before the commit. */
function isCommitted(commit: Promise<void>): Promise<boolean> {
  return commit.then(
    () => true,
    (error: unknown) => {
      assert.ok(error instanceof RaftError && error.code === 'RAFT_STORAGE_CLOSED', String(error));
      return false;
    },
  );
}

/** A snapshot size that takes many writes, so that a concurrent call can land between them. */
const dataBytes = 3_000_000;

const bytes = (...chunks: Uint8Array[]): Buffer => Buffer.concat(chunks);

export const snapshotCases: readonly StorageCase[] = [
  {
    name: 'a snapshot becomes visible when committed, and survives reopening',
    async run(world) {
      const { storage } = await opened(world);
      assert.equal(await storage.openSnapshot(), undefined);
      const chunks = [pattern(10, 1), pattern(0, 2), pattern(100_000, 3), pattern(1, 4)];
      const writer = await storage.createSnapshot(snapshotMeta(7));
      for (const chunk of chunks) await writer.write(chunk);
      assert.equal(await storage.openSnapshot(), undefined);
      await writer.commit();
      await assertData(storage, bytes(...chunks));
      await assertMeta(storage, snapshotMeta(7));
      const again = await reopened(world, storage);
      assert.deepEqual(again.restored.snapshot, snapshotMeta(7));
      assert.deepEqual(again.restored.repairs, []);
      await assertData(again.storage, bytes(...chunks));
    },
  },
  {
    name: 'a snapshot retains its joint configuration, learners and addresses',
    async run(world) {
      const { storage } = await opened(world);
      const joint = {
        voters: ['n1', 'n4'],
        outgoing: ['n1', 'n2', 'n3'],
        learners: ['n5'],
        addresses: { n1: 'a:1', n4: '[::1]:2' },
        stores: { n1: 's1' },
        returning: ['n5'],
      };
      const meta = { index: 2 ** 40, term: 2 ** 50, configuration: joint, configurationIndex: 2 ** 39 };
      const writer = await storage.createSnapshot(meta);
      await writer.commit();
      await assertMeta(storage, meta);
      const again = await reopened(world, storage);
      assert.deepEqual(again.restored.snapshot, meta);
      await assertMeta(again.storage, meta);
      await assertData(again.storage, Buffer.alloc(0));
    },
  },
  {
    name: 'a snapshot can be read from any offset',
    async run(world) {
      const { storage } = await opened(world);
      const whole = pattern(1_500_000, 5);
      await takeSnapshot(storage, 4, [whole.subarray(0, 700_000), whole.subarray(700_000)]);
      const reader = await storage.openSnapshot();
      assert.ok(reader);
      for (const offset of [0, 1, 4095, 699_999, 700_000, 1_048_576, 1_499_999, 1_500_000]) {
        assert.ok((await readAll(reader.chunks(offset))).equals(whole.subarray(offset)), `from offset ${offset}`);
      }
      await reader.close();
    },
  },
  {
    name: 'the snapshot writer does not retain the caller’s buffer',
    async run(world) {
      const { storage } = await opened(world);
      const writer = await storage.createSnapshot(snapshotMeta(1));
      // Use a Buffer, because its `slice` returns a view instead of a copy.
      const buffer = Buffer.alloc(1000);
      for (let i = 0; i < 5; i++) {
        buffer.fill(i);
        await writer.write(buffer);
      }
      buffer.fill(99);
      await writer.commit();
      const expected = Buffer.concat([0, 1, 2, 3, 4].map((i) => Buffer.alloc(1000, i)));
      await assertData(storage, expected);
    },
  },
  {
    name: 'an aborted or unfinished snapshot does not replace the current one',
    async run(world) {
      const { storage } = await opened(world);
      await takeSnapshot(storage, 3, [pattern(50, 1)]);
      const aborted = await storage.createSnapshot(snapshotMeta(4));
      await aborted.write(pattern(300_000, 2));
      await aborted.abort();
      await aborted.abort();
      await assertRejects(aborted.write(pattern(1, 1)), 'RAFT_STORAGE_CLOSED', 'write to an aborted snapshot');
      await assertRejects(aborted.commit(), 'RAFT_STORAGE_CLOSED', 'commit of an aborted snapshot');
      await assertData(storage, pattern(50, 1));
      const unfinished = await storage.createSnapshot(snapshotMeta(5));
      await unfinished.write(pattern(300_000, 3));
      const again = await reopened(world, storage);
      assert.deepEqual(again.restored.snapshot, snapshotMeta(3));
      await assertData(again.storage, pattern(50, 1));
      await assertRejects(
        unfinished.write(pattern(1, 1)),
        'RAFT_STORAGE_CLOSED',
        'write to a snapshot after the storage was closed',
      );
      await assertRejects(
        unfinished.commit(),
        'RAFT_STORAGE_CLOSED',
        'commit of a snapshot after the storage was closed',
      );
    },
  },
  {
    name: 'an open reader survives newer snapshots',
    async run(world) {
      const { storage } = await opened(world);
      await assertStaysReadable(storage, async () => {
        await takeSnapshot(storage, 4, [pattern(10, 2)]);
        await takeSnapshot(storage, 5, [pattern(10, 3)]);
      });
      await assertData(storage, pattern(10, 3));
      const again = await reopened(world, storage);
      assert.deepEqual(again.restored.snapshot, snapshotMeta(5));
    },
  },
  {
    name: 'an open reader survives another snapshot at the same index',
    async run(world) {
      const { storage } = await opened(world);
      await assertStaysReadable(storage, () => takeSnapshot(storage, 3, [pattern(10, 9)]));
      await assertData(storage, pattern(10, 9));
    },
  },
  {
    name: 'log compaction does not affect an open reader',
    async run(world) {
      const { storage } = await openedInTerm(world, 3);
      await storage.append(batch(commands(1, 5, 3)));
      await assertStaysReadable(storage, () => storage.compact(3));
    },
  },
  {
    name: 'rejects a second snapshot writer and snapshots older than the current one',
    async run(world) {
      const { storage } = await opened(world);
      const writer = await storage.createSnapshot(snapshotMeta(5));
      await assertRejects(
        storage.createSnapshot(snapshotMeta(6)),
        'RAFT_INVALID_ARGUMENT',
        'createSnapshot while another snapshot is being written',
      );
      await writer.commit();
      await assertRejects(
        storage.createSnapshot(snapshotMeta(4)),
        'RAFT_INVALID_ARGUMENT',
        'createSnapshot at index 4 when the current snapshot is at 5',
      );
      await takeSnapshot(storage, 5, [pattern(3, 3)]);
      await assertData(storage, pattern(3, 3));
      await assertRejects(writer.write(pattern(1, 1)), 'RAFT_STORAGE_CLOSED', 'write to a snapshot that was committed');
      await assertRejects(writer.commit(), 'RAFT_STORAGE_CLOSED', 'second commit of a snapshot');
    },
  },
  {
    name: 'the log accepts appends while a snapshot is written, and compaction afterwards',
    async run(world) {
      const { storage } = await openedInTerm(world, 3);
      await storage.append(batch(commands(1, 10, 3)));
      const writer = await storage.createSnapshot(snapshotMeta(8));
      for (let i = 0; i < 10; i++) {
        await Promise.all([writer.write(pattern(50_000, i)), storage.append(batch(commands(11 + i, 11 + i, 3)))]);
      }
      await writer.commit();
      await storage.compact(8);
      const again = await reopened(world, storage);
      assert.deepEqual(again.restored.snapshot, snapshotMeta(8));
      assert.equal(again.restored.firstIndex, 9);
      await assertLog(again.storage, commands(9, 20, 3));
      assert.equal((await currentSnapshot(again.storage))?.length, 500_000);
    },
  },
  {
    name: 'the log continues after the index of an installed snapshot',
    async run(world) {
      const { storage } = await openedInTerm(world, 3);
      await storage.append(batch(commands(1, 4, 1)));
      await takeSnapshot(storage, 50, [pattern(100, 1)]);
      await storage.append(batch([], { resetTo: { index: 50, term: 3 } }));
      const again = await reopened(world, storage);
      assert.deepEqual(again.restored.snapshot, snapshotMeta(50));
      assert.equal(again.restored.firstIndex, 51);
      await again.storage.append(batch(commands(51, 52, 3)));
      await assertLog(again.storage, commands(51, 52, 3));
    },
  },
  {
    name: 'a closed snapshot reader rejects reads',
    async run(world) {
      const { storage } = await opened(world);
      await takeSnapshot(storage, 3, [pattern(10, 1)]);
      const reader = await storage.openSnapshot();
      assert.ok(reader);
      await reader.close();
      await reader.close();
      await assertRejects(readAll(reader.chunks()), 'RAFT_STORAGE_CLOSED', 'reading from a closed reader');
    },
  },
  {
    name: 'two readers can read a snapshot at the same time',
    async run(world) {
      const { storage } = await opened(world);
      const chunks = Array.from({ length: 60 }, (_, i) => pattern((i * 7919) % 200_003, i));
      await takeSnapshot(storage, 9, chunks);
      const readers = [await storage.openSnapshot(), await storage.openSnapshot()];
      const read = await Promise.all(readers.map(async (reader) => readAll(reader!.chunks())));
      for (const all of read) assert.ok(all.equals(bytes(...chunks)));
      await readers[0]?.close();
      assert.ok((await readAll(readers[1]!.chunks(1000))).equals(bytes(...chunks).subarray(1000)));
      await readers[1]?.close();
      assert.equal(readers[1]?.size, bytes(...chunks).length);
    },
  },
  {
    name: 'an aborted snapshot does not affect the next one',
    async run(world) {
      const { storage } = await opened(world);
      for (let round = 1; round <= 5; round++) {
        const aborted = await storage.createSnapshot(snapshotMeta(round));
        await aborted.write(pattern(600_000, 99));
        await aborted.abort();
        await takeSnapshot(storage, round, [pattern(100_000 * round, round)]);
        await assertData(storage, pattern(100_000 * round, round));
      }
    },
  },
  {
    name: 'a snapshot commit in flight at close succeeds or leaves the previous snapshot',
    async run(world) {
      let { storage, restored } = await opened(world);
      await takeSnapshot(storage, 1, [pattern(dataBytes, 1)]);
      let current = 1;
      for (const [round, delay] of delays.entries()) {
        const index = round + 2;
        const writer = await storage.createSnapshot(snapshotMeta(index));
        await writer.write(pattern(dataBytes, index));
        const committed = isCommitted(writer.commit());
        await waitIterations(delay);
        await storage.close();
        ({ storage, restored } = await opened(world));
        // If the previous commit kept writing after close, it would corrupt this write.
        await storage.append(batch([], { hardState: { term: index, votedFor: 'n1', commitIndex: 0 } }));
        const allowed = (await committed) ? [index] : [current];
        await assertCurrentSnapshot(storage, restored, allowed);
        ({ storage, restored } = await reopened(world, storage));
        assert.equal(restored.hardState.term, index);
        await assertCurrentSnapshot(storage, restored, allowed);
        current = allowed[0]!;
      }
    },
  },
  {
    name: 'a snapshot being written at close is committed completely or rejected',
    async run(world) {
      let { storage, restored } = await opened(world);
      await takeSnapshot(storage, 1, [pattern(dataBytes, 1)]);
      let current = 1;
      for (const [round, delay] of delays.entries()) {
        const index = round + 2;
        const committed = isCommitted(takeSnapshot(storage, index, [pattern(dataBytes, index)]));
        await waitIterations(delay);
        await storage.close();
        ({ storage, restored } = await opened(world));
        if (await committed) current = index;
        await assertCurrentSnapshot(storage, restored, [current]);
      }
    },
  },
  {
    name: 'a snapshot created during the commit of another is rejected or replaces it',
    async run(world) {
      let { storage, restored } = await opened(world);
      for (const [round, delay] of delays.entries()) {
        const index = 2 * round + 1;
        const first = await storage.createSnapshot(snapshotMeta(index));
        await first.write(pattern(dataBytes, index));
        const committed = first.commit();
        await waitIterations(delay);
        let second: SnapshotWriter | undefined;
        try {
          second = await storage.createSnapshot(snapshotMeta(index + 1));
        } catch (error) {
          assert.ok(error instanceof RaftError && error.code === 'RAFT_INVALID_ARGUMENT', String(error));
        }
        await second?.write(pattern(dataBytes, index + 1));
        await committed;
        await second?.commit();
        ({ storage, restored } = await reopened(world, storage));
        await assertCurrentSnapshot(storage, restored, [second ? index + 1 : index]);
      }
    },
  },
];
