import { describe, expect, it } from 'vitest';
import { Cluster, ELECTION_MS, requestVote } from './support/cluster.js';

describe('leader election (paper, section 5.2)', () => {
  it('a node without a leader campaigns and becomes leader once a majority votes for it', () => {
    const cluster = new Cluster({ nodes: 5, preVote: false });
    cluster.timeout('1');
    expect(cluster.view('1')).toMatchObject({ role: 'candidate', term: 1, votedFor: '1' });
    cluster.exchange('1', '2');
    expect(cluster.raft('1').role).toBe('candidate');
    cluster.exchange('1', '3');
    expect(cluster.view('1')).toMatchObject({ role: 'leader', leaderId: '1' });
    cluster.settle();
    for (const id of ['2', '3', '4', '5'])
      expect(cluster.view(id)).toMatchObject({ role: 'follower', term: 1, leaderId: '1' });
  });

  it('picks a new random timeout in [min, max) each time', () => {
    const draws = [0, 0.9, 0.5, 0.999];
    const cluster = new Cluster({ nodes: 1, random: () => draws.shift() ?? 0.25, checked: false });
    cluster.holdDisk('1');
    const timeouts = [0, 1, 2].map(() => {
      const timeout = cluster.raft('1').deadline - cluster.now;
      cluster.sync('1');
      cluster.crash('1');
      cluster.restart('1');
      return timeout;
    });
    expect(timeouts).toEqual([50, 95, 75]);
  });

  it('a failed campaign is retried after a new timeout', () => {
    const draws = [0, 0, 0, 0.9, 0.4];
    const cluster = new Cluster({ random: () => draws.shift() ?? 0 });
    cluster.timeout('1');
    expect(cluster.raft('1').deadline - cluster.now).toBe(95);
    cluster.dropAll();
    cluster.timeout('1');
    expect(cluster.raft('1').deadline - cluster.now).toBe(70);
    cluster.settle();
    expect(cluster.raft('1').role).toBe('leader');
  });

  it('a node votes only for the first candidate in a term, and grants its duplicate requests', () => {
    const cluster = new Cluster({ preVote: false });
    cluster.timeout('1');
    cluster.timeout('2');
    const [request] = cluster.wire('requestVote', '1', '3');
    cluster.deliver('1', '3');
    cluster.deliver('2', '3');
    cluster.inject(request!);
    expect(cluster.wire('requestVoteResponse', '3').map(({ to, granted }) => [to, granted])).toEqual([
      ['1', true],
      ['2', false],
      ['1', true],
    ]);
    expect(cluster.raft('3').votedFor).toBe('1');
  });

  it('a vote survives a restart', () => {
    const cluster = new Cluster({ preVote: false });
    cluster.timeout('1');
    cluster.timeout('2');
    cluster.deliver('1', '3');
    cluster.crash('3');
    cluster.restart('3');
    expect(cluster.view('3')).toMatchObject({ term: 1, votedFor: '1' });
    cluster.deliver('2', '3');
    expect(cluster.wire('requestVoteResponse', '3', '2')).toMatchObject([{ granted: false, storeId: '' }]);
  });

  it('a follower that knows the leader of a term rejects other candidates in that term, even if it has not voted', () => {
    const cluster = new Cluster({ preVote: false });
    cluster.timeout('1');
    cluster.exchange('1', '2');
    cluster.take('1', '3');
    const received = cluster.wire('appendEntries', '1', '3');
    expect(received).toEqual([]);
    cluster.timeout('1');
    cluster.deliver('1', '3');
    expect(cluster.view('3')).toMatchObject({ term: 1, leaderId: '1', votedFor: undefined });
    cluster.pass(ELECTION_MS.max);
    cluster.inject(requestVote({ from: '2', to: '3', term: 1, lastLogIndex: 9 }));
    expect(cluster.wire('requestVoteResponse', '3', '2')).toMatchObject([{ granted: false, storeId: '' }]);
  });

  it('a voter restarts its election timeout when it grants its vote', () => {
    const cluster = new Cluster({ preVote: false });
    cluster.timeout('1');
    const { deadline } = cluster.raft('2');
    cluster.deliver('1', '2');
    expect(cluster.raft('2').deadline).toBe(cluster.now + 75);
    cluster.pass(30);
    cluster.inject({ ...cluster.wire('requestVoteResponse', '2', '1')[0]!, to: '1' });
    cluster.deliver('1', '2');
    expect(cluster.raft('2').deadline).toBeGreaterThan(deadline + 20);
  });

  it('a follower keeps its election timeout when it rejects a candidate with a higher term', () => {
    const cluster = new Cluster({ preVote: false, checkQuorum: false });
    cluster.elect('1');
    cluster.settle();
    const { deadline } = cluster.raft('2');
    cluster.pass(ELECTION_MS.min - 1);
    cluster.inject(requestVote({ term: 5, lastLogIndex: 0, lastLogTerm: 0 }));
    expect(cluster.view('2')).toMatchObject({ term: 5, votedFor: undefined });
    expect(cluster.raft('2').deadline).toBe(deadline);
  });

  it('a duplicate vote request in the same term restarts the election timeout again', () => {
    const cluster = new Cluster({ preVote: false });
    cluster.timeout('1');
    const [request] = cluster.wire('requestVote', '1', '2');
    cluster.deliver('1', '2');
    cluster.pass(30);
    cluster.inject(request!);
    expect(cluster.raft('2').deadline).toBe(cluster.now + 75);
  });

  it('a candidate that sees a leader of the same term becomes its follower, and keeps its vote', () => {
    const cluster = new Cluster({ preVote: false });
    cluster.timeout('1');
    cluster.timeout('2');
    cluster.exchange('1', '3');
    expect(cluster.raft('1').role).toBe('leader');
    expect(cluster.raft('2').role).toBe('candidate');
    cluster.deliver('1', '2');
    expect(cluster.view('2')).toMatchObject({ role: 'follower', term: 1, leaderId: '1', votedFor: '2' });
  });

  it('after a split vote, there is no leader until the next election', () => {
    const cluster = new Cluster({ nodes: 4, preVote: false });
    cluster.timeout('1');
    cluster.timeout('2');
    cluster.deliver('1', '3');
    cluster.deliver('2', '4');
    cluster.settle();
    expect(cluster.ids.map((id) => cluster.raft(id).role)).not.toContain('leader');
    cluster.elect('2');
    expect(cluster.raft('2').term).toBe(2);
  });

  it('half of an even number of voters is not a majority', () => {
    const cluster = new Cluster({ nodes: 4, preVote: false });
    cluster.timeout('1');
    cluster.exchange('1', '2');
    expect(cluster.raft('1').role).toBe('candidate');
    cluster.exchange('1', '3');
    expect(cluster.raft('1').role).toBe('leader');
  });

  it('a candidate that is rejected by a majority becomes a follower and keeps its vote', () => {
    const cluster = new Cluster({ preVote: false, logs: { 1: [1], 2: [1, 1], 3: [1, 1] } });
    cluster.timeout('1');
    cluster.settle();
    expect(cluster.view('1')).toMatchObject({ role: 'follower', term: 2, votedFor: '1', leaderId: undefined });
    expect(cluster.reasons.get('1')).toContain('failed to win a majority of the votes');
  });

  it('a single voter elects itself, commits and reads', () => {
    const cluster = new Cluster({ nodes: 1 });
    cluster.timeout('1');
    expect(cluster.view('1')).toMatchObject({ role: 'leader', term: 1, commitIndex: 1 });
    expect(cluster.propose('1')).toBe(2);
    expect(cluster.raft('1').commitIndex).toBe(2);
    expect(cluster.reads.get(cluster.read('1'))).toBe(2);
    cluster.pass(100 * ELECTION_MS.max);
    cluster.turn('1');
    expect(cluster.raft('1').role).toBe('leader');
  });

  it('a learner never campaigns', () => {
    const cluster = new Cluster({ configuration: { voters: ['1', '2'], learners: ['3'] } });
    expect(cluster.raft('3').deadline).toBe(Number.POSITIVE_INFINITY);
    cluster.pass(1000);
    cluster.turn('3');
    cluster.elect('1');
    expect(cluster.view('3')).toMatchObject({ role: 'follower', term: 1, leaderId: '1' });
    expect(cluster.reasons.get('3')).toEqual(['1 is the leader']);
  });
});

describe('election restriction (paper, section 5.4.1)', () => {
  const vote = (candidate: number[], voter: number[]): boolean => {
    const cluster = new Cluster({ preVote: false, logs: { 1: candidate, 2: voter }, checked: false });
    cluster.timeout('1');
    cluster.timeout('1');
    cluster.timeout('1');
    const request = cluster.wire('requestVote', '1', '2').at(-1)!;
    cluster.inject(request);
    expect(request.term).toBeGreaterThan(voter.at(-1) ?? 0);
    return cluster.wire('requestVoteResponse', '2', '1')[0]!.granted;
  };

  it("a vote is granted only if the candidate's log is at least as up-to-date, by last term and then by length", () => {
    expect(vote([], [])).toBe(true);
    expect(vote([1], [1])).toBe(true);
    expect(vote([1, 1], [1])).toBe(true);
    expect(vote([1], [1, 1])).toBe(false);
    expect(vote([1, 2], [1, 1, 1])).toBe(true);
    expect(vote([1, 1, 1], [1, 2])).toBe(false);
    expect(vote([], [1])).toBe(false);
  });

  it("a voter adopts the candidate's higher term even if it rejects the vote", () => {
    const cluster = new Cluster({ preVote: false, logs: { 1: [1], 2: [1, 1], 3: [1, 1] } });
    cluster.timeout('1');
    cluster.deliver('1', '2');
    expect(cluster.view('2')).toMatchObject({ term: 2, votedFor: undefined });
  });
});

describe('terms (paper, section 5.1)', () => {
  it('a leader that sees a higher term becomes a follower', () => {
    const cluster = new Cluster({ checkQuorum: false });
    cluster.elect('1');
    cluster.isolate('1');
    cluster.elect('2');
    cluster.heal();
    expect(cluster.view('1')).toMatchObject({ role: 'leader', term: 1 });
    cluster.timeout('1');
    cluster.settle();
    expect(cluster.view('1')).toMatchObject({ role: 'follower', term: 2 });
    cluster.timeout('2');
    cluster.settle();
    expect(cluster.view('1')).toMatchObject({ role: 'follower', leaderId: '2' });
  });

  it('an AppendEntries with a stale term gets a response with the current term and has no other effect', () => {
    const cluster = new Cluster();
    cluster.elect('1');
    cluster.propose('1');
    const [old] = cluster.wire('appendEntries', '1', '3');
    cluster.dropAll();
    cluster.isolate('1');
    cluster.elect('2');
    const { lastIndex, deadline } = cluster.raft('3');
    cluster.inject(old!);
    expect(cluster.view('3')).toMatchObject({ lastIndex, deadline, leaderId: '2', term: 2 });
    expect(cluster.wire('appendEntriesResponse', '3', '1')).toMatchObject([{ term: 2, matchIndex: 0 }]);
  });

  it('responses from an earlier term are ignored', () => {
    const cluster = new Cluster({ preVote: false });
    cluster.timeout('1');
    cluster.deliver('1', '2');
    const [late] = cluster.wire('requestVoteResponse', '2', '1');
    cluster.dropAll();
    cluster.timeout('1');
    cluster.inject(late!);
    expect(cluster.view('1')).toMatchObject({ role: 'candidate', term: 2 });
  });

  it('a node ignores messages from itself and messages addressed to other nodes', () => {
    const cluster = new Cluster();
    const message = requestVote({ term: 9, lastLogIndex: 0, lastLogTerm: 0 });
    const { inbox } = cluster.host('1');
    inbox.push({ ...message, from: '1', to: '1' }, { ...message, from: '2', to: '3' });
    cluster.turn('1');
    expect(cluster.view('1')).toMatchObject({ term: 0, votedFor: undefined });
    expect(cluster.wire('requestVoteResponse')).toEqual([]);
  });
});
