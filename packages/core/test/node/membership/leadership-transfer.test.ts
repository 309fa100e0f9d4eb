import { afterEach, expect, test } from 'vitest';
import { testCluster } from '../support/cluster.js';
import type { TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

const role = (id: string): string => cluster.member(id).node.status().role;

test('a transfer catches the target up before making it leader, and holds proposals instead of losing them', async () => {
  cluster = testCluster({ options: { forward: true } });
  const leader = await cluster.elect();
  const before = ['a', 'b'].map((text) => watch(leader.node.propose(text)));
  const handed = watch(leader.node.transferLeadership('3'));
  await cluster.clock.turn();
  const during = ['c', 'd'].map((text) => watch(leader.node.propose(text)));
  await cluster.clock.advance(300);
  expect(handed.end).toBe('done');
  expect([role('1'), role('3')]).toEqual(['follower', 'leader']);
  const ends = [...before, ...during].map(({ end }) => end);
  expect(ends).toEqual(['done', 'done', 'done', 'done']);
  expect(cluster.member('3').machine.applied.map(({ command }) => command)).toEqual(['a', 'b', 'c', 'd']);
});

test('without a target the most up-to-date voter becomes leader', async () => {
  cluster = testCluster();
  const leader = await cluster.elect();
  cluster.network.isolate('2');
  await cluster.clock.settle();
  await Promise.all([leader.node.propose('a'), cluster.clock.settle()]);
  const handed = watch(leader.node.transferLeadership());
  await cluster.clock.advance(300);
  expect([handed.end, role('3')]).toEqual(['done', 'leader']);
});

test('when the target does not take over, the leader stays, proposals continue, and the call fails', async () => {
  cluster = testCluster();
  const leader = await cluster.elect();
  cluster.network.isolate('3');
  const handed = watch(leader.node.transferLeadership('3'));
  await cluster.clock.settle();
  const held = watch(leader.node.propose('a'));
  await cluster.clock.advance(1500);
  expect(handed.error).toMatchObject({
    code: 'RAFT_TRANSFER_FAILED',
    message: expect.stringContaining('3 did not take over within an election timeout'),
  });
  expect([role('1'), held.end]).toEqual(['leader', 'done']);
});

test('a transfer is rejected without forwarding, for a non-member, and while another is in progress', async () => {
  cluster = testCluster({ options: { forward: false } });
  const leader = await cluster.elect();
  cluster.network.isolate('3');
  const first = watch(leader.node.transferLeadership('3', { timeoutMs: 60 }));
  await cluster.clock.settle();
  const refused = [
    watch(cluster.member('2').node.transferLeadership('3')),
    watch(leader.node.transferLeadership('2')),
    watch(leader.node.transferLeadership('9')),
  ];
  await cluster.clock.advance(60);
  const codes = refused.map(({ end }) => end);
  expect(codes).toEqual(['RAFT_NOT_LEADER', 'RAFT_TRANSFER_FAILED', expect.stringMatching(/RAFT_(INVALID|TRANSFER)/)]);
  expect(first.error).toMatchObject({ code: 'RAFT_TRANSFER_FAILED', message: expect.stringContaining('timed out') });
  await cluster.clock.advance(1000);
  const outsider = watch(leader.node.transferLeadership('9'));
  await cluster.clock.settle();
  expect(outsider.end).toBe('RAFT_INVALID_ARGUMENT');
});

test('an abort by the caller or a stop of the node ends the transfer call', async () => {
  cluster = testCluster();
  const leader = await cluster.elect();
  cluster.network.isolate('3');
  const controller = new AbortController();
  const aborted = watch(leader.node.transferLeadership('3', { signal: controller.signal }));
  await cluster.clock.settle();
  controller.abort();
  await cluster.clock.advance(1000);
  const stopped = watch(leader.node.transferLeadership('3'));
  await cluster.clock.settle();
  await leader.node.stop();
  await cluster.clock.settle();
  expect([aborted.end, stopped.end]).toEqual(['RAFT_ABORTED', 'RAFT_NODE_STOPPED']);
});

test('leadership is transferred to a voter of higher priority, and away from one of priority 0', async () => {
  cluster = testCluster({ options: (id) => ({ priority: { '1': 1, '2': 0, '3': 5 }[id] ?? 1 }) });
  await cluster.elect();
  await cluster.clock.until(() => role('3') === 'leader', 'node 3 leads');
  await cluster.clock.advance(2000);
  expect(role('3')).toBe('leader');
  await cluster.member('3').node.stop();
  await cluster.clock.until(() => role('1') === 'leader', 'node 1 leads');
  await cluster.member('1').node.stop();
  await cluster.clock.advance(800);
  expect(role('2')).toBe('follower');
  await cluster.clock.advance(800);
  expect(role('2')).toBe('preCandidate');
});

test('a node with priority 0 leads if only it has the latest entries, logs this, and transfers leadership', async () => {
  cluster = testCluster({ options: (id) => ({ priority: id === '3' ? 0 : 1 }) });
  const first = await cluster.elect();
  const unblock = cluster.network.block((message) => message.to === '2' && message.type === 'appendEntries');
  await Promise.all([first.node.propose('a'), cluster.clock.advance(100)]);
  await first.node.stop();
  unblock();
  await cluster.clock.until(() => role('3') === 'leader', 'node 3 leads', 2500);
  const lines = cluster
    .member('3')
    .log.filter(({ message }) => message.includes('won the election despite priority 0'));
  expect(lines).toHaveLength(1);
  await cluster.clock.until(() => role('2') === 'leader', 'node 2 leads', 2500);
  await cluster.clock.advance(100);
  expect(cluster.member('2').machine.applied.map(({ command }) => command)).toEqual(['a']);
});

test('if all voters have priority 0, one is elected and keeps leading until a transfer is requested', async () => {
  cluster = testCluster({ options: { priority: 0 } });
  await cluster.elect();
  await cluster.clock.advance(10_000);
  expect(cluster.members.map(({ node }) => node.status().term)).toEqual([2, 2, 2]);
  const transfer = watch(cluster.member('1').node.transferLeadership());
  await cluster.clock.advance(100);
  expect([transfer.end, role('1')]).toEqual(['done', 'follower']);
});
