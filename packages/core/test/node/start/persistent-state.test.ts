import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { afterEach, expect, test, vi } from 'vitest';
import { testCluster } from '../support/cluster.js';
import type { Member, TestCluster } from '../support/cluster.js';
import { durableRecorder, recorderDisk } from '../support/durable-recorder.js';
import { watch } from '../support/outcome.js';
import { tappedStorage } from '../support/tapped-storage.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

const texts = (member: Member): string[] => member.machine.applied.map((entry) => entry.command);
const named = (from: number, to: number): string[] => Array.from({ length: to - from }, (_, i) => `c${from + i}`);

async function done<T>(promise: Promise<T>): Promise<T> {
  const outcome = watch(promise);
  await cluster.clock.settle();
  expect(outcome.end).toBe('done');
  return outcome.value as T;
}

async function propose(member: Member, commands: readonly string[]): Promise<void> {
  for (const command of commands) await done(member.node.propose(command));
}

/** Starts a single-node cluster with a persistent state machine. */
async function singleNode(disk = recorderDisk()): Promise<Member> {
  cluster = testCluster({ ids: ['1'], options: { retainedEntries: 0, stateMachine: durableRecorder(disk) } });
  return cluster.elect();
}

async function restarted(disk: ReturnType<typeof recorderDisk>): Promise<Member> {
  const again = await cluster.recreate('1', { stateMachine: durableRecorder(disk) });
  await again.node.start();
  return again;
}

test('a persistent state machine gets only the entries after its applied index, and no older snapshot', async () => {
  const disk = recorderDisk();
  const first = await singleNode(disk);
  await propose(first, named(0, 5));
  await done(first.node.snapshot());
  await propose(first, named(5, 8));
  const old = { ...disk };
  await propose(first, named(8, 10));
  await first.node.stop();
  // Simulate a crash that loses the state machine's unsynced writes.
  Object.assign(disk, old);

  const again = await restarted(disk);
  expect(again.node.status().appliedIndex).toBe(old.index);
  await cluster.clock.until(() => again.node.status().role === 'leader', 'node 1 leads');
  expect(await done(again.node.read('all'))).toEqual(named(0, 10));
  expect(again.machine.batches.reduce((sum, batch) => sum + batch, 0)).toBe(2);
  expect(disk.restored).toEqual([]);
});

test('a persistent state machine that is behind the snapshot is restored from it and told its index', async () => {
  const disk = recorderDisk();
  const first = await singleNode(disk);
  await propose(first, named(0, 5));
  const old = { ...disk };
  await propose(first, named(5, 10));
  const { index } = await done(first.node.snapshot());
  await first.node.stop();
  Object.assign(disk, old);

  const again = await restarted(disk);
  expect(texts(again)).toEqual(named(0, 10));
  expect(disk).toMatchObject({ index, restored: [index] });
});

test('a persistent state machine is not asked to restore a corrupt snapshot', async () => {
  const first = await singleNode();
  await propose(first, named(0, 5));
  await done(first.node.snapshot());
  const stateMachine = durableRecorder(recorderDisk());
  const restore = vi.spyOn(stateMachine, 'restore');
  const { node, storage } = await cluster.recreate('1', { stateMachine });
  const open = storage.openSnapshot.bind(storage);
  vi.spyOn(storage, 'openSnapshot').mockImplementation(async () => {
    const reader = (await open())!;
    const truncated = (await buffer(reader.chunks())).subarray(0, -1);
    return { ...reader, chunks: () => Readable.from([truncated]) };
  });
  await expect(node.start()).rejects.toMatchObject({ code: 'RAFT_STORAGE_CORRUPT' });
  expect(restore).not.toHaveBeenCalled();
});

test('a state machine that is behind the snapshot only by non-command entries is not restored', async () => {
  const disk = recorderDisk();
  cluster = testCluster({ ids: ['1'], options: { stateMachine: durableRecorder(disk) } });
  const first = await cluster.elect();
  await propose(first, named(0, 5));
  await done(first.node.registerSession());
  const { index } = await done(first.node.snapshot());
  expect(index).toBeGreaterThan(disk.index);

  const again = await restarted(disk);
  expect(again.node.status().appliedIndex).toBe(index);
  expect(disk.restored).toEqual([]);
});

test('a session command that is already in the persistent state is not applied again after a restart', async () => {
  const disk = recorderDisk();
  const first = await singleNode(disk);
  await propose(first, ['before']);
  await done(first.node.snapshot());
  const id = await done(first.node.registerSession());
  await done(first.node.propose('once', { session: { id, sequence: 1 } }));

  const again = await restarted(disk);
  await cluster.clock.until(() => again.node.status().role === 'leader', 'node 1 leads');
  const repeated = watch(again.node.propose('once', { session: { id, sequence: 1 } }));
  await cluster.clock.settle();
  expect(repeated.end).toBe('RAFT_RESULT_FORGOTTEN');
  expect(await done(again.node.propose('next', { session: { id, sequence: 2 } }))).toMatch(/^next@/);
  expect(texts(again)).toEqual(['before', 'once', 'next']);
});

test('startup fails with an actionable error if the state machine is ahead of the log', async () => {
  const disk = recorderDisk();
  const first = await singleNode(disk);
  await propose(first, named(0, 5));
  const other = await cluster.recreate('1', { stateMachine: durableRecorder(disk) }, tappedStorage());
  const start = watch(other.node.start());
  await cluster.clock.settle();
  expect(start.end).toBe('RAFT_STORAGE_IDENTITY');
  expect((start.error as Error).message).toMatch(
    new RegExp(`^the state machine has applied entry ${disk.index}, but the log ends at 0, .*restore .* or delete .*$`),
  );
});

test.each([-1, undefined, null])(
  'rejects an invalid appliedIndex instead of applying the log again: %s',
  async (index) => {
    const stateMachine = durableRecorder({ ...recorderDisk(), index: index as number });
    cluster = testCluster({ ids: ['1'], options: { stateMachine } });
    await expect(cluster.elect()).rejects.toThrow(`must return a log index or 0, not ${index}`);
  },
);

test('stop waits for the current batch, so that the state machine can safely close its files', async () => {
  const disk = recorderDisk();
  let finish = (): void => {};
  const machine = durableRecorder(disk, () => new Promise((resolve) => (finish = resolve)));
  cluster = testCluster({ ids: ['1'], options: { stateMachine: machine } });
  const { node } = await cluster.elect();
  const call = watch(node.propose('last'));
  await cluster.clock.settle();
  const stopped = watch(node.stop());
  await cluster.clock.settle();
  expect([call.end, stopped.end, disk.applied.length]).toEqual(['RAFT_NODE_STOPPED', 'hanging', 0]);
  finish();
  await cluster.clock.settle();
  expect([stopped.end, disk.applied.length]).toEqual(['done', 1]);
});

test('a follower that crashes after receiving a snapshot but before restoring it restores it at startup', async () => {
  const disk = recorderDisk();
  cluster = testCluster({
    options: (id) => ({
      snapshotThresholdEntries: 10,
      retainedEntries: 0,
      ...(id === '3' ? { stateMachine: durableRecorder(disk) } : {}),
    }),
  });
  const leader = await cluster.elect();
  await propose(leader, named(0, 3));
  const follower = cluster.member('3');
  await cluster.clock.advance(100);
  cluster.network.isolate('3');
  await propose(leader, named(3, 25));
  // The state machine reads the whole snapshot, but crashes before it replaces its state.
  const isRead = new Promise<void>((resolve) => {
    follower.machine.restore = async (chunks) => {
      for await (const chunk of chunks) void chunk;
      resolve();
      throw new Error('killed');
    };
  });
  cluster.network.heal();
  await cluster.clock.advance(1000);
  await isRead;
  expect(disk.applied.map(({ command }) => command)).toEqual(named(0, 3));
  const again = await cluster.recreate('3', { stateMachine: durableRecorder(disk) });
  await again.node.start();
  expect(disk.restored).toEqual([again.node.status().snapshotIndex]);
  await cluster.clock.advance(1000);
  expect(texts(again)).toEqual(named(0, 25));
});
