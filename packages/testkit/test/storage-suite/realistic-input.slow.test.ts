import assert from 'node:assert/strict';
import { defineStateMachine, seededRandom, startNode } from '@raft/core';
import type { Storage } from '@raft/core';
import { fileStorage } from '@raft/storage-file';
import { memoryStorage } from '@raft/storage-memory';
import { simulate, storageSuite } from '@raft/testkit';
import type { StorageWorld } from '@raft/testkit';
import { testSuite } from '@raft/testkit/vitest';
import { memoryNetwork } from '@raft/transport-memory';
import { afterEach, describe, expect, onTestFinished, test } from 'vitest';
import { seed } from '../../../../tests/support/seed.js';
import { isLong } from '../../../../tests/support/tier.js';
import { virtualClock } from '../../../../tests/support/virtual-clock.js';
import { SimulatedDisk } from '../../../storage-file/test/support/simulated-disk.js';
import { over } from './flaws.js';
import { strictStorage } from './strict-storage.js';

const rejected: string[] = [];
const strict = (storage: Storage): Storage => strictStorage(storage, (reason) => rejected.push(reason));

// Some cases tolerate failed calls, so it is not enough that they pass.
afterEach(() => assert.deepEqual(rejected.splice(0), []));

function inMemory(): StorageWorld {
  const storage = strict(memoryStorage());
  return { storage: () => storage, dispose: () => storage.close() };
}

function onDisk(): StorageWorld {
  const disk = new SimulatedDisk(seededRandom(1));
  return {
    disk,
    storage: () => strict(fileStorage({ directory: '/data', segmentBytes: 128 * 1024, fileSystem: disk.fileSystem() })),
    async dispose() {},
    crash: async () => disk.crash(),
    damage: async (part) =>
      disk.damage(
        [...disk.files.keys()].find((path) => path.endsWith(`.${part}`))!,
        (bytes) => void (bytes[5000]! ^= 1),
      ),
    fill: async () => void (disk.capacity = disk.used),
    free: async () => void (disk.capacity = Number.POSITIVE_INFINITY),
  };
}

const name = 'a backend that accepts only the writes of a node';
const basic = storageSuite({ name, open: inMemory }).cases;
const supports = { crash: true, damage: true, fullDisk: true, faultyDisk: true };
const all = storageSuite({ name, open: onDisk, supports }).cases;
// These cases are slow, and make the same writes as the one for "EIO once".
const repeats = /operation fails: (?!EIO once)|a second crash/;
const cases = basic.map((each, at) => (each.skipped === undefined ? each : all[at]!));
testSuite({ name, cases: cases.filter((each) => isLong || !repeats.test(each.name)) });

describe('the strict backend accepts the writes of', () => {
  test(`simulated nodes with faults (seed ${seed})`, async () => {
    expect((await simulate({ seed, storage: { open: inMemory } })).failure).toBeUndefined();
  });

  // The simulator passes one call at a time to a backend.
  test('nodes whose appends overlap with snapshots and compactions', async () => {
    const clock = virtualClock();
    const { transport } = memoryNetwork({ clock });
    const counter = defineStateMachine({ initial: { n: 0 }, commands: { add: (state) => ++state.n }, queries: {} });
    let overlaps = 0;
    const slow = (storage: Storage, delayMs: number): Storage => {
      let pending = 0;
      return over(storage, {
        async append(batch) {
          pending++;
          await new Promise<void>((resolve) => clock.setTimer(clock.now() + delayMs, resolve));
          await storage.append(batch);
          pending--;
        },
        compact(through) {
          if (pending > 0) overlaps++;
          return storage.compact(through);
        },
      });
    };
    const nodes = await Promise.all(
      [1, 3, 20].map((delayMs, at) =>
        startNode({
          id: `${at}`,
          bootstrap: { 0: '0', 1: '1', 2: '2' },
          clock,
          random: seededRandom(at + 1),
          transport,
          storage: strict(slow(memoryStorage(), delayMs)),
          stateMachine: counter,
          snapshotThresholdEntries: 10,
          retainedEntries: 0,
        }),
      ),
    );
    onTestFinished(async () => {
      await Promise.all([...nodes.map((node) => node.stop()), clock.advance(10_000)]);
    });
    await clock.until(() => nodes.some((node) => node.status().role === 'leader'), 'a leader is elected');
    const results: Promise<number>[] = [];
    for (let count = 0; count < 200; count++) {
      results.push(nodes[0]!.propose(['add']));
      await clock.advance(1);
    }
    await clock.advance(1000);
    expect(await Promise.all(results)).toHaveLength(200);
    expect(overlaps).toBeGreaterThan(0);
  });
});
