import { afterEach, expect, test } from 'vitest';
import type { CommandVersions, NodeId } from '../../../src/index.js';
import { testCluster } from '../support/cluster.js';
import type { Member, TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

/** Supports versions up to `latest`. A command's prefix is its version: `v2 …` has version 2. */
const upTo = (latest: number): { readonly commandVersions: CommandVersions<string> } => ({
  commandVersions: { latest, of: (command) => Number(/^v(\d)/.exec(command)?.[1] ?? 0) },
});

async function endOf(promise: Promise<unknown>): Promise<string> {
  const outcome = watch(promise);
  await cluster.clock.advance(100);
  return outcome.end;
}

async function upgrade(id: NodeId, latest: number): Promise<Member> {
  const member = await cluster.recreate(id, upTo(latest));
  await member.node.start();
  await cluster.clock.advance(1000);
  return member;
}

const versions = (): unknown[] => cluster.members.map(({ node }) => node.status().commandVersion);

test('a new command can be proposed only once every member supports it', async () => {
  cluster = testCluster();
  await cluster.elect();
  for (const id of ['3', '2']) {
    const { node } = await upgrade(id, 2);
    expect(await endOf(node.propose('old'))).toBe('done');
    const early = watch(node.propose('v2 early'));
    await cluster.clock.settle();
    expect(early.end).toBe('RAFT_COMMAND_VERSION');
    expect((early.error as Error).message).toBe(
      `the command has version 2, but the cluster is still at version 0: ${(id === '3' ? ['1', '2'] : ['1'])
        .map((old) => `node ${old} supports only version 0 (upgrade it, or remove its command version limit)`)
        .join('; ')}`,
    );
    expect(versions()).toEqual([0, 0, 0]);
  }
  await upgrade('1', 2);
  expect(versions()).toEqual([2, 2, 2]);
  for (const { node } of cluster.members) expect(await endOf(node.propose('v2'))).toBe('done');
  expect(await endOf(cluster.member('2').node.propose('v3'))).toBe('RAFT_COMMAND_VERSION');
  for (const { machine } of cluster.members) {
    expect(machine.applied.map(({ command }) => command)).toEqual(['old', 'old', 'v2', 'v2', 'v2']);
  }
});

/** Lets only heartbeats reach these members. Returns the function that ends the block. */
const blockEntries = (...ids: NodeId[]): (() => void) =>
  cluster.network.block((message) => ids.includes(message.to) && 'entries' in message && message.entries.length > 0);

async function expectToWait({ node }: Member, command: string, unblock: () => void): Promise<void> {
  const call = watch(node.propose(command));
  await cluster.clock.advance(100);
  expect(call.end).toBe('hanging');
  unblock();
  await cluster.clock.advance(1000);
  expect(call.end).toBe('done');
}

test('the last follower to be upgraded waits for the uncommitted entry that enables its version', async () => {
  cluster = testCluster();
  await cluster.elect();
  for (const id of ['2', '1']) await upgrade(id, 2);
  await endOf(cluster.member('1').node.transferLeadership('1'));
  await endOf(cluster.member('1').node.propose('old'));
  const unblock = blockEntries('2', '3');
  const follower = await upgrade('3', 2);
  expect(versions()).toEqual([0, 0, 0]);
  await expectToWait(follower, 'v2', unblock);
});

test('a restarted follower waits for the entry that has enabled a version while it was behind', async () => {
  cluster = testCluster();
  const { node } = await cluster.elect();
  await cluster.join('4');
  await endOf(node.changeMembership({ learners: ['4'] }));
  for (const id of ['3', '2', '1']) await upgrade(id, 2);
  const leader = cluster.member('1').node;
  await endOf(leader.transferLeadership('1'));
  await endOf(leader.propose('old'));
  const unblock = blockEntries('3');
  await endOf(leader.changeMembership({ remove: ['4'] }));
  // Node 3 still counts node 4 as a member. The leader reports the members' versions only because node 3 has a higher one.
  const follower = await upgrade('3', 3);
  expect(versions().slice(0, 3)).toEqual([2, 2, 0]);
  await expectToWait(follower, 'v2', unblock);
});

test('a session rejects a command that is too new and stays usable', async () => {
  cluster = testCluster({ ids: ['1'], options: upTo(1) });
  const { node } = await cluster.elect();
  const opening = watch(node.openSession());
  await cluster.clock.settle();
  const session = opening.value!;
  expect(await endOf(session.propose('v2'))).toBe('RAFT_COMMAND_VERSION');
  expect(await endOf(session.propose('v1'))).toBe('done');
  expect(await endOf(session.close())).toBe('done');
});

test('a learner that does not support a command version blocks it until the learner is removed', async () => {
  cluster = testCluster({ options: upTo(1) });
  const { node } = await cluster.elect();
  expect(versions()).toEqual([1, 1, 1]);
  await cluster.join('4', upTo(1));
  expect(await endOf(node.changeMembership({ learners: ['4'] }))).toBe('done');
  for (const id of ['3', '2', '1']) await upgrade(id, 2);
  expect(versions()).toEqual([1, 1, 1, 1]);
  const leader = cluster.members.find((member) => member.node.status().role === 'leader')!;
  expect(leader.node.status().peers.map(({ id, commandVersion }) => [id, commandVersion])).toContainEqual(['4', 1]);
  expect(await endOf(leader.node.changeMembership({ remove: ['4'] }))).toBe('done');
  expect(leader.node.status().commandVersion).toBe(2);
});

test('a member that does not support the version in use fails to start, and the error explains the fix', async () => {
  cluster = testCluster({ options: { ...upTo(2), snapshotThresholdEntries: 1 } });
  await cluster.elect();
  expect(versions()).toEqual([2, 2, 2]);
  const old = await cluster.recreate('3', upTo(1));
  const start = watch(old.node.start());
  await cluster.clock.settle();
  expect(start.end).toBe('RAFT_COMMAND_VERSION');
  expect((start.error as Error).message).toBe(
    'node 3 supports commands up to version 1, but its cluster uses version 2; upgrade it to the same application version as the other members',
  );
});

test.each(['entries', 'a snapshot'])(
  'an outdated node that learns the version in use from %s stops before it applies anything',
  async (way) => {
    cluster = testCluster({ options: { ...upTo(2), retainedEntries: 0 } });
    const { node } = await cluster.elect();
    expect(await endOf(node.propose('v2'))).toBe('done');
    if (way === 'a snapshot') expect(await endOf(node.snapshot())).toBe('done');
    const old = await cluster.join('4', { commandVersions: undefined });
    const fatal: string[] = [];
    old.node.on('fatal', ({ error }) => void fatal.push(error.message));
    void node.changeMembership({ learners: ['4'] }).catch(() => 'it may not be committed in time');
    await cluster.clock.advance(1000);
    expect(fatal).toEqual([
      expect.stringMatching(/^node 4 stopped: its application version is too old: .* its cluster uses version 2/),
    ]);
    expect(old.machine.applied).toEqual([]);
    expect(await endOf(node.propose('v2'))).toBe('done');
  },
);

test('rejects a commandVersions.of that is missing or does not return a version', async () => {
  const of = (): number => undefined as never;
  cluster = testCluster({ ids: ['1'], options: { commandVersions: { latest: 1, of } } });
  const { node } = await cluster.elect();
  await expect(node.propose('a')).rejects.toThrow(
    /^commandVersions.of must return a non-negative integer .* not undefined$/,
  );
  const without = { commandVersions: { latest: 1 } as never };
  expect(() => testCluster({ ids: ['1'], options: without })).toThrow(/^commandVersions.of must be a function/);
});
