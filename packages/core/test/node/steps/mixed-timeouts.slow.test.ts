import { afterEach, describe, expect, test } from 'vitest';
import type { JobContext, NodeId } from '../../../src/index.js';
import { testCluster } from '../support/cluster.js';
import type { ClusterOptions, Member, Options, TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';

const short = { heartbeatIntervalMs: 50, electionTimeoutMs: { min: 200, max: 400 } };
const long = { heartbeatIntervalMs: 1000, electionTimeoutMs: { min: 5000, max: 10_000 } };

let cluster: TestCluster;
let runs: (JobContext & { readonly id: NodeId })[] = [];
/** The members that still held the job when another one started it. */
let overlaps: NodeId[] = [];

afterEach(async () => {
  for (const { node } of cluster.members) watch(node.stop());
  await cluster.clock.advance(30_000);
  await cluster.end();
  runs = [];
  overlaps = [];
});

function addJob({ id, node }: Member): void {
  node.whileLeader((context) => {
    overlaps.push(...runs.filter((run) => run.isHeld()).map((run) => run.id));
    runs.push({ ...context, id });
  });
}

/** Starts a cluster in which node 1 runs the job and has just renewed its lease. */
async function start(options: (id: NodeId) => Partial<Options>, rest: ClusterOptions = {}): Promise<void> {
  cluster = testCluster({ ...rest, options });
  for (const { id, node } of cluster.members) {
    await cluster.transport(id).start();
    await node.start();
  }
  const leader = (): Member | undefined => cluster.members.find(({ node }) => node.status().role === 'leader');
  await cluster.clock.until(() => leader() !== undefined, 'a leader is elected');
  await cluster.clock.advance(100);
  addJob(cluster.member('1'));
  if (leader()!.id !== '1') watch(leader()!.node.transferLeadership('1'));
  await cluster.clock.advance(100);
  for (const member of cluster.members.slice(1)) addJob(member);
  await renew();
}

async function renew(): Promise<void> {
  watch(cluster.member('1').node.barrier());
  await cluster.clock.settle();
}

async function restart(id: NodeId, options: Partial<Options>): Promise<void> {
  const member = await cluster.recreate(id, options);
  addJob(member);
  await member.node.start();
}

async function expectSafeSuccessor(): Promise<void> {
  await cluster.clock.until(() => runs.at(-1)?.id !== '1', 'a successor starts the job');
  expect(runs[0]?.id).toBe('1');
  expect(overlaps).toEqual([]);
}

/** Isolates node 1, and checks that its lease lasts exactly this long. */
async function expectLease(ms: number): Promise<void> {
  cluster.network.isolate('1');
  await cluster.clock.advance(ms - 1);
  expect(runs[0]?.isHeld()).toBe(true);
  await cluster.clock.advance(2);
  expect(runs[0]?.isHeld()).toBe(false);
}

describe('a partitioned leader loses its lease before a successor is elected', () => {
  test('when its election timeout is longer than that of its followers', async () => {
    await start((id) => (id === '1' ? long : short));
    await expectLease(180);
    await expectSafeSuccessor();
  });

  test('and serves no stale lease read', async () => {
    await start((id) => (id === '1' ? long : short));
    cluster.network.isolate('1');
    await expectSafeSuccessor();
    const write = watch(cluster.member('2').node.propose('new'));
    await cluster.clock.advance(100);
    const read = watch(cluster.member('1').node.read('all', { level: 'lease', timeoutMs: 100 }));
    await cluster.clock.advance(200);
    expect([write.end, read.end]).toEqual(['done', 'RAFT_TIMEOUT']);
  });

  test.each<[string, Partial<Options>]>([
    ['a shorter timeout', short],
    ['a shorter timeout and no pre-vote', { ...short, preVote: false }],
  ])('when its followers restart with %s', async (_name, options) => {
    await start(() => long);
    cluster.network.isolate('1');
    for (const id of ['2', '3']) await restart(id, options);
    await expectSafeSuccessor();
  });

  test('when its followers restart twice, and write their hard state in between', async () => {
    await start(() => long);
    for (const id of ['2', '3']) await restart(id, short);
    const write = watch(cluster.member('1').node.proposeMany(['a']));
    await cluster.clock.advance(10);
    watch(cluster.member('1').node.propose('b'));
    await cluster.clock.advance(10);
    expect(write.end).toBe('done');
    cluster.network.isolate('1');
    for (const id of ['2', '3']) await restart(id, short);
    await expectSafeSuccessor();
  });

  test('when a follower restarts with a shorter timeout, and the other already has one', async () => {
    await start((id) => (id === '3' ? { ...short, preVote: false } : long));
    cluster.network.isolate('1');
    await restart('2', { ...short, preVote: false });
    await expectSafeSuccessor();
  });

  test('when a follower raises its timeout in one restart and lowers it in the next, with no write between', async () => {
    await start((id) => (id === '1' ? long : short));
    await cluster.clock.advance(100);
    await restart('2', long);
    await cluster.clock.advance(100);
    await renew();
    cluster.network.isolate('1');
    await restart('2', short);
    await expectSafeSuccessor();
  });

  test('when its followers lower their timeouts at runtime', async () => {
    await start(() => long);
    cluster.network.isolate('1');
    for (const id of ['2', '3']) cluster.member(id).node.configure(short);
    await expectSafeSuccessor();
  });

  test('when it wakes from quiescence', async () => {
    cluster = testCluster({
      options: (id) => ({ ...(id === '1' ? { ...long, heartbeatIntervalMs: 50, priority: 2 } : short), quiesce: true }),
    });
    await cluster.elect();
    await cluster.clock.advance(2000);
    for (const member of cluster.members) addJob(member);
    await cluster.clock.advance(10);
    cluster.network.isolate('1');
    await expectSafeSuccessor();
  });
});

describe('the length of the lease', () => {
  test('is what a quorum has promised', async () => {
    await start((id) => (id === '3' ? short : long));
    await expectLease(4500);
    await expectSafeSuccessor();
  });

  test("is limited by the leader's own timeout", async () => {
    await start((id) => (id === '1' ? short : long));
    await expectLease(180);
  });

  test.each(['1', '2'])('allows for the larger maxClockDrift, on node %s', async (id) => {
    await start((each) => ({ maxClockDrift: each === id ? 0.5 : 0 }), { ids: ['1', '2'] });
    await expectLease(100);
  });

  test('is limited by the shorter of the two majorities in a joint configuration', async () => {
    await start(() => long, { ids: ['1', '2'] });
    await cluster.join('3', short);
    const { node } = cluster.member('1');
    watch(node.changeMembership({ learners: ['3'] }));
    await cluster.clock.advance(1000);
    node.on('membership', ({ outgoing }) => outgoing.length > 0 && cluster.network.isolate('1'));
    watch(node.changeMembership({ add: ['3'], remove: ['2'] }));
    await cluster.clock.until(() => node.status().membership.outgoing.length > 0, 'the joint phase begins');
    await cluster.clock.advance(181);
    expect([node.status().membership.outgoing, runs[0]?.isHeld()]).toEqual([['1', '2'], false]);
  });

  test('is zero if the followers do not use Check Quorum', async () => {
    cluster = testCluster({ options: (id) => ({ checkQuorum: id === '1' }) });
    addJob(await cluster.elect());
    await cluster.clock.advance(1000);
    expect(runs).toEqual([]);
  });
});

describe('a job keeps running', () => {
  test("when the leader's heartbeat interval is longer than its followers' election timeout", async () => {
    await start((id) => (id === '1' ? long : short));
    await cluster.clock.advance(10_000);
    expect(runs.map((run) => [run.id, run.isHeld()])).toEqual([['1', true]]);
  });

  test('while a rollout lowers the timeout of each follower', async () => {
    await start(() => long);
    for (const id of ['2', '3']) {
      await cluster.clock.advance(700);
      await restart(id, short);
      watch(cluster.member('1').node.propose('a'));
    }
    await cluster.clock.advance(10_000);
    expect(runs.map((run) => [run.id, run.isHeld()])).toEqual([['1', true]]);
  });
});

test('a node is no longer held to its previous timeout once that has passed', async () => {
  await start(() => long);
  await restart('2', short);
  await cluster.clock.advance(5000);
  for (const command of ['a', 'b']) {
    watch(cluster.member('1').node.propose(command));
    await cluster.clock.advance(10);
  }
  const written = cluster.member('2').storage.appends.flatMap(({ hardState }) => hardState ?? []);
  expect(written.at(-1)?.promiseMs).toBe(200);
});
