import { describe, expect, it } from 'vitest';
import { Cluster, ELECTION_MS, HEARTBEAT_MS } from './support/cluster.js';

/** A quiescent group. */
function quiescent(options: ConstructorParameters<typeof Cluster>[0] = {}): Cluster {
  const cluster = new Cluster({ quiesce: true, ...options });
  cluster.elect('1');
  cluster.propose('1');
  cluster.settle();
  cluster.beat('1', 8 * HEARTBEAT_MS);
  return cluster;
}

describe('an idle group', () => {
  it('becomes quiescent, with no messages and no deadlines', () => {
    const cluster = quiescent();
    expect(cluster.ids.map((id) => cluster.raft(id).deadline)).toEqual([Infinity, Infinity, Infinity]);
    cluster.pass(100 * ELECTION_MS.max);
    for (const id of cluster.ids) expect(cluster.turn(id, {}).effects.messages).toEqual([]);
    expect(cluster.raft('1').role).toBe('leader');
  });

  it('does not become quiescent without the option', () => {
    expect(quiescent({ quiesce: false }).raft('1').deadline).toBeLessThan(Infinity);
  });

  it('does not become quiescent until every follower has all entries and has acknowledged the announcement', () => {
    const cluster = new Cluster({ quiesce: true });
    cluster.elect('1');
    cluster.isolate('3');
    cluster.beat('1', 20 * HEARTBEAT_MS);
    expect(cluster.raft('1').deadline).toBeLessThan(Infinity);
    cluster.heal();
    cluster.cut('3', '1');
    cluster.beat('1', 20 * HEARTBEAT_MS);
    expect(cluster.raft('1').deadline).toBeLessThan(Infinity);
  });

  it('wakes up for a proposal', () => {
    const cluster = quiescent();
    cluster.pass(100 * ELECTION_MS.max);
    const index = cluster.propose('1');
    cluster.deliver('1', '2');
    expect(cluster.raft('2').deadline).toBeLessThan(Infinity);
    cluster.settle();
    cluster.beat('1', HEARTBEAT_MS);
    expect(cluster.ids.map((id) => cluster.raft(id).commitIndex)).toEqual([index, index, index]);
    expect(cluster.raft('1').role).toBe('leader');
  });

  it('wakes up for a read, and needs a heartbeat round before it serves lease reads', () => {
    const cluster = quiescent();
    cluster.pass(100 * ELECTION_MS.max);
    const reads = [cluster.read('1', 'lease'), cluster.read('2')];
    expect(cluster.reads.size).toBe(0);
    cluster.settle();
    expect(reads.map((read) => cluster.reads.get(read))).toEqual([2, 2]);
  });

  it('a read on a follower restarts its election timer, so it can detect a failed leader', () => {
    const cluster = quiescent();
    cluster.isolate('1');
    cluster.read('2');
    expect(cluster.raft('2').deadline).toBeLessThan(Infinity);
  });

  it('an election follows when the leader is disconnected', () => {
    const cluster = quiescent();
    cluster.crash('1');
    cluster.pass(10 * ELECTION_MS.max);
    // A transport reports the inbound and the outbound connection separately.
    for (const id of ['2', '2', '3']) cluster.call(id, (raft, now) => raft.peerDown('1', now));
    expect(cluster.raft('2').deadline).toBeGreaterThanOrEqual(cluster.now + ELECTION_MS.min);
    cluster.timeout('2');
    cluster.settle();
    expect(cluster.raft('2').role).toBe('leader');
  });

  it('nothing happens when another follower is disconnected', () => {
    const cluster = quiescent();
    cluster.call('2', (raft, now) => raft.peerDown('3', now));
    expect(cluster.raft('2').deadline).toBe(Infinity);
  });

  it('a restarted follower wakes the leader without deposing it', () => {
    const cluster = quiescent();
    cluster.crash('3');
    cluster.pass(10 * ELECTION_MS.max);
    cluster.restart('3');
    cluster.timeout('3');
    cluster.settle();
    cluster.beat('1', HEARTBEAT_MS);
    expect(cluster.raft('1').role).toBe('leader');
    expect(cluster.raft('3').leaderId).toBe('1');
  });

  it("a non-member's campaign wakes the group only if its log is up to date", () => {
    const cluster = quiescent();
    const campaign = { type: 'requestVote', from: '9', term: 5, preVote: true, transfer: false, storeId: '' } as const;
    for (const to of ['1', '2']) cluster.inject({ ...campaign, to, lastLogIndex: 1, lastLogTerm: 1 });
    expect(cluster.ids.map((id) => cluster.raft(id).deadline)).toEqual([Infinity, Infinity, Infinity]);
    cluster.inject({ ...campaign, to: '2', lastLogIndex: 9, lastLogTerm: 4 });
    expect(cluster.raft('2').deadline).toBeLessThan(Infinity);
  });

  it('a follower that has lost its connection only to the leader does not depose it', () => {
    const cluster = quiescent();
    cluster.cut('1', '3');
    cluster.cut('3', '1');
    cluster.call('1', (raft, now) => raft.peerDown('3', now));
    cluster.call('3', (raft, now) => raft.peerDown('1', now));
    for (let campaign = 0; campaign < 10; campaign++) {
      cluster.timeout('3');
      cluster.settle();
      cluster.beat('1', 8 * HEARTBEAT_MS);
      expect([cluster.raft('1').role, cluster.raft('1').isQuiescent, cluster.raft('2').isQuiescent]).toEqual([
        ...['leader', true, true],
      ]);
      expect(cluster.raft('2').term).toBe(1);
    }
  });

  it('a stale quiescence announcement is ignored', () => {
    const cluster = new Cluster({ quiesce: true });
    cluster.elect('1');
    cluster.beat('1', HEARTBEAT_MS);
    const [heartbeat] = (cluster.timeout('1'), cluster.wire('appendEntries', '1', '2'));
    cluster.settle();
    cluster.beat('1', HEARTBEAT_MS);
    cluster.inject({ ...heartbeat!, quiesce: true });
    expect(cluster.raft('2').deadline).toBeLessThan(Infinity);
  });

  it('a leader that shuts down wakes followers that became quiescent before it did', () => {
    const cluster = new Cluster({ quiesce: true });
    cluster.elect('1');
    cluster.beat('1', 2 * HEARTBEAT_MS);
    // Drop node 3's responses, so that the leader does not become quiescent.
    cluster.cut('3', '1');
    for (let beats = 0; cluster.raft('2').deadline < Infinity; beats++) {
      expect(beats).toBeLessThan(20);
      cluster.beat('1', HEARTBEAT_MS);
    }
    expect(cluster.raft('1').isQuiescent).toBe(false);
    expect(cluster.raft('1').finalHeartbeats(cluster.now)).toEqual(
      ['2', '3'].map((to) => expect.objectContaining({ type: 'appendEntries', to, quiesce: false })),
    );
  });

  it.each([
    ['a learner', { configuration: { voters: ['1', '2'], learners: ['3'] } }],
    ['a voter with priority 0', { own: { 3: { priority: 0 } } }],
  ])('%s that restarts unnoticed finds its leader', (_, options) => {
    const cluster = quiescent(options);
    expect(cluster.raft('1').isQuiescent).toBe(true);
    cluster.crash('3', 100);
    cluster.restart('3');
    cluster.timeout('3');
    cluster.settle();
    cluster.beat('1', HEARTBEAT_MS);
    expect(cluster.raft('3').leaderId).toBe('1');
    expect([cluster.raft('1').role, cluster.raft('1').term, cluster.raft('3').role]).toEqual(['leader', 1, 'follower']);
  });

  it('a node that gets no response asks for a leader with exponential backoff', () => {
    const cluster = new Cluster({ quiesce: true, configuration: { voters: ['1', '2'], learners: ['3'] } });
    cluster.isolate('3');
    const waits = Array.from({ length: 7 }, () => {
      const before = cluster.now;
      cluster.timeout('3');
      return Math.round((cluster.now - before) / ((ELECTION_MS.min + ELECTION_MS.max) / 2));
    });
    expect(waits).toEqual([1, 1, 2, 4, 8, 16, 16]);
  });

  it('a node that can no longer lead asks for a leader and does not count the responses as votes', () => {
    const cluster = new Cluster({ quiesce: true });
    cluster.isolate('2');
    cluster.timeout('2');
    cluster.holdDisk('2');
    expect(cluster.raft('2').role).toBe('preCandidate');
    cluster.call('2', (raft, now) => raft.storageFull(1, now));
    cluster.heal();
    cluster.timeout('2');
    cluster.settle();
    expect([cluster.raft('2').isHealthy, cluster.raft('2').role, cluster.raft('2').term]).toEqual([
      false,
      'follower',
      0,
    ]);
  });

  it('becomes quiescent although a learner, which never leads, has a higher priority', () => {
    const configuration = { voters: ['1', '2'], learners: ['3'] };
    expect(quiescent({ configuration, own: { 3: { priority: 2 } } }).raft('1').isQuiescent).toBe(true);
  });

  it('a delayed heartbeat does not wake a follower, which could then depose the leader (seed 20347)', () => {
    const cluster = quiescent();
    const earlier = cluster.delivered.findLast(
      (message) => message.type === 'appendEntries' && message.to === '2' && !message.quiesce,
    );
    cluster.inject(earlier!);
    expect(cluster.raft('2').deadline).toBe(Infinity);
  });
});

describe('a write to a quiescent group', () => {
  it('defers the heartbeat by at most one interval, even while more writes arrive', () => {
    const cluster = quiescent();
    const index = cluster.propose('1');
    cluster.pass(HEARTBEAT_MS / 2);
    cluster.propose('1');
    cluster.dropAll();
    expect(cluster.raft('1').deadline).toBe(cluster.now + HEARTBEAT_MS / 2);
    cluster.beat('1', 2 * HEARTBEAT_MS);
    expect(cluster.raft('1').commitIndex).toBe(index + 1);
  });

  it('keeps the group awake once writes are at most two heartbeat intervals apart on average', () => {
    const cluster = quiescent();
    const quiesces = (): boolean => {
      cluster.propose('1');
      cluster.settle();
      cluster.beat('1', HEARTBEAT_MS / 2);
      return cluster.raft('1').isQuiescent;
    };
    expect(Array.from({ length: 6 }, quiesces)).toEqual([true, true, true, false, false, false]);
  });

  it('needs a step for its last acknowledgment, which makes the deferred round due', () => {
    const cluster = quiescent({ commitNoticeDelayMs: 1 });
    cluster.propose('1');
    cluster.exchange('1', '2');
    cluster.deliver('1', '3');
    expect(cluster.raft('1').tryReceive(cluster.take('3', '1')[0]!, cluster.now)).toBe(false);
  });

  it('makes a leader without a quorum step down (thesis, section 6.2)', () => {
    const cluster = quiescent();
    cluster.isolate('1');
    cluster.propose('1');
    cluster.beat('1', ELECTION_MS.max);
    expect(cluster.raft('1').role).toBe('follower');
  });

  it('lets the leader hand over to a voter that now reports a higher priority', () => {
    const own = { 3: { priority: 1 } };
    const cluster = quiescent({ own });
    cluster.pass(10 * ELECTION_MS.max);
    own[3].priority = 2;
    cluster.crash('3');
    cluster.restart('3');
    cluster.propose('1');
    cluster.settle();
    cluster.beat('1', 3 * HEARTBEAT_MS);
    expect(cluster.raft('3').role).toBe('leader');
  });
});

describe('a poll from an empty member', () => {
  const poll = {
    type: 'requestVote',
    from: '3',
    term: 1,
    preVote: true,
    transfer: false,
    storeId: '',
    lastLogIndex: 0,
    lastLogTerm: 0,
  } as const;

  it('wakes no member', () => {
    const cluster = quiescent();
    for (const to of ['1', '2', '1']) {
      expect(cluster.inject({ ...poll, to }).effects.messages).toMatchObject([{ to: '3', granted: false }]);
      expect(cluster.raft(to).isQuiescent).toBe(true);
      cluster.pass(HEARTBEAT_MS);
    }
  });

  it('wakes a follower if the sender was its leader', () => {
    const cluster = quiescent();
    cluster.inject({ ...poll, from: '1', to: '2' });
    expect(cluster.raft('2').isQuiescent).toBe(false);
  });
});

describe('a group with an unreachable member', () => {
  /** Returns a group that became quiescent without node 3, which is missing an entry. */
  function quiescentWithout3(): Cluster {
    const cluster = quiescent();
    cluster.isolate('3');
    for (const id of ['1', '2']) cluster.call(id, (raft, now) => raft.peerDown('3', now));
    cluster.propose('1');
    cluster.settle();
    cluster.beat('1', 8 * HEARTBEAT_MS);
    return cluster;
  }

  it('stays quiescent when a follower is disconnected', () => {
    const cluster = quiescent();
    for (const id of ['1', '2']) cluster.call(id, (raft, now) => raft.peerDown('3', now));
    expect(cluster.ids.map((id) => cluster.raft(id).deadline)).toEqual([Infinity, Infinity, Infinity]);
  });

  it('becomes quiescent again after a command, but only once the reachable followers have it', () => {
    const cluster = quiescent();
    cluster.isolate('3');
    cluster.call('1', (raft, now) => raft.peerDown('3', now));
    cluster.cut('1', '2');
    cluster.propose('1');
    cluster.beat('1', 8 * HEARTBEAT_MS);
    expect(cluster.raft('1').deadline).toBeLessThan(Infinity);
    expect(quiescentWithout3().raft('1').deadline).toBe(Infinity);
  });

  it('does not become quiescent without a quorum: its leader steps down', () => {
    const cluster = quiescent();
    cluster.isolate('1');
    for (const peer of ['2', '3']) cluster.call('1', (raft, now) => raft.peerDown(peer, now));
    expect(cluster.raft('1').wakesAt).toBeLessThan(cluster.now);
    cluster.raft('1').hold(true);
    expect(cluster.raft('1').deadline).toBe(Infinity);
    cluster.raft('1').hold(false);
    cluster.beat('1', 2 * ELECTION_MS.max);
    expect(cluster.raft('1').role).toBe('follower');
  });

  it('does not depose a quiescent leader whose probe is late', () => {
    const cluster = quiescentWithout3();
    cluster.call('1', (raft, now) => raft.peerUp('3', now));
    cluster.pass(5 * ELECTION_MS.max);
    cluster.turn('1', {});
    expect(cluster.raft('1').role).toBe('leader');
  });

  it('becomes quiescent without a member that is connected but has not responded for a long time', () => {
    const cluster = quiescent();
    cluster.isolate('3');
    cluster.propose('1');
    cluster.settle();
    cluster.beat('1', 3 * ELECTION_MS.max);
    expect(cluster.raft('1').isQuiescent).toBe(false);
    cluster.beat('1', 2 * ELECTION_MS.max);
    expect(cluster.raft('1').isQuiescent).toBe(true);
  });

  it('probes the member once it is connected, with capped exponential backoff', () => {
    const cluster = quiescentWithout3();
    cluster.call('1', (raft, now) => raft.peerUp('3', now));
    const pauses: number[] = [];
    for (let look = 0; look < 8; look++) {
      const before = cluster.now;
      cluster.timeout('1');
      expect(cluster.wire('appendEntries', '1', '3').length).toBeGreaterThan(0);
      cluster.settle();
      pauses.push((cluster.now - before) / ELECTION_MS.max);
      expect([cluster.raft('1').isQuiescent, cluster.raft('2').isQuiescent]).toEqual([true, true]);
    }
    expect(pauses).toEqual([0, 1, 2, 4, 8, 16, 16, 16]);
    cluster.call('1', (raft, now) => raft.peerDown('3', now));
    expect(cluster.raft('1').deadline).toBe(Infinity);
  });

  it('catches the member up when it responds, then becomes quiescent again', () => {
    const cluster = quiescentWithout3();
    cluster.heal();
    cluster.call('1', (raft, now) => raft.peerUp('3', now));
    cluster.timeout('1');
    cluster.settle();
    expect(cluster.raft('3').isQuiescent).toBe(false);
    cluster.beat('1', 8 * HEARTBEAT_MS);
    expect(cluster.ids.map((id) => cluster.raft(id).commitIndex)).toEqual([3, 3, 3]);
    expect(cluster.ids.map((id) => cluster.raft(id).isQuiescent)).toEqual([true, true, true]);
  });

  it('is woken by the member even if the transport does not report it as connected', () => {
    const cluster = quiescentWithout3();
    cluster.heal();
    cluster.crash('3');
    cluster.restart('3');
    cluster.timeout('3');
    cluster.settle();
    cluster.beat('1', 8 * HEARTBEAT_MS);
    expect(cluster.raft('1').role).toBe('leader');
    expect(cluster.ids.map((id) => cluster.raft(id).commitIndex)).toEqual([3, 3, 3]);
    expect(cluster.ids.map((id) => cluster.raft(id).isQuiescent)).toEqual([true, true, true]);
  });

  it('is not woken by a late response while the host holds its next probe', () => {
    const cluster = quiescentWithout3();
    cluster.heal();
    cluster.call('1', (raft, now) => raft.peerUp('3', now));
    cluster.timeout('1');
    cluster.pass(ELECTION_MS.max);
    cluster.raft('1').hold(true);
    cluster.settle();
    expect(cluster.raft('1').isQuiescent).toBe(true);
    cluster.raft('1').hold(false);
    cluster.beat('1', 8 * HEARTBEAT_MS);
    expect(cluster.raft('3').commitIndex).toBe(3);
  });

  it('is woken by any message from the member', () => {
    const cluster = quiescentWithout3();
    cluster.inject({
      type: 'appendEntriesResponse',
      from: '3',
      to: '1',
      term: cluster.raft('1').term,
      round: 1,
      matchIndex: 2,
      rejection: undefined,
      storeId: '',
      priority: 1,
    });
    expect(cluster.raft('1').isQuiescent).toBe(false);
  });

  it('does not let a lagging member become quiescent', () => {
    const cluster = quiescent();
    cluster.isolate('3');
    cluster.call('1', (raft, now) => raft.peerDown('3', now));
    cluster.propose('1');
    cluster.settle();
    cluster.beat('1', 8 * HEARTBEAT_MS);
    cluster.call('1', (raft, now) => raft.peerUp('3', now));
    cluster.timeout('1');
    expect(cluster.wire('appendEntries', '1').map(({ to, quiesce }) => [to, quiesce])).toEqual([
      ['2', true],
      // One heartbeat may overtake the entry, and the other checks whether the entry has arrived.
      ['3', false],
      ['3', false],
    ]);
  });
});

describe('a host with many groups', () => {
  it('postpones a campaign until the host releases its hold, and still follows a leader in the meantime', () => {
    const cluster = new Cluster();
    cluster.pass(ELECTION_MS.max);
    cluster.raft('2').hold(true);
    expect(cluster.raft('2').wakesAt).toBeLessThanOrEqual(cluster.now);
    expect(cluster.raft('2').deadline).toBe(Infinity);
    cluster.turn('2', { onTime: true });
    expect(cluster.raft('2').role).toBe('follower');
    cluster.timeout('1');
    cluster.settle();
    expect(cluster.raft('2').leaderId).toBe('1');
    expect(cluster.raft('2').wakesAt).toBeGreaterThan(cluster.now);
    cluster.pass(ELECTION_MS.max);
    cluster.raft('2').hold(false);
    cluster.turn('2', { onTime: true });
    expect(cluster.raft('2').role).toBe('preCandidate');
  });
});
