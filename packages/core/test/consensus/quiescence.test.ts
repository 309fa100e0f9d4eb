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

describe('a group with nothing to do', () => {
  it('becomes quiescent: no message, no deadline', () => {
    const cluster = quiescent();
    expect(cluster.ids.map((id) => cluster.raft(id).deadline)).toEqual([Infinity, Infinity, Infinity]);
    cluster.pass(100 * ELECTION_MS.max);
    for (const id of cluster.ids) expect(cluster.turn(id, {}).effects.messages).toEqual([]);
    expect(cluster.raft('1').role).toBe('leader');
  });

  it('does not become quiescent without the option', () => {
    expect(quiescent({ quiesce: false }).raft('1').deadline).toBeLessThan(Infinity);
  });

  it('does not become quiescent before every follower has all entries and knows', () => {
    const cluster = new Cluster({ quiesce: true });
    cluster.elect('1');
    cluster.isolate('3');
    cluster.beat('1', 20 * HEARTBEAT_MS);
    expect(cluster.raft('1').deadline).toBeLessThan(Infinity);
    cluster.mend();
    cluster.cut('3', '1');
    cluster.beat('1', 20 * HEARTBEAT_MS);
    expect(cluster.raft('1').deadline).toBeLessThan(Infinity);
  });

  it('a proposal wakes it', () => {
    const cluster = quiescent();
    cluster.pass(100 * ELECTION_MS.max);
    const index = cluster.propose('1');
    cluster.settle();
    cluster.beat('1', HEARTBEAT_MS);
    expect(cluster.ids.map((id) => cluster.raft(id).commitIndex)).toEqual([index, index, index]);
    expect(cluster.raft('1').role).toBe('leader');
    expect(cluster.raft('2').deadline).toBeLessThan(Infinity);
  });

  it('a read wakes it, and a lease needs a round first', () => {
    const cluster = quiescent();
    cluster.pass(100 * ELECTION_MS.max);
    const reads = [cluster.read('1', 'lease'), cluster.read('2')];
    expect(cluster.reads.size).toBe(0);
    cluster.settle();
    expect(reads.map((read) => cluster.reads.get(read))).toEqual([2, 2]);
  });

  it('a follower whose read gets no answer finds out that its leader is gone', () => {
    const cluster = quiescent();
    cluster.isolate('1');
    cluster.read('2');
    expect(cluster.raft('2').deadline).toBeLessThan(Infinity);
  });

  it('an election follows when the leader is disconnected', () => {
    const cluster = quiescent();
    cluster.crash('1');
    cluster.pass(10 * ELECTION_MS.max);
    for (const id of ['2', '3']) cluster.call(id, (raft, now) => raft.peerDown('1', now));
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

  it('a follower that was restarted wakes the leader and does not depose it', () => {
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

  it('a removed node that has missed its removal wakes no member with its campaigns; one with an up-to-date log does', () => {
    const cluster = quiescent();
    const campaign = { type: 'requestVote', from: '9', term: 5, preVote: true, transfer: false, storeId: '' } as const;
    for (const to of ['1', '2']) cluster.hand({ ...campaign, to, lastLogIndex: 1, lastLogTerm: 1 });
    expect(cluster.ids.map((id) => cluster.raft(id).deadline)).toEqual([Infinity, Infinity, Infinity]);
    cluster.hand({ ...campaign, to: '2', lastLogIndex: 9, lastLogTerm: 4 });
    expect(cluster.raft('2').deadline).toBeLessThan(Infinity);
  });

  it('a follower that has lost contact with the leader only does not depose it', () => {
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

  it('a late announcement of an earlier quiescence has no effect', () => {
    const cluster = new Cluster({ quiesce: true });
    cluster.elect('1');
    cluster.beat('1', HEARTBEAT_MS);
    const [heartbeat] = (cluster.timeout('1'), cluster.wire('appendEntries', '1', '2'));
    cluster.settle();
    cluster.beat('1', HEARTBEAT_MS);
    cluster.hand({ ...heartbeat!, quiesce: true });
    expect(cluster.raft('2').deadline).toBeLessThan(Infinity);
  });

  it('followers that are quiescent before their leader learn of its end', () => {
    const cluster = new Cluster({ quiesce: true });
    cluster.elect('1');
    cluster.beat('1', 2 * HEARTBEAT_MS);
    // Its answers are lost, so the leader does not become quiescent.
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
    ['one of priority 0', { own: { 3: { priority: 0 } } }],
  ])('%s that was restarted without anybody’s notice finds its leader', (_, options) => {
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

  it('a node without answers asks for a leader less and less often', () => {
    const cluster = new Cluster({ quiesce: true, configuration: { voters: ['1', '2'], learners: ['3'] } });
    cluster.isolate('3');
    const waits = Array.from({ length: 7 }, () => {
      const before = cluster.now;
      cluster.timeout('3');
      return Math.round((cluster.now - before) / ((ELECTION_MS.min + ELECTION_MS.max) / 2));
    });
    expect(waits).toEqual([1, 1, 2, 4, 8, 16, 16]);
  });

  it('a node that can lead no more asks for a leader, and is not elected by the answers', () => {
    const cluster = new Cluster({ quiesce: true });
    cluster.isolate('2');
    cluster.timeout('2');
    cluster.holdDisk('2');
    expect(cluster.raft('2').role).toBe('preCandidate');
    cluster.call('2', (raft, now) => raft.storageFull(1, now));
    cluster.mend();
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

  it('nor does a late heartbeat of before wake a follower, which would depose the leader (seed 20347)', () => {
    const cluster = quiescent();
    const earlier = cluster.handed.findLast(
      (message) => message.type === 'appendEntries' && message.to === '2' && !message.quiesce,
    );
    cluster.hand(earlier!);
    expect(cluster.raft('2').deadline).toBe(Infinity);
  });
});

describe('a group with an unreachable member', () => {
  /** Quiescent without 3, which lacks an entry. */
  function restingWithout3(): Cluster {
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

  it('becomes quiescent again after a command, but only once the others have it', () => {
    const cluster = quiescent();
    cluster.isolate('3');
    cluster.call('1', (raft, now) => raft.peerDown('3', now));
    cluster.cut('1', '2');
    cluster.propose('1');
    cluster.beat('1', 8 * HEARTBEAT_MS);
    expect(cluster.raft('1').deadline).toBeLessThan(Infinity);
    expect(restingWithout3().raft('1').deadline).toBe(Infinity);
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
    const cluster = restingWithout3();
    cluster.call('1', (raft, now) => raft.peerUp('3', now));
    cluster.pass(5 * ELECTION_MS.max);
    cluster.turn('1', {});
    expect(cluster.raft('1').role).toBe('leader');
  });

  it('becomes quiescent without a member that has not answered for long, although its connection is up', () => {
    const cluster = quiescent();
    cluster.isolate('3');
    cluster.propose('1');
    cluster.settle();
    cluster.beat('1', 3 * ELECTION_MS.max);
    expect(cluster.raft('1').isQuiescent).toBe(false);
    cluster.beat('1', 2 * ELECTION_MS.max);
    expect(cluster.raft('1').isQuiescent).toBe(true);
  });

  it('probes the member once it is connected, with pauses that grow to a limit', () => {
    const cluster = restingWithout3();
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

  it('brings the member up to date when it answers, and becomes quiescent with it', () => {
    const cluster = restingWithout3();
    cluster.mend();
    cluster.call('1', (raft, now) => raft.peerUp('3', now));
    cluster.timeout('1');
    cluster.settle();
    expect(cluster.raft('3').isQuiescent).toBe(false);
    cluster.beat('1', 8 * HEARTBEAT_MS);
    expect(cluster.ids.map((id) => cluster.raft(id).commitIndex)).toEqual([3, 3, 3]);
    expect(cluster.ids.map((id) => cluster.raft(id).isQuiescent)).toEqual([true, true, true]);
  });

  it('is woken by the member, also when the transport does not report it as connected', () => {
    const cluster = restingWithout3();
    cluster.mend();
    cluster.crash('3');
    cluster.restart('3');
    cluster.timeout('3');
    cluster.settle();
    cluster.beat('1', 8 * HEARTBEAT_MS);
    expect(cluster.raft('1').role).toBe('leader');
    expect(cluster.ids.map((id) => cluster.raft(id).commitIndex)).toEqual([3, 3, 3]);
    expect(cluster.ids.map((id) => cluster.raft(id).isQuiescent)).toEqual([true, true, true]);
  });

  it('is woken by any message of the member', () => {
    const cluster = restingWithout3();
    cluster.hand({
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
      // A heartbeat that may overtake the entry, and one that asks whether it has arrived.
      ['3', false],
      ['3', false],
    ]);
  });
});

describe('a host with many groups', () => {
  it('postpones a campaign until the host permits it, or there is a leader', () => {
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
