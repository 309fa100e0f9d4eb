import { afterEach, expect, test } from 'vitest';
import { EntryType } from '../../../src/index.js';
import type { Session } from '../../../src/index.js';
import { decodeSessionCommand } from '../../../src/node/sessions/entries.js';
import { MAX_UNACKNOWLEDGED } from '../../../src/node/sessions/table.js';
import { testCluster } from '../support/cluster.js';
import type { Member, Options, TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';
import { sessionRecorder, textCodec } from '../support/recorder.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

const sessionTimeoutMs = 8000;

function start(options: Partial<Options> = {}): Promise<Member> {
  cluster = testCluster({
    options: () => ({ sessionTimeoutMs, stateMachine: sessionRecorder(), ...options }),
  });
  return cluster.elect();
}

async function open(member: Member): Promise<Session<string, string>> {
  const opened = watch(member.node.openSession());
  await cluster.clock.advance(100);
  if (opened.value === undefined) throw new Error(`no session: ${opened.end}`);
  return opened.value;
}

const texts = ({ machine }: Member): string[] => machine.applied.map(({ command }) => command);

/** Counts the session commands and other session entries in a member's log, and decodes the last command. */
function logged({ storage }: Member) {
  const entries = storage.appends.flatMap((batch) => batch.entries);
  const commands = entries.filter(({ type }) => type === EntryType.sessionCommand);
  const others = entries.filter(({ type }) => type === EntryType.session);
  const last = commands.at(-1);
  return { commands: commands.length, others: others.length, last: last && decodeSessionCommand(last.data) };
}

test('a command with an unknown outcome is retried until it is committed, and applied once', async () => {
  await start();
  const session = await open(cluster.member('3'));
  const unblock = cluster.network.block(({ to }) => to === '3');
  const outcome = watch(session.propose('a'));
  await cluster.clock.advance(210);
  expect([texts(cluster.member('1')), outcome.end]).toEqual([['a'], 'hanging']);
  unblock();
  await cluster.clock.advance(300);
  expect(outcome.value).toBe(`a@${session.id + 1}`);
  expect(logged(cluster.member('1')).commands).toBe(2);
  for (const member of cluster.members) expect(texts(member)).toEqual(['a']);
});

test('commands of a session survive leader changes: each is applied once despite retries', async () => {
  await start();
  const session = await open(cluster.member('3'));
  const outcomes = [];
  for (let round = 0; round < 6; round++) {
    for (let i = 0; i < 5; i++) outcomes.push(watch(session.propose(`c${round}.${i}`, { timeoutMs: 20_000 })));
    await cluster.clock.turn();
    await cluster.clock.turn();
    const leader = cluster.members.find(({ node }) => node.status().role === 'leader');
    if (leader === undefined || leader.id === '3') continue;
    cluster.network.isolate(leader.id);
    await cluster.clock.advance(1500);
    cluster.network.rejoin(leader.id);
    await cluster.clock.advance(500);
  }
  await cluster.clock.advance(3000);
  expect(outcomes.map(({ end }) => end)).toEqual(outcomes.map(() => 'done'));
  const done = outcomes.map(({ value }) => (value as string).split('@')[0] as string);
  const applied = texts(cluster.member('3'));
  expect([applied.length, new Set(applied)]).toEqual([done.length, new Set(done)]);
});

test('results that were received are acknowledged with the next command', async () => {
  const leader = await start();
  const session = await open(leader);
  for (let i = 0; i < 10; i++) {
    void session.propose(`c${i}`);
    await cluster.clock.settle();
  }
  expect(logged(leader).last).toMatchObject({ sequence: 10, firstUnacknowledged: 10 });
});

test('an aborted command is acknowledged too, so it neither blocks later commands nor is applied after them', async () => {
  const leader = await start();
  const session = await open(cluster.member('3'));
  const controller = new AbortController();
  let messages = 0;
  cluster.network.block(({ type }) => type === 'propose' && ++messages === 1);
  const given = watch(session.propose('given up', { signal: controller.signal }));
  await cluster.clock.settle();
  controller.abort();
  const next = watch(session.propose('next'));
  await cluster.clock.settle();
  expect([given.end, next.end]).toEqual(['RAFT_UNKNOWN_OUTCOME', 'done']);
  expect(logged(leader).last).toMatchObject({ sequence: 2, firstUnacknowledged: 2 });
  await cluster.clock.advance(1000);
  expect(texts(leader)).toEqual(['next']);
});

test('an abort or a deadline after an attempt with an unknown outcome ends with UnknownOutcome', async () => {
  await start();
  const session = await open(cluster.member('3'));
  cluster.network.block((message) => message.type === 'propose');
  const controller = new AbortController();
  const aborted = watch(session.propose('a', { timeoutMs: 10_000, signal: controller.signal }));
  const late = watch(session.propose('b', { timeoutMs: 3000 }));
  await cluster.clock.advance(2999);
  expect([aborted.end, late.end]).toEqual(['hanging', 'hanging']);
  await cluster.clock.advance(1);
  controller.abort();
  await cluster.clock.settle();
  expect([aborted.end, late.end]).toEqual(['RAFT_UNKNOWN_OUTCOME', 'RAFT_UNKNOWN_OUTCOME']);
});

test('without a leader, a command is retried until its deadline and then fails with a timeout', async () => {
  await start();
  const session = await open(cluster.member('3'));
  cluster.network.isolate('3');
  await cluster.clock.advance(1000);
  const outcome = watch(session.propose('a', { timeoutMs: 5000 }));
  await cluster.clock.advance(4999);
  expect(outcome.end).toBe('hanging');
  await cluster.clock.advance(1);
  expect(outcome.end).toBe('RAFT_TIMEOUT');
});

test('without forwarding, stepping down fails a pending command with UnknownOutcome and a new one with NotLeader', async () => {
  const leader = await start({ forward: false });
  const session = await open(leader);
  cluster.network.isolate('1');
  const inDoubt = watch(session.propose('a', { timeoutMs: 60_000 }));
  await cluster.clock.advance(1000);
  expect(inDoubt.end).toBe('RAFT_UNKNOWN_OUTCOME');
  const refused = watch(session.propose('b'));
  await cluster.clock.settle();
  expect(refused.end).toBe('RAFT_NOT_LEADER');
});

test('an idle session sends keep-alives, and one in use sends none', async () => {
  const leader = await start();
  const session = await open(leader);
  await cluster.clock.advance(3 * sessionTimeoutMs);
  const kept = logged(leader).others - 1;
  expect(kept).toBeGreaterThanOrEqual(7);
  expect(kept).toBeLessThanOrEqual(9);
  for (let i = 0; i < 24; i++) {
    void session.propose(`c${i}`);
    await cluster.clock.advance(1000);
  }
  expect(logged(leader)).toMatchObject({ others: kept + 1, commands: 24 });
});

test('a closed session rejects commands, sends no keep-alives and is removed from the cluster', async () => {
  const leader = await start();
  const session = await open(leader);
  const closed = watch(session.close());
  await cluster.clock.settle();
  const ends = [watch(session.propose('a')), watch(session.keepAlive()), watch(leader.node.keepSession(session.id))];
  await cluster.clock.advance(3 * sessionTimeoutMs);
  expect(closed.end).toBe('done');
  expect(ends.map(({ end }) => end)).toEqual(ends.map(() => 'RAFT_SESSION_EXPIRED'));
  expect(logged(leader).others).toBe(3);
  const again = watch(session.close());
  await cluster.clock.settle();
  expect(again.end).toBe('done');
});

test('a session that the cluster has expired rejects commands and stops sending keep-alives', async () => {
  const leader = await start({ maxSessions: 1 });
  const [first, second] = [await open(leader), await open(leader)];
  const ends = [watch(first.propose('a')), watch(second.propose('b'))];
  await cluster.clock.settle();
  expect(ends.map(({ end }) => end)).toEqual(['RAFT_SESSION_EXPIRED', 'done']);
  const before = logged(leader).others;
  const closed = watch(second.close());
  await cluster.clock.advance(3 * sessionTimeoutMs);
  expect([closed.end, logged(leader).others, texts(leader)]).toEqual(['done', before + 1, ['b']]);
});

test('a session learns from its next keep-alive that it has expired', async () => {
  const leader = await start({ maxSessions: 1 });
  const first = await open(leader);
  await open(leader);
  await cluster.clock.advance(sessionTimeoutMs);
  const outcome = watch(first.propose('a'));
  await cluster.clock.settle();
  expect([outcome.end, leader.log.filter(({ level }) => level !== 'info')]).toEqual(['RAFT_SESSION_EXPIRED', []]);
});

test('commands in flight are limited in number, and the others wait in order', async () => {
  const leader = await start();
  const session = await open(leader);
  const commands = Array.from({ length: 3 * MAX_UNACKNOWLEDGED }, (_, i) => `c${i}`);
  const unblock = cluster.network.block(({ type }) => type === 'appendEntriesResponse');
  const all = watch(Promise.all(commands.map((command) => session.propose(command))));
  await cluster.clock.settle();
  expect(logged(leader).commands).toBe(MAX_UNACKNOWLEDGED);
  unblock();
  await cluster.clock.advance(200);
  expect([all.end, texts(leader), logged(leader).others]).toEqual(['done', commands, 1]);
});

test('stopping the node ends all pending commands of a session, and its timers', async () => {
  const leader = await start();
  const session = await open(leader);
  cluster.network.isolate('1');
  const outcomes = [watch(session.propose('a')), watch(session.keepAlive()), watch(leader.node.openSession())];
  await cluster.clock.settle();
  await leader.node.stop();
  await cluster.clock.settle();
  expect(outcomes.map(({ end }) => end)).toEqual(outcomes.map(() => 'RAFT_NODE_STOPPED'));
  expect(outcomes[0]?.error).toMatchObject({ maybeDone: true });
  const late = watch(session.propose('b'));
  await cluster.clock.settle();
  expect(late.end).toBe('RAFT_NODE_STOPPED');
});

test('a node that stops while a session is being opened leaves no timer behind', async () => {
  const leader = await start();
  const opened = watch(leader.node.openSession());
  leader.node.on('applied', () => void leader.node.stop());
  await cluster.clock.settle();
  expect(opened.end).toBe('done');
  const late = watch(opened.value?.propose('a') ?? Promise.resolve('no session'));
  await cluster.clock.settle();
  expect(late.end).toBe('RAFT_NODE_STOPPED');
  // `afterEach` fails if a timer has leaked.
});

test('warns once when session results cannot be cached because there is no resultCodec', async () => {
  const { resultCodec, ...machine } = sessionRecorder();
  cluster = testCluster({
    options: (id) => ({ sessionTimeoutMs, stateMachine: id === '1' ? machine : sessionRecorder() }),
  });
  const leader = await cluster.elect();
  const warnings = (): string[] => leader.log.filter(({ level }) => level === 'warn').map(({ message }) => message);
  const session = await open(leader);
  expect([resultCodec, warnings()]).toEqual([textCodec, []]);
  const outcomes = [watch(session.propose('a')), watch(session.propose('b'))];
  await cluster.clock.settle();
  expect(outcomes.map(({ end }) => end)).toEqual(['done', 'done']);
  expect(warnings()).toEqual([expect.stringMatching(/^the state machine has no resultCodec, .*RAFT_RESULT_FORGOTTEN/)]);
});

test('a command that cannot be encoded, or is too large, uses no sequence number', async () => {
  const leader = await start({ maxEntryBytes: 10 });
  const session = await open(leader);
  const bad = watch(session.propose('x'.repeat(11)));
  const good = watch(session.propose('x'.repeat(10)));
  await cluster.clock.settle();
  expect([bad.end, good.end, logged(leader).last?.sequence]).toEqual(['RAFT_INVALID_ARGUMENT', 'done', 1]);
});
