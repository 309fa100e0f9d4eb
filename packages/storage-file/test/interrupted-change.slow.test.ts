import assert from 'node:assert/strict';
import { test } from 'vitest';
import { inspectFileStorage } from '@raft/storage-file';
import type { FileSystem } from '@raft/storage-file';
import { cases, directory, freezeDate, makeDisk, outcome, start } from './support/changes.js';

/** The two extremes of a power failure, as the constant that the simulated disk draws instead of a random number. */
const powerFailures = { 'unsynced directory changes': 0, 'unsynced writes': 0.999 };

/** Calls `observe` before each fsync, which is when a power failure can lose the most. */
function beforeEachSync(fileSystem: FileSystem, observe: () => void): FileSystem {
  return {
    ...fileSystem,
    async open(path, mode) {
      const file = await fileSystem.open(path, mode);
      const sync = (): Promise<void> => {
        observe();
        return file.sync();
      };
      return { ...file, sync };
    },
    syncDirectory(path) {
      observe();
      return fileSystem.syncDirectory(path);
    },
  };
}

test.each(Object.entries(cases))('%s is atomic and durable if the power fails', async (_, change) => {
  freezeDate();
  const { disk: made, storeId } = await makeDisk(change);
  let draw = 0;
  const disk = made.clone(() => draw);
  const before = outcome(await start(made, storeId));

  const checkpoints: (() => void)[] = [];
  const save = (): void => void checkpoints.push(disk.checkpoint());
  const inspector = await inspectFileStorage({ directory, fileSystem: beforeEachSync(disk.fileSystem(), save) });
  await change.work(inspector, '/copy');
  save();
  await inspector.close();
  const after = outcome(await start(disk, storeId));
  assert.notEqual(before, after);

  for (const [at, restore] of checkpoints.entries()) {
    const allowed = at === checkpoints.length - 1 ? [after] : [before, after];
    for (const [lost, constant] of Object.entries(powerFailures)) {
      restore();
      draw = constant;
      disk.crash();
      const state = outcome(await start(disk, storeId));
      assert(allowed.includes(state), `lost ${lost} after ${at} fsyncs: ${state.slice(0, 300)}`);
    }
  }
});
