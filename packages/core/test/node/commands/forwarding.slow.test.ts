import { getEventListeners } from 'node:events';
import { afterEach, expect, test } from 'vitest';
import { EntryType } from '../../../src/index.js';
import type { Raft } from '../../../src/consensus/raft.js';
import type { Message } from '../../../src/index.js';
import type { InternalProposeOptions } from '../../../src/internal.js';
import { Forwarding } from '../../../src/node/commands/forwarding.js';
import { ProposalQueue } from '../../../src/node/commands/proposal-queue.js';
import { Proposal } from '../../../src/node/commands/proposal.js';
import { SizeLimits } from '../../../src/node/commands/size-limits.js';
import { SessionOrder } from '../../../src/node/sessions/order.js';
import { testCluster } from '../support/cluster.js';
import type { Member, TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';
import { recorder, sessionRecorder } from '../support/recorder.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

const texts = ({ machine }: Member): string[] => machine.applied.map(({ command }) => command);
const sentBy = ({ sends }: Member, type: Message['type']): Message[] =>
  sends.flat().filter((message) => message.type === type);

test('a follower forwards a command to the leader and returns the local state machine result', async () => {
  cluster = testCluster();
  await cluster.elect();
  const follower = cluster.member('2');
  const outcome = watch(follower.node.propose('a'));
  await cluster.clock.advance(100);
  expect(outcome.value).toBe('a@3');
  expect(texts(follower)).toEqual(['a']);
});

test.each(['1', '2'])(
  'onAppended on node %s reports the index at which the leader appended the command',
  async (id) => {
    cluster = testCluster();
    const leader = await cluster.elect();
    const events: unknown[] = [];
    const { node } = cluster.member(id);
    node.on('applied', ({ index }) => void events.push(`applied ${index}`));
    const outcome = watch(
      node.propose('a', { onAppended: (index) => void events.push(`appended ${index}`) } as InternalProposeOptions),
    );
    await cluster.clock.advance(100);
    const { lastIndex } = leader.node.status();
    expect([outcome.end, events]).toEqual(['done', [`appended ${lastIndex}`, `applied ${lastIndex}`]]);
  },
);

test('a follower resolves a forwarded command only after its own state machine has applied it', async () => {
  const gates: (() => void)[] = [];
  const slow = recorder(() => new Promise<void>((resolve) => gates.push(resolve)));
  cluster = testCluster({ options: (id) => (id === '2' ? { stateMachine: slow } : {}) });
  await cluster.elect();
  const outcome = watch(cluster.member('2').node.propose('a'));
  await cluster.clock.advance(100);
  expect([texts(cluster.member('1')), outcome.end]).toEqual([['a'], 'hanging']);
  gates[0]?.();
  await cluster.clock.settle();
  expect(outcome.value).toBe('a@3');
});

test('commands from one step are forwarded together, in messages of at most maxMessageBytes', async () => {
  cluster = testCluster({ options: { maxMessageBytes: 1000 } });
  await cluster.elect();
  const follower = cluster.member('2');
  const outcomes = Array.from({ length: 25 }, (_, i) => watch(follower.node.propose(`${i}`.padStart(100, '0'))));
  outcomes.push(watch(follower.node.propose('x'.repeat(5000))));
  await cluster.clock.advance(200);
  expect(outcomes.map(({ end }) => end)).toEqual(outcomes.map(() => 'done'));
  const sizes = sentBy(follower, 'propose').map((message) =>
    message.type === 'propose' ? message.commands.length : 0,
  );
  expect(sizes).toEqual([10, 10, 5, 1]);
});

test('forwarded bytes in flight are limited; further commands wait for responses', async () => {
  cluster = testCluster({ options: { maxInflightBytes: 1000 } });
  await cluster.elect();
  const follower = cluster.member('2');
  const unblock = cluster.network.block((message) => message.type === 'propose');
  const lost = Array.from({ length: 25 }, () => watch(follower.node.propose('x'.repeat(100), { timeoutMs: 1000 })));
  await cluster.clock.advance(999);
  expect(sentBy(follower, 'propose').length).toBe(1);
  unblock();
  await cluster.clock.advance(1);
  // Commands that timed out no longer count toward the in-flight limit.
  expect(lost.map(({ end }) => end)).toEqual([
    ...Array<string>(10).fill('RAFT_UNKNOWN_OUTCOME'),
    ...Array<string>(15).fill('RAFT_TIMEOUT'),
  ]);
  const outcomes = Array.from({ length: 25 }, () => watch(follower.node.propose('x'.repeat(100))));
  await cluster.clock.advance(300);
  expect(outcomes.map(({ end }) => end)).toEqual(outcomes.map(() => 'done'));
});

test('commands that were lost with a connection do not count toward the bytes in flight', async () => {
  cluster = testCluster({ options: { maxInflightBytes: 1000 } });
  await cluster.elect();
  const { node } = cluster.member('2');
  const unblock = cluster.network.block((message) => message.type === 'propose');
  const lost = watch(node.propose('x'.repeat(1000), { timeoutMs: 30_000 }));
  await cluster.clock.advance(10);
  unblock();
  cluster.network.cut('1', '2');
  cluster.network.heal();
  const next = watch(node.propose('y'));
  await cluster.clock.advance(50);
  expect([lost.end === 'done', next.end]).toEqual([false, 'done']);
});

test('a follower whose round trip exceeds the election timeout completes the commands of a session', async () => {
  cluster = testCluster({ machine: sessionRecorder });
  await cluster.elect();
  const { node } = cluster.member('2');
  const opened = node.registerSession();
  await cluster.clock.advance(100);
  const session = { id: await opened, sequence: 1 };
  // Delay the follower's commands by sending them again later.
  const delayed = new Set<unknown>();
  cluster.network.block((message, group) => {
    if (message.type !== 'propose' || delayed.has(message.id)) return false;
    delayed.add(message.id);
    cluster!.clock.setTimer(cluster!.clock.now() + 2500, () => cluster!.transport('2').send(group, [message]));
    return true;
  });
  const ends: unknown[] = [];
  while (ends.length < 8 && ends.at(-1) !== 'done') {
    const attempt = watch(node.propose('x', { session, timeoutMs: 10_000 }));
    await cluster.clock.advance(3000);
    ends.push(attempt.end);
  }
  expect([ends[0], ends.at(-1)]).toEqual(['RAFT_UNKNOWN_OUTCOME', 'done']);
});

test('commands wait in a size-limited queue while no leader is known', async () => {
  cluster = testCluster({ options: { maxUncommittedBytes: 1000 } });
  for (const { id, node } of cluster.members) {
    await cluster.transport(id).start();
    await node.start();
  }
  const { node } = cluster.member('2');
  const early = [1, 2, 3].map(() => watch(node.propose('x'.repeat(400))));
  await cluster.clock.settle();
  expect(early.map(({ end }) => end)).toEqual(['hanging', 'hanging', 'RAFT_OVERLOADED']);
  await cluster.clock.advance(1000);
  expect(early.map(({ end }) => end)).toEqual(['done', 'done', 'RAFT_OVERLOADED']);
});

test('a command that times out or is aborted before a leader is known is not committed and leaves the queue', async () => {
  cluster = testCluster({ options: { maxUncommittedBytes: 1000 } });
  await cluster.elect();
  const { node } = cluster.member('2');
  cluster.network.isolate('2');
  await cluster.clock.advance(1000);
  expect(node.status().leaderId).toBeUndefined();
  const controller = new AbortController();
  for (let round = 0; round < 3; round++) {
    const ends = [
      watch(node.propose('x'.repeat(600), { timeoutMs: 100 })),
      watch(node.propose('y'.repeat(400), { signal: controller.signal, timeoutMs: 150 })),
      watch(node.propose('z')),
    ];
    await cluster.clock.advance(100);
    expect(ends.map(({ end }) => end)).toEqual(['RAFT_TIMEOUT', 'hanging', 'RAFT_OVERLOADED']);
    if (round === 2) controller.abort();
    await cluster.clock.advance(50);
    expect(ends[1]?.end).toBe(round === 2 ? 'RAFT_ABORTED' : 'RAFT_TIMEOUT');
  }
  cluster.network.heal();
  await cluster.clock.advance(1000);
  expect(texts(cluster.member('1'))).toEqual([]);
  expect(getEventListeners(controller.signal, 'abort')).toEqual([]);
});

test('UnknownOutcome: the message to the leader, or its response, was lost', async () => {
  cluster = testCluster();
  await cluster.elect();
  const { node } = cluster.member('2');
  let unblock = cluster.network.block((message) => message.type === 'propose');
  const unheard = watch(node.propose('unheard', { timeoutMs: 300 }));
  await cluster.clock.advance(300);
  unblock();
  unblock = cluster.network.block((message) => message.type === 'proposeResponse');
  const controller = new AbortController();
  const unanswered = watch(node.propose('unanswered', { signal: controller.signal }));
  await cluster.clock.advance(100);
  controller.abort();
  await cluster.clock.settle();
  unblock();
  expect([unheard.end, unanswered.end]).toEqual(['RAFT_UNKNOWN_OUTCOME', 'RAFT_UNKNOWN_OUTCOME']);
  expect(texts(cluster.member('2'))).toEqual(['unanswered']);
});

test('UnknownOutcome: reported immediately when the leader is replaced before it responds', async () => {
  cluster = testCluster();
  await cluster.elect();
  const follower = cluster.member('3');
  cluster.network.block((message) => message.type === 'proposeResponse');
  const outcome = watch(follower.node.propose('a', { timeoutMs: 60_000 }));
  await cluster.clock.advance(100);
  expect(outcome.end).toBe('hanging');
  cluster.network.isolate('1');
  await cluster.clock.until(() => follower.node.status().leaderId === '2', 'node 2 leads');
  await cluster.clock.settle();
  expect(outcome.end).toBe('RAFT_UNKNOWN_OUTCOME');
});

test('a command accepted by the old leader succeeds if the new leader has its entry', async () => {
  cluster = testCluster();
  const leader = await cluster.elect();
  const [second, third] = [cluster.member('2'), cluster.member('3')];
  const unblock = cluster.network.block((message) => message.type === 'appendEntriesResponse');
  const outcome = watch(third.node.propose('a', { timeoutMs: 60_000 }));
  await cluster.clock.advance(10);
  await leader.node.stop();
  unblock();
  await cluster.clock.until(() => second.node.status().role === 'leader', 'node 2 leads');
  await cluster.clock.advance(100);
  expect(outcome.value).toBe('a@3');
});

test('a command lost with the old leader is reported as dropped once the new leader commits an entry', async () => {
  cluster = testCluster();
  const leader = await cluster.elect();
  const third = cluster.member('3');
  // Node 3 receives the leader's responses, but no follower receives the entries.
  const unblock = cluster.network.block((message) => message.type === 'appendEntries' && message.entries.length > 0);
  const outcomes = ['a', 'b', 'c'].map((text) => watch(third.node.propose(text, { timeoutMs: 60_000 })));
  await cluster.clock.advance(10);
  await leader.node.stop();
  unblock();
  await cluster.clock.until(() => cluster.member('2').node.status().role === 'leader', 'node 2 leads');
  await cluster.clock.advance(100);
  expect(outcomes.map(({ end }) => end)).toEqual(outcomes.map(() => 'RAFT_PROPOSAL_DROPPED'));
  expect(texts(third)).toEqual([]);
});

test('Overloaded: the leader is at its limit; commands are accepted again as entries are committed', async () => {
  cluster = testCluster({ options: { maxUncommittedBytes: 1000 } });
  const leader = await cluster.elect();
  const follower = cluster.member('2');
  for (const { storage } of cluster.members) storage.hold();
  const own = [1, 2].map(() => watch(leader.node.propose('x'.repeat(400))));
  await cluster.clock.settle();
  const handed = watch(follower.node.propose('y'.repeat(400)));
  await cluster.clock.advance(50);
  expect(handed.error).toMatchObject({ code: 'RAFT_OVERLOADED' });
  for (const { storage } of cluster.members) storage.release();
  await cluster.clock.advance(100);
  const again = watch(follower.node.propose('y'.repeat(400)));
  await cluster.clock.advance(100);
  expect([...own, again].map(({ end }) => end)).toEqual(['done', 'done', 'done']);
});

test('a leader that has just stepped down forwards new commands and those it rejected', async () => {
  cluster = testCluster();
  const leader = await cluster.elect();
  cluster.network.isolate('1');
  await cluster.clock.until(() => leader.node.status().role !== 'leader', 'node 1 steps down');
  const late = watch(leader.node.propose('a'));
  await cluster.clock.advance(500);
  expect(late.end).toBe('hanging');
  cluster.network.heal();
  await cluster.clock.advance(1000);
  expect(late.end).toBe('done');
});

test('a follower backs off before it retries a leader that rejected a command', async () => {
  cluster = testCluster();
  await cluster.elect();
  const follower = cluster.member('2');
  // Drop the leader's real responses, so that the test can inject rejections instead.
  const block = cluster.network.block((message) => message.type === 'proposeResponse');
  const outcome = watch(follower.node.propose('a', { timeoutMs: 400 }));
  await cluster.clock.advance(1);
  const [request] = sentBy(follower, 'propose');
  if (request?.type !== 'propose') throw new Error('expected node 2 to forward the command to node 1');
  block();
  for (let time = 0; time < 4; time++) {
    const { id } = sentBy(follower, 'propose').at(-1) as typeof request;
    const response = { index: 0, accepted: 0, count: 1, refusal: 'transferring' } as const;
    cluster
      .transport('1')
      .send('default', [{ type: 'proposeResponse', from: '1', to: '2', term: request.term, id, ...response }]);
    await cluster.clock.settle();
    expect(sentBy(follower, 'propose').length).toBe(1 + time);
    const unblock = cluster.network.block((message) => message.type === 'proposeResponse');
    await cluster.clock.advance(50);
    unblock();
    expect(sentBy(follower, 'propose').length).toBe(2 + time);
  }
  expect(outcome.end).toBe('hanging');
});

test('during a leadership transfer commands are held, and committed by the next leader', async () => {
  cluster = testCluster();
  const leader = await cluster.elect();
  const unblock = cluster.network.block((message) => message.type === 'timeoutNow');
  const transfer = watch(leader.node.transferLeadership('2'));
  await cluster.clock.advance(10);
  const outcomes = ['1', '3'].map((id) => watch(cluster.member(id).node.propose(`of ${id}`)));
  await cluster.clock.advance(50);
  expect([leader.node.status().role, ...outcomes.map(({ end }) => end)]).toEqual(['leader', 'hanging', 'hanging']);
  unblock();
  await cluster.clock.advance(2000);
  expect(['done', 'RAFT_TRANSFER_FAILED']).toContain(transfer.end);
  expect(outcomes.map(({ end }) => end)).toEqual(['done', 'done']);
  expect([...texts(leader)].sort()).toEqual(['of 1', 'of 3']);
});

test('a session can be registered, kept alive and closed through a follower', async () => {
  cluster = testCluster();
  await cluster.elect();
  const { node } = cluster.member('3');
  const registered = watch(node.registerSession());
  await cluster.clock.advance(100);
  const id = registered.value as number;
  const kept = watch(node.keepSession(id));
  const command = watch(node.propose('a', { session: { id, sequence: 1 } }));
  await cluster.clock.advance(100);
  const closed = watch(node.closeSession(id));
  await cluster.clock.advance(100);
  const late = watch(node.keepSession(id));
  await cluster.clock.advance(100);
  expect([kept.end, command.value, closed.end, late.end]).toEqual([
    ...['done', `a@${id + 2}`],
    ...['done', 'RAFT_SESSION_EXPIRED'],
  ]);
});

test('a leader never rejects a duplicate of a command that it accepted, even after stepping down', async () => {
  cluster = testCluster();
  const leader = await cluster.elect();
  const { term } = leader.node.status();
  const commands = [{ type: EntryType.command, data: new TextEncoder().encode('a') }];
  const hand = (id: number): void =>
    cluster.transport('2').send('default', [{ type: 'propose', from: '2', to: '1', term, id, commands }]);
  cluster.network.block((message) => message.type === 'appendEntriesResponse');
  for (let time = 0; time < 3; time++) hand(1000);
  await cluster.clock.until(() => leader.node.status().role !== 'leader', 'node 1 steps down');
  hand(1000);
  hand(1001);
  await cluster.clock.settle();
  const responses = sentBy(leader, 'proposeResponse').map((message) =>
    message.type === 'proposeResponse' ? [message.id, message.accepted, message.refusal] : [],
  );
  expect(responses).toEqual([
    [1000, 1, undefined],
    [1001, 0, 'notLeader'],
  ]);
});

test("malformed forwarded commands never enter the leader's log", async () => {
  cluster = testCluster();
  const leader = await cluster.elect();
  const { term, lastIndex } = leader.node.status();
  const header = { type: 'propose', from: '2', to: '1', term, id: 1 } as const;
  for (const [type, data] of [
    [EntryType.session, Uint8Array.of(9)],
    [EntryType.sessionCommand, Uint8Array.of()],
    [EntryType.configuration, Uint8Array.of(1)],
    [EntryType.empty, Uint8Array.of()],
  ] as const) {
    cluster.transport('2').send('default', [{ ...header, commands: [{ type, data }] }]);
  }
  await cluster.clock.settle();
  expect(leader.node.status()).toMatchObject({ state: 'running', lastIndex });
  expect(leader.log.filter(({ message }) => message.startsWith('dropped a malformed message from 2')).length).toBe(4);
});

test('a forwarded batch is released when all of its callers give up, even if the response is lost', () => {
  let id = 0;
  const raft = { term: 2, leaderId: '1', forward: () => ++id } as unknown as Raft;
  const sizes = new SizeLimits({}, 'default', '2');
  const forwarding = new Forwarding(
    { maxMessageBytes: 100, maxInflightBytes: 1000, retryDelayMs: 100, minResponseTimeoutMs: 500, sizes },
    new SessionOrder(),
  );
  const payload = { type: EntryType.command, data: [new Uint8Array(40)] };
  const proposer = { resolve() {}, reject() {}, wantsArray: false };
  const commands = Array.from({ length: 5 }, (_, serial) => new Proposal(payload, serial, {}, proposer));
  const queue = new ProposalQueue();
  for (const command of commands) queue.add(command, 40);
  forwarding.send(raft, queue, 0);
  expect(queue.size).toBe(0);
  expect(forwarding.inflight).toBe(3);
  for (const command of commands.slice(1)) forwarding.drop(command);
  expect(forwarding.inflight).toBe(1);
  const response = {
    type: 'proposeResponse',
    from: '1',
    to: '2',
    term: 2,
    id: 1,
    index: 5,
    accepted: 2,
    count: 2,
  } as const;
  const parts = forwarding.take({ ...response, refusal: undefined }, 0);
  expect(parts.map(({ proposal }) => proposal)).toEqual(commands.slice(0, 2));
  expect(forwarding.inflight).toBe(0);
});
