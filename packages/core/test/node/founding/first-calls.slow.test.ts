// Each case calls every member right after it starts. Waiting for a leader, or calling one member, would miss the moments
// between the first election and the first switch.
import { afterEach, describe, expect, test } from 'vitest';
import { defineStateMachine } from '../../../src/index.js';
import type { NodeId, RaftNode } from '../../../src/index.js';
import { testCluster } from '../support/cluster.js';
import type { Options, TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';
import { tappedStorage } from '../support/tapped-storage.js';

let cluster: TestCluster;
afterEach(async () => {
  for (const { id } of cluster.members) await stop(id);
  await cluster.end();
});

const returning = (version: number) => ({
  initial: {},
  commands: { write: () => version },
  queries: { read: () => version },
});
const v0 = defineStateMachine(returning(0));
const v1 = defineStateMachine({ ...returning(1), version: 1 });
const v2 = defineStateMachine({ ...returning(2), version: 2, previous: v1 });
const afterV0 = defineStateMachine({ ...returning(1), version: 1, previous: v0 });
const held = defineStateMachine({ ...returning(2), version: 2, previous: v1, automatic: false });

const all = ['1', '2', '3'];
const node = (id: NodeId) => cluster.member(id).node as unknown as RaftNode<[string], number, [string], number>;
const running = (release: () => object): Partial<Options> => ({ stateMachine: release() as never });

async function start(release: () => object, started: NodeId[], options: Partial<Options> = {}, ids = all) {
  const storage = () => tappedStorage(undefined, { hasIdentity: true });
  cluster = testCluster({ ids, options: () => ({ ...running(release), ...options }), storage });
  for (const id of started) await cluster.transport(id).start();
  for (const id of started) await node(id).start();
}

async function stop(id: NodeId): Promise<void> {
  const stopped = watch(node(id).stop());
  await cluster.clock.until(() => stopped.end !== 'hanging', 'the node stops');
}

async function restart(id: NodeId, release: () => object): Promise<void> {
  await stop(id);
  const starting = (await cluster.recreate(id, running(release))).node.start();
  await Promise.all([starting, cluster.clock.settle()]);
}

async function expectVersion(version: number, ids: NodeId[]): Promise<void> {
  const calls = ids
    .map(node)
    .flatMap((each) => [
      each.propose(['write']),
      each.proposeMany([['write']]).then(([result]) => result),
      each.openSession().then((session) => session.propose(['write'])),
      each.read(['read']),
      new Promise((resolve) => void each.subscribe(['read'], resolve)),
    ]);
  const outcomes = calls.map((call) => watch(call));
  await cluster.clock.until(() => outcomes.every(({ end }) => end !== 'hanging'), 'the calls end');
  expect(outcomes.map(({ error, value }) => error ?? value)).toEqual(calls.map(() => version));
}

/** Calls `action` when node 2 receives the entry that records the stores, which is the last one before the switch. */
function beforeSwitch(action: () => void): void {
  const { storage } = cluster.member('2');
  storage.failAppend = () => void (storage.appends.at(-1)!.entries.some(({ index }) => index === 3) && action());
}

describe.each([
  ['no version', v0, 0],
  ['version 1', v1, 1],
  ['a versioned previous', v2, 2],
  ['an unversioned previous', afterV0, 1],
  ['a held version', held, 1],
])('the first calls to a definition with %s succeed', (_, release, version) => {
  test.each([[['1']], [all]])('on the members %j', async (ids) => {
    await start(release, ids, {}, ids);
    await expectVersion(version, ids);
  });

  test('with isNew while a founder is down, and on that founder later', async () => {
    await start(release, ['1', '2'], { isNew: true });
    await expectVersion(version, ['1', '2']);
    await restart('3', release);
    await expectVersion(version, ['3']);
  });

  test('if a founder stops before the first election', async () => {
    await start(release, all);
    await cluster.clock.until(() => node('1').status().lastIndex > 0, 'node 1 bootstraps');
    await stop('3');
    await expectVersion(version, ['1', '2']);
  });

  test('if slow disks delay the switch', async () => {
    await start(release, all, { electionTimeoutMs: { min: 2000, max: 4000 } });
    beforeSwitch(() => {
      for (const { storage } of cluster.members) {
        storage.hold();
        cluster.clock.setTimer(cluster.clock.now() + 1500, () => storage.release());
      }
    });
    await expectVersion(version, all);
  });

  test('if the first leader is lost before the switch', async () => {
    await start(release, all);
    beforeSwitch(() => cluster.network.partition(['1'], ['2', '3']));
    await cluster.clock.until(() => node('2').status().role === 'leader', 'node 2 leads');
    await expectVersion(version, ['2', '3']);
  });
});

describe('an absent founder', () => {
  test('stops if it arrives with an earlier version, and joins after an upgrade', async () => {
    await start(v2, ['1', '2'], { isNew: true });
    await expectVersion(2, ['1']);
    await restart('3', v1);
    const fatal = watch(new Promise((resolve) => void node('3').on('fatal', resolve)));
    await cluster.clock.advance(2000);
    expect(fatal.value).toMatchObject({ error: { cause: { code: 'RAFT_COMMAND_VERSION' } } });
    await restart('3', v2);
    await expectVersion(2, all);
  });

  test('runs previous if it arrives with a later version', async () => {
    await start(v1, ['1', '2'], { isNew: true });
    await expectVersion(1, ['1']);
    await restart('3', v2);
    await expectVersion(1, all);
  });

  test('delays the switch if it has been a member, even of a cluster without commands', async () => {
    await start(v0, all);
    await cluster.clock.advance(1000);
    cluster.network.partition(['1'], ['2'], ['3']);
    await cluster.clock.advance(1000);
    for (const id of ['1', '2']) await restart(id, afterV0);
    cluster.network.heal();
    cluster.network.partition(['1', '2'], ['3']);
    await cluster.clock.advance(3000);
    expect(node('1').status().stateMachineVersion).toMatchObject({ active: 0, waitingFor: ['3'] });
  });
});
