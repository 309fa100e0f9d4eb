import { afterEach, describe, expect, test, vi } from 'vitest';
import { CommandRejectedError, EntryType, PartialFailureError, StorageError } from '../../../src/index.js';
import type { Message } from '../../../src/index.js';
import { decodeSessionEntry } from '../../../src/node/sessions/entries.js';
import { MAX_UNACKNOWLEDGED } from '../../../src/node/sessions/table.js';
import { testCluster } from '../support/cluster.js';
import type { ClusterOptions, Member, TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';
import type { Outcome } from '../support/outcome.js';
import { recorder, sessionRecorder, textCodec } from '../support/recorder.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

const patient = { timeoutMs: 60_000 };
const node = (id: string) => cluster.member(id).node;
const texts = (id: string): string[] => cluster.member(id).machine.applied.map(({ command }) => command);
const named = (count: number): string[] => Array.from({ length: count }, (_, at) => `c${at}`);
const entriesOf = ({ storage }: Member) => storage.appends.flatMap(({ entries }) => entries);
const sessionEntries = (id = '1') =>
  entriesOf(cluster.member(id)).flatMap(({ type, data, index }) =>
    type === EntryType.session ? { index, ...decodeSessionEntry(data) } : [],
  );
const kinds = (id?: string): string[] => sessionEntries(id).map(({ kind }) => kind);
const hasEntries = (message: Message): boolean => 'entries' in message && message.entries.length > 0;

async function ended<T>(call: Promise<T> | Outcome<T>): Promise<Outcome<T>> {
  const outcome = call instanceof Promise ? watch(call) : call;
  await cluster.clock.until(() => outcome.end !== 'hanging', 'the call ends', 70_000);
  return outcome;
}

/** Elects node 1. The nodes in `opened` have applied one command each, in a session that they still have. */
async function start(options: ClusterOptions['options'] = {}, ...opened: string[]): Promise<void> {
  cluster = testCluster({ machine: sessionRecorder, options });
  await cluster.elect();
  for (const id of opened) await ended(node(id).propose('open'));
}

/** Makes node 3 install a snapshot that includes its command, whose result it has not seen. */
async function hideInSnapshot(meanwhile: () => Promise<unknown> = async () => {}): Promise<Outcome<string>> {
  const unblock = cluster.network.block(({ to }) => to === '3');
  const call = watch(node('3').propose('hidden', patient));
  await cluster.clock.advance(50);
  cluster.network.isolate('3');
  unblock();
  await meanwhile();
  await ended(node('1').proposeMany(['x', 'x', 'x'], { retry: false }));
  await cluster.clock.advance(2000);
  await ended(node('1').snapshot());
  await cluster.clock.advance(500);
  cluster.network.heal();
  await ended(call);
  expect(node('3').status().snapshotIndex).toBeGreaterThan(0);
  expect(texts('1').filter((text) => text === 'hidden')).toHaveLength(1);
  return call;
}

describe('propose applies a command once', () => {
  test.each([
    ['the forwarded command is lost', '3', ({ type }: Message) => type === 'propose'],
    ['its caller hears nothing more from the leader', '3', ({ to }: Message) => to === '3'],
    ['only the old leader has the entry', '3', hasEntries],
    ["the old leader's own entry is lost", '1', hasEntries],
    ["the next leader has the old leader's own entry", '1', ({ to }: Message) => to === '1'],
  ])('across a failover if %s', async (_, id, isLost) => {
    await start({}, id);
    const unblock = cluster.network.block(isLost);
    const call = watch(node(id).propose('pay'));
    await cluster.clock.advance(20);
    cluster.network.isolate('1');
    unblock();
    await cluster.clock.advance(1500);
    cluster.network.heal();
    await ended(call);
    await cluster.clock.advance(500);
    expect(call.value).toBe(`pay@${cluster.member('2').machine.applied[1]!.index}`);
    for (const each of ['1', '2', '3']) expect(texts(each)).toEqual(['open', 'pay']);
  });

  test('if the registration of its session is lost', async () => {
    await start();
    const unblock = cluster.network.block(hasEntries);
    const call = watch(node('3').propose('pay'));
    await cluster.clock.advance(20);
    cluster.network.isolate('1');
    unblock();
    expect([(await ended(call)).end, texts('3')]).toEqual(['done', ['pay']]);
  });

  test('if the registration takes longer than the default timeout', async () => {
    await start();
    const { storage } = cluster.member('3');
    storage.hold();
    const call = watch(node('3').propose('pay', patient));
    const unblock = cluster.network.block((message) => message.to === '3' && hasEntries(message));
    await cluster.clock.advance(12_000);
    storage.release();
    unblock();
    expect([(await ended(call)).end, kinds()]).toEqual(['done', ['register']]);
  });

  test('and returns its result if a snapshot has hidden it', async () => {
    await start({ retainedEntries: 1 }, '3');
    expect((await hideInSnapshot()).value).toMatch(/^hidden@/);
  });

  test('and does not move it to a new session if a snapshot has hidden it', async () => {
    await start({ retainedEntries: 1 }, '3');
    const call = await hideInSnapshot(() => ended(node('1').closeSession(sessionEntries()[0]!.index)));
    expect(call.error).toMatchObject({ code: 'RAFT_SESSION_EXPIRED', maybeDone: true });
    expect((await ended(node('3').propose('later'))).end).toBe('done');
  });

  test('in a new session if the old one ends while the command is on its way', async () => {
    await start({}, '3');
    watch(node('1').closeSession(sessionEntries()[0]!.index));
    const call = await ended(node('3').proposeMany(['a', 'b']));
    expect([call.end, texts('1'), kinds()]).toEqual(['done', ['open', 'a', 'b'], ['register', 'close', 'register']]);
  });
});

describe('an error does not say "not applied"', () => {
  async function afterFailover(end: (call: Outcome<string>) => Promise<unknown>) {
    await start({}, '3');
    cluster.network.block(({ to }) => to === '3');
    const call = watch(node('3').propose('pay', { timeoutMs: 3000 }));
    await cluster.clock.advance(1500);
    expect([node('3').status().leaderId, texts('1')]).toEqual([undefined, ['open', 'pay']]);
    await end(call);
    return (await ended(call)).error;
  }

  test('if the deadline passes while a retry waits for a leader', async () => {
    expect(await afterFailover(ended)).toMatchObject({ code: 'RAFT_UNKNOWN_OUTCOME', maybeDone: true });
  });

  test('if the node stops while a retry waits for a leader', async () => {
    expect(await afterFailover(() => node('3').stop())).toMatchObject({ code: 'RAFT_NODE_STOPPED', maybeDone: true });
  });

  test('if the leader refuses the retry, and the call waits for the first attempt', async () => {
    await start({ maxUncommittedBytes: 100 }, '3');
    const unblock = cluster.network.block(({ type }) => type === 'proposeResponse');
    const commit = cluster.network.block(hasEntries);
    const call = watch(node('3').propose('x'.repeat(80)));
    await cluster.clock.advance(20);
    unblock();
    await cluster.clock.advance(350);
    const refusals = cluster
      .member('1')
      .sends.flat()
      .filter((each) => 'refusal' in each && each.refusal === 'overloaded');
    expect([refusals.length > 0, call.end]).toEqual([true, 'hanging']);
    commit();
    expect((await ended(call)).end).toBe('done');
  });
});

describe('proposeMany', () => {
  test('keeps its order if a failover loses the first of its messages from the log', async () => {
    await start({ maxMessageBytes: 100 }, '3');
    let messages = 0;
    const unblock = cluster.network.block((each) => hasEntries(each) || (each.type === 'propose' && ++messages > 2));
    const [many, last] = [watch(node('3').proposeMany(named(50))), watch(node('3').propose('last'))];
    await cluster.clock.advance(20);
    cluster.network.isolate('1');
    unblock();
    await ended(last);
    expect([many.end, texts('3')]).toEqual(['done', ['open', ...named(50), 'last']]);
  });

  test('reports the outcome of each command after a failover', async () => {
    await start({ maxEntryBytes: 10 }, '3');
    cluster.network.isolate('1');
    const { error } = await ended(node('3').proposeMany(['a', 'far too large', 'b']));
    expect(error).toBeInstanceOf(PartialFailureError);
    expect(error).toMatchObject({
      outcomes: [{ status: 'fulfilled' }, { reason: { code: 'RAFT_INVALID_ARGUMENT' } }, { status: 'fulfilled' }],
    });
    expect(texts('3')).toEqual(['open', 'a', 'b']);
  });

  test('sends a burst in a few round trips, and closes the extra sessions afterward', async () => {
    await start({}, '3');
    cluster.network.setFaults({ delayMs: { min: 25, max: 25 } });
    const commands = named(20 * MAX_UNACKNOWLEDGED);
    const call = watch(node('3').proposeMany(commands));
    // One session would need 20 writes of two round trips each.
    await cluster.clock.advance(3 * 100);
    expect([call.end, texts('3').slice(1)]).toEqual(['done', commands]);
    cluster.network.setFaults({});
    await cluster.clock.advance(2000);
    const count = (kind: string): number => kinds().filter((each) => each === kind).length;
    expect(['register', 'close', 'keepAlive'].map(count)).toEqual([20, 19, 1]);
  });

  test.each(['1', '3'])('is not overtaken by later calls on node %s while it waits for sessions', async (id) => {
    await start({ maxMessageBytes: 4000 });
    const session = (await ended(node(id).openSession())).value!;
    for (const commands of [named(1), named(3 * MAX_UNACKNOWLEDGED)]) {
      const before = texts(id).length;
      const calls = [node(id).proposeMany(commands), node(id).propose('a', { retry: false }), session.propose('b')];
      await cluster.clock.turn();
      await ended(Promise.all([...calls, node(id).propose('c')]));
      expect(texts(id).slice(before)).toEqual([...commands, 'a', 'b', 'c']);
    }
  });

  test('does not apply commands after later ones if one of its sessions ends', async () => {
    await start({}, '3');
    await ended(node('3').proposeMany(named(2 * MAX_UNACKNOWLEDGED)));
    watch(node('1').closeSession(sessionEntries()[0]!.index));
    const before = texts('1').length;
    const { error } = await ended(node('3').proposeMany(named(MAX_UNACKNOWLEDGED + 1)));
    expect((error as PartialFailureError).outcomes[0]).toMatchObject({ reason: { code: 'RAFT_SESSION_EXPIRED' } });
    expect(texts('1').slice(before)).toEqual([`c${MAX_UNACKNOWLEDGED}`]);
  });
});

describe('the node does not retry', () => {
  test.each([
    ['with retry: false', {}, { retry: false }],
    ['with forward: false', { forward: false }, {}],
    ['without a resultCodec', { machine: recorder }, {}],
  ])(
    '%s',
    async (_, { machine = sessionRecorder, ...options }: { machine?: typeof recorder; forward?: boolean }, own) => {
      cluster = testCluster({ machine, options });
      await cluster.elect();
      cluster.network.isolate('1');
      const call = watch(node('1').propose('pay', { ...patient, ...own }));
      await cluster.clock.advance(1000);
      expect([call.end, kinds()]).toEqual(['RAFT_UNKNOWN_OUTCOME', []]);
    },
  );

  test.each(['is running', 'has returned, and kept its signal'])('a call while a job %s', async (state) => {
    await start({}, '1');
    const stop = node('1').whileLeader(({ signal }) =>
      state === 'is running' ? new Promise((resolve) => signal.addEventListener('abort', resolve)) : undefined,
    );
    await cluster.clock.advance(200);
    cluster.network.isolate('1');
    const stale = watch(node('1').propose('stale', patient));
    await cluster.clock.advance(2000);
    await ended(node('2').propose('successor'));
    const afterJob = watch(node('1').propose('after the job', patient));
    cluster.network.heal();
    await ended(afterJob);
    await cluster.clock.advance(500);
    expect([stale.end, texts('2')]).toEqual(['RAFT_UNKNOWN_OUTCOME', ['open', 'successor', 'after the job']]);
    await ended(stop());
  });

  test("a job's call, or hold it for the next leader while another call waits for the session", async () => {
    await start();
    const first = watch(node('1').propose('first', patient));
    // The registration is lost, but the heartbeats that give the job its lease are not.
    const unblock = cluster.network.block(hasEntries);
    let stale: Outcome<string> | undefined;
    const stop = node('1').whileLeader(() => void (stale ??= watch(node('1').propose('stale', patient))));
    await cluster.clock.until(() => stale !== undefined, 'the job starts');
    cluster.network.isolate('1');
    unblock();
    await cluster.clock.advance(2000);
    await ended(node('2').propose('successor'));
    cluster.network.heal();
    await ended(first);
    await cluster.clock.advance(500);
    expect([stale?.end, texts('2')]).toEqual(['RAFT_UNKNOWN_OUTCOME', ['successor', 'first']]);
    await ended(stop());
  });

  test('and refuses a retry that is not a boolean', async () => {
    await start();
    expect((await ended(node('1').propose('a', { retry: 0 as never }))).end).toBe('RAFT_INVALID_ARGUMENT');
  });
});

describe("the node's session", () => {
  test('is opened by the first call, acknowledged when idle, and leaves the group quiescent', async () => {
    await start({ quiesce: true });
    await cluster.clock.advance(60_000);
    expect(kinds()).toEqual([]);
    for (let count = 0; count < 30; count++) {
      await ended(node('2').propose('a'));
      await cluster.clock.advance(100);
    }
    expect(kinds()).toEqual(['register']);
    await cluster.clock.advance(60_000);
    expect(sessionEntries().slice(1)).toMatchObject([{ kind: 'keepAlive', firstUnacknowledged: 31 }]);
    const { sent } = cluster.network.stats;
    await cluster.clock.advance(50 * 60_000);
    expect(cluster.network.stats.sent).toBe(sent);
  });

  test('is acknowledged after a partition that has lost the first attempt', async () => {
    await start({}, '3');
    cluster.network.isolate('3');
    await cluster.clock.advance(3000);
    cluster.network.heal();
    await cluster.clock.advance(3000);
    expect(kinds()).toEqual(['register', 'keepAlive']);
  });

  test('is replaced after its expiry, without sending the command to it first', async () => {
    await start({ sessionTimeoutMs: 2000 }, '3');
    await cluster.clock.advance(5000);
    expect((await ended(node('3').propose('a'))).end).toBe('done');
    expect(kinds()).toEqual(['register', 'keepAlive', 'expire', 'register']);
    expect(entriesOf(cluster.member('1')).filter(({ type }) => type === EntryType.sessionCommand)).toHaveLength(2);
  });

  test.each(['1', '3'])('is closed when node %s stops', async (id) => {
    await start({}, id);
    await node(id).stop();
    await cluster.clock.advance(2000);
    expect(kinds('2')).toEqual(['register', 'close']);
  });

  test('needs no share of maxPending, and evicts no session of the application', async () => {
    await start({ maxPending: 1, maxSessions: 1 });
    const session = (await ended(node('1').openSession())).value!;
    for (const id of ['1', '2', '3']) expect((await ended(node(id).propose('a'))).end).toBe('done');
    expect((await ended(session.propose('b'))).end).toBe('done');
  });

  test('opens without a busy loop on a leader whose commands were refused as a follower', async () => {
    await start({ maxUncommittedBytes: 100 });
    const commit = cluster.network.block(hasEntries);
    watch(node('1').propose('x'.repeat(90), { retry: false }));
    expect((await ended(node('2').propose('y'.repeat(90), { retry: false }))).end).toBe('RAFT_OVERLOADED');
    commit();
    await ended(node('1').transferLeadership('2'));
    await cluster.clock.advance(200);
    const unblock = cluster.network.block(hasEntries);
    const call = watch(node('2').propose('a'));
    const setTimer = vi.spyOn(cluster.clock, 'setTimer');
    await cluster.clock.advance(100);
    expect(setTimer.mock.calls.length).toBeLessThan(50);
    unblock();
    expect((await ended(call)).end).toBe('done');
  });

  test('reruns no subscription', async () => {
    let runs = 0;
    const machine = () => ({ ...sessionRecorder(), query: () => [String(++runs)] });
    cluster = testCluster({ machine });
    (await cluster.elect()).node.subscribe('all', () => {});
    await cluster.clock.advance(100);
    await ended(node('1').propose('a'));
    await cluster.clock.advance(2000);
    expect([kinds(), runs]).toEqual([['register', 'keepAlive'], 2]);
  });

  test('fails its waiting calls if the cluster refuses to register it, and tries again for later ones', async () => {
    await start();
    for (const { storage } of cluster.members)
      storage.failAppend = () =>
        storage.appends.at(-1)!.entries.length > 0 ? new StorageError('RAFT_STORAGE_FULL', 'full') : undefined;
    watch(node('1').propose('fills the disks', { retry: false }));
    await cluster.clock.advance(1000);
    expect((await ended(node('3').propose('refused'))).error).toMatchObject({
      code: 'RAFT_STORAGE_FULL',
      maybeDone: false,
    });
    for (const { storage } of cluster.members) storage.failAppend = undefined;
    await cluster.clock.advance(5000);
    expect((await ended(node('3').propose('accepted'))).end).toBe('done');
  });

  test('does not turn a rejection into a success if the resultCodec cannot hold it', async () => {
    function machine() {
      const inner = recorder();
      const resultCodec = { encode: (result: unknown) => textCodec.encode(String(result)), decode: textCodec.decode };
      const reject = (result: string) => (result.startsWith('hidden') ? new CommandRejectedError('no') : result);
      return {
        ...inner,
        resultCodec,
        apply: (entries: never) => (inner.apply(entries) as string[]).map(reject),
      } as never;
    }
    cluster = testCluster({ machine, options: { retainedEntries: 1 } });
    await cluster.elect();
    await ended(node('3').propose('open'));
    expect((await hideInSnapshot()).end).toBe('RAFT_RESULT_FORGOTTEN');
  });

  test.each(['encode', 'decode'])('survives a resultCodec whose %s throws', async (method) => {
    const fail = (): never => {
      throw new Error('not this one');
    };
    const machine = () => ({ ...recorder(), resultCodec: { ...textCodec, [method]: fail } });
    cluster = testCluster({ machine, options: { retainedEntries: 1 } });
    await cluster.elect();
    expect((await ended(node('3').propose('a'))).value).toBe('a@4');
    expect((await hideInSnapshot()).end).toBe('RAFT_RESULT_FORGOTTEN');
    expect(cluster.member('1').logEvents.filter((event) => event === 'no_result_codec')).toHaveLength(1);
  });
});

describe('a session of the application', () => {
  test('that reopens survives a late peer, unless it has a timeout', async () => {
    cluster = testCluster({ machine: sessionRecorder });
    await cluster.transport('1').start();
    await node('1').start();
    const [late, hurried, plain] = [{ reopen: true }, { reopen: true, timeoutMs: 5000 }, {}].map((options) =>
      watch(node('1').openSession(options)),
    );
    await cluster.clock.advance(7000);
    expect([late!.value?.id, hurried!.end, plain!.end]).toEqual([0, 'RAFT_TIMEOUT', 'RAFT_TIMEOUT']);
    const call = watch(late!.value!.propose('a'));
    await cluster.elect();
    expect([(await ended(call)).value, late!.value!.id]).toEqual(['a@4', 3]);
  });

  test.each(['1', '3'])('closes on node %s without a majority', async (id) => {
    await start();
    const session = (await ended(node(id).openSession())).value!;
    cluster.network.isolate(id);
    const closed = watch(session.close());
    await cluster.clock.advance(1001);
    expect([closed.end, (await ended(session.propose('a'))).end]).toEqual(['done', 'RAFT_SESSION_EXPIRED']);
  });
});
