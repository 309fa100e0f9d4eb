import { afterEach, expect, test } from 'vitest';
import type { CommandVersions, NodeId } from '../../../src/index.js';
import { versionPair } from '../../../src/consensus/extensions/safety/version-pairs.js';
import { testCluster } from '../support/cluster.js';
import type { TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

/** A command is its own version. */
const upTo = (latest: number, automatic?: number): { readonly commandVersions: CommandVersions<string> } => ({
  commandVersions: { latest, automatic, of: Number },
});

async function propose(id: NodeId, version: number, ms = 100): Promise<string> {
  const outcome = watch(cluster.member(id).node.propose(String(version)));
  await cluster.clock.advance(ms);
  return outcome.end;
}

async function restart(id: NodeId, latest: number, automatic?: number): Promise<void> {
  await (await cluster.recreate(id, upTo(latest, automatic))).node.start();
  await cluster.clock.advance(1000);
}

const versions = (): unknown[] => cluster.members.map(({ node }) => node.status().commandVersion);

test.each([
  { id: '1', automatic: 1, quiesce: false },
  { id: '2', automatic: 1, quiesce: false },
  { id: '2', automatic: 0, quiesce: false },
  { id: '2', automatic: 1, quiesce: true },
])('the first command that needs a version enables that version and no higher one: %o', async (setup) => {
  const { id, automatic, quiesce } = setup;
  cluster = testCluster({ options: { ...upTo(3, automatic), quiesce } });
  await cluster.elect();
  expect(await propose(id, automatic)).toBe('done');
  await cluster.clock.advance(5000);
  expect(versions()).toEqual([automatic, automatic, automatic]);
  const { node, machine } = cluster.member(id);
  const outcomes = ['2', '0'].map((command) => watch(node.propose(command)));
  await cluster.clock.advance(100);
  expect(outcomes.map(({ end }) => end)).toEqual(['done', 'done']);
  expect(machine.applied.slice(1).map(({ command }) => command)).toEqual(['2', '0']);
  expect(versions()).toEqual([2, 2, 2]);
});

test('the first call succeeds on a node that has just started', async () => {
  cluster = testCluster({ options: upTo(2, 1) });
  await cluster.elect();
  const { node } = await cluster.recreate('3', upTo(2, 1));
  const started = watch(node.start().then(() => node.propose('2')));
  await cluster.clock.advance(1000);
  expect(started.end).toBe('done');
});

test('a command that failed because of an old member or leader causes no switch after the upgrade', async () => {
  cluster = testCluster({ options: upTo(1) });
  await cluster.elect();
  for (const id of ['3', '2']) {
    await restart(id, 2, 1);
    expect(await propose(id, 2)).toBe('RAFT_COMMAND_VERSION');
    expect(await propose(id, 1)).toBe('done');
  }
  await restart('1', 2, 1);
  expect(versions()).toEqual([1, 1, 1]);
  expect(await propose('1', 2)).toBe('done');
});

test('a command fails if the leader has never heard from a member', async () => {
  cluster = testCluster({ options: upTo(2, 1) });
  await cluster.elect();
  await cluster.recreate('1', upTo(2, 1));
  await cluster.clock.advance(2000);
  for (const id of ['2', '3']) expect(await propose(id, 2)).toBe('RAFT_COMMAND_VERSION');
});

test('a follower with a higher automatic version has it enabled once every member supports it', async () => {
  cluster = testCluster({ options: upTo(3, 1) });
  await cluster.elect();
  await restart('3', 1);
  await restart('2', 3, 2);
  expect(versions()).toEqual([1, 1, 1]);
  await restart('3', 3, 1);
  expect(cluster.member('1').node.status().role).toBe('leader');
  expect(versions()).toEqual([2, 2, 2]);
});

test('the first call succeeds on a follower that has just started with a higher automatic version', async () => {
  cluster = testCluster({ options: upTo(2, 1) });
  await cluster.elect();
  const { node } = await cluster.recreate('3', upTo(2, 2));
  const started = watch(node.start().then(() => node.propose('2')));
  await cluster.clock.advance(1000);
  expect(started.end).toBe('done');
});

test('an error does not await a member that is down if another one lacks the version', async () => {
  cluster = testCluster({ options: upTo(2, 1) });
  await cluster.elect();
  await restart('3', 1);
  await cluster.recreate('1', upTo(2, 1));
  await cluster.clock.advance(2000);
  const error = cluster
    .member('2')
    .node.propose('2')
    .catch((thrown: unknown) => thrown);
  await cluster.clock.advance(100);
  expect(await error).toMatchObject({ code: 'RAFT_COMMAND_VERSION', awaitsMember: false });
});

test('each half of a version pair is enabled on its own', async () => {
  cluster = testCluster({ options: upTo(versionPair(2, 5), versionPair(1, 4)) });
  await cluster.elect();
  expect(versions()[0]).toBe(versionPair(1, 4));
  expect(await propose('2', versionPair(0, 5))).toBe('done');
  expect(versions()[0]).toBe(versionPair(1, 5));
  expect(await propose('3', 2)).toBe('done');
  expect(versions()[0]).toBe(versionPair(2, 5));
});
