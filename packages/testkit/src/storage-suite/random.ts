import assert from 'node:assert/strict';
import { seededRandom } from '@raft/core';
import { Content } from '../simulator/shared/content.js';
import { applyStep, applyToModel, randomStep } from './model.js';
import { assertLog, opened, reopened } from './world.js';
import type { StorageCase, StorageWorld } from './world.js';

async function randomWalk(world: StorageWorld, seed: number): Promise<void> {
  const random = seededRandom(seed);
  const model = new Content();
  let { storage } = await opened(world);
  for (let round = 0; round < 12; round++) {
    const steps: Promise<void>[] = [];
    for (let i = Math.floor(random() * 25); i >= 0; i--) {
      const step = randomStep(random, model);
      applyToModel(model, step);
      steps.push(applyStep(storage, step));
      // A node compacts or resets its log only after the snapshot and the compacted entries are durable.
      if ('snapshot' in step || random() < 0.2) await Promise.all(steps);
    }
    await Promise.all(steps);
    await assertLog(storage, model.entries);
    if (random() < 0.5) continue;
    const again = await reopened(world, storage);
    storage = again.storage;
    assert.deepEqual(again.restored.hardState, model.hardState);
    assert.deepEqual(again.restored.terms, model.terms());
    assert.equal(again.restored.firstIndex, model.base.index + 1);
    assert.equal(again.restored.lastIndex, model.lastIndex);
    assert.deepEqual(
      again.restored.configurations.map((entry) => entry.index),
      model.configurations().map((entry) => entry.index),
    );
    await assertLog(storage, model.entries);
  }
}

export const randomCases: readonly StorageCase[] = [1, 2, 3, 4, 5, 6, 7, 8].map((seed) => ({
  name: `random operations match an in-memory model (seed ${seed})`,
  run: (world) => randomWalk(world, seed),
}));
