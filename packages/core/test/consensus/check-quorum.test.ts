import { describe, expect, it } from 'vitest';
import { Cluster, ELECTION_MS } from './support/cluster.js';

describe('check quorum (thesis, section 6.2)', () => {
  it('a leader that cannot reach a quorum for an election timeout steps down and reports why', () => {
    const cluster = new Cluster();
    cluster.elect('1');
    cluster.isolate('1');
    const read = cluster.read('1');
    cluster.beat('1', ELECTION_MS.max - 1);
    expect(cluster.raft('1').role).toBe('leader');
    cluster.beat('1', 1);
    expect(cluster.view('1')).toMatchObject({ role: 'follower', term: 1, votedFor: '1', leaderId: undefined });
    expect(cluster.reasons.get('1')?.at(-1)).toBe('no response from a quorum within the election timeout');
    expect(cluster.reads.has(read)).toBe(true);
    expect(cluster.reads.get(read)).toBeUndefined();
    expect(cluster.raft('1').validateProposal(1)).toBe('notLeader');
  });

  it('a leader steps down if only a minority responds', () => {
    const cluster = new Cluster({ nodes: 5 });
    cluster.elect('1');
    cluster.isolate('1', '2');
    cluster.beat('1', 2 * ELECTION_MS.max);
    expect(cluster.raft('1').role).toBe('follower');
  });

  it('a leader stays leader while a quorum responds', () => {
    const cluster = new Cluster({ nodes: 5 });
    cluster.elect('1');
    cluster.isolate('1', '2', '3');
    cluster.beat('1', 10 * ELECTION_MS.max);
    expect(cluster.raft('1').role).toBe('leader');
  });

  it('during joint consensus, both majorities must respond', () => {
    const cluster = new Cluster({ configuration: { voters: ['1', '4', '5'] }, nonMembers: ['2', '3'] });
    cluster.elect('1');
    cluster.isolate('1', '2', '3');
    cluster.change('1', { add: ['2', '3'], remove: ['4', '5'] });
    cluster.settle();
    expect(cluster.raft('1').configuration.outgoing).toEqual(['1', '4', '5']);
    cluster.beat('1', 2 * ELECTION_MS.max);
    expect(cluster.raft('1').role).toBe('follower');
  });

  it('responses from a learner do not count', () => {
    const cluster = new Cluster({ configuration: { voters: ['1', '2', '3'], learners: ['4'] } });
    cluster.elect('1');
    cluster.isolate('1', '4');
    cluster.beat('1', 2 * ELECTION_MS.max);
    expect(cluster.raft('1').role).toBe('follower');
  });

  it('a leader that was paused too long steps down before sending any message', () => {
    const cluster = new Cluster();
    cluster.elect('1');
    cluster.pass(ELECTION_MS.max);
    const { effects } = cluster.timeout('1');
    expect(cluster.raft('1').role).toBe('follower');
    expect(effects.messages).toEqual([]);
  });

  it('a leader that has stepped down does not send its queued messages', () => {
    const cluster = new Cluster({ cacheBytes: 1, logs: { 1: [1, 1], 2: [], 3: [1, 1] } });
    cluster.holdLoads = true;
    cluster.elect('1');
    expect(cluster.loads.length).toBe(1);
    const { request } = cluster.loads.shift()!;
    cluster.pass(ELECTION_MS.max);
    // The entries finish loading just before the leader notices that it has lost its quorum.
    cluster.host('1').loaded.push({ request, entries: cluster.disks.get('1')!.read(1, 2, 1000) });
    const { effects } = cluster.timeout('1');
    expect(cluster.raft('1').role).toBe('follower');
    expect(effects.messages).toEqual([]);
  });

  it('without Check Quorum, an isolated leader does not step down', () => {
    const cluster = new Cluster({ checkQuorum: false });
    cluster.elect('1');
    cluster.isolate('1');
    cluster.beat('1', 5 * ELECTION_MS.max);
    expect(cluster.raft('1').role).toBe('leader');
  });
});
