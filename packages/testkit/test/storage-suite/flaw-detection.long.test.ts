import assert from 'node:assert/strict';
import { seededRandom } from '@raft/core';
import type { Storage } from '@raft/core';
import { fileStorage } from '@raft/storage-file';
import { memoryStorage } from '@raft/storage-memory';
import { storageSuite } from '@raft/testkit';
import type { DamagedPart, StorageWorld, SuiteCase } from '@raft/testkit';
import { describe, test } from 'vitest';
import { SimulatedDisk } from '../../../storage-file/test/support/simulated-disk.js';
import { damageFlaws } from './corruption-flaws.js';
import type { DamageFlaw } from './corruption-flaws.js';
import { diskFlaws } from './disk-flaws.js';
import type { DiskFlaw } from './disk-flaws.js';
import { flaws } from './flaws.js';
import type { Flaw } from './flaws.js';

/** Returns the suite for a memory storage with this flaw. */
function memoryCases({ wrap }: Pick<Flaw, 'wrap'>): readonly SuiteCase[] {
  const open = (): StorageWorld => {
    const storage = wrap(memoryStorage());
    return { storage: () => storage, dispose: () => storage.close() };
  };
  return storageSuite({ name: 'broken', open }).cases;
}

/** Returns the suite for a memory storage that shows this flaw once its data is corrupt. */
function damageCases({ wrap }: Pick<DamageFlaw, 'wrap'>): readonly SuiteCase[] {
  const open = (): StorageWorld => {
    const damaged = new Set<DamagedPart>();
    const storage = wrap(memoryStorage(), damaged);
    return { storage: () => storage, dispose: () => storage.close(), damage: async (part) => void damaged.add(part) };
  };
  return storageSuite({ name: 'broken', open, supports: { damage: true } }).cases;
}

/** Returns the suite for a file storage with this flaw on a simulated disk. */
function diskCases({
  fileSystem = (real) => real,
  wrap = (storage) => storage,
}: Partial<DiskFlaw>): readonly SuiteCase[] {
  const open = (): StorageWorld => {
    const disk = new SimulatedDisk(seededRandom(1));
    const isFull = (): boolean => disk.capacity < Number.POSITIVE_INFINITY;
    return {
      disk,
      storage: (): Storage => {
        const options = { directory: '/data', segmentBytes: 128 * 1024, fileSystem: fileSystem(disk.fileSystem()) };
        return wrap(fileStorage(options), isFull);
      },
      async dispose() {},
      crash: async () => disk.crash(),
      fill: async () => void (disk.capacity = disk.used),
      free: async () => void (disk.capacity = Number.POSITIVE_INFINITY),
    };
  };
  return storageSuite({ name: 'broken', open, supports: { crash: true, fullDisk: true, faultyDisk: true } }).cases;
}

async function fails(cases: readonly SuiteCase[], breaks: readonly string[]): Promise<void> {
  for (const beginning of breaks) {
    const broken = cases.filter(({ name }) => name.startsWith(beginning));
    assert.ok(broken.length > 0, `no case begins with ${JSON.stringify(beginning)}`);
    for (const { name, run } of broken) {
      const outcome = await run().then(
        () => 'passes',
        () => 'fails',
      );
      assert.equal(outcome, 'fails', `the flawed storage backend passed: ${name}`);
    }
  }
}

describe('the storage suite detects a backend that', () => {
  test.each(flaws)('$name', (flaw) => fails(memoryCases(flaw), flaw.breaks));
  test.each(damageFlaws)('$name', (flaw) => fails(damageCases(flaw), flaw.breaks));
  test.each(diskFlaws)('$name', (flaw) => fails(diskCases(flaw), flaw.breaks));

  test('accepts an invalid batch, and names the call and the expected error code', async () => {
    const flaw = flaws.find(({ name }) => name === 'accepts invalid batches');
    const broken = memoryCases(flaw!).find(({ name }) =>
      name.startsWith('rejects batches that do not continue the log'),
    );
    const message = /append of entry 5 must reject with RAFT_INVALID_ARGUMENT, but it resolved$/;
    await assert.rejects(broken!.run(), { message });
  });

  test('violates any one case (every case has a matching flaw)', () => {
    const beginnings = [...flaws, ...damageFlaws, ...diskFlaws].flatMap(({ breaks }) => breaks);
    const unbroken = diskCases({}).filter(({ name }) => !beginnings.some((each) => name.startsWith(each)));
    assert.deepEqual(
      unbroken.map(({ name }) => name),
      [],
    );
  });
});
