import { afterEach, expect, test, vi } from 'vitest';
import { testCluster } from '../support/cluster.js';
import type { Member, Options, TestCluster } from '../support/cluster.js';
import { durableRecorder, recorderDisk } from '../support/durable-recorder.js';
import { watch } from '../support/outcome.js';
import type { RecorderDisk } from '../support/durable-recorder.js';
import { recorder, textCodec } from '../support/recorder.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

function syncing(disk = recorderDisk()) {
  const machine = durableRecorder(disk);
  const snapshot = vi.fn<typeof machine.snapshot>(machine.snapshot.bind(machine));
  return Object.assign(machine, { disk, snapshot, sync: vi.fn<() => void | Promise<void>>() });
}

const machineOf = (id: string): ReturnType<typeof syncing> => cluster.member(id).machine as ReturnType<typeof syncing>;
const commandsOf = (id: string): string[] => machineOf(id).applied.map(({ command }) => command);

/** Waits until the first command would replace the snapshot that the founders begin with. */
async function start(ids: string[], options: Partial<Options> = {}): Promise<Member> {
  cluster = testCluster({ ids, options: () => ({ retainedEntries: 0, stateMachine: syncing(), ...options }) });
  const leader = await cluster.elect();
  await cluster.clock.advance(5000);
  return leader;
}

async function restart(
  id: string,
  stateMachine: Options['stateMachine'] = syncing(machineOf(id).disk),
): Promise<Member> {
  const member = await cluster.recreate(id, { stateMachine });
  const started = watch(member.node.start());
  await cluster.clock.advance(1000);
  if (started.end !== 'done') throw started.error;
  return member;
}

async function done<T>(promise: Promise<T>): Promise<T> {
  const outcome = watch(promise);
  await cluster.clock.advance(100);
  expect(outcome.end).toBe('done');
  return outcome.value as T;
}

async function propose(...commands: string[]): Promise<void> {
  for (const command of commands) await done(cluster.member('1').node.propose(command));
}

async function stored(id: string): Promise<string> {
  const reader = await cluster.member(id).storage.openSnapshot();
  if (reader === undefined) return 'nothing';
  const bytes: number[] = [];
  for await (const chunk of reader.chunks()) bytes.push(...chunk.subarray(0, 1));
  await reader.close();
  return bytes[0] === 3 ? 'checkpoint' : 'snapshot';
}

function holdSync(id: string): () => void {
  let finish = (): void => {};
  machineOf(id).sync.mockReturnValueOnce(new Promise((resolve) => (finish = resolve)));
  return finish;
}

test('compacts without copying the state, and keeps the sessions', async () => {
  const withResults = (disk?: RecorderDisk) => Object.assign(syncing(disk), { resultCodec: textCodec });
  const { node } = await start(['1'], { snapshotThresholdEntries: 3, stateMachine: withResults() });
  const session = { id: await done(node.registerSession()), sequence: 1 };
  const result = await done(node.propose('once', { session }));
  machineOf('1').snapshot.mockClear();
  await propose('a', 'b', 'c', 'd');
  expect(node.status().firstIndex).toBeGreaterThan(session.id + 2);
  expect(machineOf('1').snapshot).not.toHaveBeenCalled();
  const again = await restart('1', withResults(machineOf('1').disk));
  expect(await done(again.node.propose('once', { session }))).toBe(result);
  expect(commandsOf('1')).toEqual(['once', 'a', 'b', 'c', 'd']);
  expect(machineOf('1').disk.restored).toEqual([]);
});

test.each([[[]], [['a']]])('a state is not stale if only other entries follow its commands %j', async (commands) => {
  await start(['1'], { snapshotThresholdEntries: 1 });
  await propose(...commands);
  for (let i = 0; i < 3; i++) await restart('1');
  expect(cluster.member('1').node.status().firstIndex).toBeGreaterThan(machineOf('1').disk.index + 2);
  expect(commandsOf('1')).toEqual(commands);
});

test('a checkpoint that is taken after a restart still detects a lost database', async () => {
  await start(['1'], { snapshotThresholdEntries: 1 });
  await propose('a');
  await restart('1');
  await expect(restart('1', syncing())).rejects.toThrow('its data was lost');
});

test('the only voter refuses to start with a lost database, even with its whole log', async () => {
  await start(['1'], { retainedEntries: 1000 });
  await propose('a');
  const { disk } = machineOf('1');
  await expect(restart('1', syncing())).rejects.toThrow(/appliedIndex is 0, .* no other voter/);
  expect(machineOf('1').disk).toEqual(recorderDisk());
  await restart('1', syncing(disk));
  expect(commandsOf('1')).toEqual(['a']);
});

test('a follower with a lost database gets a full snapshot, which neither node keeps', async () => {
  await start(['1', '2', '3']);
  await propose('a');
  const { snapshotIndex } = cluster.member('1').node.status();
  await restart('3', syncing());
  expect(commandsOf('3')).toEqual(['a']);
  expect(machineOf('3').disk.restored).toEqual([snapshotIndex]);
  await cluster.clock.advance(5000);
  expect([await stored('1'), await stored('3')]).toEqual(['checkpoint', 'checkpoint']);

  // A second snapshot at the same index may have other bytes.
  await restart('3', syncing());
  expect(commandsOf('3')).toEqual(['a']);
  const chunks = cluster
    .member('1')
    .sends.flat()
    .filter((message) => message.type === 'installSnapshot');
  expect(new Set(chunks.map(({ streamId }) => streamId)).size).toBe(2);
});

test('a leader that cannot take a snapshot for a follower keeps running and retries', async () => {
  await start(['1', '2', '3']);
  await propose('a');
  machineOf('1').snapshot.mockImplementationOnce(() => {
    throw new Error('busy');
  });
  await restart('3', syncing());
  await propose('b');
  expect(commandsOf('3')).toEqual(['a', 'b']);
});

test('no checkpoint replaces a snapshot that is being opened for a follower', async () => {
  const { storage } = await start(['1', '2', '3'], { snapshotThresholdEntries: 1 });
  await propose('a');
  const open = storage.openSnapshot.bind(storage);
  let proceed = (): void => {};
  vi.spyOn(storage, 'openSnapshot').mockImplementationOnce(() =>
    new Promise<void>((resolve) => (proceed = resolve)).then(open),
  );
  await restart('3', syncing());
  await propose('b');
  proceed();
  await cluster.clock.advance(100);
  expect(commandsOf('3')).toEqual(['a', 'b']);
  expect(await stored('1')).toBe('checkpoint');
});

test("entries that a follower's snapshot covers do not count as its backlog", async () => {
  const slow = { snapshotChunkBytes: 100, maxSnapshotBytesPerSecond: 500 };
  const { log } = await start(['1', '2', '3'], { ...slow, snapshotThresholdEntries: 5, retainedBytes: 1000 });
  await propose('a', 'b'.repeat(100_000), 'c'.repeat(100_000));
  await restart('3', syncing());
  await propose('d', 'e', 'f', 'g', 'h');
  expect(await stored('1')).toBe('checkpoint');
  expect(log.filter(({ level }) => level === 'warn')).toEqual([]);
});

test('a failed sync keeps the log and is retried', async () => {
  const { node, log } = await start(['1']);
  machineOf('1').sync.mockRejectedValueOnce(new Error('busy'));
  await propose('a');
  expect([await stored('1'), node.status().firstIndex]).toEqual(['snapshot', 2]);
  expect(log).toContainEqual({ level: 'warn', message: 'a checkpoint could not be taken: busy' });
  await cluster.clock.advance(1000);
  expect(await stored('1')).toBe('checkpoint');
});

test('a checkpoint waits for sync, and does not cover commands that are applied meanwhile', async () => {
  await start(['1']);
  const finish = holdSync('1');
  await propose('a');
  const synced = { ...machineOf('1').disk };
  await propose('b');
  expect(await stored('1')).toBe('snapshot');
  finish();
  await cluster.clock.settle();
  expect(await stored('1')).toBe('checkpoint');
  await restart('1', syncing(synced));
  expect(commandsOf('1')).toEqual(['a', 'b']);
});

test('stop waits for sync', async () => {
  const { node } = await start(['1']);
  const finish = holdSync('1');
  await propose('a');
  let isStopped = false;
  const stopped = node.stop().then(() => (isStopped = true));
  await cluster.clock.advance(100);
  expect(isStopped).toBe(false);
  finish();
  await done(stopped);
});

test('a snapshot that is requested during a checkpoint is full, and is kept until a restart', async () => {
  const { node } = await start(['1']);
  const finish = holdSync('1');
  await propose('a');
  const requested = node.snapshot();
  finish();
  await done(requested);
  await cluster.clock.advance(6000);
  expect(await stored('1')).toBe('snapshot');
  await restart('1', syncing());
  await cluster.clock.advance(5000);
  expect([await stored('1'), commandsOf('1')]).toEqual(['checkpoint', ['a']]);
});

test('replaces the checkpoint with a snapshot after a deploy removes sync', async () => {
  await start(['1']);
  await propose('a');
  await restart('1', durableRecorder(machineOf('1').disk));
  await cluster.clock.advance(5000);
  await restart('1', recorder());
  expect(commandsOf('1')).toEqual(['a']);
});

test('ignores sync without appliedIndex', async () => {
  await start(['1'], { snapshotThresholdEntries: 1, stateMachine: Object.assign(recorder(), { sync() {} }) });
  await propose('a');
  expect(await stored('1')).toBe('snapshot');
});

test.each([{ snapshotThresholdEntries: 10 }, { snapshotThresholdBytes: 3500 }])(
  'a node that restarts often still reaches %j',
  async (options) => {
    const disk = recorderDisk();
    await start(['1'], { ...options, stateMachine: durableRecorder(disk) });
    for (let i = 0; i < 5; i++) {
      await propose('x'.repeat(1000));
      await restart('1', durableRecorder(disk));
    }
    expect(cluster.member('1').node.status().snapshotIndex).toBeGreaterThan(1);
  },
);
