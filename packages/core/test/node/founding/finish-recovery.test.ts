import { afterEach, expect, test } from 'vitest';
import { bootstrapConfiguration } from '../../../src/consensus/configuration.js';
import { EntryType, InvalidArgumentError, StorageError } from '../../../src/index.js';
import { encodeRecoveryEntry } from '../../../src/internal.js';
import { testCluster } from '../support/cluster.js';
import type { Member, TestCluster } from '../support/cluster.js';
import { durableRecorder, recorderDisk } from '../support/durable-recorder.js';
import type { RecorderDisk } from '../support/durable-recorder.js';
import { watch } from '../support/outcome.js';
import type { TappedStorage } from '../support/tapped-storage.js';

const wallNow = Date.UTC(2030, 0);
const resumeIndex = wallNow * 1000;

let cluster: TestCluster;
afterEach(() => cluster.end());

/** Runs a node with a persistent state machine, stops it, and appends a command and a recovery entry to its log. */
async function recovered(disk: RecorderDisk, laterTerms = 0): Promise<TappedStorage> {
  cluster = testCluster({ ids: ['1'], options: { stateMachine: durableRecorder(disk) } });
  const { node, storage, machine } = await cluster.elect();
  watch(node.propose('applied'));
  await cluster.clock.settle();
  const { clusterId, groupId } = node.status();
  await node.stop();
  const { hardState, lastIndex } = await storage.open({ clusterId, groupId, nodeId: '1' });
  const [index, term] = [lastIndex + 2, hardState.term + 1];
  const data = encodeRecoveryEntry(bootstrapConfiguration({ 1: '1' }), { index, wallNow, randomUuid: 'new' });
  await storage.append({
    hardState: { ...hardState, term: term + laterTerms, votedFor: undefined },
    entries: [
      { index: index - 1, term: term - 1, type: EntryType.command, data: machine.codec.encode('uncommitted') },
      { index, term, type: EntryType.configuration, data },
    ],
  });
  await storage.close();
  return storage;
}

async function restart(disk: RecorderDisk, calls: number[] = []): Promise<Member & { end: string }> {
  const stateMachine = { ...durableRecorder(disk), recovered: (index: number) => void calls.push(index) };
  const member = await cluster.recreate('1', { stateMachine });
  const started = watch(member.node.start());
  await cluster.clock.settle();
  return { ...member, end: started.end };
}

const commandsOn = (disk: RecorderDisk): string[] => disk.applied.map(({ command }) => command);

test('a persistent state machine applies the rest of the log once and is then told the resume index', async () => {
  const disk = recorderDisk();
  await recovered(disk);
  const calls: number[] = [];
  const { node } = await restart(disk, calls);
  expect(node.status()).toMatchObject({ snapshotIndex: resumeIndex, clusterUuid: 'new' });
  expect(disk.index).toBe(resumeIndex);
  await restart(disk, calls);
  expect(commandsOn(disk)).toEqual(['applied', 'uncommitted']);
  expect(calls).toEqual([resumeIndex]);
});

test('the state machine is told that its state is restored', async () => {
  const disk = recorderDisk();
  await recovered(disk);
  const contexts: unknown[] = [];
  const stateMachine = { ...durableRecorder(disk), recovered: (_: number, context: unknown) => contexts.push(context) };
  const { node } = await cluster.recreate('1', { stateMachine });
  await Promise.all([node.start(), cluster.clock.settle()]);
  expect(contexts).toEqual([{ hasPredecessor: false, isRestored: true }]);
});

test('a start that fails between the snapshot and the reset of the log is completed by the next one', async () => {
  const disk = recorderDisk();
  const storage = await recovered(disk);
  storage.failAppend = () => new StorageError('RAFT_STORAGE_FULL', 'the disk is full');
  expect((await restart(disk)).end).toBe('RAFT_STORAGE_FULL');
  storage.failAppend = undefined;
  const { node } = await restart(disk);
  expect(node.status().firstIndex).toBe(resumeIndex + 1);
  expect(disk.index).toBe(resumeIndex);
  expect(commandsOn(disk)).toEqual(['applied', 'uncommitted']);
});

test('the log does not jump once a release that ignores the jump has held an election', async () => {
  const disk = recorderDisk();
  await recovered(disk, 1);
  const { node, end } = await restart(disk);
  expect(end).toBe('done');
  expect(node.status().firstIndex).toBe(2);
});

test('a state that cannot be snapshotted is recovered without the jump, and an error is logged', async () => {
  const disk = recorderDisk();
  await recovered(disk);
  const snapshot = (): never => {
    throw new InvalidArgumentError('state.created is a Date');
  };
  const errors: string[] = [];
  const logger = (level: string, message: string): void => void (level === 'error' && errors.push(message));
  const { node } = await cluster.recreate('1', { stateMachine: { ...durableRecorder(disk), snapshot }, logger });
  watch(node.start());
  await cluster.clock.settle();
  watch(node.propose('later'));
  await cluster.clock.advance(1000);
  expect(commandsOn(disk)).toEqual(['applied', 'uncommitted', 'later']);
  expect(errors).toEqual([expect.stringMatching(/state.created is a Date.*without a jump/)]);
});
