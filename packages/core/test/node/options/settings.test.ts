import { afterEach, expect, test } from 'vitest';
import { createNode } from '../../../src/index.js';
import type { NodeSettings } from '../../../src/index.js';
import { testCluster } from '../support/cluster.js';
import type { Member, Options, TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

/** Returns the message of the error that {@link createNode} throws for these options. */
function createNodeError(options: Partial<Options>): string {
  const { id } = cluster.member('1');
  const all = { id, storage: {}, transport: {}, stateMachine: {}, heartbeatIntervalMs: 50, ...options };
  try {
    createNode(all as unknown as Options);
    return 'none';
  } catch (error) {
    return (error as Error).message;
  }
}

/** Counts the member's transport sends during the next `ms` milliseconds. */
async function sentIn({ sends }: Member, ms: number): Promise<number> {
  const before = sends.length;
  await cluster.clock.advance(ms);
  return sends.length - before;
}

test('configure returns the current settings and validates changes like createNode', async () => {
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
    const refusal = createNodeError({ electionTimeoutMs: { min: 200, max: 400 }, ...changes });
    expect(refusal).toMatch(/ must be /);
    expect(() => node.configure({ retainedEntries: 5, ...changes })).toThrow(refusal);
  }
  expect(() => node.configure({ priority: 2 } as never)).toThrow(
    /^priority cannot be changed at runtime; the runtime settings are heart/,
  );
  expect(node.configure({ maxPending: undefined } as never)).toEqual(before);
  const after = { ...before, retainedEntries: 5, snapshotThresholdEntries: 0 };
  expect(node.configure({ retainedEntries: 5, snapshotThresholdEntries: 0 })).toEqual(after);
  expect(node.configure()).toEqual(after);
  expect(log.filter(({ message }) => message.startsWith('settings changed'))).toHaveLength(1);
});

test('configure rejects out-of-range values with their bounds, unless they are unchanged since startup', async () => {
  cluster = testCluster({ ids: ['1'], options: { maxEntryBytes: 5 } });
  const { node } = await cluster.elect();
  const before = node.configure();
  const days = 69 * 86_400_000;
  for (const [changes, refusal] of [
    [{ heartbeatIntervalMs: 0 }, 'heartbeatIntervalMs must be between 1 and 600000 at runtime, not 0'],
    [
      { electionTimeoutMs: { min: 1000, max: days } },
      /^electionTimeoutMs must be between 1 and 600000 .* not 1000-5961600000$/,
    ],
    [{ maxEntryBytes: 1 }, 'maxEntryBytes must be between 1024 and 1073741824 at runtime, not 1'],
    [{ snapshotThresholdEntries: -1 }, 'snapshotThresholdEntries must be between 0 and 1000000000000'],
    [{ electionTimeoutMs: null }, 'electionTimeoutMs must be between 1 and 600000'],
  ] as [Partial<NodeSettings>, string | RegExp][]) {
    expect(() => node.configure({ retainedEntries: 5, ...changes })).toThrow(refusal);
  }
  expect(node.configure(before)).toEqual(before);
});

test('runtime settings do not survive a restart', async () => {
  cluster = testCluster({ ids: ['1'] });
  const { node } = await cluster.elect();
  node.configure({ maxPending: 7 });
  const again = await cluster.recreate('1');
  expect(() => node.configure({ maxPending: 8 })).toThrow('node 1 is stopped');
  expect(again.node.configure().maxPending).toBe(100_000);
  expect(again.node.configure({ maxPending: 9 }).maxPending).toBe(9);
  await again.node.start();
  expect(again.node.configure().maxPending).toBe(9);
});

test('a leader switches to the new heartbeat interval', async () => {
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
  cluster.network.block(({ from }) => from === leader.id);
  await cluster.clock.advance(4900);
  expect(cluster.member('2').node.status()).toMatchObject({ role: 'follower', term });
  await cluster.clock.advance(4000);
  expect(cluster.members.slice(1).some(({ node }) => node.status().role === 'leader')).toBe(true);
});

test('a leader keeps leading when the heartbeat interval and the election timeout are reduced', async () => {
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

test('new limits and thresholds apply to later calls', async () => {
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
