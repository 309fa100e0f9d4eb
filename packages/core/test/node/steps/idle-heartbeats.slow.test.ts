import { afterEach, expect, test } from 'vitest';
import type { Message, NodeId, Transport } from '../../../src/index.js';
import { testCluster } from '../support/cluster.js';
import type { ClusterOptions, Options, TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';

// The test cluster sets an interval unless it is overridden.
const unset = { heartbeatIntervalMs: undefined } as unknown as Partial<Options>;
const timeout = (min: number): Partial<Options> => ({ ...unset, electionTimeoutMs: { min, max: min + 100 } });

let cluster: TestCluster;
afterEach(() => cluster.end());

/** Node 1 leads with a timeout of 2.5 s. The others have 5 s, unless `third` says otherwise. */
async function start(third: Partial<Options> = {}, rest: ClusterOptions = {}): Promise<void> {
  const options = (id: NodeId): Partial<Options> => ({
    ...timeout(id === '1' ? 2500 : 5000),
    ...(id === '3' && third),
  });
  cluster = testCluster({ ...rest, options });
  for (const { id, node } of cluster.members) {
    await cluster.transport(id).start();
    await node.start();
  }
  await cluster.clock.advance(6000);
  const leader = cluster.members.find(({ node }) => node.status().role === 'leader')!;
  if (leader.id !== '1') watch(leader.node.transferLeadership('1'));
  await cluster.clock.advance(1000);
}

/** Also checks that no election interrupts the heartbeats. */
async function heartbeatsPerSecond(): Promise<number> {
  const { node, sends } = cluster.member('1');
  await cluster.clock.advance(1000);
  const { term } = node.status();
  sends.length = 0;
  await cluster.clock.advance(3000);
  expect(node.status()).toMatchObject({ role: 'leader', term });
  return sends.flat().filter(({ to, type }) => to === '2' && type === 'appendEntries').length / 3;
}

test.each<[string, Partial<Options>, number]>([
  ['its own timeout', {}, 2],
  ['the shorter timeout of a follower', timeout(1000), 5],
  ['the default interval at most', timeout(250), 10],
  ['the default interval if a follower does not use Check Quorum', { checkQuorum: false }, 10],
])('an idle leader follows %s', async (_name, third, expected) => {
  await start(third);
  expect(await heartbeatsPerSecond()).toBe(expected);
});

test('a follower of an earlier release keeps the default interval', async () => {
  const strip = (message: Message): Message =>
    message.type === 'appendEntriesResponse' ? { ...message, promiseMs: undefined } : message;
  const transport: ClusterOptions['transport'] = (id) =>
    id === '3' ? { send: (group, messages) => cluster.transport(id).send(group, messages.map(strip)) } : {};
  await start({}, { transport });
  expect(await heartbeatsPerSecond()).toBe(10);
});

test('an interval that is set at runtime is used as it is', async () => {
  await start();
  cluster.member('1').node.configure({ heartbeatIntervalMs: 200 });
  expect(await heartbeatsPerSecond()).toBe(5);
});

test.each(['at runtime', 'in a restart'])('the leader adapts to a timeout that is shortened %s', async (how) => {
  await start();
  const { term } = cluster.member('1').node.status();
  if (how === 'at runtime') cluster.member('3').node.configure({ electionTimeoutMs: { min: 200, max: 300 } });
  else await (await cluster.recreate('3', { ...timeout(200), preVote: false })).node.start();
  expect(await heartbeatsPerSecond()).toBe(10);
  expect(cluster.member('3').node.status().term).toBe(term);
});

test('heartbeats are frequent while a follower lacks entries', async () => {
  await start();
  cluster.network.isolate('3');
  watch(cluster.member('1').node.propose('a'));
  expect(await heartbeatsPerSecond()).toBe(10);
});

/** Returns just after a heartbeat round, when the next one is 500 ms away. */
async function afterHeartbeat(): Promise<void> {
  const { sends } = cluster.member('1');
  sends.length = 0;
  await cluster.clock.until(() => sends.length > 0, 'the leader sends a heartbeat');
  await cluster.clock.advance(10);
}

test.each<[string, boolean]>([
  ['the transport reports the connection', true],
  ['the transport reports nothing', false],
])('a restarted member finds the leader before the next idle heartbeat if %s', async (_name, reports) => {
  const attach: Transport['attach'] = (group, receiver) =>
    cluster.transport('1').attach(group, { ...receiver, peerUp() {}, peerDown() {} });
  await start({}, { transport: (id) => (id === '1' && !reports ? { attach } : {}) });
  if (reports) cluster.network.block(({ type }) => type === 'requestVote');
  await afterHeartbeat();
  const { node } = await cluster.recreate('3', timeout(5000));
  // The first heartbeat on the new connection is lost, because the node has not started yet.
  await cluster.clock.advance(150);
  await node.start();
  await cluster.clock.advance(150);
  expect(node.status().leaderId).toBe('1');
  expect(await heartbeatsPerSecond()).toBe(2);
});
