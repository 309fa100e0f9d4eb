import { seededRandom, StorageError } from '@raft/core';
import type { Storage } from '@raft/core';
import { fileStorage } from '@raft/storage-file';
import { memoryStorage } from '@raft/storage-memory';
import { describe, expect, it } from 'vitest';
import { seed as firstSeed } from '../../../../tests/support/seed.js';
import { SimulatedDisk } from '../../../storage-file/test/support/simulated-disk.js';
import { simulate } from '../../src/index.js';
import type { OwnStorage } from '../../src/index.js';
import { diskFlaws } from '../storage-suite/disk-flaws.js';
import { flaws, over } from '../storage-suite/flaws.js';

const worlds = { made: 0, gone: 0 };

/**
 * An in-memory backend that keeps its data when closed. It therefore survives simulated crashes, which only close it.
 */
function inMemory(wrap: (storage: Storage) => Storage = (storage) => storage): OwnStorage {
  return {
    open() {
      worlds.made++;
      const storage = wrap(memoryStorage());
      return { storage: () => storage, dispose: async () => void worlds.gone++ };
    },
  };
}

function onDisk(
  fileSystem = (right: ReturnType<SimulatedDisk['fileSystem']>) => right,
  wrap: (storage: Storage) => Storage = (storage) => storage,
): OwnStorage {
  let disks = 0;
  return {
    supports: { crash: true },
    open() {
      const disk = new SimulatedDisk(seededRandom(++disks));
      const options = { directory: '/data', segmentBytes: 128 * 1024 };
      return {
        storage: () => wrap(fileStorage({ ...options, fileSystem: fileSystem(disk.fileSystem()) })),
        async dispose() {},
        crash: async () => disk.crash(),
      };
    },
  };
}

/** Defers each compaction until the next append, so that a crash can undo it, as the contract allows. */
function compactsLate(storage: Storage): Storage {
  let through = 0;
  const compact = async (): Promise<void> => {
    if (through > 0) await storage.compact(through);
    through = 0;
  };
  return over(storage, {
    compact: async (index) => void (through = Math.max(through, index)),
    async append(batch) {
      await compact();
      return storage.append(batch);
    },
    async entries(from, to, maxBytes) {
      if (from <= through) throw new StorageError('RAFT_STORAGE_COMPACTED', `entry ${from} is gone`);
      return storage.entries(from, to, maxBytes);
    },
  });
}

/** The default seeds are fixed, because they must reveal each flaw. */
async function failureOf(make: () => OwnStorage, seeds = 30, from = 1): Promise<string | undefined> {
  for (let seed = from; seed < from + seeds; seed++) {
    const { failure } = await simulate({ seed, nodes: 3, storage: make() });
    if (failure !== undefined) return failure.message;
  }
  return undefined;
}

describe('a storage under test', () => {
  it.each([
    ['in memory', () => inMemory()],
    ['in files, on a disk that loses unsynced writes,', () => onDisk()],
    ['whose compactions become durable later', () => onDisk(undefined, compactsLate)],
  ])('%s passes under faults', async (_, make) => {
    expect(await failureOf(make, 1, firstSeed)).toBeUndefined();
  });

  it('does not affect the simulated run, and is disposed of afterward', async () => {
    const before = { ...worlds };
    const first = await simulate({ seed: 4, nodes: 5, storage: inMemory() });
    expect(worlds.made - before.made).toBeGreaterThanOrEqual(5);
    expect(worlds.gone - before.gone).toBe(worlds.made - before.made);
    const second = await simulate({ seed: 4, nodes: 5, storage: onDisk() });
    expect([first.failure, second.failure]).toEqual([undefined, undefined]);
    expect(second.hash).toBe(first.hash);
  });

  it.each([
    ['keeps the first hard state', /the restored state should be .*"term"/],
    ['never compacts', /COMPACTED|the restored state/],
    ['returns a new store id on every open', /the store id should be/],
    ['ignores maxBytes', /entries \d+ to \d+ within \d+ bytes should be/],
  ])('fails if it %s', async (name, message) => {
    const flaw = flaws.find((one) => one.name === name);
    expect(await failureOf(() => inMemory(flaw?.wrap))).toMatch(message);
  });

  it('fails if it acknowledges writes before syncing them', async () => {
    const flaw = diskFlaws.find(({ name }) => name === 'acknowledges before anything is synced');
    expect(await failureOf(() => onDisk(flaw?.fileSystem))).toMatch(/cannot open|the restored state should be/);
  });
});
