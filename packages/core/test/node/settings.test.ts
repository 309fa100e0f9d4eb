import { afterEach, expect, test } from 'vitest';
import { createNode } from '../../src/index.js';
import type { NodeSettings } from '../../src/index.js';
import { testCluster } from './support/cluster.js';
import type { Member, Options, TestCluster } from './support/cluster.js';
import { watch } from './support/outcome.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

/** What {@link createNode} says of the same options. */
function refusalAtStart(options: Partial<Options>): string {
  const { id } = cluster.member('1');
  const all = { id, storage: {}, transport: {}, stateMachine: {}, heartbeatIntervalMs: 50, ...options };
  try {
    createNode(all as unknown as Options);
    return 'none';
  } catch (error) {
    return (error as Error).message;
  }
}

/** Messages that the member sends in that time. */
async function sentIn({ sends }: Member, ms: number): Promise<number> {
  const before = sends.length;
  await cluster.clock.advance(ms);
  return sends.length - before;
}

test('a running node says which settings hold, and checks new ones as createNode does', async () => {
  cluster = testCluster({ ids: ['1'] });
  const { node, log } = await cluster.elect();
  const before: NodeSettings = {
    heartbeatIntervalMs: 50,
    electionTimeoutMs: { min: 200, max: 400 },
    maxEntryBytes: 4 * 2 ** 20,
    maxPending: 100_000,
    maxUncommittedBytes: 64 * 2 ** 20,
    snapshotThresholdEntries: 100_000,
    snapshotThresholdBytes: 64 * 2 ** 20,
    retainedEntries: 10_000,
  };
  expect(node.configure()).toEqual(before);
  const wrong: Partial<NodeSettings>[] = [
    { heartbeatIntervalMs: 150 },
    { electionTimeoutMs: { min: 99, max: 400 } },
    { electionTimeoutMs: { min: 300, max: 300 } },
    { maxPending: 1.5 },
  ];
  for (const changes of wrong) {
    const refusal = refusalAtStart({ electionTimeoutMs: { min: 200, max: 400 }, ...changes });
    expect(refusal).toMatch(/ must be /);
    expect(() => node.configure({ retainedEntries: 5, ...changes })).toThrow(refusal);
  }
  expect(() => node.configure({ priority: 2 } as never)).toThrow(
    /^priority cannot change while the node runs: only heart/,
  );
  expect(node.configure({ maxPending: undefined } as never)).toEqual(before);
  const after = { ...before, retainedEntries: 5, snapshotThresholdEntries: 0 };
  expect(node.configure({ retainedEntries: 5, snapshotThresholdEntries: 0 })).toEqual(after);
  expect(node.configure()).toEqual(after);
  expect(log.filter(({ message }) => message.startsWith('configured'))).toHaveLength(1);
});

test('what only a slip can mean is rejected with its bounds, unless it holds since the start', async () => {
  cluster = testCluster({ ids: ['1'], options: { maxEntryBytes: 5 } });
  const { node } = await cluster.elect();
  const before = node.configure();
  const days = 69 * 86_400_000;
  for (const [changes, refusal] of [
    [{ heartbeatIntervalMs: 0 }, 'heartbeatIntervalMs must be from 1 to 600000 while the node runs, not 0'],
    [
      { electionTimeoutMs: { min: 1000, max: days } },
      /^electionTimeoutMs must be from 1 to 600000 .* not 1000-5961600000$/,
    ],
    [{ maxEntryBytes: 1 }, 'maxEntryBytes must be from 1024 to 1073741824 while the node runs, not 1'],
    [{ snapshotThresholdEntries: -1 }, 'snapshotThresholdEntries must be from 0 to 1000000000000'],
    [{ electionTimeoutMs: null }, 'electionTimeoutMs must be from 1 to 600000'],
  ] as [Partial<NodeSettings>, string | RegExp][]) {
    expect(() => node.configure({ retainedEntries: 5, ...changes })).toThrow(refusal);
  }
  expect(node.configure(before)).toEqual(before);
});

test('settings hold until the node stops: the next start has its options', async () => {
  cluster = testCluster({ ids: ['1'] });
  const { node } = await cluster.elect();
  node.configure({ maxPending: 7 });
  const again = await cluster.remake('1');
  expect(() => node.configure({ maxPending: 8 })).toThrow('node 1 is stopped');
  expect(again.node.configure().maxPending).toBe(100_000);
  expect(again.node.configure({ maxPending: 9 }).maxPending).toBe(9);
  await again.node.start();
  expect(again.node.configure().maxPending).toBe(9);
});

test('a leader sends heartbeats at the new interval from now on', async () => {
  cluster = testCluster();
  const leader = await cluster.elect();
  await cluster.clock.advance(500);
  const before = await sentIn(leader, 1000);
  for (const { node } of cluster.members) node.configure({ heartbeatIntervalMs: 10 });
  expect(await sentIn(leader, 1000)).toBeGreaterThan(3 * before);
});

test('followers wait for the new election timeout', async () => {
  cluster = testCluster();
  const leader = await cluster.elect();
  for (const { node } of cluster.members) node.configure({ electionTimeoutMs: { min: 5000, max: 6000 } });
  const { term } = leader.node.status();
  cluster.network.isolate(leader.id);
  await cluster.clock.advance(4900);
  expect(cluster.member('2').node.status()).toMatchObject({ role: 'follower', term });
  await cluster.clock.advance(4000);
  expect(cluster.members.slice(1).some(({ node }) => node.status().role === 'leader')).toBe(true);
});

test('a leader whose followers answered at a longer interval stays in office when the timeouts shrink', async () => {
  cluster = testCluster();
  const leader = await cluster.elect();
  const { term } = leader.node.status();
  const configure = (settings: Partial<NodeSettings>): void => {
    for (const { node } of cluster.members) node.configure(settings);
  };
  configure({ heartbeatIntervalMs: 2000, electionTimeoutMs: { min: 5000, max: 10_000 } });
  await cluster.clock.advance(3900);
  configure({ heartbeatIntervalMs: 50, electionTimeoutMs: { min: 200, max: 400 } });
  await cluster.clock.advance(2000);
  expect(leader.node.status()).toMatchObject({ role: 'leader', term });
});

test('limits and thresholds hold for what follows', async () => {
  cluster = testCluster({ ids: ['1'] });
  const { node } = await cluster.elect();
  node.configure({ maxEntryBytes: 1024, snapshotThresholdEntries: 2, retainedEntries: 0 });
  const outcomes = ['a'.repeat(1025), 'a'.repeat(1024), 'abc'].map((command) => watch(node.propose(command)));
  await cluster.clock.advance(100);
  expect(outcomes.map(({ end }) => end)).toEqual(['RAFT_INVALID_ARGUMENT', 'done', 'done']);
  expect(node.status().snapshotIndex).toBeGreaterThan(0);
  expect(node.status().firstIndex).toBe(node.status().snapshotIndex + 1);
  node.configure({ maxPending: 1 });
  const calls = ['a', 'b'].map((command) => watch(node.propose(command)));
  await cluster.clock.settle();
  expect(calls.map(({ end }) => end)).toEqual(['done', 'RAFT_OVERLOADED']);
});
