import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import { describe, test } from 'vitest';
import { RaftError, seededRandom } from '@raft/core';
import type { Storage } from '@raft/core';
import { fileStorage } from '@raft/storage-file';
import { seed as firstSeed } from '../../../tests/support/seed.js';
import { isExhaustive, isLong, sweepOffset } from '../../../tests/support/tier.js';
import { after, contentOf, doStep, empty, entry, identity, snapshotOf } from './support/model.js';
import type { Content, Step } from './support/model.js';
import { faults, SimulatedDisk } from './support/simulated-disk.js';
import type { Fault } from './support/simulated-disk.js';

const configuration = { voters: ['n1'], outgoing: [], learners: [], addresses: {}, stores: {}, returning: [] };
const directory = '/data';

/** Returns about 30 writes that span several segments and include truncations, snapshots and compactions. */
function scenario(): Step[] {
  const steps: Step[] = [];
  const append = (batch: Extract<Step, { type: 'append' }>['batch']): void =>
    void steps.push({ type: 'append', batch });
  const hardState = (term: number, commitIndex = 0): { term: number; votedFor: string; commitIndex: number } => ({
    term,
    votedFor: 'n1',
    commitIndex,
  });
  append({ hardState: hardState(1), entries: [] });
  for (let i = 1; i <= 12; i++) append({ entries: [entry(i, 1, i === 5 ? 70_000 : 4000)] });
  append({ hardState: hardState(2, 8), truncateFrom: 10, entries: [entry(10, 2), entry(11, 2)] });
  for (let i = 12; i <= 18; i++) append({ entries: [entry(i, 2, 9000)] });
  steps.push({
    type: 'snapshot',
    meta: { index: 9, term: 1, configuration, configurationIndex: 1 },
    data: new Uint8Array(1_200_000).fill(9),
  });
  steps.push({ type: 'compact', through: 8 });
  append({ truncateFrom: 18, entries: [] });
  for (let i = 18; i <= 24; i++) append({ hardState: hardState(3, i - 3), entries: [entry(i, 3, 12_000)] });
  steps.push({
    type: 'snapshot',
    meta: { index: 20, term: 3, configuration, configurationIndex: 1 },
    data: new Uint8Array(10_000).fill(20),
  });
  steps.push({ type: 'compact', through: 20 });
  append({ entries: [entry(25, 3), entry(26, 3)] });
  return steps;
}

interface Outcome {
  /** The number of acknowledged steps. Later steps were rejected or never completed. */
  readonly acknowledged: number;
  readonly snapshot: number;
  /** Whether the storage failed or its process was killed. */
  readonly ended: boolean;
  /** The number of disk-full rejections after which the storage kept running. */
  readonly refusals: number;
}

/** Runs the steps until one fails permanently. Appends run in pairs, and disk-full errors are retried twice. */
async function run(disk: SimulatedDisk, steps: readonly Step[]): Promise<Outcome> {
  const dead = waitForDeath(disk);
  let acknowledged = 0;
  let snapshot = 0;
  let refusals = 0;
  let ended = false;
  const storage = fileStorage({ directory, segmentBytes: 128 * 1024, fileSystem: disk.fileSystem() });
  const work = async (): Promise<void> => {
    await storage.open(identity);
    while (acknowledged < steps.length) {
      const together = steps.slice(acknowledged, acknowledged + 2).every(({ type }) => type === 'append') ? 2 : 1;
      const tried = steps.slice(acknowledged, acknowledged + together);
      const outcomes = await Promise.allSettled(tried.map((step) => doStep(storage, step)));
      const failed = outcomes.findIndex(({ status }) => status === 'rejected');
      const done = failed < 0 ? tried.length : failed;
      // Once a step fails, no later step may succeed.
      assert(outcomes.slice(done).every(({ status }) => status === 'rejected'));
      acknowledged += done;
      for (const step of tried.slice(0, done)) if (step.type === 'snapshot') snapshot = step.meta.index;
      if (failed < 0) continue;
      const { reason } = outcomes[failed] as PromiseRejectedResult;
      if (!isFull(reason) || ++refusals > 2) throw reason;
    }
    await storage.close();
  };
  try {
    await Promise.race([work(), dead.promise]);
  } catch (error) {
    ended = true;
    assert(error instanceof RaftError || error === dead.reason, `not a storage error: ${String(error)}`);
    // After an I/O error, the storage must not acknowledge anything else. A full disk is not fatal.
    if (error instanceof RaftError && error.code === 'RAFT_STORAGE_IO') await assertFailStop(storage);
    // Closing must release all files and the lock after any kind of failure.
    if (error instanceof RaftError) {
      const closed = storage.close().catch((failed: unknown) => assert(failed instanceof RaftError, String(failed)));
      await Promise.race([closed, dead.promise.catch(() => undefined)]);
      assert.deepEqual(disk.open, []);
      assert(!disk.isLocked);
    }
  } finally {
    dead.stop();
  }
  return { acknowledged, snapshot, ended, refusals };
}

function isFull(error: unknown): boolean {
  return error instanceof RaftError && error.code === 'RAFT_STORAGE_FULL';
}

async function assertFailStop(storage: Storage): Promise<void> {
  const again = storage.append({ hardState: { term: 99, votedFor: undefined, commitIndex: 0 }, entries: [] });
  await assert.rejects(Promise.race([again, new Promise((_, reject) => setImmediate(reject))]));
}

/** Detects a killed process, whose promises never settle, by counting event-loop iterations without any I/O. */
function waitForDeath(disk: SimulatedDisk): { promise: Promise<never>; reason: Error; stop: () => void } {
  const reason = new Error('killed');
  let stopped = false;
  const promise = new Promise<never>((_, reject) => {
    let idle = 0;
    let seen = -1;
    const look = (): void => {
      if (stopped) return;
      idle = disk.operations === seen ? idle + 1 : 0;
      seen = disk.operations;
      if (idle > 20) reject(reason);
      else setImmediate(look);
    };
    look();
  });
  promise.catch(() => 'raced');
  return { promise, reason, stop: () => (stopped = true) };
}

/** Verifies that all acknowledged steps survived in order, and that every other step is either complete or absent. */
async function verify(disk: SimulatedDisk, steps: readonly Step[], outcome: Outcome, what: string): Promise<void> {
  const storage = fileStorage({ directory, segmentBytes: 128 * 1024, fileSystem: disk.fileSystem() });
  const restored = await storage.open(identity);
  const found = await contentOf(storage, restored);
  const allowed = contentsAfter(steps).slice(outcome.acknowledged);
  assert(
    allowed.some((content) => isDeepStrictEqual(content, found)),
    `${what}: ${outcome.acknowledged} steps were acknowledged; found ${summary(found)}`,
  );
  const snapshot = await snapshotOf(storage);
  assert(snapshot >= outcome.snapshot, `${what}: snapshot ${outcome.snapshot} was acknowledged, but found ${snapshot}`);
  assert.equal(restored.snapshot?.index ?? 0, snapshot);
  // The storage must still accept writes.
  const next = restored.lastIndex + 1;
  await storage.append({ entries: [entry(next, 9)] });
  assert.equal((await storage.entries(next, next, 1))[0]?.term, 9);
  await storage.close();
}

const known = new Map<readonly Step[], Content[]>();

/** Returns the expected log contents after each prefix of the steps, starting with the empty prefix. */
function contentsAfter(steps: readonly Step[]): readonly Content[] {
  let contents = known.get(steps);
  if (contents === undefined) {
    let content = empty;
    contents = [content, ...steps.map((step) => (content = after(content, step)))];
    known.set(steps, contents);
  }
  return contents;
}

function summary({ hardState, firstIndex, entries }: Content): string {
  return `${JSON.stringify(hardState)}, entries ${firstIndex} to ${firstIndex + entries.length - 1}`;
}

/** Ends the process, with either a process crash or a power failure. */
function end(disk: SimulatedDisk, kind: Fault): void {
  if (kind === 'kill') disk.kill();
  else disk.crash();
}

/** The number of an I/O operation in the scenario that appends entries to a non-empty log. */
const anAppend = 140;

describe('storage-file: fault injection at every I/O operation', () => {
  const steps = scenario();
  for (const kind of faults) {
    test(kind, async () => {
      let refusals = 0;
      let at = 1;
      for (; ; at++) {
        const disk = new SimulatedDisk(seededRandom(at));
        disk.failAt(at, kind);
        const outcome = await run(disk, steps);
        if (disk.operations < at) break;
        refusals += outcome.refusals;
        // For an open storage, ENOSPC is fatal only while it overwrites the superblock or fsyncs a directory.
        if (kind === 'ENOSPC once' && outcome.ended && outcome.acknowledged > 0) {
          assert.match(disk.failed, /^(write|sync) \/data\/store$|^sync directory$/, `operation ${at}`);
        }
        end(disk, kind);
        disk.failAt(0, kind);
        await verify(disk, steps, outcome, `${kind} at operation ${at}`);
      }
      console.log(`simplefile, ${kind}: ${at - 1} cases, ${refusals} non-fatal disk-full rejections`);
      assert(at > 140, `only ${at - 1} operations were tried`);
      assert(refusals > 0 || !/ENOSPC|short/.test(kind));
    });
  }

  test('entries restored by a recovery survive a power failure right after it', async () => {
    let first = 1;
    for (let reached = true; reached; first++) {
      for (let seed = firstSeed; seed < firstSeed + (isExhaustive ? 3 : 1) && reached; seed++) {
        const disk = new SimulatedDisk(seededRandom(first * 1000 + seed));
        disk.failAt(first, 'kill');
        const outcome = await run(disk, steps);
        reached = disk.operations >= first;
        disk.kill();
        disk.failAt(0, 'kill');
        await run(disk, []);
        disk.crash();
        await verify(disk, steps, outcome, `killed at ${first}, recovered, then a crash, seed ${seed}`);
      }
    }
    assert(first > 140, `only ${first - 1} operations were tried`);
  });

  test('a recovery that fails while truncating the log can be retried', async () => {
    for (let seed = firstSeed; seed < firstSeed + (isExhaustive ? 100 : 30); seed++) {
      for (let change = 0; change < 3; change++) {
        const disk = new SimulatedDisk(seededRandom(seed));
        disk.failAt(anAppend, 'kill');
        const outcome = await run(disk, steps);
        disk.kill();
        const trial = disk.clone(seededRandom(seed));
        await run(trial, []);
        disk.failAt(trial.firstChange + change, 'short write');
        await run(disk, []);
        disk.crash();
        await verify(disk, steps, outcome, `seed ${seed}, change ${change} cut short`);
      }
    }
  });

  test('loses no acknowledged write when a second fault occurs during recovery', async () => {
    let cases = 0;
    // The step is odd, so that the first fault alternates between its two kinds.
    const step = isExhaustive ? 1 : isLong ? 19 : 35;
    for (let first = isLong ? 5 + sweepOffset : 5; ; first += step) {
      const fault = first % 2 === 0 ? 'kill' : 'torn write';
      let reached = true;
      const kinds = new Set(isLong ? faults : faults.filter((each) => !each.endsWith('for ever')));
      for (let at = 1; kinds.size > 0; at++) {
        const disk = new SimulatedDisk(seededRandom(first * 1000 + at));
        disk.failAt(first, fault);
        const outcome = await run(disk, steps);
        reached = disk.operations >= first;
        if (!reached) break;
        end(disk, fault);
        const restore = disk.checkpoint();
        for (const kind of kinds) {
          restore();
          disk.failAt(at, kind);
          const recovery = await run(disk, []);
          if (!recovery.ended && disk.operations < at) {
            kinds.delete(kind);
            continue;
          }
          end(disk, kind);
          disk.failAt(0, kind);
          await verify(disk, steps, outcome, `${fault} at ${first}, then ${kind} at ${at} of the recovery`);
          cases++;
        }
      }
      if (!reached) break;
    }
    console.log(`simplefile, faults during recovery: ${cases} cases`);
    assert(cases > 500, `only ${cases} cases`);
  });
});
