import { afterEach, describe, expect, test } from 'vitest';
import { bootstrapConfiguration } from '../../../src/consensus/configuration.js';
import { EntryType } from '../../../src/index.js';
import { encodeRecoveryEntry } from '../../../src/internal.js';
import type { JobContext, NodeId } from '../../../src/index.js';
import { testCluster } from '../support/cluster.js';
import type { ClusterOptions, Member, TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';
import { recorder } from '../support/recorder.js';
import { suspendableClock } from '../support/suspendable-clock.js';
import type { SuspendableClock } from '../support/suspendable-clock.js';
import { tappedStorage } from '../support/tapped-storage.js';

interface Run extends JobContext {
  readonly id: NodeId;
  readonly startedAt: number;
  endedAt?: number;
}

let cluster: TestCluster;
let runs: Run[] = [];

afterEach(async () => {
  // A leader with jobs needs time to stop.
  for (const { node } of cluster.members) watch(node.stop());
  await cluster.clock.advance(3000);
  await cluster.end();
  runs = [];
});

const sleep = (ms: number): Promise<void> =>
  new Promise((resolve) => void cluster.clock.setTimer(cluster.clock.now() + ms, resolve));
const aborted = (signal: AbortSignal): Promise<unknown> =>
  new Promise((resolve) => signal.addEventListener('abort', resolve));
const logged = ({ log }: Member, level: string): string[] =>
  log.filter((line) => line.level === level).map(({ message }) => message);

/** Adds a job that records its runs, and takes `cleanupMs` to return after its signal aborts. */
function addJob({ id, node }: Member, cleanupMs = 0): () => Promise<void> {
  return node.whileLeader(async (context) => {
    const run: Run = { ...context, id, startedAt: cluster.clock.now() };
    runs.push(run);
    await aborted(context.signal);
    if (cleanupMs > 0) await sleep(cleanupMs);
    run.endedAt = cluster.clock.now();
  });
}

async function withJobs(cleanupMs: number, options?: ClusterOptions): Promise<Member> {
  cluster = testCluster(options);
  for (const member of cluster.members) addJob(member, cleanupMs);
  const leader = await cluster.elect();
  expect(runs.map(({ id }) => id)).toEqual(['1']);
  return leader;
}

/** Waits for the next run, checks that it follows the previous one, and returns the time between the two. */
async function nextRun(): Promise<number> {
  const previous = runs.at(-1)!;
  await cluster.clock.until(() => runs.at(-1) !== previous, 'the job starts again');
  const next = runs.at(-1)!;
  expect(previous.endedAt).toBeLessThanOrEqual(next.startedAt);
  expect(next.token).toBeGreaterThan(previous.token);
  expect([previous.isHeld(), next.isHeld()]).toEqual([false, true]);
  return next.startedAt - previous.endedAt!;
}

describe('a job ends before its successor starts', () => {
  test('when the leader is partitioned', async () => {
    const { node } = await withJobs(15);
    // The read starts a heartbeat round, so the lease of 180 ms counts from now.
    watch(node.barrier());
    await cluster.clock.settle();
    cluster.network.isolate('1');
    await cluster.clock.advance(179);
    expect(runs[0]?.signal.aborted).toBe(false);
    await cluster.clock.advance(1);
    expect(runs[0]?.signal.aborted).toBe(true);
    await nextRun();
    expect(runs[0]?.signal.reason).toMatchObject({ code: 'RAFT_LEASE_LOST' });
  });

  test.each(['1', '3'])('in a transfer requested on node %s', async (id) => {
    await withJobs(350);
    const transfer = watch(cluster.member(id).node.transferLeadership('2'));
    expect(await nextRun()).toBe(0);
    await cluster.clock.settle();
    expect([runs[1]?.id, transfer.end]).toEqual(['2', 'done']);
  });

  test('in a transfer to a voter with a higher priority', async () => {
    await withJobs(100, { options: (id) => ({ priority: id === '3' ? 2 : 1 }) });
    await nextRun();
    expect(runs[1]?.id).toBe('3');
  });

  test('in a transfer from a leader whose disk stalls', async () => {
    const { node, storage } = await withJobs(100);
    storage.hold();
    watch(node.propose('stuck'));
    await nextRun();
    storage.release();
  });

  test('when the leader is removed', async () => {
    const { node } = await withJobs(100);
    watch(node.changeMembership({ remove: ['1'] }));
    expect(await nextRun()).toBe(0);
  });

  test('when the leader stops, without waiting for an election timeout', async () => {
    const { node } = await withJobs(300);
    const stopped = watch(node.stop());
    expect(runs[0]?.signal.reason).toMatchObject({ code: 'RAFT_NODE_STOPPED' });
    expect(await nextRun()).toBe(0);
    await cluster.clock.settle();
    expect([stopped.end, node.status().state]).toEqual(['done', 'stopped']);
  });

  test('when the leader fails', async () => {
    const { node, storage } = await withJobs(0);
    storage.failAppend = () => new Error('broken');
    watch(node.propose('a'));
    await cluster.clock.settle();
    expect(runs[0]?.signal.reason).toMatchObject({ code: 'RAFT_NODE_STOPPED' });
    await nextRun();
  });

  test('when a follower restarts and another is ready to campaign', async () => {
    await withJobs(0);
    cluster.network.cut('1', '3');
    await cluster.clock.advance(1000);
    cluster.network.cut('1', '2');
    const restarted = await cluster.recreate('2');
    addJob(restarted);
    await restarted.node.start();
    await nextRun();
  });

  test('when a follower has shortened its election timeout', async () => {
    await withJobs(0);
    cluster.network.cut('1', '3');
    await cluster.clock.advance(1000);
    cluster.network.cut('1', '2');
    cluster.member('2').node.configure({ heartbeatIntervalMs: 5, electionTimeoutMs: { min: 10, max: 20 } });
    await nextRun();
  });

  test('when a response brings a voter into the term of a candidate', async () => {
    await withJobs(0);
    cluster.network.cut('1', '3');
    cluster.network.cut('1', '2');
    const { term, lastIndex } = cluster.member('3').node.status();
    const common = { from: '3', to: '2', term: term + 1, storeId: '' };
    cluster.transport('3').send('default', [
      { ...common, type: 'requestVoteResponse', preVote: true, granted: false },
      { ...common, type: 'requestVote', preVote: false, transfer: false, lastLogIndex: lastIndex, lastLogTerm: term },
    ]);
    await cluster.clock.settle();
    expect(runs[0]?.isHeld()).toBe(true);
    expect(cluster.member('2').node.status()).toMatchObject({ term: term + 1, votedFor: undefined });
  });

  test('when a candidate deposes the leader and asks for its vote', async () => {
    await withJobs(150, { options: { preVote: false } });
    cluster.network.isolate('3');
    await cluster.clock.until(() => cluster.member('3').node.status().role === 'candidate', 'node 3 campaigns');
    cluster.network.heal();
    await cluster.clock.until(() => runs[0]?.signal.aborted === true, 'the leader is deposed');
    const { term, lastIndex } = cluster.member('1').node.status();
    const log = { lastLogIndex: lastIndex, lastLogTerm: term, storeId: '' };
    const request = { type: 'requestVote', from: '3', to: '1', term, preVote: false, transfer: false, ...log } as const;
    cluster.transport('3').send('default', [request]);
    await cluster.clock.settle();
    expect(cluster.member('1').node.status().votedFor).toBeUndefined();
    await nextRun();
  });

  test('unless it ignores its signal for longer than an election timeout', async () => {
    const leader = await withJobs(900);
    const transfer = watch(leader.node.transferLeadership('2'));
    await cluster.clock.advance(399);
    expect(runs).toHaveLength(1);
    await cluster.clock.advance(2);
    expect([runs[1]?.id, transfer.end]).toEqual(['2', 'done']);
    expect(logged(leader, 'warn')).toEqual([expect.stringContaining('still running 400 ms after its signal aborted')]);
    await cluster.clock.advance(500);
  });
});

describe('a leader keeps its job running', () => {
  test('in a group that would otherwise quiesce, even if the job is added later', async () => {
    cluster = testCluster({ options: { quiesce: true } });
    const leader = await cluster.elect();
    await cluster.clock.advance(2000);
    const stop = addJob(leader);
    await cluster.clock.advance(5000);
    expect(runs.map((run) => run.isHeld())).toEqual([true]);
    await stop();
    await cluster.clock.advance(1000);
    const { sent } = cluster.network.stats;
    await cluster.clock.advance(1000);
    expect(cluster.network.stats.sent).toBe(sent);
  });

  test('through a pause and a hung disk if it is the only voter, and reports the disk', async () => {
    const { node, storage } = await withJobs(0, { ids: ['1'] });
    const { term } = node.status();
    storage.hold();
    const write = watch(node.propose('a', { timeoutMs: 60_000 }));
    await cluster.clock.settle();
    cluster.clock.stall(3000);
    expect(runs[0]?.isHeld()).toBe(true);
    await cluster.clock.advance(3000);
    expect(node.status()).toMatchObject({ role: 'leader', healthy: false });
    storage.release();
    await cluster.clock.settle();
    expect(node.status()).toMatchObject({ term, healthy: true });
    expect([write.end, ...runs.map((run) => run.isHeld())]).toEqual(['done', true]);
  });

  test('if the heartbeat interval is raised beyond the lease', async () => {
    await withJobs(0);
    for (const { node } of cluster.members)
      node.configure({ heartbeatIntervalMs: 1000, electionTimeoutMs: { min: 2000, max: 4000 } });
    await cluster.clock.advance(5000);
    expect(runs.map((run) => run.isHeld())).toEqual([true]);
  });

  test('after a failed transfer, in a new term that a delayed TimeoutNow cannot disturb', async () => {
    const { node } = await withJobs(0);
    const { term } = node.status();
    cluster.network.block((message) => message.type === 'timeoutNow');
    watch(node.transferLeadership('2'));
    await nextRun();
    expect(node.status()).toMatchObject({ role: 'leader', term: term + 1 });
  });
});

describe('runs', () => {
  test('start only after all earlier entries are applied', async () => {
    cluster = testCluster({ options: (id) => (id === '2' ? { stateMachine: recorder(() => sleep(100)) } : {}) });
    const { node } = await cluster.elect();
    const next = cluster.member('2');
    const seen: number[] = [];
    next.node.whileLeader(() => seen.push(next.machine.applied.length));
    watch(node.propose('a'));
    await cluster.clock.advance(10);
    watch(node.transferLeadership('2'));
    await cluster.clock.advance(50);
    expect([next.node.status().role, seen]).toEqual(['leader', []]);
    await cluster.clock.advance(50);
    expect(seen).toEqual([1]);
  });

  test('never overlap on one node, and get a new token within the same term', async () => {
    const { node } = await withJobs(600);
    const { term } = node.status();
    cluster.clock.stall(190);
    expect(runs[0]?.isHeld()).toBe(false);
    await nextRun();
    expect(node.status().term).toBe(term);
  });

  test('get higher tokens after a snapshot, a restart and a restore from an older backup', async () => {
    const { node, storage } = await withJobs(0, { ids: ['1'] });
    const { clusterId, groupId, lastIndex: backupIndex, term: backupTerm } = node.status();
    const restart = async (from?: Member['storage']): Promise<void> => {
      watch(cluster.member('1').node.stop());
      await cluster.clock.settle();
      const member = await cluster.recreate('1', {}, from);
      addJob(member);
      await Promise.all([member.node.start(), nextRun()]);
    };
    await restart();
    await restart();
    const { term: lostTerm } = cluster.member('1').node.status();
    await restart(await backupOf(backupIndex, backupTerm));
    expect(cluster.member('1').node.status().term).toBeLessThanOrEqual(lostTerm);
    watch(cluster.member('1').node.snapshot());
    await cluster.clock.settle();
    await restart();

    /** The first entries of the log, prepared as `storage recover` does. */
    async function backupOf(lastIndex: number, lastTerm: number): Promise<Member['storage']> {
      const backup = tappedStorage();
      await backup.open({ clusterId, groupId, nodeId: '1' });
      const entries = storage.appends.flatMap((batch) => batch.entries).filter(({ index }) => index <= lastIndex);
      const [index, term] = [lastIndex + 1, lastTerm + 1];
      const recovery = { index, wallNow: Date.UTC(2030, 0), randomUuid: 'new' };
      const data = encodeRecoveryEntry(bootstrapConfiguration({ 1: '1' }), recovery);
      await backup.append({
        hardState: { term, votedFor: undefined, commitIndex: lastIndex },
        entries: [...entries, { index, term, type: EntryType.configuration, data }],
      });
      await backup.close();
      return backup;
    }
  });

  test('report a lost lease synchronously, before any timer has fired', async () => {
    let clock!: SuspendableClock;
    await withJobs(0, { options: (id, world) => (id === '1' ? { clock: (clock = suspendableClock(world)) } : {}) });
    clock.suspend();
    await cluster.clock.advance(181);
    expect(runs[0]?.signal.aborted).toBe(false);
    expect(runs[0]?.isHeld()).toBe(false);
    expect(runs[0]?.signal.aborted).toBe(true);
    clock.resume();
  });

  test('can commit a last command while a transfer waits for them', async () => {
    cluster = testCluster();
    const { node, machine } = await cluster.elect();
    node.whileLeader(({ signal }) => aborted(signal).then(() => node.propose('last')));
    await cluster.clock.settle();
    const transfer = watch(node.transferLeadership('2'));
    await cluster.clock.advance(20);
    expect([transfer.end, machine.applied.length]).toEqual(['done', 1]);
  });
});

describe('a job', () => {
  test('that returns keeps its signal, and starts again only after leadership is lost and regained', async () => {
    cluster = testCluster();
    const { node } = await cluster.elect();
    const events: string[] = [];
    node.whileLeader(({ signal }) => {
      events.push('start');
      signal.addEventListener('abort', () => events.push(`stop as ${node.status().role}`));
    });
    await cluster.clock.advance(3000);
    expect(events).toEqual(['start']);
    for (const target of ['2', '1']) {
      watch(node.transferLeadership(target));
      await cluster.clock.advance(100);
    }
    expect(events).toEqual(['start', 'stop as leader', 'start']);
  });

  test('that throws is logged, aborted, and restarted with exponential backoff', async () => {
    cluster = testCluster();
    const leader = await cluster.elect();
    const begin = cluster.clock.now();
    leader.node.whileLeader((context) => {
      runs.push({ ...context, id: '1', startedAt: cluster.clock.now() - begin });
      throw new Error('boom');
    });
    await cluster.clock.advance(1000);
    expect(runs.map(({ startedAt }) => startedAt)).toEqual([0, 100, 300, 700]);
    expect(runs.every(({ signal }) => signal.aborted)).toBe(true);
    expect(new Set(runs.map(({ token }) => token)).size).toBe(4);
    expect(logged(leader, 'error')).toEqual(runs.map(() => expect.stringContaining('boom')));
  });

  test('that throws the reason of its signal has not failed', async () => {
    cluster = testCluster();
    const leader = await cluster.elect();
    leader.node.whileLeader(({ signal }) => aborted(signal).then(() => signal.throwIfAborted()));
    await cluster.clock.settle();
    watch(leader.node.transferLeadership('2'));
    await cluster.clock.advance(100);
    expect(logged(leader, 'error')).toEqual([]);
  });

  test('is stopped for good by its stop function, which waits for it to return', async () => {
    cluster = testCluster();
    const stop = addJob(await cluster.elect(), 50);
    await cluster.clock.settle();
    const stopped = watch(stop());
    await cluster.clock.advance(49);
    expect([stopped.end, runs[0]?.isHeld()]).toEqual(['hanging', false]);
    await cluster.clock.advance(1000);
    expect([stopped.end, runs.length]).toEqual(['done', 1]);
  });

  test('that stops its own node does not deadlock', async () => {
    cluster = testCluster();
    const { node } = await cluster.elect();
    node.whileLeader(() => node.stop());
    await cluster.clock.advance(401);
    expect(node.status().state).toBe('stopped');
  });

  test('is rejected if it is not a function, if there are no leases, or if the node has stopped', async () => {
    cluster = testCluster({ options: (id) => ({ checkQuorum: id !== '2' }) });
    const { node } = cluster.member('1');
    expect(() => node.whileLeader('job' as never)).toThrow('invalid job');
    const withOptions: unknown[] = [() => {}, { signal: AbortSignal.abort() }];
    expect(() => node.whileLeader(...(withOptions as [never]))).toThrow('takes no options');
    expect(() => cluster.member('2').node.whileLeader(() => {})).toThrow('checkQuorum');
    await node.stop();
    expect(() => node.whileLeader(() => {})).toThrow('node 1 is stopped');
  });
});
