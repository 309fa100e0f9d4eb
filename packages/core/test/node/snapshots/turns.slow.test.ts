import { memoryStorage } from '@raft/storage-memory';
import { describe, expect, test, vi } from 'vitest';
import { StorageError } from '../../../src/index.js';
import { leaderOf, start } from '../support/groups.js';
import { watch } from '../support/outcome.js';
import { recorder } from '../support/recorder.js';

/** Makes a snapshot due in each group of member 1. Each snapshot runs until the test finishes it. */
async function allDue(groups = 5) {
  const started: number[] = [];
  const finishers = new Map<number, () => void>();
  const storages = Array.from({ length: groups }, () => memoryStorage());
  const { clock, nodes } = await start(groups, (id, group) => {
    if (id !== '1') return {};
    async function* snapshot() {
      started.push(group);
      await new Promise<void>((resolve) => finishers.set(group, resolve));
      yield new Uint8Array(1);
    }
    const stateMachine = { ...recorder(), snapshot };
    return { stateMachine, storage: storages[group]!, snapshotThresholdEntries: 20, retainedEntries: 1 };
  });
  async function write(group: number) {
    for (let count = 0; count < 20; count++) watch(leaderOf(nodes[group]!).propose('a'));
    await clock.advance(10);
  }
  async function finish(group: number) {
    finishers.get(group)!();
    await clock.settle();
  }
  for (const group of nodes.keys()) await write(group);
  return { clock, finish, started, storages, write, nodes: nodes.map(([first]) => first!) };
}

describe('the groups of a member', () => {
  test('take their snapshots one after another, and a busy group goes to the back of the queue', async () => {
    const { finish, started, write } = await allDue();
    await write(0);
    for (const group of [0, 1, 2, 3, 4]) {
      expect(started).toHaveLength(group + 1);
      await finish(group);
    }
    expect(started).toEqual([0, 1, 2, 3, 4, 0]);
  });

  test('wait for a hung snapshot only once', async () => {
    const { clock, finish, started } = await allDue();
    await clock.advance(5000);
    expect(started).toEqual([0, 1]);
    await finish(1);
    expect(started).toEqual([0, 1, 2]);
  });

  test('start evenly spaced and within a minute, however many snapshots hang', async () => {
    const { clock, started } = await allDue(30);
    await clock.advance(30_000);
    expect(started).toHaveLength(14);
    await clock.advance(30_000);
    expect(started).toHaveLength(30);
  });

  test('start a requested snapshot immediately, and do not repeat it in turn', async () => {
    const { clock, finish, nodes, started } = await allDue();
    const requested = watch(nodes[1]!.snapshot());
    await clock.settle();
    expect(started).toEqual([0, 1]);
    await finish(0);
    await finish(1);
    expect([requested.end, started]).toEqual(['done', [0, 1, 2]]);
  });

  test('start a snapshot immediately if the disk is full', async () => {
    const { started, storages, write } = await allDue();
    vi.spyOn(storages[4]!, 'append').mockRejectedValue(new StorageError('RAFT_STORAGE_FULL', 'the disk is full'));
    await write(4);
    expect(started).toEqual([0, 4]);
  });

  test('stop without waiting for their turn, and pass it on', async () => {
    const { clock, nodes, started } = await allDue();
    await nodes[1]!.stop();
    await nodes[0]!.stop();
    await clock.settle();
    expect(started).toEqual([0, 2]);
  });
});
