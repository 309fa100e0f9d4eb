import type { Suite, SuiteCase } from '../suite.js';
import { crashCases } from './crash.js';
import { damageCases } from './corruption.js';
import { errorCases } from './errors.js';
import { faultyDiskCases } from './faulty-disk.js';
import { fullDiskCases } from './full-disk.js';
import { hardStateCases } from './hard-state.js';
import { logCases } from './log.js';
import { randomCases } from './random.js';
import { restoreCases } from './restore.js';
import { snapshotCases } from './snapshots.js';
import type { StorageAbilities, StorageCase, StorageWorld, StorageWorldFactory } from './world.js';

export interface StorageSuiteOptions {
  /** Name of the storage backend in test reports. */
  readonly name: string;
  /** Creates a new test environment (a world) for each case. */
  readonly open: StorageWorldFactory;
  /** The optional features that the worlds support. Default: none. */
  readonly supports?: StorageAbilities;
}

const cases: readonly StorageCase[] = [
  ...restoreCases,
  ...hardStateCases,
  ...logCases,
  ...snapshotCases,
  ...errorCases,
  ...randomCases,
  ...damageCases,
  ...crashCases,
  ...fullDiskCases,
  ...faultyDiskCases,
];

const timeoutMs = 120_000;

/**
 * Returns test cases that check a storage backend against the `Storage` contract.
 *
 * @example
 * ```ts
 * import { memoryStorage } from '@raft/storage-memory';
 * import { storageSuite } from '@raft/testkit';
 * import { testSuite } from '@raft/testkit/vitest';
 *
 * function open() {
 *   const storage = memoryStorage(); // replace with your backend
 *   return { storage: () => storage, dispose: () => storage.close() };
 * }
 *
 * testSuite(storageSuite({ name: 'my storage', open }));
 * ```
 */
export function storageSuite({ name, open, supports = {} }: StorageSuiteOptions): Suite {
  return { name: `${name}: storage suite`, cases: cases.map((each) => prepared(each, open, supports)) };
}

function prepared({ name, needs, run }: StorageCase, open: StorageWorldFactory, supports: StorageAbilities): SuiteCase {
  const fresh = async (): Promise<StorageWorld> => open();
  return {
    name,
    timeoutMs,
    skipped: needs === undefined || supports[needs] ? undefined : `requires supports.${needs}`,
    async run() {
      const world = await fresh();
      try {
        await run(world, fresh);
      } finally {
        await world.dispose();
      }
    },
  };
}
