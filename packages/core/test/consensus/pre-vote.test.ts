import { describe, expect, it } from 'vitest';
import type { RequestVote } from '../../src/messages.js';
import { Cluster, ELECTION_MS, HEARTBEAT_MS, requestVote } from './support/cluster.js';

describe('pre-vote (thesis, section 9.6)', () => {
  it('a partitioned node does not increase its term or depose the leader when it reconnects', () => {
    const cluster = new Cluster();
    cluster.elect('1');
    cluster.isolate('3');
    for (let times = 0; times < 5; times++) {
      cluster.settle();
      cluster.beat('1', cluster.raft('3').deadline - cluster.now);
      cluster.timeout('3');
    }
    expect(cluster.view('3')).toMatchObject({ role: 'preCandidate', term: 1 });
    cluster.heal();
    cluster.settle();
    cluster.beat('1', HEARTBEAT_MS);
    expect(cluster.view('1')).toMatchObject({ role: 'leader', term: 1 });
    expect(cluster.view('3')).toMatchObject({ role: 'follower', leaderId: '1', term: 1 });
  });

  it("does not change the receiver's term, vote, timer or storage", () => {
    const cluster = new Cluster();
    cluster.timeout('1');
    const { deadline } = cluster.raft('2');
    const disk = cluster.disks.get('2')!.hardState;
    cluster.deliver('1', '2');
    expect(cluster.wire('requestVoteResponse', '2', '1')).toMatchObject([{ preVote: true, granted: true, term: 1 }]);
    expect(cluster.view('2')).toMatchObject({ term: 0, votedFor: undefined, role: 'follower', deadline });
    expect(cluster.disks.get('2')!.hardState).toBe(disk);
  });

  it("does not change the candidate's term or vote", () => {
    const cluster = new Cluster({ hardStates: { 1: { term: 4, votedFor: '2' }, 2: { term: 4 } } });
    cluster.timeout('1');
    expect(cluster.view('1')).toMatchObject({ role: 'preCandidate', term: 4, votedFor: '2' });
    expect(cluster.wire('requestVote', '1', '2')).toMatchObject([{ term: 5, preVote: true }]);
  });

  it('is rejected while a leader is in contact, and granted after the minimum election timeout without one', () => {
    const cluster = new Cluster();
    cluster.elect('1');
    cluster.isolate('1');
    cluster.pass(ELECTION_MS.min - 1);
    const ask = requestVote({ preVote: true });
    cluster.inject(ask);
    cluster.pass(1);
    cluster.inject(ask);
    expect(cluster.wire('requestVoteResponse', '2', '3').map(({ granted }) => granted)).toEqual([false, true]);
  });

  it('is rejected by the leader', () => {
    const cluster = new Cluster();
    cluster.elect('1');
    cluster.pass(10 * ELECTION_MS.max);
    cluster.inject(requestVote({ to: '1', preVote: true }));
    expect(cluster.wire('requestVoteResponse', '1', '3')).toMatchObject([{ granted: false, term: 1 }]);
  });

  it("is rejected if the candidate's log is out of date", () => {
    const cluster = new Cluster({ logs: { 1: [1], 2: [1, 1], 3: [1, 1] } });
    cluster.timeout('1');
    cluster.settle();
    expect(cluster.view('1')).toMatchObject({ role: 'follower', term: 1 });
    expect(cluster.raft('2').term).toBe(1);
  });

  it('responses are never counted as real votes', () => {
    const cluster = new Cluster({ nodes: 5 });
    cluster.timeout('1');
    for (const id of ['2', '3', '4', '5']) cluster.deliver('1', id);
    cluster.deliver('2', '1');
    cluster.deliver('3', '1');
    expect(cluster.view('1')).toMatchObject({ role: 'candidate', term: 1 });
    cluster.deliver('4', '1');
    cluster.deliver('5', '1');
    expect(cluster.raft('1').role).toBe('candidate');
    cluster.settle();
    expect(cluster.raft('1').role).toBe('leader');
  });

  it('responses from an earlier campaign do not count in a later one', () => {
    const cluster = new Cluster({ nodes: 3, hardStates: { 1: { term: 1 } } });
    cluster.timeout('1');
    cluster.deliver('1', '2');
    const [late] = cluster.wire('requestVoteResponse', '2', '1');
    cluster.dropAll();
    cluster.inject({ ...late!, granted: false, term: 7 });
    cluster.timeout('1');
    expect(cluster.view('1')).toMatchObject({ role: 'preCandidate', term: 7 });
    cluster.inject(late!);
    expect(cluster.raft('1').role).toBe('preCandidate');
  });

  it('a node adopts the higher term in a rejection', () => {
    const cluster = new Cluster({ hardStates: { 2: { term: 5 } } });
    cluster.timeout('1');
    cluster.exchange('1', '2');
    expect(cluster.view('1')).toMatchObject({ role: 'follower', term: 5 });
    cluster.timeout('1');
    cluster.settle();
    expect(cluster.view('1')).toMatchObject({ role: 'leader', term: 6 });
  });

  it('a pre-candidate that sees the leader of its term becomes its follower', () => {
    const cluster = new Cluster();
    cluster.elect('1');
    cluster.timeout('3');
    expect(cluster.raft('3').role).toBe('preCandidate');
    cluster.take('3', '1');
    cluster.timeout('1');
    cluster.deliver('1', '3');
    expect(cluster.view('3')).toMatchObject({ role: 'follower', leaderId: '1', term: 1 });
  });

  it('without pre-vote, a node that reconnects forces a higher term', () => {
    const cluster = new Cluster({ preVote: false });
    cluster.elect('1');
    cluster.isolate('3');
    cluster.timeout('3');
    cluster.settle();
    cluster.heal();
    cluster.timeout('1');
    cluster.settle();
    expect(cluster.view('1')).toMatchObject({ role: 'follower', term: 2 });
  });
});

describe('protection against disruptive candidates (thesis, section 4.2.3)', () => {
  const removedNodeRequest = (to: string, transfer: boolean): RequestVote =>
    requestVote({ from: 'removed', to, term: 9, transfer, lastLogIndex: 9, lastLogTerm: 8 });

  it('a removed node that campaigns is ignored by the leader and its followers', () => {
    const cluster = new Cluster();
    cluster.elect('1');
    for (const id of cluster.ids) cluster.inject(removedNodeRequest(id, false));
    expect(cluster.ids.map((id) => cluster.raft(id).term)).toEqual([1, 1, 1]);
    expect(cluster.raft('1').role).toBe('leader');
    expect(cluster.wire('requestVoteResponse')).toEqual([]);
  });

  it('a candidate is not ignored during a leadership transfer', () => {
    const cluster = new Cluster();
    cluster.elect('1');
    cluster.inject(removedNodeRequest('2', true));
    expect(cluster.raft('2').term).toBe(9);
  });

  it('a candidate is not ignored after the minimum election timeout without a leader', () => {
    const cluster = new Cluster({ checked: false });
    cluster.elect('1');
    cluster.pass(ELECTION_MS.min);
    cluster.inject(removedNodeRequest('2', false));
    expect(cluster.view('2')).toMatchObject({ term: 9, votedFor: 'removed' });
  });
});
