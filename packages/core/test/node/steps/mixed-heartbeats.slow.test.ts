import { afterEach, expect, test } from 'vitest';
import type { NodeId } from '../../../src/index.js';
import { testCluster } from '../support/cluster.js';
import type { Options, TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';

const short = { heartbeatIntervalMs: 50, electionTimeoutMs: { min: 250, max: 500 } };
const long = { heartbeatIntervalMs: 1000, electionTimeoutMs: { min: 5000, max: 10_000 } };

let cluster: TestCluster;
afterEach(() => cluster.end());

/** Node 1 is the preferred leader. */
async function start(first: Partial<Options>, others: Partial<Options>): Promise<void> {
  cluster = testCluster({ options: (id) => (id === '1' ? { ...first, priority: 2 } : others) });
  for (const { id, node } of cluster.members) {
    await cluster.transport(id).start();
    await node.start();
  }
  await cluster.clock.until(() => cluster.member('1').node.status().role === 'leader', 'node 1 leads', 200_000);
  await cluster.clock.advance(100);
}

async function electionsIn(ms: number): Promise<number> {
  const { term } = cluster.member('1').node.status();
  await cluster.clock.advance(ms);
  return cluster.member('1').node.status().term - term;
}

/** Also checks that there is no election in the meantime. */
async function heartbeatsIn(ms: number): Promise<number> {
  const { sends } = cluster.member('1');
  sends.length = 0;
  expect(await electionsIn(ms)).toBe(0);
  return sends.flat().filter(({ to, type }) => to === '2' && type === 'appendEntries').length;
}

function warnings(id: NodeId = '1'): string[] {
  const { log, logEvents } = cluster.member(id);
  return log.filter((_, index) => logEvents[index] === 'heartbeat_too_slow').map(({ message }) => message);
}

test('a leader shortens an interval that is too long for its followers, and warns once', async () => {
  await start(long, short);
  expect(await heartbeatsIn(2000)).toBe(40);
  watch(cluster.member('1').node.transferLeadership('2'));
  await cluster.clock.advance(5000);
  expect(await heartbeatsIn(2000)).toBe(40);
  expect(warnings()).toEqual([expect.stringMatching(/every 50 ms instead of 1000 ms.*node 2.*250 ms/)]);
});

test.each([
  ['the longest valid interval', 125, 250],
  ['fractions of a millisecond', 125.25, 250.5],
  ['a timeout above the longest promise', 40_000, 80_000],
])('equal settings keep their interval: %s', async (_name, heartbeatIntervalMs, min) => {
  const settings = { heartbeatIntervalMs, electionTimeoutMs: { min, max: 2 * min } };
  await start(settings, settings);
  await cluster.clock.advance(1.5 * heartbeatIntervalMs);
  expect(await heartbeatsIn(10 * heartbeatIntervalMs)).toBe(10);
  expect(warnings()).toEqual([]);
});

test('an interval that is valid for every member is kept', async () => {
  await start({ ...long, heartbeatIntervalMs: 125 }, short);
  expect(await heartbeatsIn(1000)).toBe(8);
  expect(warnings()).toEqual([]);
});

test('settings that are raised on every member at runtime take effect', async () => {
  await start(short, short);
  for (const { node } of cluster.members) node.configure(long);
  await cluster.clock.advance(100);
  expect(await heartbeatsIn(5000)).toBe(5);
  expect(warnings()).toEqual([]);
});

test('settings that are raised only on the leader at runtime cost at most one change of leader', async () => {
  await start(short, short);
  cluster.member('1').node.configure(long);
  // The second election returns leadership to the preferred member.
  expect(await electionsIn(5000)).toBeLessThanOrEqual(2);
  expect(await heartbeatsIn(5000)).toBe(100);
  expect(warnings()).toHaveLength(1);
  for (const { node } of cluster.members) node.configure({ ...long, heartbeatIntervalMs: 500 });
  await cluster.clock.advance(100);
  expect(await heartbeatsIn(5000)).toBe(10);
});

test('a leader shortens an interval that is raised at runtime', async () => {
  await start({ ...long, heartbeatIntervalMs: 50 }, short);
  cluster.member('1').node.configure({ heartbeatIntervalMs: 1000 });
  expect(await heartbeatsIn(2000)).toBe(40);
  expect(warnings()).toHaveLength(1);
});

test.each(['at runtime', 'in a restart'])('a leader adapts to one timeout that is lowered %s', async (how) => {
  await start(long, long);
  if (how === 'at runtime') cluster.member('3').node.configure(short);
  else await (await cluster.recreate('3', short)).node.start();
  expect(await electionsIn(2000)).toBe(0);
  expect(await heartbeatsIn(2000)).toBe(40);
  expect(warnings()).toEqual([expect.stringContaining('node 3')]);
});

test('the configured interval applies once every follower has restarted with a longer timeout', async () => {
  await start(long, short);
  for (const id of ['2', '3']) {
    await (await cluster.recreate(id, long)).node.start();
    expect(await electionsIn(2000)).toBe(0);
  }
  expect(await heartbeatsIn(5000)).toBe(5);
});

test('the interval stays short while the followers reconnect', async () => {
  await start(long, short);
  const unblock = cluster.network.block(({ type }) => type === 'appendEntriesResponse');
  cluster.network.isolate('1');
  cluster.network.heal();
  await cluster.clock.advance(100);
  expect(await heartbeatsIn(1000)).toBe(20);
  unblock();
});

test('a group with mixed settings quiesces, and keeps its leader when it wakes', async () => {
  await start({ ...long, quiesce: true }, { ...short, quiesce: true });
  for (let count = 0; count < 3; count++) {
    watch(cluster.member('1').node.propose('a'));
    expect(await electionsIn(4000)).toBe(0);
    expect(await heartbeatsIn(4000)).toBe(0);
  }
});

test('without Check Quorum, a leader warns once that a follower times out between heartbeats', async () => {
  await start({ ...long, checkQuorum: false }, { ...short, checkQuorum: false });
  await cluster.clock.advance(10_000);
  expect(warnings()).toEqual([expect.stringMatching(/node 2 started an election.*1000 ms/)]);
});

test('without Check Quorum, an election after a partition causes no warning', async () => {
  const settings = { ...short, checkQuorum: false };
  await start(settings, settings);
  const unblock = cluster.network.block(({ from }) => from === '1');
  await cluster.clock.advance(2000);
  unblock();
  await cluster.clock.advance(5000);
  expect(['1', '2', '3'].flatMap((id) => warnings(id))).toEqual([]);
});
