import { describe, expect, it } from 'vitest';
import { Cluster, ELECTION_MS, HEARTBEAT_MS } from './support/cluster.js';

describe('ReadIndex (thesis, section 6.4)', () => {
  it('a read gets the commit index from its start once a quorum acknowledges a later heartbeat round', () => {
    const cluster = new Cluster({ nodes: 5 });
    cluster.elect('1');
    cluster.propose('1');
    cluster.settle();
    const read = cluster.read('1');
    expect(cluster.wire('appendEntries', '1').length).toBe(4);
    cluster.exchange('1', '2');
    expect(cluster.reads.has(read)).toBe(false);
    cluster.exchange('1', '3');
    expect(cluster.reads.get(read)).toBe(2);
  });

  it('a response to an earlier round does not count', () => {
    const cluster = new Cluster();
    cluster.elect('1');
    cluster.timeout('1');
    cluster.deliver('1', '2');
    cluster.deliver('1', '3');
    const read = cluster.read('1');
    cluster.deliver('2', '1');
    cluster.deliver('3', '1');
    expect(cluster.reads.has(read)).toBe(false);
    cluster.settle();
    expect(cluster.reads.get(read)).toBe(1);
  });

  it('a round that completed before the read started does not count', () => {
    const cluster = new Cluster();
    cluster.elect('1');
    cluster.beat('1', HEARTBEAT_MS);
    const read = cluster.read('1');
    expect(cluster.reads.has(read)).toBe(false);
  });

  it('many reads share a round; those that arrive during a round share the next', () => {
    const cluster = new Cluster();
    cluster.elect('1');
    cluster
      .host('1')
      .reads.push(...[101, 102, 103].map((id) => (cluster.expectRead(id), { id, level: 'linearizable' as const })));
    cluster.turn('1');
    const [first] = cluster.wire('appendEntries', '1', '2');
    expect(cluster.wire('appendEntries', '1', '2').length).toBe(1);
    const late = [cluster.read('1'), cluster.read('1')];
    expect(cluster.wire('appendEntries', '1', '2').length).toBe(1);
    cluster.exchange('1', '2');
    expect([101, 102, 103].map((id) => cluster.reads.get(id))).toEqual([1, 1, 1]);
    expect(late.map((id) => cluster.reads.has(id))).toEqual([false, false]);
    expect(cluster.wire('appendEntries', '1', '2')).toMatchObject([{ round: first!.round + 1 }]);
    cluster.settle();
    expect(late.map((id) => cluster.reads.get(id))).toEqual([1, 1]);
  });

  it('a read that arrives during a round sees entries committed since the round started', () => {
    const cluster = new Cluster();
    cluster.elect('1');
    const early = cluster.read('1');
    const [heartbeat] = cluster.take('1', '2');
    cluster.dropAll();
    const index = cluster.propose('1');
    cluster.deliver('1', '3');
    const responses = cluster.take('3', '1').map((message) => ({ ...message, round: 0 }));
    for (const response of responses) cluster.inject(response);
    expect(cluster.view('1').commitIndex).toBe(index);
    const late = cluster.read('1');
    cluster.inject(heartbeat!);
    cluster.settle();
    expect(cluster.reads.get(early)).toBe(1);
    expect(cluster.reads.get(late)).toBe(index);
  });

  it('a new leader serves reads only after committing an entry in its term', () => {
    const cluster = new Cluster({ logs: { 1: [1, 1], 2: [1, 1], 3: [1, 1] }, preVote: false });
    cluster.timeout('1');
    cluster.exchange('1', '2');
    expect(cluster.view('1')).toMatchObject({ role: 'leader', commitIndex: 0 });
    const read = cluster.read('1');
    expect(cluster.wire('appendEntries', '1', '2')).toMatchObject([{ round: 1 }, { round: 1 }]);
    cluster.deliver('1', '2');
    for (const response of cluster.take('2', '1')) cluster.inject({ ...response, matchIndex: 2 } as typeof response);
    expect(cluster.reads.has(read)).toBe(false);
    cluster.settle();
    cluster.beat('1', HEARTBEAT_MS);
    expect(cluster.reads.get(read)).toBe(3);
  });

  it('a stale leader in a minority partition never serves a read', () => {
    const cluster = new Cluster({ nodes: 5, checkQuorum: false });
    cluster.elect('1');
    cluster.isolate('1', '2');
    cluster.elect('3');
    cluster.propose('3');
    cluster.settle();
    const read = cluster.read('1');
    cluster.beat('1', 20 * ELECTION_MS.max);
    expect(cluster.raft('1').role).toBe('leader');
    expect(cluster.reads.has(read)).toBe(false);
    cluster.heal();
    cluster.beat('1', HEARTBEAT_MS);
    expect(cluster.raft('1').role).toBe('follower');
    expect(cluster.reads.get(read)).toBeUndefined();
    expect(cluster.reads.has(read)).toBe(true);
  });

  it('a leader that steps down fails all its reads, in flight and waiting', () => {
    const cluster = new Cluster();
    cluster.elect('1');
    cluster.isolate('1');
    const reads = [cluster.read('1'), cluster.read('1')];
    cluster.beat('1', ELECTION_MS.max);
    expect(reads.map((id) => [cluster.reads.has(id), cluster.reads.get(id)])).toEqual([
      [true, undefined],
      [true, undefined],
    ]);
  });

  it('a read fails immediately on a node with no known leader', () => {
    const cluster = new Cluster();
    const read = cluster.read('2');
    expect(cluster.reads.has(read)).toBe(true);
    expect(cluster.reads.get(read)).toBeUndefined();
  });

  it('the next heartbeat completes a read whose round was lost', () => {
    const cluster = new Cluster();
    cluster.elect('1');
    const read = cluster.read('1');
    cluster.dropAll();
    cluster.beat('1', HEARTBEAT_MS);
    expect(cluster.reads.get(read)).toBe(1);
  });

  it('followers acknowledge rounds even if they are missing entries or have slow disks', () => {
    const cluster = new Cluster();
    cluster.elect('1');
    cluster.propose('1');
    cluster.dropAll();
    cluster.holdDisk('2');
    cluster.holdDisk('3');
    const read = cluster.read('1');
    cluster.settle();
    expect(cluster.reads.get(read)).toBe(1);
  });

  it('rounds from a previous leader do not count for the next one', () => {
    const cluster = new Cluster();
    cluster.elect('1');
    cluster.beat('1', 5 * HEARTBEAT_MS);
    cluster.isolate('1');
    cluster.elect('2');
    expect(cluster.raft('2').progress.get('3')?.ackedRound).toBe(1);
    cluster.isolate('2');
    const read = cluster.read('2');
    cluster.settle();
    expect(cluster.reads.has(read)).toBe(false);
  });

  it('during joint consensus, both majorities must respond', () => {
    const cluster = new Cluster({ configuration: { voters: ['1', '4', '5'] }, nonMembers: ['2', '3'] });
    cluster.elect('1');
    cluster.isolate('1', '2', '3');
    cluster.change('1', { add: ['2', '3'], remove: ['4', '5'] });
    const read = cluster.read('1');
    cluster.settle();
    expect(cluster.raft('1').progress.get('3')?.matchIndex).toBe(2);
    expect(cluster.reads.has(read)).toBe(false);
    cluster.heal();
    cluster.beat('1', HEARTBEAT_MS);
    expect(cluster.reads.get(read)).toBe(1);
  });

  it('a response from a learner does not count', () => {
    const cluster = new Cluster({ configuration: { voters: ['1', '2'], learners: ['3'] } });
    cluster.elect('1');
    const read = cluster.read('1');
    cluster.exchange('1', '3');
    expect(cluster.reads.has(read)).toBe(false);
  });
});

describe("a follower's request as confirmation of leadership", () => {
  it.each([
    ['replaces the heartbeat round', {}, 1],
    ['needs a round without a store ID, as earlier releases send it', { storeId: undefined }, 0],
    ['needs a round if it is from another term', { term: 2 }, 0],
  ])('%s', (_, changes, immediateResponses) => {
    const cluster = new Cluster();
    cluster.elect('1');
    const read = cluster.read('2');
    const [request] = cluster.wire('readIndex');
    cluster.dropAll();
    cluster.inject({ ...request!, ...changes });
    expect(cluster.wire('readIndexResponse')).toHaveLength(immediateResponses);
    cluster.settle();
    expect(cluster.reads.get(read)).toBe(1);
  });

  it('waits until the leader has committed an entry in its term', () => {
    const cluster = new Cluster({ preVote: false });
    cluster.timeout('1');
    cluster.exchange('1', '2');
    cluster.deliver('1', '2');
    cluster.take('2', '1');
    const read = cluster.read('2');
    cluster.exchange('2', '1');
    expect(cluster.reads.has(read)).toBe(false);
    cluster.settle();
    expect(cluster.reads.get(read)).toBe(1);
  });

  it("does not confirm the leader's own reads, which may have begun after it was sent", () => {
    const cluster = new Cluster();
    cluster.elect('1');
    const reads = [cluster.read('2'), cluster.read('1')];
    cluster.exchange('2', '1');
    expect(reads.map((read) => cluster.reads.has(read))).toEqual([true, false]);
  });
});
