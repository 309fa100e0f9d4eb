import assert from 'node:assert/strict';
import { RaftError } from '@raft/core';
import type { LogBatch, SnapshotMeta, Storage } from '@raft/core';
import { Content } from '../simulator/shared/content.js';
import { assertHoldsOneOf } from './model.js';
import { readAll } from './stored-snapshot.js';
import { batch, command, commands, opened, pattern, snapshotMeta } from './world.js';
import type { DiskFault, FaultyDisk, StorageCase, StorageWorld } from './world.js';

type DiskStep = { readonly append: LogBatch } | { readonly compact: number } | { readonly snapshot: SnapshotMeta };

const snapshotBytes = 1_200_000;

/** Covers every kind of write. The list is short because it is rerun for each disk operation that can fail. */
const steps: readonly DiskStep[] = [
  { append: batch([], { hardState: { term: 1, votedFor: 'n1', commitIndex: 0 } }) },
  { append: batch(commands(1, 2, 1, 4000)) },
  { append: batch([command(3, 1, 70_000)]) },
  { append: batch(commands(4, 6, 1, 9000)) },
  {
    append: batch(commands(5, 8, 2, 9000), { truncateFrom: 5, hardState: { term: 2, votedFor: 'n2', commitIndex: 4 } }),
  },
  { snapshot: snapshotMeta(4, 1) },
  { compact: 3 },
  { append: batch(commands(9, 16, 2, 9000)) },
  { append: batch([], { truncateFrom: 15 }) },
  { snapshot: snapshotMeta(12, 2) },
  { compact: 12 },
  { append: batch(commands(15, 16, 3, 100), { hardState: { term: 3, votedFor: undefined, commitIndex: 12 } }) },
];

interface RunOutcome {
  /** Number of acknowledged steps. */
  readonly acknowledged: number;
  readonly snapshot: number;
}

const processKilled: unique symbol = Symbol('the process was killed');

/** Runs the steps until one fails. Retries a few times if the disk is full, because that error can be temporary. */
async function run(world: StorageWorld, disk: FaultyDisk, todo: readonly DiskStep[]): Promise<RunOutcome> {
  let acknowledged = 0;
  let snapshot = 0;
  const storage = world.storage();
  const work = async (): Promise<void> => {
    await storage.open({ clusterId: 'c', nodeId: 'n1', groupId: 'g' });
    let refusals = 0;
    for (const step of todo) {
      while (!(await isDone(storage, step))) assert.ok(++refusals <= 3, new RaftError('RAFT_STORAGE_FULL', 'full'));
      acknowledged++;
      if ('snapshot' in step) snapshot = step.snapshot.index;
    }
    await storage.close();
  };
  const killed = disk.killed().then(() => Promise.reject(processKilled));
  try {
    await Promise.race([work(), killed]);
  } catch (error) {
    assert.ok(error instanceof RaftError || error === processKilled, `expected a storage error, got ${String(error)}`);
    if (error instanceof RaftError && error.code === 'RAFT_STORAGE_IO') await assertFailStop(storage, disk);
  }
  return { acknowledged, snapshot };
}

/** Returns false if the disk is full. */
async function isDone(storage: Storage, step: DiskStep): Promise<boolean> {
  try {
    await doStep(storage, step);
    return true;
  } catch (error) {
    if (error instanceof RaftError && error.code === 'RAFT_STORAGE_FULL') return false;
    throw error;
  }
}

async function doStep(storage: Storage, step: DiskStep): Promise<void> {
  if ('append' in step) return storage.append(step.append);
  if ('compact' in step) return storage.compact(step.compact);
  const writer = await storage.createSnapshot(step.snapshot);
  try {
    await writer.write(pattern(snapshotBytes, step.snapshot.index));
    await writer.commit();
  } catch (error) {
    await writer.abort().catch(() => undefined);
    throw error;
  }
}

/** Asserts that a storage rejects all calls after an I/O error: it cannot know which writes are durable. */
async function assertFailStop(storage: Storage, disk: FaultyDisk): Promise<void> {
  const vote = batch([], { hardState: { term: 99, votedFor: undefined, commitIndex: 0 } });
  const calls: Record<string, () => Promise<unknown>> = {
    append: () => storage.append(vote),
    entries: () => storage.entries(1, 1, 1),
    compact: () => storage.compact(1),
    createSnapshot: () => storage.createSnapshot(snapshotMeta(99)),
    openSnapshot: () => storage.openSnapshot(),
  };
  for (const [name, call] of Object.entries(calls)) {
    const answered = call().then(
      () => true,
      () => false,
    );
    assert.notEqual(await Promise.race([answered, disk.killed()]), true, `${name} resolved after a failed write`);
  }
}

/** Asserts that all acknowledged steps are restored, and that each later step is restored completely or not at all. */
async function verify(world: StorageWorld, outcome: RunOutcome, what: string): Promise<void> {
  const model = new Content();
  const states = [model.copy()];
  for (const step of steps) {
    if ('append' in step) model.append(step.append);
    else if ('compact' in step) model.compact(step.compact);
    states.push(model.copy());
  }
  const { storage, restored } = await opened(world);
  await assertHoldsOneOf(storage, restored, states.slice(outcome.acknowledged), what);
  const reader = await storage.openSnapshot();
  const index = reader?.meta.index ?? 0;
  assert.ok(
    index >= outcome.snapshot,
    `${what}: snapshot ${outcome.snapshot} was acknowledged, but snapshot ${index} was restored`,
  );
  assert.equal(restored.snapshot?.index ?? 0, index, what);
  if (reader) {
    const data = await readAll(reader.chunks());
    assert.ok(data.equals(pattern(snapshotBytes, index)), `${what}: snapshot ${index} has the wrong data`);
    await reader.close();
  }
  const hardState = { ...restored.hardState, term: 9, votedFor: undefined };
  await storage.append(batch([command(restored.lastIndex + 1, 9)], { hardState }));
  await storage.close();
}

function diskOf(world: StorageWorld): FaultyDisk {
  assert.ok(world.disk && world.crash, 'supports.faultyDisk is set, but the world lacks a disk or a crash method');
  return world.disk;
}

/** Reruns the steps with the fault injected at the first disk operation, then at the second, and so on to the last. */
async function failEach(fault: DiskFault, world: StorageWorld, fresh: () => Promise<StorageWorld>): Promise<void> {
  let here = world;
  for (let at = 1; ; at++) {
    const disk = diskOf(here);
    disk.failAt(at, fault);
    const outcome = await run(here, disk, steps);
    const isUntouched = disk.operations < at;
    await here.crash?.();
    disk.failAt(0, fault);
    await verify(here, outcome, `${fault} at operation ${at}`);
    if (here !== world) await here.dispose();
    if (isUntouched) {
      assert.ok(at > steps.length, `the disk counted only ${at - 1} operations; it must count every operation`);
      return;
    }
    here = await fresh();
  }
}

/** Kills the process during the steps, and again at each disk operation of the recovery. */
async function failTwice(world: StorageWorld, fresh: () => Promise<StorageWorld>): Promise<void> {
  let here = world;
  for (let first = 12, tried = 0; tried < 6; first += 17, tried++) {
    for (let at = 1; ; at++) {
      const disk = diskOf(here);
      disk.failAt(first, 'torn write');
      const outcome = await run(here, disk, steps);
      await here.crash?.();
      disk.failAt(at, at % 2 === 0 ? 'kill' : 'torn write');
      await run(here, disk, []);
      const isUntouched = disk.operations < at;
      await here.crash?.();
      disk.failAt(0, 'kill');
      await verify(here, outcome, `torn write at operation ${first}, killed at operation ${at} of the recovery`);
      if (here !== world) await here.dispose();
      here = await fresh();
      if (isUntouched) break;
    }
  }
  await here.dispose();
}

const faults: readonly DiskFault[] = [
  'EIO once',
  'EIO for ever',
  'ENOSPC once',
  'ENOSPC for ever',
  'short write',
  'kill',
  'torn write',
];

/** These cases inject a fault at the Nth disk operation, for every N, as SQLite's tests do. */
export const faultyDiskCases: readonly StorageCase[] = [
  ...faults.map((fault) => ({
    name: `no acknowledged write is lost, whichever disk operation fails: ${fault}`,
    needs: 'faultyDisk' as const,
    run: (world: StorageWorld, fresh: () => Promise<StorageWorld>) => failEach(fault, world, fresh),
  })),
  { name: 'survives a second crash during recovery', needs: 'faultyDisk', run: failTwice },
];
