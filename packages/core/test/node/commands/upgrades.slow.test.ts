import { afterEach, describe, expect, test } from 'vitest';
import type { AttachContext, NodeId } from '../../../src/index.js';
import { testCluster } from '../support/cluster.js';
import type { ClusterOptions, Member, TestCluster } from '../support/cluster.js';
import { durableRecorder, recorderDisk } from '../support/durable-recorder.js';
import { watch } from '../support/outcome.js';
import { recorder } from '../support/recorder.js';
import type { Recorder } from '../support/recorder.js';
import { tappedStorage } from '../support/tapped-storage.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

interface Versioned extends Recorder {
  /** The calls that the node made, in order. */
  readonly calls: string[];
}

/** Supports versions up to `latest`. A command that starts with `v1` has version 1. */
function versioned(latest: number, inner: Recorder = recorder()): Versioned {
  const calls: string[] = [];
  return {
    ...inner,
    calls,
    commandVersions: { latest, of: (command: string) => (command.startsWith('v1') ? 1 : 0) },
    upgraded: (version) => void calls.push(`upgraded ${version}`),
    apply(entries) {
      calls.push(...entries.map(({ command }) => command));
      return inner.apply(entries);
    },
    async restore(chunks, index) {
      await inner.restore(chunks, index);
      calls.push('restored');
    },
  };
}

const callsOf = (id: NodeId): string[] => (cluster.member(id).machine as Versioned).calls;

/** Starts a cluster without letting any time pass. Member N supports the versions up to `latest[N - 1]`. */
async function start(latest: readonly number[], more: ClusterOptions = {}): Promise<void> {
  cluster = testCluster({
    ids: latest.map((_, at) => String(at + 1)),
    options: (id) => ({ stateMachine: versioned(latest[Number(id) - 1]!), retainedEntries: 0 }),
    storage: () => tappedStorage(undefined, { hasIdentity: true }),
    ...more,
  });
  for (const { id, node } of cluster.members) {
    await cluster.transport(id).start();
    await node.start();
  }
}

async function restart(id: NodeId, stateMachine: Versioned = versioned(1)): Promise<Member> {
  const member = await cluster.recreate(id, { stateMachine });
  await member.node.start();
  return member;
}

async function endOf(promise: Promise<unknown>): Promise<string> {
  const outcome = watch(promise);
  await cluster.clock.until(() => outcome.end !== 'hanging', 'the call has ended');
  return outcome.end;
}

describe.each([true, false])('a new cluster (store IDs: %s)', (hasIdentity) => {
  const storage = (): ReturnType<typeof tappedStorage> => tappedStorage(undefined, { hasIdentity });

  test.each([1, 3])('of %i upgraded nodes raises the version before its first command', async (size) => {
    await start(Array<number>(size).fill(1), { storage });
    const outcomes = cluster.members.map(({ id, node }) => watch(node.propose(`old ${id}`)));
    await cluster.clock.advance(1000);
    expect(outcomes.map(({ end }) => end)).toEqual(Array(size).fill('done'));
    for (const { id } of cluster.members) expect(callsOf(id).indexOf('upgraded 1')).toBe(0);
  });

  test.each([1, 3])('of %i upgraded nodes accepts new commands immediately, in order, on every node', async (size) => {
    await start(Array<number>(size).fill(1), { storage });
    const outcomes = cluster.members.flatMap(({ id, node }) =>
      [`v1 ${id}`, `old ${id}`].map((command) => watch(node.propose(command))),
    );
    await cluster.clock.advance(1000);
    expect(outcomes.map(({ end }) => end)).toEqual(Array(2 * size).fill('done'));
    for (const { id } of cluster.members) {
      expect(callsOf('1').filter((call) => call.endsWith(` ${id}`) && call !== 'upgraded 1')).toEqual([
        `v1 ${id}`,
        `old ${id}`,
      ]);
    }
  });

  test.each([[[1, 1, 0]], [[0, 1, 1]]])('of old and new nodes %j rejects only the new commands', async (latest) => {
    await start(latest, { storage });
    const old = cluster.members.map(({ node }) => watch(node.propose('old')));
    const tooNew = cluster.members.map(({ node }) => watch(node.propose('v1')));
    await cluster.clock.advance(1000);
    expect(old.map(({ end }) => end)).toEqual(['done', 'done', 'done']);
    expect(tooNew.map(({ end }) => end)).toEqual(Array(3).fill('RAFT_COMMAND_VERSION'));
    expect(callsOf('2')).toEqual(['old', 'old', 'old']);
  });

  test('waits for a slow member, but not for more than an election timeout', async () => {
    await start([1, 1, 1], { storage });
    const { node } = cluster.member('1');
    node.on('role', ({ role }) => void (role === 'candidate' && cluster.member('3').node.stop()));
    await cluster.clock.until(() => node.status().role === 'leader', 'node 1 leads');
    const outcome = watch(node.propose('old'));
    await cluster.clock.advance(300);
    expect(outcome.end).toBe('hanging');
    await cluster.clock.advance(200);
    expect(outcome.end).toBe('done');
  });
});

test('a node that has just joined or restarted does not reject a command that its cluster supports', async () => {
  await start([1, 1, 1]);
  const leader = await cluster.elect();
  expect(await endOf((await restart('3')).node.propose('v1 restarted'))).toBe('done');
  const joined = watch((await cluster.join('4', { stateMachine: versioned(1) })).node.propose('v1 joined'));
  expect(await endOf(leader.node.changeMembership({ learners: ['4'] }))).toBe('done');
  await cluster.clock.advance(500);
  expect(joined.end).toBe('done');
});

test('the node option overrides the versions of the state machine', async () => {
  await start([1], { options: () => ({ stateMachine: versioned(1), commandVersions: { latest: 0, of: () => 0 } }) });
  expect(await endOf(cluster.member('1').node.propose('old'))).toBe('done');
  expect(callsOf('1')).toEqual(['old']);
});

describe('upgraded', () => {
  /** Upgrades node 3 between two commands. */
  async function upgradeLast(machine?: Versioned): Promise<void> {
    await start([1, 1, 0]);
    const { node } = await cluster.elect();
    await endOf(node.propose('before'));
    await restart('3', machine);
    await cluster.clock.advance(200);
    await endOf(node.propose('after'));
    await cluster.clock.advance(100);
  }

  test('is called once, between the same commands, on a live node and on one that replays its log', async () => {
    await upgradeLast();
    expect(await endOf(cluster.member('1').node.changeMembership({ learners: ['3'] }))).toBe('done');
    await restart('2');
    await cluster.clock.advance(200);
    for (const id of ['1', '2', '3']) expect(callsOf(id)).toEqual(['before', 'upgraded 1', 'after']);
  });

  test('is called after a snapshot is restored at startup, or installed over an upgraded state', async () => {
    await upgradeLast();
    const { node } = cluster.member('1');
    await endOf(cluster.member('2').node.snapshot());
    await restart('2');
    expect(callsOf('2')).toEqual(['restored', 'upgraded 1']);
    await cluster.member('3').node.stop();
    await endOf(node.propose('missed'));
    await cluster.clock.advance(1000);
    await endOf(node.snapshot());
    await restart('3');
    await cluster.clock.advance(1000);
    expect(callsOf('3').filter((call) => call !== 'after')).toEqual(['before', 'upgraded 1', 'restored', 'upgraded 1']);
  });

  test('is called at startup for a persistent state machine that is past the upgrade', async () => {
    const disk = recorderDisk();
    await upgradeLast(versioned(1, durableRecorder(disk)));
    await restart('3', versioned(1, durableRecorder(disk)));
    expect(callsOf('3')).toEqual(['upgraded 1']);
  });

  test('stops the node if it throws', async () => {
    const upgraded = (): void => {
      throw new Error('cannot migrate');
    };
    await start([1], { options: () => ({ stateMachine: { ...versioned(1), upgraded } }) });
    const outcome = watch(cluster.member('1').node.propose('old'));
    await cluster.clock.advance(1000);
    expect((outcome.error as Error).message).toBe('node 1 stopped: applying the log failed at index 3: cannot migrate');
  });
});

test.each(['being committed', 'committed'])(
  'a membership change that was prepared earlier succeeds when a higher version is %s',
  async (phase) => {
    await start([1, 1, 0]);
    const { node, storage } = await cluster.elect();
    const expected = node.status().membership.index;
    storage.hold();
    cluster.member('2').storage.hold();
    await restart('3');
    await cluster.clock.until(() => node.status().membership.index > expected, 'the version is raised');
    const release = (): void => cluster.members.forEach((member) => member.storage.release());
    if (phase === 'committed') release();
    await cluster.clock.settle();
    expect(node.status().commandVersion).toBe(phase === 'committed' ? 1 : 0);
    expect(node.previewMembership({ remove: ['2'] }, { expected }).after.voters).toEqual(['1', '3']);
    const change = node.changeMembership({ remove: ['2'] }, { expected });
    await cluster.clock.settle();
    release();
    expect(await endOf(change)).toBe('done');
    expect(node.status()).toMatchObject({ commandVersion: 1, membership: { voters: ['1', '3'] } });
    expect(await endOf(node.changeMembership({ remove: ['3'] }, { expected }))).not.toBe('done');
  },
);

describe('attach', () => {
  test.each(['stops', 'fails'])('runs from the start until the node %s', async (end) => {
    const calls: string[] = [];
    const attach = ({ node, clock }: AttachContext): (() => void) => {
      calls.push(`attached to ${node.id}`);
      const timer = clock.setTimer(clock.now() + 1000, () => void node.propose('from a timer'));
      return () => (timer.cancel(), void calls.push('detached'));
    };
    await start([0], { options: () => ({ stateMachine: { ...versioned(0), attach } }) });
    const { node, storage } = cluster.member('1');
    await cluster.clock.advance(1100);
    expect([calls, callsOf('1')]).toEqual([['attached to 1'], ['from a timer']]);
    storage.failAppend = () => new Error('broken');
    await endOf(end === 'stops' ? node.stop() : node.propose('a'));
    expect(calls).toEqual(['attached to 1', 'detached']);
  });

  test('fails the start and closes the storage if it throws', async () => {
    const attach = (): never => {
      throw new Error('cannot attach');
    };
    await expect(start([0], { options: () => ({ stateMachine: { ...recorder(), attach } }) })).rejects.toThrow(
      'cannot attach',
    );
    expect(cluster.member('1').storage.isOpen).toBe(false);
  });
});
