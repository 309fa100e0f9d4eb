import assert from 'node:assert/strict';
import { describe, test } from 'vitest';
import { RaftError, seededRandom } from '@raft/core';
import { inspectFileStorage } from '@raft/storage-file';
import { seed } from '../../../tests/support/seed.js';
import { isExhaustive } from '../../../tests/support/tier.js';
import { cases, directory, freezeDate, makeDisk, outcome, start } from './support/changes.js';
import type { Case } from './support/changes.js';
import { faults } from './support/simulated-disk.js';
import type { Fault, SimulatedDisk } from './support/simulated-disk.js';

/**
 * `--exhaustive` injects every kind of fault at every operation. Otherwise, the seed selects a sample, with different
 * mutating operations for each kind of fault.
 */
const stride = 3;
/** The initial read-only operations are repetitive, so sample them more sparsely. */
const readStride = 17;

/** Runs the repair or recovery until it succeeds, fails or is killed. */
async function run(disk: SimulatedDisk, { work }: Case, copyTo: string): Promise<'done' | 'failed' | 'killed'> {
  const all = async (): Promise<'done' | 'failed'> => {
    try {
      const inspector = await inspectFileStorage({ directory, fileSystem: disk.fileSystem() });
      try {
        await work(inspector, copyTo);
      } finally {
        await inspector.close();
      }
      return 'done';
    } catch (error) {
      assert(error instanceof RaftError, `not a storage error: ${String(error)}`);
      assert.deepEqual(disk.open, []);
      assert(!disk.isLocked);
      return 'failed';
    }
  };
  return Promise.race([all(), disk.killed().then(() => 'killed' as const)]);
}

function end(disk: SimulatedDisk, kind: Fault): void {
  if (kind === 'kill') disk.kill();
  else disk.crash();
  disk.failAt(0, kind);
}

describe('storage-file: repair and recovery are atomic', () => {
  for (const [name, one] of Object.entries(cases)) {
    test(`${name} is atomic no matter which I/O operation fails`, async () => {
      freezeDate();
      const { disk: made, storeId } = await makeDisk(one);
      const found = async (disk: SimulatedDisk): Promise<string> => outcome(await start(disk, storeId));
      const changed = made.clone(seededRandom(0));
      assert.equal(await run(changed, one, '/copy'), 'done');
      const { firstChange } = changed;
      const [before, after] = [await found(made.clone(seededRandom(0))), await found(changed)];
      assert.notEqual(before, after);
      const counts = new Map<string, number>();
      for (const [way, kind] of faults.entries()) {
        const next = (at: number): number => {
          if (isExhaustive) return at + 1;
          return at < firstChange ? Math.min(at + readStride, firstChange + ((way + seed) % stride)) : at + stride;
        };
        for (let at = isExhaustive ? 1 : 1 + (seed % readStride); ; at = next(at)) {
          const disk = made.clone(seededRandom(at));
          disk.failAt(at, kind);
          const ended = await run(disk, one, '/copy');
          if (disk.operations < at) break;
          end(disk, kind);
          const state = await found(disk);
          const isDone = state === after;
          assert(isDone || state === before, `${kind} at operation ${at}: ${state}`);
          assert(
            isDone || ended !== 'done',
            `${kind} at operation ${at}: reported success, but the change was not applied`,
          );
          // Rerunning the change must succeed, whatever the failed attempt left behind.
          if (!isDone) assert.equal(await run(disk, one, '/copy2'), 'done', `${kind} at operation ${at}`);
          assert.equal(await found(disk), after, `${kind} at operation ${at}, after a rerun`);
          const key = `${ended}, ${isDone ? 'done' : 'not done'}`;
          counts.set(key, (counts.get(key) ?? 0) + 1);
        }
      }
      console.log(`simplefile, ${name}: ${[...counts].map(([key, count]) => `${count} ${key}`).join('; ')}`);
      assert((counts.get('killed, done') ?? 0) > 5 && (counts.get('killed, not done') ?? 0) > 5);
    });
  }
});
