import { describe, expect, it } from 'vitest';
import type { AppendEntries } from '../../src/messages.js';
import { Cluster, HEARTBEAT_MS } from './support/cluster.js';

/** The leader's progress record for node 2. */
const progress = (cluster: Cluster) => cluster.raft('1').progress.get('2')!;

/** Returns a cluster whose leader is pipelining entries to both followers. */
function streaming(options: ConstructorParameters<typeof Cluster>[0] = {}): Cluster {
  const cluster = new Cluster(options);
  cluster.elect('1');
  expect(progress(cluster)).toHaveProperty('state', 'replicate');
  return cluster;
}

const ranges = (messages: readonly AppendEntries[]): [number, number][] =>
  messages.map(({ prevLogIndex, entries }) => [prevLogIndex + 1, prevLogIndex + entries.length]);

describe('pipelining (thesis, section 10.2.1)', () => {
  it('sends the next message without waiting for a response', () => {
    const cluster = streaming();
    for (let times = 0; times < 3; times++) cluster.propose('1');
    expect(ranges(cluster.wire('appendEntries', '1', '2'))).toEqual([
      [2, 2],
      [3, 3],
      [4, 4],
    ]);
    expect(progress(cluster).nextIndex).toBe(5);
  });

  it('splits the entries of one step into messages of at most maxMessageBytes', () => {
    const cluster = streaming({ maxMessageBytes: 250 });
    for (let id = 1; id <= 6; id++) cluster.host('1').proposals.push({ id, data: new Uint8Array(36) });
    cluster.turn('1');
    expect(ranges(cluster.wire('appendEntries', '1', '2'))).toEqual([
      [2, 3],
      [4, 5],
      [6, 7],
    ]);
  });

  it('sends an entry larger than maxMessageBytes in a separate message', () => {
    const cluster = streaming({ maxMessageBytes: 100 });
    for (const bytes of [1, 5000, 1]) cluster.host('1').proposals.push({ id: bytes, data: new Uint8Array(bytes) });
    cluster.turn('1');
    expect(ranges(cluster.wire('appendEntries', '1', '2'))).toEqual([
      [2, 2],
      [3, 3],
      [4, 4],
    ]);
  });

  it('probes a follower with an unknown log one message at a time', () => {
    const cluster = new Cluster({ maxMessageBytes: 1, logs: { 1: [1, 1, 1], 2: [], 3: [1, 1, 1] } });
    cluster.cut('1', '2');
    cluster.elect('1');
    cluster.propose('1');
    cluster.propose('1');
    expect(progress(cluster).state).toBe('probe');
    expect(ranges(cluster.wire('appendEntries', '1', '2'))).toEqual([]);
    cluster.heal();
    cluster.timeout('1');
    cluster.settle();
    expect(progress(cluster)).toMatchObject({ state: 'replicate', matchIndex: 6 });
  });
});

describe('the in-flight window (thesis, section 10.2.1)', () => {
  it('limits the messages in flight, and batches the backlog when it reopens', () => {
    const cluster = streaming({ maxInflightMessages: 2 });
    for (let times = 0; times < 6; times++) cluster.propose('1');
    expect(ranges(cluster.wire('appendEntries', '1', '2'))).toEqual([
      [2, 2],
      [3, 3],
    ]);
    expect(progress(cluster)).toMatchObject({ inflightMessages: 2, hasRoom: false });
    cluster.exchange('1', '2');
    expect(ranges(cluster.wire('appendEntries', '1', '2'))).toEqual([[4, 7]]);
  });

  it('limits the bytes in flight', () => {
    const cluster = streaming({ maxInflightBytes: 1000 });
    for (let times = 0; times < 20; times++) cluster.propose('1', 236);
    expect(ranges(cluster.wire('appendEntries', '1', '2')).at(-1)).toEqual([5, 5]);
    expect(progress(cluster).inflightBytes).toBe(1200);
  });

  it('allows only heartbeats when it is full', () => {
    const cluster = streaming({ maxInflightMessages: 1 });
    cluster.propose('1');
    cluster.propose('1');
    cluster.take('1', '2');
    cluster.timeout('1');
    const sent = cluster.wire('appendEntries', '1', '2');
    expect(sent.map(({ entries }) => entries.length)).toEqual([0, 0]);
    // The first heartbeat may overtake the in-flight entries. The second checks whether they have arrived.
    expect(sent.map(({ prevLogIndex, inOrder = false }) => [prevLogIndex, inOrder])).toEqual([
      [0, false],
      [2, true],
    ]);
  });

  it('an unordered heartbeat can safely overtake entries, and an ordered one detects lost entries', () => {
    const cluster = streaming();
    cluster.propose('1');
    cluster.pass(HEARTBEAT_MS);
    cluster.timeout('1');
    const [entries, unordered, inOrder, ...others] = cluster.take('1', '2');
    expect([entries, inOrder]).toMatchObject([{ entries: [{ index: 2 }] }, { entries: [], inOrder: true }]);
    expect(others).toEqual([]);
    cluster.inject(unordered!);
    cluster.deliver('2', '1');
    cluster.turn('1');
    expect(progress(cluster)).toMatchObject({ state: 'replicate', nextIndex: 3, contactAt: cluster.now });
    expect(cluster.wire('appendEntries', '1', '2')).toEqual([]);
    // The entries are lost.
    cluster.inject(inOrder!);
    cluster.settle();
    expect(progress(cluster)).toMatchObject({ state: 'replicate', matchIndex: 2 });
  });

  it('a restarted follower does not conclude from an unordered heartbeat that it has caught up', () => {
    const cluster = streaming();
    cluster.isolate('2');
    cluster.propose('1');
    cluster.settle();
    cluster.crash('2');
    cluster.restart('2');
    cluster.heal();
    cluster.pass(HEARTBEAT_MS);
    cluster.timeout('1');
    const [unordered, inOrder] = cluster.take('1', '2');
    cluster.inject(unordered!);
    expect(cluster.raft('2').hasCaughtUpWithLeader).toBe(false);
    cluster.inject(inOrder!);
    cluster.settle();
    cluster.call('2', (raft) => raft.applied(2));
    expect(cluster.raft('2').hasCaughtUpWithLeader).toBe(true);
  });

  it('bytes in flight return to zero when the group is idle', () => {
    const cluster = streaming({ maxInflightBytes: 500, maxInflightMessages: 3 });
    for (let times = 0; times < 30; times++) cluster.propose('1', times);
    cluster.settle();
    expect(progress(cluster)).toMatchObject({ inflightBytes: 0, inflightMessages: 0, matchIndex: 31 });
  });

  it('a slow follower does not slow the others down', () => {
    const cluster = streaming({ maxInflightMessages: 1 });
    cluster.isolate('3');
    for (let times = 0; times < 20; times++) {
      cluster.propose('1');
      cluster.settle();
    }
    expect(cluster.raft('1').commitIndex).toBe(21);
  });
});

describe('recovery from lost messages', () => {
  it('resends lost entries after the follower rejects the next message', () => {
    const cluster = streaming();
    cluster.propose('1');
    cluster.propose('1');
    cluster.take('1', '2');
    cluster.propose('1');
    cluster.deliver('1', '2');
    expect(cluster.wire('appendEntriesResponse', '2')).toMatchObject([
      { rejection: { prevLogIndex: 3, hintIndex: 1 } },
    ]);
    cluster.deliver('2', '1');
    expect(ranges(cluster.wire('appendEntries', '1', '2'))).toEqual([[2, 4]]);
    cluster.settle();
    expect(progress(cluster)).toMatchObject({ state: 'replicate', matchIndex: 4, inflightBytes: 0 });
  });

  it('detects the loss of the last entries with the next heartbeat', () => {
    const cluster = streaming();
    cluster.propose('1');
    cluster.take('1', '2');
    cluster.settle();
    cluster.beat('1', HEARTBEAT_MS);
    expect(cluster.raft('2').commitIndex).toBe(2);
  });

  it('recovers when a full window of messages is lost', () => {
    const cluster = streaming({ maxInflightMessages: 2 });
    for (let times = 0; times < 5; times++) cluster.propose('1');
    cluster.take('1', '2');
    cluster.beat('1', HEARTBEAT_MS);
    expect(progress(cluster)).toMatchObject({ state: 'replicate', matchIndex: 6, inflightMessages: 0 });
  });

  it('recovers when acknowledgments are lost', () => {
    const cluster = streaming({ maxInflightMessages: 1 });
    cluster.propose('1');
    cluster.propose('1');
    cluster.deliver('1', '2');
    cluster.take('2', '1');
    expect(progress(cluster).hasRoom).toBe(false);
    cluster.beat('1', HEARTBEAT_MS);
    expect(progress(cluster)).toMatchObject({ matchIndex: 3, inflightMessages: 0 });
  });

  it('responds immediately to a duplicate message whose acknowledgment was lost', () => {
    const cluster = streaming();
    cluster.propose('1');
    const [message] = cluster.wire('appendEntries', '1', '2');
    cluster.deliver('1', '2');
    cluster.take('2', '1');
    cluster.inject(message!);
    expect(cluster.wire('appendEntriesResponse', '2')).toMatchObject([{ matchIndex: 2 }]);
  });

  it('recovers when a probe is lost', () => {
    const cluster = new Cluster({ logs: { 1: [1, 1, 1], 2: [], 3: [1, 1, 1] } });
    cluster.elect('1');
    cluster.isolate('2');
    cluster.beat('1', 3 * HEARTBEAT_MS);
    cluster.heal();
    cluster.timeout('1');
    cluster.exchange('1', '2');
    cluster.take('1', '2');
    cluster.beat('1', 3 * HEARTBEAT_MS);
    expect(progress(cluster)).toMatchObject({ state: 'replicate', matchIndex: 4 });
  });

  it('catches up a follower that restarts', () => {
    const cluster = streaming();
    for (let times = 0; times < 3; times++) cluster.propose('1');
    cluster.crash('2');
    cluster.settle();
    cluster.propose('1');
    cluster.settle();
    cluster.restart('2');
    cluster.beat('1', HEARTBEAT_MS);
    expect(cluster.raft('2').commitIndex).toBe(5);
  });

  it('ignores a late rejection that has already been resolved', () => {
    const cluster = streaming();
    cluster.propose('1');
    cluster.take('1', '2');
    cluster.propose('1');
    cluster.deliver('1', '2');
    const [refusal] = cluster.wire('appendEntriesResponse', '2');
    cluster.settle();
    expect(progress(cluster)).toMatchObject({ state: 'replicate', matchIndex: 3 });
    cluster.inject(refusal!);
    expect(progress(cluster)).toMatchObject({ state: 'replicate', matchIndex: 3, nextIndex: 4 });
  });

  it('ignores a rejection of an earlier probe', () => {
    const cluster = new Cluster({ logs: { 1: [1, 1, 3], 2: [1, 2, 2], 3: [1, 1, 3] }, hardStates: { 2: { term: 3 } } });
    cluster.isolate('2');
    cluster.elect('1');
    cluster.heal();
    cluster.timeout('1');
    cluster.deliver('1', '2');
    const [first] = cluster.wire('appendEntriesResponse', '2');
    cluster.deliver('2', '1');
    const { nextIndex } = progress(cluster);
    cluster.inject({ ...first!, rejection: { prevLogIndex: 9, hintIndex: 0, hintTerm: 0 } });
    expect(progress(cluster)).toMatchObject({ state: 'probe', nextIndex });
  });

  it('sends the commit index immediately when idle, and with the next entries under load', () => {
    const cluster = streaming();
    cluster.propose('1');
    cluster.exchange('1', '2');
    expect(cluster.wire('appendEntries', '1', '2')).toMatchObject([{ leaderCommit: 2, entries: [] }]);
    cluster.settle();
    cluster.propose('1');
    cluster.deliver('1', '2');
    cluster.host('1').proposals.push({ id: 99, data: new Uint8Array(1) });
    cluster.deliver('2', '1');
    expect(cluster.wire('appendEntries', '1', '2')).toMatchObject([{ leaderCommit: 3, entries: [{ index: 4 }] }]);
  });

  it('waits commitNoticeDelayMs for entries to carry the commit index, then sends it separately', () => {
    const cluster = streaming({ commitNoticeDelayMs: 5 });
    cluster.propose('1');
    cluster.exchange('1', '2');
    expect(cluster.raft('1').commitIndex).toBe(2);
    expect(cluster.wire('appendEntries', '1', '2')).toEqual([]);
    expect(cluster.raft('1').deadline).toBe(cluster.now + 5);
    cluster.propose('1');
    expect(cluster.wire('appendEntries', '1', '2')).toMatchObject([{ leaderCommit: 2, entries: [{ index: 3 }] }]);
    cluster.exchange('1', '2');
    cluster.timeout('1');
    expect(cluster.wire('appendEntries', '1', '2')).toMatchObject([{ leaderCommit: 3, entries: [] }]);
    expect(cluster.raft('1').deadline).toBeGreaterThan(cluster.now);
  });

  it('restarts the delay on each commit, so steady writes need no separate commit message', () => {
    const cluster = streaming({ commitNoticeDelayMs: 5 });
    for (let writes = 0; writes < 4; writes++) {
      cluster.propose('1');
      cluster.now += 1;
      cluster.exchange('1', '2');
      expect(cluster.raft('1').deadline).toBe(cluster.now + 5);
    }
  });
});

describe('entries that are no longer in memory', () => {
  /** Returns a cluster in which node 2 needs entries that the leader has evicted from its cache. */
  function lagging(options: ConstructorParameters<typeof Cluster>[0] = {}): Cluster {
    const cluster = new Cluster({ cacheBytes: 1, ...options });
    cluster.elect('1');
    cluster.isolate('2');
    for (let times = 0; times < 10; times++) {
      cluster.propose('1');
      cluster.settle();
    }
    expect(cluster.raft('1').cachedEntries(5, 10, 1000)).toBeUndefined();
    cluster.holdLoads = true;
    cluster.heal();
    return cluster;
  }

  it('are loaded from disk one read at a time, limited to the message size', () => {
    const cluster = lagging({ maxMessageBytes: 200 });
    cluster.timeout('1');
    cluster.settle();
    expect(cluster.loads).toMatchObject([{ id: '1', request: { peer: '2', from: 2, to: 11, maxBytes: 200 } }]);
    cluster.timeout('1');
    expect(cluster.loads.length).toBe(1);
    cluster.load();
    expect(ranges(cluster.wire('appendEntries', '1', '2')).at(-1)).toEqual([2, 4]);
    cluster.holdLoads = false;
    cluster.settle();
    cluster.beat('1', 5 * HEARTBEAT_MS);
    expect(progress(cluster)).toMatchObject({ state: 'replicate', matchIndex: 11, inflightBytes: 0 });
    expect(cluster.host('2').appliedIndex).toBe(11);
  });

  it('are trimmed to fit in a message, because storage counts only payload bytes', () => {
    const cluster = lagging({ maxMessageBytes: 200 });
    cluster.timeout('1');
    cluster.settle();
    const { request } = cluster.loads[0]!;
    expect(cluster.disks.get('1')!.read(request.from, request.to, request.maxBytes).length).toBe(10);
    cluster.load();
    expect(ranges(cluster.wire('appendEntries', '1', '2')).at(-1)).toEqual([2, 4]);
  });

  it('do not block heartbeats while they are loading', () => {
    const cluster = lagging();
    cluster.timeout('1');
    cluster.settle();
    const { contactAt } = progress(cluster);
    cluster.timeout('1');
    cluster.settle();
    expect(progress(cluster).contactAt).toBe(contactAt + HEARTBEAT_MS);
  });

  it('are dropped and reloaded if nextIndex changed during the read', () => {
    const cluster = lagging({ maxMessageBytes: 200 });
    cluster.timeout('1');
    cluster.settle();
    const [load] = cluster.loads;
    // Advance the follower during the read, as if a delayed message had arrived.
    const entries = cluster.disks.get('1')!.read(2, 3, 1000);
    cluster.inject({
      type: 'appendEntries',
      from: '1',
      to: '2',
      term: 1,
      prevLogIndex: 1,
      prevLogTerm: 1,
      leaderCommit: 3,
      round: 1,
      entries,
      quiesce: false,
    });
    cluster.settle();
    expect(progress(cluster).matchIndex).toBe(3);
    const before = cluster.wire('appendEntries', '1', '2').length;
    cluster.load();
    expect(cluster.wire('appendEntries', '1', '2').length).toBe(before);
    expect(load!.request.from).toBe(2);
    expect(cluster.loads).toMatchObject([{ request: { from: 4 } }]);
  });

  it('are dropped if they were requested in an earlier term', () => {
    const cluster = lagging();
    cluster.timeout('1');
    cluster.settle();
    const late = cluster.loads.shift()!;
    cluster.isolate('1');
    cluster.elect('3');
    cluster.heal();
    cluster.beat('3', HEARTBEAT_MS);
    cluster.isolate('3');
    cluster.elect('1');
    cluster.dropAll();
    cluster.isolate('2');
    cluster.host('1').loaded.push({ request: late.request, entries: cluster.disks.get('1')!.read(2, 3, 1000) });
    const { effects } = cluster.turn('1');
    expect(effects.messages).toEqual([]);
  });

  it('are dropped if the node stepped down during the read', () => {
    const cluster = lagging();
    cluster.timeout('1');
    cluster.settle();
    cluster.isolate('1');
    cluster.beat('1', 200);
    expect(cluster.raft('1').role).toBe('follower');
    cluster.load();
    expect(cluster.wire('appendEntries', '1')).toEqual([]);
  });
});

describe('the size of uncommitted entries', () => {
  it('is limited: commands over the limit are rejected and never enter the log', () => {
    const cluster = streaming({ maxUncommittedBytes: 1000 });
    cluster.isolate('1');
    for (let times = 0; times < 4; times++) cluster.propose('1', 100);
    expect(cluster.raft('1').validateProposal(300)).toBeUndefined();
    cluster.propose('1', 300);
    const { lastIndex } = cluster.raft('1');
    expect(() => cluster.propose('1', 1)).toThrow('overloaded');
    expect(cluster.raft('1').lastIndex).toBe(lastIndex);
  });

  it('shrinks as entries are committed', () => {
    const cluster = streaming({ maxUncommittedBytes: 200 });
    for (let times = 0; times < 50; times++) {
      cluster.propose('1', 100);
      cluster.propose('1', 1);
      expect(cluster.raft('1').validateProposal(1)).toBe('overloaded');
      cluster.settle();
      expect(cluster.raft('1').validateProposal(100)).toBeUndefined();
    }
  });

  it('may exceed the limit for a single command of any size', () => {
    const cluster = streaming({ maxUncommittedBytes: 10 });
    cluster.propose('1', 5000);
    cluster.settle();
    expect(cluster.raft('1').commitIndex).toBe(2);
  });

  it('counts only entries from the current term', () => {
    const cluster = streaming({ maxUncommittedBytes: 400, checkQuorum: false });
    cluster.isolate('1');
    for (let times = 0; times < 3; times++) cluster.propose('1', 60);
    cluster.elect('2');
    cluster.heal();
    cluster.beat('2', 2 * HEARTBEAT_MS);
    cluster.elect('1');
    expect(cluster.raft('1').validateProposal(300)).toBeUndefined();
  });
});

describe('a lost message in the pipeline', () => {
  /** Sends entries 2 to 11 to node 2 in ten messages, loses the first, and returns the others. */
  function loseFirst(cluster: Cluster) {
    for (let times = 0; times < 10; times++) cluster.propose('1');
    return cluster.take('1', '2').slice(1);
  }

  it.each([
    ['', false],
    [', even if heartbeats overtake the rejected messages', true],
  ])('makes the leader resend the entries once%s', (_, hasHeartbeats) => {
    const cluster = streaming();
    const resent: AppendEntries[] = [];
    for (const message of loseFirst(cluster)) {
      cluster.inject(message);
      cluster.deliver('2', '1');
      if (hasHeartbeats) cluster.timeout('1');
      for (const sent of cluster.take('1', '2') as AppendEntries[]) {
        if (sent.entries.length > 0) resent.push(sent);
        else if (sent.inOrder !== true) cluster.inject(sent);
      }
    }
    expect(ranges(resent)).toEqual([[2, 11]]);
  });

  it('is resent again after the next heartbeat if it is lost twice', () => {
    const cluster = streaming();
    for (const message of loseFirst(cluster)) cluster.inject(message);
    cluster.deliver('2', '1');
    cluster.dropAll();
    cluster.beat('1', HEARTBEAT_MS);
    expect(progress(cluster).matchIndex).toBe(11);
  });

  it('does not hide a heartbeat that arrives together with a rejected message', () => {
    const cluster = streaming();
    cluster.host('2').inbox.push(...loseFirst(cluster));
    const read = cluster.read('1');
    cluster.exchange('1', '2');
    expect(cluster.reads.get(read)).toBe(1);
  });
});
