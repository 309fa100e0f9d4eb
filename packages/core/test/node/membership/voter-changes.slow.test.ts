import { memoryStorage } from '@raft/storage-memory';
import { afterEach, describe, expect, test } from 'vitest';
import type { MembershipChange, MembershipOptions, Message, NodeId } from '../../../src/index.js';
import { membershipControlOf } from '../../../src/internal.js';
import { testCluster } from '../support/cluster.js';
import type { ClusterOptions, Member, TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';
import { recorder } from '../support/recorder.js';
import { tappedStorage } from '../support/tapped-storage.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

const newDisk = () => tappedStorage(memoryStorage(), { hasIdentity: true });
const leader = () => cluster.member('1').node;
const membership = () => leader().status().membership;
const request = (change: MembershipChange, options?: MembershipOptions) =>
  watch(leader().changeMembership(change, options));
const adding = (...ids: NodeId[]) => ({ add: ids, addresses: Object.fromEntries(ids.map((id) => [id, `new:${id}`])) });

async function start(options: ClusterOptions = {}): Promise<void> {
  cluster = testCluster({ storage: newDisk, ...options });
  await cluster.elect();
  await cluster.clock.advance(2000);
  await expectWrite();
}

async function expectWrite(node = leader()): Promise<void> {
  const write = watch(node.propose('write'));
  await cluster.clock.until(() => write.end !== 'hanging', 'the write ends');
  expect(write.end).toBe('done');
}

async function change(what: MembershipChange): Promise<void> {
  const outcome = request(what);
  await cluster.clock.until(() => outcome.end !== 'hanging', 'the change ends');
  expect(outcome.error).toBeUndefined();
}

async function restartEmpty(id: NodeId, options = {}): Promise<Member> {
  const member = await cluster.recreate(id, { bootstrap: undefined, ...options }, newDisk());
  await member.node.start();
  return member;
}

/** Drops the messages to a node until the leader's membership has `address` for it, as a real transport would. */
function reachOnlyAt(id: NodeId, address: string): void {
  cluster.network.block(({ to }) => to === id && membership().addresses[id] !== address);
}

/** A state machine whose `apply` waits until `finish` is called. */
function heldMachine() {
  let finish!: () => void;
  const finished = new Promise<void>((resolve) => (finish = resolve));
  return { stateMachine: recorder(() => finished), finish };
}

test.each([100, 200, 300, 400])('grows from one to voters that are %i ms away, under writes', async (roundTripMs) => {
  const options = (id: NodeId) => ({ heartbeatIntervalMs: undefined, electionTimeoutMs: undefined, isNew: id === '1' });
  const delayed = (id: NodeId) => ({
    send(group: string, messages: readonly Message[]) {
      cluster.clock.setTimer(cluster.clock.now() + roundTripMs / 2, () => cluster.transport(id).send(group, messages));
    },
  });
  await start({ ids: ['1'], options, transport: delayed });
  await Promise.all([cluster.join('2'), cluster.join('3')]);
  const outcome = request(adding('2', '3'), { timeoutMs: 8000 });
  while (outcome.end === 'hanging') {
    watch(leader().propose('load'));
    await cluster.clock.advance(50);
  }
  expect(outcome.value).toMatchObject({ voters: ['1', '2', '3'] });
  for (const { node } of cluster.members) await node.stop();
  await cluster.clock.advance(roundTripMs);
});

describe('a member that the change moves', () => {
  test('can be promoted at its new address', async () => {
    await start();
    await cluster.join('4');
    reachOnlyAt('4', 'new:4');
    await change({ learners: ['4'], addresses: { 4: 'typo:4' } });
    await change(adding('4'));
    expect(membership()).toMatchObject({ voters: ['1', '2', '3', '4'], addresses: { 4: 'new:4' } });
  });

  test.each(['silent', 'empty'])('does not count toward the new majority if it is %s there', async (fault) => {
    await start();
    reachOnlyAt('3', fault === 'empty' ? 'new:3' : 'nowhere:3');
    if (fault === 'empty') await restartEmpty('3');
    await cluster.clock.advance(1000);
    const moving = { remove: ['2'], addresses: { 3: 'new:3' } };
    const dryRun = watch(membershipControlOf(leader())!.confirmQuorum(moving, {}));
    await cluster.clock.advance(2500);
    const outcomes = [dryRun, request(moving)];
    await cluster.clock.advance(5000);
    expect(outcomes.map(({ end }) => end)).toEqual([
      'RAFT_MEMBER_UNREACHABLE',
      fault === 'empty' ? 'RAFT_INVALID_ARGUMENT' : 'RAFT_MEMBER_UNREACHABLE',
    ]);
    expect(membership().voters).toEqual(['1', '2', '3']);
    await expectWrite();
  });

  test('keeps its new address after a timeout, so the error does not claim that nothing was changed', async () => {
    await start();
    cluster.member('3').storage.hold();
    const outcome = request({ remove: ['2'], addresses: { 3: 'new:3' } }, { timeoutMs: 1000 });
    await cluster.clock.advance(1000);
    cluster.member('3').storage.release();
    expect(outcome.error).toMatchObject({ message: expect.stringMatching(/; the voters were not changed$/) });
    expect(membership().addresses['3']).toBe('new:3');
  });
});

test('the leader does not count itself until its own disk has stored the test write', async () => {
  await start();
  cluster.member('1').storage.hold();
  const outcome = request({ remove: ['3'] });
  await cluster.clock.advance(5000);
  await expectWrite(cluster.member('2').node);
  cluster.member('1').storage.release();
  expect(outcome.error).toMatchObject({ maybeDone: false });
});

describe('a newcomer that has not applied the log', () => {
  test('does not replace the only voter until it has', async () => {
    await start({ ids: ['1'], options: (id) => ({ isNew: id === '1' }) });
    const { stateMachine, finish } = heldMachine();
    await cluster.join('2', { stateMachine });
    const outcome = request({ ...adding('2'), remove: ['1'] }, { timeoutMs: 60_000 });
    await cluster.clock.advance(10_000);
    expect(membership()).toMatchObject({ voters: ['1'], learners: ['2'] });
    finish();
    await cluster.clock.advance(200);
    expect(outcome.value).toMatchObject({ voters: ['2'] });
  });

  test.each(['a new id', 'an emptied disk', 'an emptied disk that gets a snapshot'])(
    'does not delay a change that does not need it, and does not count after its promotion: %s',
    async (kind) => {
      await start({ options: { retainedEntries: 0 } });
      if (kind.endsWith('snapshot')) {
        const snapshot = watch(leader().snapshot());
        await cluster.clock.until(() => snapshot.end === 'done', 'the snapshot is taken');
        await expectWrite();
      }
      const id = kind === 'a new id' ? '4' : '3';
      const held = heldMachine();
      if (id === '3') await restartEmpty(id, { stateMachine: held.stateMachine });
      else {
        await cluster.member('3').node.stop();
        await cluster.join(id, { stateMachine: held.stateMachine });
        request({ ...adding(id), remove: ['3'] });
      }
      await cluster.clock.advance(300);
      expect(membership()).toMatchObject({ voters: ['1', '2', id], outgoing: [] });
      const outcome = request({ remove: ['2'] }, { timeoutMs: 60_000 });
      await cluster.clock.advance(10_000);
      expect(membership().voters).toEqual(['1', '2', id]);
      held.finish();
      await cluster.clock.advance(200);
      expect(outcome.value).toMatchObject({ voters: ['1', id] });
    },
  );

  test('stays one if it restarts as a learner', async () => {
    await start({ ids: ['1'] });
    await cluster.join('2');
    await change({ learners: ['2'], addresses: { 2: 'new:2' } });
    await cluster.clock.advance(1000);
    const { stateMachine, finish } = heldMachine();
    await (await cluster.recreate('2', { bootstrap: undefined, stateMachine })).node.start();
    request({ add: ['2'] });
    await cluster.clock.advance(3000);
    expect(membership().voters).toEqual(['1']);
    finish();
  });

  test('is not confused with a voter that was added earlier, and replays its log after a restart', async () => {
    await start({ ids: ['1', '2'] });
    await cluster.join('3');
    await change(adding('3'));
    await cluster.clock.advance(1000);
    const { stateMachine, finish } = heldMachine();
    await (await cluster.recreate('3', { bootstrap: undefined, stateMachine })).node.start();
    await change({ remove: ['2'] });
    finish();
  });
});

describe('a requested demotion of a voter that has lost its disk is kept', () => {
  async function expectLearner(): Promise<void> {
    await cluster.clock.advance(5000);
    expect(membership()).toMatchObject({ voters: ['1', '2'], learners: ['3'] });
    expect(cluster.member('3').node.status()).toMatchObject({ role: 'learner', awaitsReadmission: false });
  }

  test('while it catches up as a learner', async () => {
    await start();
    const unblock = cluster.network.block(
      (message) => message.to === '3' && 'entries' in message && message.entries.length > 0,
    );
    await restartEmpty('3');
    await cluster.clock.advance(1000);
    expect(membership().learners).toEqual(['3']);
    await change({ learners: ['3'] });
    unblock();
    await expectLearner();
  });

  test('if it returns while the leader checks the new majority', async () => {
    await start();
    await cluster.member('3').node.stop();
    cluster.member('2').storage.hold();
    const outcome = request({ learners: ['3'] });
    await restartEmpty('3');
    await cluster.clock.advance(150);
    cluster.member('2').storage.release();
    await expectLearner();
    expect(outcome.end).toBe('done');
  });

  test('if it returns during the joint phase', async () => {
    await start();
    await cluster.member('3').node.stop();
    const stopHolding = leader().on('membership', () => cluster.member('2').storage.hold());
    const outcome = request({ learners: ['3'] });
    await cluster.clock.until(() => membership().outgoing.length > 0, 'the joint phase begins');
    stopHolding();
    await restartEmpty('3');
    await cluster.clock.advance(150);
    cluster.member('2').storage.release();
    await expectLearner();
    expect(outcome.end).toBe('done');
  });
});

describe('a node that is added again', () => {
  /** With small messages, the old removal and the entry that adds the node arrive separately. */
  const options = { maxMessageBytes: 1024, maxInflightMessages: 1 };
  const removals = ({ logEvents }: Member) => logEvents.filter((event) => event === 'removed').length;

  async function fillLog(): Promise<void> {
    for (let count = 0; count < 20; count++) watch(leader().propose('x'.repeat(900)));
    await cluster.clock.advance(1000);
  }

  test.each(['an empty disk', 'its data', 'no restart'])('is not told of its old removal: %s', async (kind) => {
    await start({ options });
    cluster.network.isolate('3');
    await change({ remove: ['3'] });
    await fillLog();
    if (kind === 'an empty disk') await restartEmpty('3');
    if (kind === 'its data') await (await cluster.recreate('3')).node.start();
    // A voter would rightly tell it that it is not a member yet.
    cluster.network.block(({ type, from }) => from === '3' && type === 'requestVote');
    cluster.network.heal();
    await change(adding('3'));
    expect(removals(cluster.member('3'))).toBe(0);

    await change({ remove: ['3'] });
    await cluster.clock.advance(1000);
    expect(removals(cluster.member('3'))).toBe(1);
  });

  test('is not told of its old removal if it starts while the leader is still notifying its predecessor', async () => {
    await start();
    await cluster.member('3').node.stop();
    await change({ remove: ['3'] });
    const empty = await restartEmpty('3');
    await cluster.clock.advance(1000);
    expect([empty.node.status().membership, removals(empty)]).toEqual([membership(), 0]);
  });

  test('is not told of its old removal by a message from before the leader knew that it was committed', async () => {
    await start();
    await cluster.member('3').node.stop();
    await change({ remove: ['3'] });
    const { index } = membership();
    const empty = await restartEmpty('3');
    const held: Message[] = [];
    const stopHolding = cluster.network.block((message) => message.to === '3' && held.push(message) > 0);
    const heartbeat = () => held.find((message) => message.type === 'appendEntries');
    await cluster.clock.until(() => heartbeat() !== undefined, 'the leader notifies the removed node');
    stopHolding();
    // The successor of a leader that has removed itself starts with such a probe.
    const probe = { ...heartbeat()!, prevLogIndex: index, entries: [], leaderCommit: index - 1 };
    cluster.transport('1').send(leader().status().groupId, [probe]);
    await cluster.clock.advance(1000);
    expect([empty.node.status().membership, removals(empty)]).toEqual([membership(), 0]);
  });

  test('is not told of the removal of an id that never ran', async () => {
    await start({ options });
    await change({ learners: ['4'], addresses: { 4: 'typo:4' } });
    await change({ remove: ['4'] });
    await fillLog();
    const added = await cluster.join('4');
    await change(adding('4'));
    expect(removals(added)).toBe(0);
  });

  test('is not told of its old removal if it restarts during the replay', async () => {
    await start({ options });
    await change({ remove: ['3'] });
    const { index } = membership();
    await fillLog();
    await restartEmpty('3');
    const unblock = cluster.network.block(
      (message) => message.to === '3' && 'entries' in message && (message.entries[0]?.index ?? 0) > index + 5,
    );
    const outcome = request(adding('3'));
    await cluster.clock.advance(500);
    const restarted = await cluster.recreate('3', { bootstrap: undefined });
    await restarted.node.start();
    await cluster.clock.advance(500);
    expect(restarted.node.status().membership.index).toBe(index);
    unblock();
    await cluster.clock.advance(1000);
    expect([outcome.end, removals(restarted)]).toEqual(['done', 0]);
  });

  test.each(['catches up', 'has lost its leader'])(
    'ignores a late report of its old removal while it %s',
    async (when) => {
      await start({ options });
      cluster.network.isolate('3');
      await change({ remove: ['3'] });
      await fillLog();
      const held: Message[] = [];
      const stopHolding = cluster.network.block((message) => 'removedBy' in message && held.push(message) > 0);
      cluster.network.heal();
      await cluster.clock.until(() => held.length > 0, 'a voter reports the removal');
      const member = cluster.member('3');
      if (when === 'catches up') {
        cluster.network.block((message) => message.to === '3' && 'entries' in message && message.entries.length > 0);
        request(adding('3'));
        await cluster.clock.until(() => member.node.status().leaderId === '1', 'the leader makes contact');
      } else {
        await change(adding('3'));
        cluster.network.block(({ to, type }) => to === '3' && type === 'appendEntries');
        await cluster.clock.advance(1000);
      }
      stopHolding();
      cluster.transport(held[0]!.from).send(leader().status().groupId, [held[0]!]);
      await cluster.clock.advance(10);
      expect(removals(member)).toBe(0);
    },
  );

  test('ignores a report of its old removal that arrives together with its addition', async () => {
    await start();
    cluster.network.isolate('3');
    await change({ remove: ['3'] });
    await cluster.clock.advance(1000);
    const held: Message[] = [];
    const isHeld = (message: Message) => 'removedBy' in message || ('entries' in message && message.entries.length > 0);
    const stopHolding = cluster.network.block(
      (message) => message.to === '3' && isHeld(message) && held.push(message) > 0,
    );
    cluster.network.heal();
    await cluster.clock.until(() => held.length > 0, 'a voter reports the removal');
    await change({ learners: ['3'], addresses: { 3: 'new:3' } });
    await cluster.clock.advance(500);
    // A node ignores the report anyway if it has just heard from a leader.
    const unblock = cluster.network.block(({ to }) => to === '3');
    await cluster.clock.advance(1000);
    stopHolding();
    unblock();
    for (const message of held) cluster.transport(message.from).send(leader().status().groupId, [message]);
    await cluster.clock.advance(1000);
    const member = cluster.member('3');
    expect(member.node.status()).toMatchObject({ role: 'learner', removed: false });
    expect(removals(member)).toBe(0);
  });
});

test("a removed learner learns of its removal from a report that arrives together with a leader's message", async () => {
  await start({ options: { quiesce: true } });
  await change({ learners: ['3'] });
  await expectWrite();
  await cluster.clock.advance(50);
  const held: Message[] = [];
  const stopHolding = cluster.network.block((message) => message.to === '3' && held.push(message) > 0);
  await change({ remove: ['3'] });
  await cluster.clock.advance(2000);
  const { node } = await cluster.recreate('3');
  await node.start();
  await cluster.clock.advance(2000);
  stopHolding();
  const report = held.findLast((message) => 'removedBy' in message)!;
  for (const message of [report, held.find(({ type }) => type === 'appendEntries')!])
    cluster.transport(message.from).send(leader().status().groupId, [message]);
  await cluster.clock.advance(1000);
  expect(node.status()).toMatchObject({ leaderId: '1', removed: true });
});

test('a removed node that returns too late to receive the whole log still learns of its removal', async () => {
  await start({ options: { maxMessageBytes: 1024 } });
  await cluster.member('3').node.stop();
  await change({ remove: ['3'] });
  const { index } = membership();
  for (let count = 0; count < 20; count++) watch(leader().propose('x'.repeat(900)));
  await cluster.clock.advance(10);
  cluster.network.block(
    (message) => message.to === '3' && 'entries' in message && (message.entries[0]?.index ?? 0) > index + 5,
  );
  const { node } = await cluster.recreate('3');
  await node.start();
  await cluster.clock.until(() => node.status().commitIndex >= index, 'the removal arrives');
  expect(node.status().removed).toBe(false);
  await cluster.clock.advance(2000);
  expect(node.status().removed).toBe(true);
});

test('a removed node reports its removal once if a voter tells it, and the rest of the log arrives later', async () => {
  await start({ options: { maxMessageBytes: 1024 } });
  await cluster.member('3').node.stop();
  await change({ remove: ['3'] });
  const { index } = membership();
  for (let count = 0; count < 20; count++) watch(leader().propose('x'.repeat(900)));
  await cluster.clock.advance(10);
  const held: Message[] = [];
  const unblock = cluster.network.block(
    (message) =>
      message.to === '3' &&
      'entries' in message &&
      (message.entries[0]?.index ?? 0) > index + 5 &&
      held.push(message) > 0,
  );
  const { node, logEvents } = await cluster.recreate('3');
  await node.start();
  await cluster.clock.advance(2000);
  unblock();
  cluster.transport('1').send(leader().status().groupId, held);
  await cluster.clock.advance(100);
  expect(node.status().lastIndex).toBe(leader().status().lastIndex);
  expect(logEvents.filter((event) => event === 'removed')).toHaveLength(1);
});

test.each([
  { former: 'removed', what: { remove: ['2'] }, tells: false },
  { former: 'demoted', what: { learners: ['2'] }, tells: true },
])('a $former voter tells a node that looks for the leader of its removal: $tells', async ({ what, tells }) => {
  await start();
  await change({ remove: ['3'] });
  await change(what);
  await cluster.clock.advance(2000);
  const { groupId, term } = leader().status();
  const query = { type: 'requestVote', from: '3', term, preVote: true, leaderQuery: true } as const;
  const rest = { transfer: false, lastLogIndex: 1, lastLogTerm: 1, storeId: cluster.member('3').node.status().storeId };
  cluster.transport('3').send(
    groupId,
    ['1', '2'].map((to) => ({ ...query, ...rest, to })),
  );
  await cluster.clock.advance(10);
  const reports = (id: NodeId) =>
    cluster
      .member(id)
      .sends.flat()
      .some((message) => 'removedBy' in message);
  expect([reports('1'), reports('2')]).toEqual([true, tells]);
});

test('a voter that has lost its disk and is then removed reports that', async () => {
  await start({ options: { readmitWiped: false } });
  const empty = await restartEmpty('3');
  await cluster.clock.advance(1000);
  await change({ remove: ['3'] });
  await cluster.clock.advance(1000);
  expect(empty.node.status().removed).toBe(true);
});

test('a removed node reports its removal again after a restart', async () => {
  await start();
  await change({ remove: ['3'] });
  await cluster.clock.advance(1000);
  const restarted = await cluster.recreate('3');
  await restarted.node.start();
  await cluster.clock.advance(2000);
  expect(restarted.node.status().removed).toBe(true);
});

test('a node that has led reports its removal although an earlier leader had a longer log', async () => {
  await start({ options: { maxMessageBytes: 1024 } });
  // Only the last of the leader's messages arrives, so its entries are rejected.
  const { lastIndex } = leader().status();
  cluster.network.block(
    (message) => message.from === '1' && 'entries' in message && message.prevLogIndex < lastIndex + 19,
  );
  for (let count = 0; count < 20; count++) watch(leader().propose('x'.repeat(900)));
  await cluster.clock.advance(100);
  await leader().stop();
  const next = cluster.member('2').node;
  await cluster.clock.until(() => next.status().role === 'leader', 'node 2 leads');
  const outcome = watch(next.changeMembership({ remove: ['1', '2'] }));
  await cluster.clock.advance(1000);
  expect([outcome.end, next.status().removed]).toEqual(['done', true]);
});
