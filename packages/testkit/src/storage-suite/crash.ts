import assert from 'node:assert/strict';
import { seededRandom } from '@raft/core';
import type { Storage } from '@raft/core';
import { Content } from '../simulator/shared/content.js';
import { applyStep, applyToModel, assertHolds, assertHoldsOneOf, randomStep } from './model.js';
import { readAll } from './stored-snapshot.js';
import {
  assertLog,
  batch,
  commands,
  opened,
  openedInTerm,
  pattern,
  snapshotAt,
  snapshotMeta,
  takeSnapshot,
} from './world.js';
import type { StorageCase, StorageWorld } from './world.js';

async function crashed(world: StorageWorld): ReturnType<typeof opened> {
  assert.ok(world.crash, 'supports.crash is set, but the world has no crash method');
  await world.crash();
  return opened(world);
}

async function snapshotIs(storage: Storage, index: number, data: Uint8Array): Promise<void> {
  const reader = await storage.openSnapshot();
  assert.equal(reader?.meta.index, index);
  assert.ok((await readAll(reader.chunks())).equals(data), `snapshot ${index} has the wrong data`);
  await reader.close();
}

/**
 * Crashes while random steps are in flight. The restored state must match the last acknowledged step or a later one.
 */
async function randomWalk(world: StorageWorld, seed: number): Promise<void> {
  const random = seededRandom(seed);
  let model = new Content();
  let { storage } = await opened(world);
  for (let generation = 1; generation <= 6; generation++) {
    const states = [model.copy()];
    let acknowledged = 0;
    const steps: Promise<void>[] = [];
    for (let i = 1 + Math.floor(random() * 12); i > 0; i--) {
      const step = randomStep(random, model);
      applyToModel(model, step);
      states.push(model.copy());
      const number = states.length - 1;
      const done = applyStep(storage, step).then(() => {
        acknowledged = Math.max(acknowledged, number);
      });
      // A crash may reject the steps in flight, which does not fail the test.
      done.catch(() => undefined);
      steps.push(done);
      // A node compacts or resets its log only after the snapshot and the compacted entries are durable.
      if ('snapshot' in step) await Promise.all(steps);
    }
    await steps[Math.floor(random() * (steps.length + 1))];
    const certain = acknowledged;
    const again = await crashed(world);
    const what = `seed ${seed}, crash ${generation}: ${certain} of ${states.length - 1} steps were acknowledged`;
    const found = await assertHoldsOneOf(again.storage, again.restored, states.slice(certain), what);
    model = states[certain + found]!.copy();
    model.base = { index: again.restored.firstIndex - 1, term: again.restored.terms[0]!.term };
    model.entries = await again.storage.entries(again.restored.firstIndex, model.lastIndex, Number.MAX_SAFE_INTEGER);
    ({ storage } = again);
  }
}

/** Cases for durability across a process crash or a power failure. */
export const crashCases: readonly StorageCase[] = [
  {
    name: 'acknowledged entries, terms and votes survive a crash',
    needs: 'crash',
    async run(world) {
      const model = new Content();
      let { storage, restored } = await opened(world);
      const { storeId } = restored;
      for (let generation = 1; generation <= 5; generation++) {
        const hardState = { term: generation, votedFor: `n${generation}`, commitIndex: generation };
        const step = {
          append: batch(commands(model.lastIndex + 1, model.lastIndex + 4, generation, 300), { hardState }),
        };
        applyToModel(model, step);
        await applyStep(storage, step);
        ({ storage, restored } = await crashed(world));
        await assertHolds(storage, restored, model, `after crash ${generation}`);
        assert.equal(restored.storeId, storeId);
      }
    },
  },
  {
    name: 'a vote written without entries survives a crash',
    needs: 'crash',
    async run(world) {
      const { storage } = await opened(world);
      await storage.append(batch([], { hardState: { term: 7, votedFor: 'n3', commitIndex: 0 } }));
      const { restored } = await crashed(world);
      assert.deepEqual(restored.hardState, { term: 7, votedFor: 'n3', commitIndex: 0 });
    },
  },
  {
    name: 'acknowledged truncations and resets survive a crash',
    needs: 'crash',
    async run(world) {
      let { storage, restored } = await openedInTerm(world, 3);
      await storage.append(batch(commands(1, 20, 1)));
      await storage.append(batch(commands(11, 12, 2), { truncateFrom: 11 }));
      ({ storage, restored } = await crashed(world));
      assert.equal(restored.lastIndex, 12);
      await assertLog(storage, [...commands(1, 10, 1), ...commands(11, 12, 2)]);
      await snapshotAt(storage, 40, 2);
      await storage.append(batch(commands(41, 42, 3), { resetTo: { index: 40, term: 2 } }));
      ({ storage, restored } = await crashed(world));
      assert.equal(restored.firstIndex, 41);
      assert.equal(restored.lastIndex, 42);
      await assertLog(storage, commands(41, 42, 3));
    },
  },
  {
    name: 'entries retained by a compaction survive a crash',
    needs: 'crash',
    async run(world) {
      const { storage } = await openedInTerm(world, 1);
      for (let index = 1; index <= 60; index++) await storage.append(batch(commands(index, index, 1, 4000)));
      await snapshotAt(storage, 50, 1);
      await storage.compact(50);
      const again = await crashed(world);
      assert.ok(again.restored.firstIndex <= 51);
      assert.equal(again.restored.lastIndex, 60);
      await assertLog(again.storage, commands(51, 60, 1, 4000));
      await again.storage.append(batch(commands(61, 61, 1)));
    },
  },
  {
    name: 'a committed snapshot survives a crash, an unfinished one is discarded',
    needs: 'crash',
    async run(world) {
      let { storage, restored } = await opened(world);
      await takeSnapshot(storage, 3, [pattern(700_000, 3)]);
      ({ storage, restored } = await crashed(world));
      assert.deepEqual(restored.snapshot, snapshotMeta(3));
      await snapshotIs(storage, 3, pattern(700_000, 3));
      const torn = await storage.createSnapshot(snapshotMeta(4));
      for (let i = 0; i < 5; i++) await torn.write(pattern(500_000, i));
      ({ storage, restored } = await crashed(world));
      assert.deepEqual(restored.snapshot, snapshotMeta(3));
      await snapshotIs(storage, 3, pattern(700_000, 3));
      await takeSnapshot(storage, 4, [pattern(10, 4)]);
      ({ storage, restored } = await crashed(world));
      assert.deepEqual(restored.snapshot, snapshotMeta(4));
      await snapshotIs(storage, 4, pattern(10, 4));
    },
  },
  ...[1, 2, 3, 4, 5, 6].map((seed) => ({
    name: `a crash loses no acknowledged batch and leaves no partial one (seed ${seed})`,
    needs: 'crash' as const,
    run: (world: StorageWorld) => randomWalk(world, seed),
  })),
];
