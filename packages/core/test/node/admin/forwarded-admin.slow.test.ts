import { afterEach, expect, test } from 'vitest';
import { MembershipError } from '../../../src/index.js';
import type { Message } from '../../../src/index.js';
import { testCluster } from '../support/cluster.js';
import type { Member, TestCluster } from '../support/cluster.js';
import { adminKind, withoutAdminCalls } from '../support/admin-calls.js';
import { watch } from '../support/outcome.js';
import { tappedStorage } from '../support/tapped-storage.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

const node = (id: string): Member['node'] => cluster.member(id).node;
const learners = (id: string): readonly string[] => node(id).status().membership.learners;
const sent = (id: string, kind: string): Message[] =>
  cluster
    .member(id)
    .sends.flat()
    .filter((message) => adminKind(message) === kind);

async function ended<T>(promise: Promise<T>): Promise<ReturnType<typeof watch<T>>> {
  const outcome = watch(promise);
  await cluster.clock.until(() => outcome.end !== 'hanging', 'the call ends', 70_000);
  return outcome;
}

test('a follower forwards a change, and its own status shows the result', async () => {
  cluster = testCluster();
  await cluster.elect();
  await cluster.join('4');
  const unblock = cluster.network.block(({ type, to }) => type === 'appendEntries' && to === '2');
  const added = watch(node('2').changeMembership({ learners: ['4'], addresses: { 4: '127.0.0.1:7004' } }));
  await cluster.clock.advance(20);
  expect([learners('1'), added.end]).toEqual([['4'], 'hanging']);
  unblock();
  await cluster.clock.until(() => added.end !== 'hanging', 'the call ends');
  expect(added.value).toEqual(node('1').status().membership);
  expect(learners('2')).toEqual(['4']);
  expect((await ended(node('4').changeMembership({ add: ['4'] }))).value?.voters).toEqual(['1', '2', '3', '4']);
});

test.each(['1', '2'])('follower 2 can remove node %s', async (id) => {
  cluster = testCluster();
  await cluster.elect();
  const { value } = await ended(node('2').changeMembership({ remove: [id] }));
  expect(value?.voters).toEqual(['1', '2', '3'].filter((each) => each !== id));
});

test.each(['2', '3'])('follower 2 can transfer leadership to node %s', async (target) => {
  cluster = testCluster();
  await cluster.elect();
  const { value } = await ended(
    node('2')
      .transferLeadership(target)
      .then(() => node('2').status().leaderId),
  );
  expect(value).toBe(target);
});

test("the leader's errors arrive with their class, code and message", async () => {
  cluster = testCluster();
  await cluster.elect();
  const direct = await ended(node('1').changeMembership({ remove: ['3'] }, { expected: 99 }));
  const forwarded = await ended(node('2').changeMembership({ remove: ['3'] }, { expected: 99 }));
  expect(forwarded.error).toBeInstanceOf(MembershipError);
  expect(forwarded.error).toEqual(direct.error);
  expect((await ended(node('2').transferLeadership('9'))).end).toBe('RAFT_INVALID_ARGUMENT');
  // The leader raises this error at its own deadline, which must be earlier than the follower's.
  expect((await ended(node('2').changeMembership({ add: ['9'] }, { timeoutMs: 8000 }))).end).toBe(
    'RAFT_LEARNER_BEHIND',
  );
});

test('a call skips a dead leader and waits for the next one, even if that is the calling node', async () => {
  cluster = testCluster();
  await cluster.elect();
  await node('1').stop();
  expect((await ended(node('2').changeMembership({ learners: ['1'] }))).end).toBe('done');
  expect(node('2').status().role).toBe('leader');
});

test('without a leader, calls end at their deadline and report that nothing was done', async () => {
  cluster = testCluster();
  await cluster.elect();
  cluster.network.isolate('2');
  const change = await ended(node('2').changeMembership({ remove: ['3'] }));
  const transfer = await ended(node('2').transferLeadership());
  expect(change.error).toMatchObject({ code: 'RAFT_TIMEOUT', maybeDone: false });
  expect(transfer.error).toMatchObject({ code: 'RAFT_TRANSFER_FAILED', maybeDone: false });
});

test('a lost response is sent again, and the change runs once', async () => {
  cluster = testCluster();
  await cluster.elect();
  const unblock = cluster.network.block((message) => adminKind(message) === 'result');
  const expected = node('2').status().membership.index;
  const change = watch(node('2').changeMembership({ learners: ['3'] }, { expected }));
  await cluster.clock.advance(500);
  expect(change.end).toBe('hanging');
  unblock();
  await cluster.clock.advance(100);
  expect(change.end).toBe('done');
});

test.each([
  ['is remembered', 0],
  ['has been evicted', 300],
])('a late duplicate of a call that %s does not run again', async (_, laterCalls) => {
  cluster = testCluster();
  await cluster.elect();
  await ended(node('2').changeMembership({ learners: ['3'] }));
  const duplicates = sent('2', 'call');
  await ended(node('1').changeMembership({ add: ['3'] }));
  await ended(Promise.allSettled(Array.from({ length: laterCalls }, () => node('3').transferLeadership('9'))));
  cluster.transport('2').send('default', duplicates);
  await cluster.clock.advance(500);
  expect(learners('1')).toEqual([]);
});

test('reports an unknown outcome when the leader restarts during the call, and does not run it again', async () => {
  cluster = testCluster();
  await cluster.elect();
  const unblock = cluster.network.block((message) => adminKind(message) === 'result');
  const change = watch(node('2').changeMembership({ learners: ['3'] }, { timeoutMs: 60_000 }));
  await cluster.clock.advance(100);
  await (await cluster.recreate('1')).node.start();
  unblock();
  await cluster.clock.advance(2000);
  expect(learners('2')).toEqual(['3']);
  expect(change.error).toMatchObject({ code: 'RAFT_UNKNOWN_OUTCOME', maybeDone: true });
});

test.each([
  ['aborts', 'RAFT_UNKNOWN_OUTCOME', 100],
  ['stops', 'RAFT_NODE_STOPPED', 2000],
])('when the caller %s, the leader cancels its change and accepts others', async (how, code, withinMs) => {
  cluster = testCluster();
  await cluster.elect();
  const abort = new AbortController();
  const change = watch(node('2').changeMembership({ add: ['9'] }, { timeoutMs: 60_000, signal: abort.signal }));
  await cluster.clock.advance(3000);
  expect(() => node('1').previewMembership({ remove: ['9'] })).toThrow(MembershipError);
  if (how === 'aborts') abort.abort();
  else await node('2').stop();
  await cluster.clock.advance(withinMs);
  expect(change.error).toMatchObject({ code, maybeDone: true });
  expect((await ended(node('1').changeMembership({ remove: ['9'] }))).end).toBe('done');
});

test('a leader that predates forwarded calls yields RAFT_NOT_LEADER', async () => {
  cluster = testCluster({ transport: (id) => (id === '1' ? withoutAdminCalls(() => cluster.transport(id)) : {}) });
  await cluster.elect();
  for (const call of [() => node('2').changeMembership({ remove: ['3'] }), () => node('2').transferLeadership()]) {
    const { error } = await ended<unknown>(call());
    expect(error).toMatchObject({ code: 'RAFT_NOT_LEADER', leaderId: '1', maybeDone: false });
  }
});

test('a quiescent group wakes for a forwarded call', async () => {
  cluster = testCluster({ options: { quiesce: true } });
  await cluster.elect();
  await cluster.clock.advance(10_000);
  expect((await ended(node('2').changeMembership({ learners: ['3'] }))).end).toBe('done');
});

test('ignores malformed calls and calls from another cluster or a non-member', async () => {
  cluster = testCluster({ storage: () => tappedStorage(undefined, { hasIdentity: true }) });
  await cluster.elect();
  await cluster.join('4');
  await ended(node('2').transferLeadership('9'));
  const [original] = sent('2', 'call') as [Message & { type: 'readIndex' }];
  const frame = JSON.parse(original.admin ?? '') as object;
  const withRequest = (request: unknown): string => JSON.stringify({ ...frame, request });
  const removal = withRequest({ type: 'changeMembership', change: { remove: ['3'] } });
  const malformed = [
    ...['', 'null', '{', '{"kind":"call"}', '{"kind":"later"}'],
    ...[null, { type: 'later' }, { type: 'changeMembership' }, { type: 'digest', marker: -1 }].map(withRequest),
    withRequest({ type: 'transferLeadership', target: { toString: 1 } }),
  ];
  cluster
    .transport('2')
    .send('default', [
      ...malformed.map((admin, id) => ({ ...original, id, admin })),
      { ...original, id: 100, admin: removal, clusterUuid: 'another' },
    ]);
  cluster.transport('4').send('default', [{ ...original, from: '4', admin: removal }]);
  await cluster.clock.advance(500);
  expect(node('1').status()).toMatchObject({ role: 'leader', membership: { voters: ['1', '2', '3'] } });
  cluster.transport('2').send('default', [{ ...original, id: 101, admin: removal }]);
  await cluster.clock.advance(500);
  expect(node('1').status().membership.voters).toEqual(['1', '2']);
});
