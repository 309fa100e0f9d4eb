import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ClassicLevel } from 'classic-level';
import { levelStorage } from '@raft/storage-level';
import { FailStop } from '@raft/storage-common';
import { beforeEach, describe, test } from 'vitest';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { Cleanup } from '../src/compact/cleanup.js';
import { SpaceReclaimer } from '../src/compact/space-reclaimer.js';
import type { NumberedKeys } from '../src/leveldb/delete-range.js';
import { Group } from '../src/log/group.js';
import { GroupKeys } from '../src/format/keys.js';
import { findLeftovers } from '../src/compact/leftovers.js';
import { LogState } from '../src/log/log-state.js';
import { Space } from '../src/disk/space.js';
import { WriteQueue } from '../src/append/write-queue.js';
import { Writer } from '../src/append/writer.js';
import { entries, identity, snapshotMeta, takeSnapshot } from './support/model.js';

let root: string;
beforeEach(() => void (root = temporaryDirectory()));

interface Write {
  readonly deletions: number;
  readonly synced: boolean;
}

/** Creates a group in a database that records its writes. */
async function observed(leftover: number): Promise<{
  level: ClassicLevel<Buffer, Buffer>;
  writes: Write[];
  group: Group;
  writer: Writer;
  /** The largest number of keys deleted in a single event-loop iteration. */
  mostAtOnce: () => number;
}> {
  const encodings = { keyEncoding: 'buffer', valueEncoding: 'buffer' } as const;
  const level = new ClassicLevel<Buffer, Buffer>(join(root, 'db'), encodings);
  await level.open();
  const keys = new GroupKeys('g');
  const before = Array.from({ length: leftover }, (_, i) => keys.entry(i + 1));
  await level.batch(before.map((key) => ({ type: 'put', key, value: Buffer.alloc(100) })));
  const writes: Write[] = [];
  let [inTurn, most] = [0, 0];
  const make = level.batch.bind(level) as () => ReturnType<ClassicLevel<Buffer, Buffer>['batch']>;
  const batch = (): ReturnType<typeof make> => {
    const made = make();
    const [del, write] = [made.del.bind(made), made.write.bind(made)];
    let deletions = 0;
    made.del = (key: Buffer) => {
      deletions++;
      if (inTurn++ === 0) setImmediate(() => (inTurn = 0));
      most = Math.max(most, inTurn);
      return del(key);
    };
    made.write = async (options?: { readonly sync?: boolean | undefined }) => {
      writes.push({ deletions, synced: options?.sync === true });
      await write({ sync: options?.sync === true });
    };
    return made;
  };
  Object.assign(level, { batch });
  const failure = new FailStop((error) => assert.fail(error));
  const space = new Space({ directory: root, reserveBytes: 0 });
  const writeQueue = new WriteQueue(failure);
  const reclaimer = new SpaceReclaimer({ path: root, level, failure, space, writeQueue });
  const leftovers = { after: 0, through: leftover, snapshots: new Map<number, number>() };
  const state = new LogState('s');
  const cleanup = new Cleanup(keys, state, leftovers, reclaimer, (error) => assert.fail(String(error)));
  const group = new Group('g', keys, state, cleanup);
  const told = { async mark() {}, written() {}, pauseMs: () => 0, rejected() {} };
  const rest = { root: { writes: 0, sum: 0 }, checksums: new Map<string, number>(), ...told };
  const writer = new Writer({ path: root, level, salt: 1, failure, space, writeQueue, ...rest });
  return { level, writes, group, writer, mostAtOnce: () => most };
}

/** Returns the total size of the database files in bytes. */
function used(directory: string): number {
  const database = join(directory, 'db');
  return readdirSync(database).reduce(
    (sum, name) => sum + (statSync(join(database, name), { throwIfNoEntry: false })?.size ?? 0),
    0,
  );
}

/** Waits until the database is smaller than `below` bytes. LevelDB removes files in the background. */
async function shrinks(directory: string, below: number): Promise<void> {
  const deadline = performance.now() + 60_000;
  while (used(directory) >= below) {
    assert.ok(performance.now() < deadline, `${used(directory)} bytes are in use, not less than ${below}`);
    await sleep(50);
  }
}

describe('storage-level: cleanup of obsolete data', () => {
  test('deletes in small fsynced batches, interleaved with appends', async () => {
    const { level, writes, group, writer } = await observed(50_000);
    const cleared = group.cleanup.entriesDeleted();
    let appends = 0;
    while (writes.length < 60) {
      const before = writes.length;
      await writer.enqueue(group, { entries: entries(++appends, appends, 1, 100) }, 'data');
      const meanwhile = writes.slice(before);
      assert.ok(meanwhile.filter(({ deletions }) => deletions > 0).length <= 2, JSON.stringify(meanwhile));
    }
    assert.equal(await cleared, true);
    assert.ok(writes.every(({ synced }) => synced));
    const extra = writes.reduce((sum, { deletions }) => sum + Math.max(0, deletions - 500), 0);
    assert.ok(extra <= 2 * appends, `${extra} deletions beyond 500 per write, for ${appends} appended entries`);
    assert.equal(
      writes.reduce((sum, { deletions }) => sum + deletions, 0),
      50_000,
    );
    await level.close();
  });

  test('skips the gap when the log is reset to a much later snapshot', async () => {
    const { level, writes, group, writer } = await observed(0);
    await writer.enqueue(group, { entries: entries(1, 10, 1, 1) }, 'data');
    const far = 10_000_000;
    await writer.enqueue(
      group,
      { resetTo: { index: far, term: 1 }, entries: entries(far + 1, far + 10, 1, 1) },
      'data',
    );
    await writer.enqueue(group, { entries: [], compactTo: { index: far + 5, term: 1 } }, 'control');
    assert.equal(await group.cleanup.entriesDeleted(), true);
    assert.ok(writes.length < 8, `${writes.length} writes`);
    assert.equal(
      (await level.keys({ gte: new GroupKeys('g').entry(0), lte: new GroupKeys('g').entry(far + 10) }).all()).length,
      5,
    );
    await level.close();
  });

  test('reports that space was not reclaimed when the disk is too full to compact', async () => {
    const encodings = { keyEncoding: 'buffer', valueEncoding: 'buffer' } as const;
    const level = new ClassicLevel<Buffer, Buffer>(join(root, 'db'), encodings);
    let free = 0;
    const failure = new FailStop((error) => assert.fail(error));
    const space = new Space({ directory: root, reserveBytes: 1000, freeBytes: async () => free });
    const reclaimer = new SpaceReclaimer({ path: root, level, failure, space, writeQueue: new WriteQueue(failure) });
    const keys = new GroupKeys('g');
    const range = { key: (index: number) => keys.entry(index), from: 0, to: 10 };
    assert.equal(await reclaimer.reclaim(range, 1_000_000, () => false), false);
    free = Number.MAX_SAFE_INTEGER;
    assert.equal(await reclaimer.reclaim(range, 1_000_000, () => false), true);
    await level.close();
  });

  test.each(['the same', 'another'])(
    'reclaims the space of a large snapshot once the disk has free space, in %s process',
    async (life) => {
      const encodings = { keyEncoding: 'buffer', valueEncoding: 'buffer' } as const;
      const level = new ClassicLevel<Buffer, Buffer>(join(root, 'db'), encodings);
      const MiB = 1024 * 1024;
      // Enough free space for deletions, but not for a compaction.
      let free = 40 * MiB;
      const fail = (error: unknown): void => assert.fail(String(error));
      const failure = new FailStop(fail);
      const space = new Space({ directory: root, reserveBytes: 256 * MiB, freeBytes: async () => free });
      const reclaimer = new SpaceReclaimer({ path: root, level, failure, space, writeQueue: new WriteQueue(failure) });
      const keys = new GroupKeys('g');
      const state = new LogState('s');
      const open = async (): Promise<Cleanup> =>
        new Cleanup(keys, state, await findLeftovers({ level }, keys, state.record), reclaimer, fail);
      let cleanup = await open();
      for (let number = 0; number < 60; number++) await level.put(keys.chunk(1, number), randomBytes(MiB));
      cleanup.deleteSnapshot(1, 60);
      await cleanup.entriesDeleted();
      assert.ok(used(root) > 50 * MiB);
      if (life === 'another') cleanup = await open();
      free = Number.MAX_SAFE_INTEGER;
      cleanup.start();
      await shrinks(root, 16 * MiB);
      await cleanup.close();
      await level.close();
    },
  );

  test('deletes data that becomes obsolete just as a cleanup finishes', async () => {
    const keys = new GroupKeys('g');
    const firstKey = async (): Promise<Buffer> => keys.entry(1);
    for (let turns = 0; turns < 50; turns++) {
      let deletions = 0;
      const reclaimer = {
        firstKey,
        delete: async () => ++deletions > 0,
        reclaim: async () => true,
      } as unknown as SpaceReclaimer;
      const leftovers = { after: 0, through: 0, snapshots: new Map<number, number>() };
      const cleanup = new Cleanup(keys, new LogState('s'), leftovers, reclaimer, (error) => assert.fail(String(error)));
      cleanup.start();
      for (let turn = 0; turn < turns; turn++) await Promise.resolve();
      cleanup.deleteEntries(1);
      await new Promise((resolve) => setImmediate(resolve));
      assert.equal(deletions, 1, `after ${turns} microtasks`);
    }
  });

  test('deletes data that becomes obsolete during a search that finds nothing', async () => {
    const keys = new GroupKeys('g');
    const deleted: number[] = [];
    const reclaimer = {
      firstKey: async ({ to }: NumberedKeys) => (to < 10 ? undefined : keys.entry(10)),
      delete: async ({ from, to }: NumberedKeys) => deleted.push(from, to) > 0,
      reclaim: async () => true,
    } as unknown as SpaceReclaimer;
    const leftovers = { after: 0, through: 0, snapshots: new Map<number, number>() };
    const cleanup = new Cleanup(keys, new LogState('s'), leftovers, reclaimer, (error) => assert.fail(String(error)));
    cleanup.deleteEntries(5);
    cleanup.deleteEntries(10);
    assert.equal(await cleanup.entriesDeleted(), true);
    assert.deepEqual(deleted, [10, 10]);
  });

  test('truncates many entries in one write without blocking the event loop', async () => {
    const { level, writes, group, writer, mostAtOnce } = await observed(0);
    await writer.enqueue(group, { entries: entries(1, 30_000, 1, 1) }, 'data');
    await writer.enqueue(group, { entries: [], truncateFrom: 2 }, 'control');
    assert.deepEqual(writes.at(-1), { deletions: 29_999, synced: true });
    assert.ok(mostAtOnce() <= 2000, `${mostAtOnce()} in one event-loop iteration`);
    await level.close();
  });

  test('reclaims the space of compacted entries, old snapshots, and data left by an earlier process', async () => {
    const directory = join(root, 'data');
    const MiB = 1024 * 1024;
    // Allow for LevelDB's WALs and for obsolete data that is too small to justify a compaction.
    const most = 48 * MiB;
    const storage = levelStorage({ directory });
    await storage.open(identity);
    const append = async (from: number, count = 100): Promise<void> => {
      for (let index = from; index < from + count; index++) {
        await storage.append({ entries: [{ index, term: 1, type: 1, data: randomBytes(MiB) }] });
      }
    };
    await append(1);
    assert.ok(used(directory) > 90 * MiB);
    await storage.compact(99);
    await shrinks(directory, most);
    const writer = await storage.createSnapshot(snapshotMeta(1));
    for (let i = 0; i < 100; i++) await writer.write(randomBytes(MiB));
    await writer.commit();
    assert.ok(used(directory) > 90 * MiB);
    await takeSnapshot(storage, 2, 1);
    await shrinks(directory, most);
    await append(101);
    await storage.compact(200);
    await storage.close();
    await storage.open(identity);
    // Tables that were being read during a compaction are removed only when LevelDB writes its next table.
    await append(201, 10);
    await shrinks(directory, most);
    await storage.close();
  });
});
