import { describe, expect, it } from 'vitest';
import { Cluster, ELECTION_MS, HEARTBEAT_MS } from './support/cluster.js';

describe('leadership transfer (thesis, section 3.10)', () => {
  it('the target gets a TimeoutNow once its disk has all entries, and wins although the leader is alive', () => {
    const cluster = new Cluster();
    cluster.elect('1');
    cluster.holdDisk('2');
    cluster.propose('1');
    expect(cluster.call('1', (raft, now) => raft.transferLeadership('2', now))).toBeUndefined();
    cluster.settle();
    expect(cluster.wire('timeoutNow')).toEqual([]);
    expect(cluster.raft('1').role).toBe('leader');
    cluster.sync('2');
    cluster.deliver('2', '1');
    expect(cluster.wire('timeoutNow', '1', '2').length).toBe(1);
    cluster.deliver('1', '2');
    cluster.sync('2');
    expect(cluster.wire('requestVote', '2', '3')).toMatchObject([{ preVote: false, transfer: true, term: 2 }]);
    cluster.settle();
    cluster.sync('2');
    cluster.settle();
    expect(cluster.view('2')).toMatchObject({ role: 'leader', term: 2 });
    expect(cluster.seen('transfer', '1')).toEqual([{ leaderId: '2', reason: '2 is the leader' }]);
  });

  it('the default target is the voter with the most entries', () => {
    const cluster = new Cluster({ nodes: 5 });
    cluster.elect('1');
    cluster.isolate('2', '4');
    cluster.propose('1');
    cluster.settle();
    cluster.heal();
    cluster.call('1', (raft, now) => raft.transferLeadership(undefined, now));
    cluster.settle();
    expect(cluster.raft('3').role).toBe('leader');
  });

  it('the default target is never a disconnected voter, even in a quiescent group', () => {
    const cluster = new Cluster({ quiesce: true });
    cluster.elect('1');
    cluster.beat('1', 8 * HEARTBEAT_MS);
    expect(cluster.raft('1').isQuiescent).toBe(true);
    cluster.crash('2');
    cluster.call('1', (raft, now) => raft.peerDown('2', now));
    cluster.call('1', (raft, now) => raft.transferLeadership(undefined, now));
    cluster.settle();
    expect(cluster.raft('3').role).toBe('leader');
  });

  it('proposals are rejected during a transfer, and accepted ones are not lost', () => {
    const cluster = new Cluster();
    cluster.elect('1');
    const index = cluster.propose('1');
    cluster.call('1', (raft, now) => raft.transferLeadership('2', now));
    expect(cluster.raft('1').validateProposal(1)).toBe('transferring');
    expect(() => cluster.propose('1')).toThrow('transferring');
    expect(cluster.change('1', { remove: ['3'] })).toEqual({ why: 'transferring' });
    cluster.settle();
    expect(cluster.raft('2').commitIndex).toBeGreaterThan(index);
  });

  it('a transfer times out after an election timeout, and proposals are accepted again', () => {
    const cluster = new Cluster();
    cluster.elect('1');
    cluster.isolate('2');
    cluster.call('1', (raft, now) => raft.transferLeadership('2', now));
    cluster.beat('1', ELECTION_MS.max - 1);
    expect(cluster.raft('1').validateProposal(1)).toBe('transferring');
    cluster.beat('1', 2);
    expect(cluster.raft('1').validateProposal(1)).toBeUndefined();
    expect(cluster.seen('transfer', '1')).toEqual([
      { leaderId: undefined, reason: '2 did not take over within an election timeout' },
    ]);
  });

  it('a lost TimeoutNow is sent again', () => {
    const cluster = new Cluster();
    cluster.elect('1');
    cluster.call('1', (raft, now) => raft.transferLeadership('2', now));
    expect(cluster.wire('timeoutNow').length).toBe(1);
    cluster.dropAll();
    cluster.beat('1', 2 * HEARTBEAT_MS);
    expect(cluster.raft('2').role).toBe('leader');
  });

  it('a TimeoutNow from another term or from a non-leader is ignored', () => {
    const cluster = new Cluster();
    cluster.elect('1');
    const order = { type: 'timeoutNow', from: '1', to: '2', term: 1 } as const;
    cluster.inject({ ...order, term: 0 });
    cluster.inject({ ...order, term: 2 });
    cluster.inject({ ...order, from: '3' });
    expect(cluster.view('2')).toMatchObject({ role: 'follower', term: 1 });
    cluster.inject(order);
    expect(cluster.view('2')).toMatchObject({ role: 'candidate', term: 2 });
    cluster.inject(order);
    expect(cluster.raft('2').term).toBe(2);
  });

  it('a learner ignores TimeoutNow and cannot be a transfer target', () => {
    const cluster = new Cluster({ configuration: { voters: ['1', '2'], learners: ['3'] } });
    cluster.elect('1');
    const message = 'cannot transfer leadership to node 3: not a voter';
    expect(cluster.call('1', (raft, now) => raft.transferLeadership('3', now))).toEqual({ why: 'invalid', message });
    cluster.inject({ type: 'timeoutNow', from: '1', to: '3', term: 1 });
    expect(cluster.raft('3').role).toBe('follower');
  });

  it('a transfer is rejected on a non-leader, during another transfer, or if the target is the leader', () => {
    const cluster = new Cluster();
    cluster.elect('1');
    const transfer = (id: string, to: string | undefined): unknown =>
      cluster.call(id, (raft, now) => raft.transferLeadership(to, now));
    expect(transfer('2', '3')).toEqual({ why: 'notLeader' });
    expect(transfer('1', '1')).toEqual({ why: 'invalid', message: 'node 1 is already the leader' });
    expect(transfer('1', '2')).toBeUndefined();
    expect(transfer('1', '3')).toEqual({ why: 'transferring' });
  });

  it('a transfer reports the new leader if a third node wins the election', () => {
    const cluster = new Cluster();
    cluster.elect('1');
    cluster.isolate('1');
    cluster.call('1', (raft, now) => raft.transferLeadership('2', now));
    cluster.elect('3');
    cluster.heal();
    cluster.beat('3', HEARTBEAT_MS);
    expect(cluster.seen('transfer', '1')).toEqual([{ leaderId: '3', reason: '3 is the leader' }]);
  });
});

describe('priority', () => {
  it('a stable leader transfers leadership to a higher-priority voter', () => {
    const cluster = new Cluster({ own: { 3: { priority: 5 } } });
    cluster.elect('1');
    cluster.beat('1', 3 * ELECTION_MS.max);
    expect(cluster.raft('1').role).toBe('leader');
    cluster.beat('1', 2 * ELECTION_MS.max);
    expect(cluster.raft('3').role).toBe('leader');
  });

  it('a node of priority 0 campaigns after four election timeouts without a leader, or after a TimeoutNow', () => {
    const cluster = new Cluster({ own: { 3: { priority: 0 } } });
    const begunAt = cluster.now;
    for (let left = 10; left > 0 && cluster.raft('3').role === 'follower'; left--) cluster.timeout('3');
    expect(cluster.raft('3').role).toBe('preCandidate');
    expect(cluster.now - begunAt).toBe(4 * ((ELECTION_MS.min + ELECTION_MS.max) / 2));
    cluster.dropAll();
    cluster.elect('1');
    cluster.call('1', (raft, now) => raft.transferLeadership('3', now));
    cluster.settle();
    expect(cluster.raft('3').role).toBe('leader');
  });

  it.each([
    ['is full', (cluster: Cluster) => cluster.fill('2')],
    ['hangs', (cluster: Cluster) => cluster.holdDisk('2')],
  ])('a higher-priority voter whose disk %s does not cause proposals to be blocked', (_, injectFault) => {
    const cluster = new Cluster({ own: { 2: { priority: 2 } } });
    cluster.elect('1');
    injectFault(cluster);
    for (let beats = 0; beats < 40 * (ELECTION_MS.max / HEARTBEAT_MS); beats++) {
      expect(cluster.raft('1').validateProposal(1)).toBeUndefined();
      cluster.propose('1');
      cluster.beat('1', HEARTBEAT_MS);
    }
  });

  it('transfers to a higher-priority voter that keeps losing elections back off exponentially', () => {
    const cluster = new Cluster({ nodes: 5, own: { 3: { priority: 5 } } });
    // Node 3 can reach only the leader.
    for (const id of ['2', '4', '5']) cluster.cut('3', id);
    const tries = (): number => cluster.delivered.filter(({ type }) => type === 'timeoutNow').length;
    const waits: number[] = [];
    for (let tried = 0; tried < 4; tried = tries()) {
      cluster.elect('1');
      const electedAt = cluster.now;
      while (tries() === tried) cluster.beat('1', HEARTBEAT_MS);
      waits.push(Math.round((cluster.now - electedAt) / ELECTION_MS.max));
    }
    expect(waits).toEqual([4, 8, 16, 32]);
  });
});
