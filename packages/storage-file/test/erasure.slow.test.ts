import { expect, onTestFinished, test, vi } from 'vitest';
import { RaftError, seededRandom } from '@raft/core';
import { realTime } from '@raft/core/internal';
import { fileStorage } from '@raft/storage-file';
import type { OpenMode } from '@raft/storage-file';
import { variants } from '../../../tests/support/tier.js';
import { contentOf, entry, identity } from './support/model.js';
import { faults, SimulatedDisk } from './support/simulated-disk.js';

const KiB = 1024;
const secret = { ...entry(1, 1), data: Buffer.from('forget-me@example.org') };

function setUp({ seed = 1, segmentBytes = 256 * KiB } = {}) {
  const disk = new SimulatedDisk(seededRandom(seed));
  const create = (more = {}) =>
    fileStorage({ directory: '/data', segmentBytes, fileSystem: { ...disk.fileSystem(), ...more } });
  return {
    disk,
    create,
    hasSecret: () => [...disk.files.values()].some(({ bytes }) => bytes.includes(secret.data)),
    segments: () => [...disk.files].filter(([path]) => path.endsWith('.log')).map(([, { bytes }]) => bytes.length),
    /** Waits until the storage has finished its background work, or its process was killed. */
    async idle() {
      for (let quiet = 0, seen = -1; quiet < 10; seen = disk.operations) {
        await new Promise(setImmediate);
        quiet = disk.operations === seen ? quiet + 1 : 0;
      }
    },
  };
}

/** Returns a function that moves the storage's clock forward and fires its cleanup timer. */
function controlTime() {
  let now = 0;
  let pending: (() => void) | undefined;
  onTestFinished(() => void vi.restoreAllMocks());
  vi.spyOn(realTime, 'now').mockImplementation(() => now);
  vi.spyOn(realTime, 'setTimeout').mockImplementation((task) => {
    pending = task;
    return { cancel: () => void (pending = undefined) };
  });
  return (ms: number) => {
    now += ms;
    pending?.();
  };
}

test.each(['compaction', 'reset'])(
  'a %s removes the entries from the disk, and keeps the segment small',
  async (how) => {
    const { create, hasSecret, idle, segments } = setUp({ segmentBytes: 16 * 1024 * KiB });
    const storage = create();
    await storage.open(identity);
    await storage.append({ entries: [secret, entry(2, 1)] });
    expect(hasSecret()).toBe(true);
    await (how === 'reset' ? storage.append({ resetTo: { index: 9, term: 1 }, entries: [] }) : storage.compact(2));
    await idle();
    expect(hasSecret()).toBe(false);
    expect(segments()).toEqual([1024 * KiB]);
    await storage.close();
    expect(await storage.open(identity)).toMatchObject({ firstIndex: how === 'reset' ? 10 : 3, repairs: [] });
    await storage.close();
  },
);

/** Opens a log whose active segment has the full size, because its first entry does not fit into a small one. */
async function withFullSegment({ create, idle }: ReturnType<typeof setUp>, more = {}) {
  const storage = create(more);
  await storage.open(identity);
  await storage.append({ entries: [entry(1, 1, 1000 * KiB)] });
  await idle();
  return storage;
}

test('segments shrink while they end early, and have the full size again under load', async () => {
  const advance = controlTime();
  const world = setUp({ segmentBytes: 8192 * KiB });
  const storage = await withFullSegment(world);
  const sizes = [world.segments()];
  for (let index = 1; index <= 3; index++) {
    await storage.compact(index);
    advance(10_000);
    await world.idle();
    sizes.push(world.segments());
    await storage.append({ entries: [entry(index + 1, 1)] });
  }
  await storage.append({ entries: [entry(5, 1, 600 * KiB)] });
  await world.idle();
  sizes.push(world.segments());
  expect(sizes.map((each) => each.map((bytes) => bytes / KiB))).toEqual([[8192], [4096], [1024], [1024], [1024, 8192]]);
  await storage.close();
});

test.each([
  ['one large write', [2400], [1024, 5120]],
  ['a burst of small writes', Array.from({ length: 12 }, () => 100), [1024, 2048]],
])('after a segment has ended early, %s waits only for a small segment', async (_, sizes, expected) => {
  const { create, idle, segments } = setUp({ segmentBytes: 16 * 1024 * KiB });
  const storage = create();
  await storage.open(identity);
  await storage.append({ entries: [entry(1, 1)] });
  await storage.compact(1);
  await idle();
  await Promise.all(sizes.map((size, at) => storage.append({ entries: [entry(at + 2, 1, size * KiB)] })));
  expect(segments().map((bytes) => bytes / KiB)).toEqual(expected);
  await storage.close();
  const reopened = create();
  await reopened.open(identity);
  expect(await reopened.entries(2, sizes.length + 2, Infinity)).toHaveLength(sizes.length);
  await reopened.close();
});

test('segments reach their full size although appends never pause', async () => {
  const { create, segments } = setUp({ segmentBytes: 8192 * KiB });
  const storage = create();
  await storage.open(identity);
  await Promise.all(Array.from({ length: 40 }, (_, at) => storage.append({ entries: [entry(at + 1, 1, 200 * KiB)] })));
  expect(segments().map((bytes) => bytes / KiB)).toEqual([1024, 2048, 4096, 8192]);
  await storage.close();
});

test('a nearly full disk keeps the unused part of a large segment, although a small one would fit', async () => {
  const world = setUp({ segmentBytes: 8192 * KiB });
  let free = 1e9;
  const storage = await withFullSegment(world, { freeBytes: async () => free });
  free = 40 * 1024 * KiB;
  await storage.compact(1);
  await world.idle();
  expect(world.segments()).toEqual([8192 * KiB]);
  await storage.close();
});

test('a segment that still has live entries goes with the next compaction, although appends continue', async () => {
  const { create, hasSecret, idle } = setUp();
  const storage = create();
  await storage.open(identity);
  await storage.append({ entries: [secret, entry(2, 1)] });
  await storage.compact(1);
  await idle();
  await storage.append({ entries: [entry(3, 1), entry(4, 1)] });
  expect(await storage.entries(2, 2, KiB)).toHaveLength(1);
  await storage.compact(3);
  await idle();
  expect(hasSecret()).toBe(false);
  await storage.close();
});

test('frequent compactions start one segment in ten seconds, and the last one is not forgotten', async () => {
  const advance = controlTime();
  const { create, disk, hasSecret, idle } = setUp();
  const storage = create();
  await storage.open(identity);
  for (let index = 1; index <= 9; index++) {
    await storage.append({ entries: [{ ...secret, index }] });
    await storage.compact(index);
    await idle();
    advance(1000);
  }
  await idle();
  expect([...disk.files.keys()].filter((path) => path.endsWith('.log'))).toEqual(['/data/0000000002.log']);
  expect(hasSecret()).toBe(true);
  advance(1000);
  await idle();
  expect(hasSecret()).toBe(false);
  await storage.close();
});

test('a restart finishes the removal', async () => {
  const advance = controlTime();
  const { create, hasSecret, idle } = setUp();
  const storage = create();
  await storage.open(identity);
  await storage.append({ entries: [secret] });
  await storage.compact(1);
  await storage.close();
  expect(hasSecret()).toBe(true);
  await storage.open(identity);
  advance(10_000);
  await idle();
  expect(hasSecret()).toBe(false);
  await storage.close();
});

test('takes no space from a nearly full disk, and continues once there is space', async () => {
  const advance = controlTime();
  const { create, hasSecret, idle, segments } = setUp();
  let free = 1e9;
  const storage = create({ freeBytes: async () => free });
  await storage.open(identity);
  await storage.append({ entries: [secret] });
  free = 1024 * KiB;
  await storage.compact(1);
  await idle();
  expect(segments()).toHaveLength(1);
  expect(hasSecret()).toBe(true);
  free = 1e9;
  advance(10_000);
  await idle();
  expect(hasSecret()).toBe(false);
  await storage.close();
});

test('uses a segment that was prepared while disk space was short', async () => {
  const { create, hasSecret, idle, segments } = setUp();
  let free = 1e9;
  const storage = create({ freeBytes: async () => free });
  await storage.open(identity);
  await storage.append({ entries: [secret] });
  free = 1024 * KiB;
  await storage.append({ entries: [entry(2, 1, 140 * KiB)] });
  await idle();
  expect(segments()).toEqual([256 * KiB, 128 * KiB]);
  free = 1e9;
  await storage.compact(2);
  await idle();
  expect(hasSecret()).toBe(false);
  await storage.close();
});

test('a reset resolves before the append that follows it', async () => {
  const storage = setUp().create();
  await storage.open(identity);
  const batches = [{ entries: [secret] }, { resetTo: { index: 9, term: 1 }, entries: [] }, { entries: [entry(10, 1)] }];
  const order: number[] = [];
  await Promise.all(batches.map((batch, at) => storage.append(batch).then(() => order.push(at))));
  expect(order).toEqual([0, 1, 2]);
  await storage.close();
});

test('appends do not wait for the new segment', async () => {
  const { create, disk, idle } = setUp();
  const { rename } = disk.fileSystem();
  let held = Promise.resolve();
  let release = () => {};
  const storage = create({ rename: (from: string, to: string) => held.then(() => rename(from, to)) });
  await storage.open(identity);
  await storage.append({ entries: [secret] });
  held = new Promise((resolve) => (release = resolve));
  await storage.compact(1);
  await idle();
  expect(disk.files.has('/data/0000000002.log.tmp')).toBe(true);
  await storage.append({ entries: [entry(2, 1)] });
  release();
  await storage.close();
});

test('survives a crash if the removal is due while an append starts a segment', async () => {
  const advance = controlTime();
  const { create, disk, idle } = setUp();
  const fileSystem = disk.fileSystem();
  const storage = create({
    async open(path: string, mode: OpenMode) {
      const file = await fileSystem.open(path, mode);
      return path.endsWith('2.log') ? { ...file, write: () => new Promise(() => {}) } : file;
    },
  });
  await storage.open(identity);
  await storage.append({ entries: [secret] });
  await storage.compact(1);
  await storage.close();
  await storage.open(identity);
  void storage.append({ entries: [entry(2, 1, 200 * KiB)] });
  await idle();
  advance(10_000);
  await idle();
  disk.crash();
  const again = create();
  expect(await again.open(identity)).toMatchObject({ firstIndex: 2, lastIndex: 1 });
  await again.close();
});

// A small append competes with the early rotation. A large one needs a new segment at the same time.
test.each(faults.flatMap((kind) => [100, 200 * KiB].map((bytes) => [kind, bytes] as const)))(
  '%s at any point of the removal loses nothing, with appends of %i bytes',
  async (kind, bytes) => {
    let at = 1;
    for (; ; at++) {
      const { create, disk, idle } = setUp({ seed: at });
      const storage = create();
      await storage.open(identity);
      await storage.append({ entries: [secret, entry(2, 1)] });
      disk.failAt(at, kind);
      let acknowledged = 2;
      const append = (index: number) =>
        storage.append({ entries: [entry(index, 1, bytes)] }).then(() => void (acknowledged = index));
      let failure: unknown;
      Promise.all([storage.compact(2), append(3)])
        .then(() => append(4))
        .then(() => append(5))
        .catch((error: unknown) => (failure = error));
      await idle();
      if (failure !== undefined) expect(failure).toBeInstanceOf(RaftError);
      const isReached = disk.operations >= at;
      if (kind === 'kill') disk.kill();
      else disk.crash();

      const again = create();
      const restored = await again.open(identity);
      expect(restored.lastIndex, `operation ${at}`).toBeGreaterThanOrEqual(acknowledged);
      expect(restored.firstIndex).toBeLessThanOrEqual(3);
      expect((await contentOf(again, restored)).entries).toHaveLength(restored.lastIndex - restored.firstIndex + 1);
      await again.close();
      if (!isReached) break;
    }
    expect(at).toBeGreaterThan(15);
  },
);

// The last append does not fit into the smaller segment.
test.each(variants(['torn write', ...faults.filter((kind) => kind !== 'torn write')] as const))(
  '%s at any point of the change to a smaller segment and back loses nothing',
  async (kind) => {
    const advance = controlTime();
    for (let at = 1, isReached = true; isReached; at++) {
      const world = setUp({ seed: at, segmentBytes: 1280 * KiB });
      const { create, disk, idle, segments } = world;
      const storage = await withFullSegment(world);
      await storage.append({ entries: [entry(2, 1, 220 * KiB)] });
      advance(10_000);
      await idle();
      disk.failAt(at, kind);
      let acknowledged = 2;
      const append = (index: number, bytes: number) =>
        storage.append({ entries: [entry(index, 1, bytes)] }).then(() => void (acknowledged = index));
      let failure: unknown;
      Promise.all([storage.compact(2), append(3, 10 * KiB)])
        .then(idle)
        .then(() => append(4, 1000 * KiB))
        .catch((error: unknown) => (failure = error));
      await idle();
      await idle();
      await idle();
      if (failure !== undefined) expect(failure).toBeInstanceOf(RaftError);
      isReached = disk.operations >= at;
      if (!isReached)
        expect([acknowledged, ...segments().slice(0, 3)]).toEqual([4, 1280 * KiB, 1024 * KiB, 1280 * KiB]);
      if (kind === 'kill') disk.kill();
      else disk.crash();

      const again = create();
      const restored = await again.open(identity);
      expect(restored.lastIndex, `operation ${at}`).toBeGreaterThanOrEqual(acknowledged);
      expect(restored.firstIndex).toBeLessThanOrEqual(3);
      expect((await contentOf(again, restored)).entries).toHaveLength(restored.lastIndex - restored.firstIndex + 1);
      await again.close();
    }
  },
);
