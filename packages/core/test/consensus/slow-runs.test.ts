import { describe, expect, it } from 'vitest';
import { Cluster, ELECTION_MS, requestVote } from './support/cluster.js';
import type { ClusterOptions } from './support/cluster.js';

const RUN_MS = 20 * ELECTION_MS.max;

/** Node 1 leads, and every node remembers a slow run. */
function afterSlowRuns(options: ClusterOptions = {}): Cluster {
  const cluster = new Cluster(options);
  cluster.elect('1');
  for (const id of cluster.ids) cluster.call(id, (raft, now) => raft.ranSlowly(RUN_MS, now));
  return cluster;
}

/** Runs the timers of these nodes for a few election timeouts, which is much less than they tolerate. Returns their leader. */
function leaderAmong(cluster: Cluster, ...ids: string[]): string | undefined {
  for (let ms = 0; ms < 5 * ELECTION_MS.max; ms++) {
    cluster.pass(1);
    for (const id of ids) {
      if (cluster.raft(id).deadline <= cluster.now) cluster.turn(id, { onTime: true });
      cluster.settle();
    }
  }
  return ids.find((id) => cluster.raft(id).role === 'leader');
}

function stepDown(cluster: Cluster): void {
  cluster.isolate('1');
  cluster.beat('1', 2 * ELECTION_MS.max);
  expect(cluster.view('1')).toMatchObject({ role: 'follower', term: 1 });
  cluster.heal();
}

function grantsPreVote(cluster: Cluster, to: string, from: string, lastLogTerm: number): boolean | undefined {
  cluster.dropAll();
  const term = Math.max(lastLogTerm, cluster.raft(to).term) + 1;
  cluster.inject(requestVote({ to, from, term, preVote: true, lastLogTerm, lastLogIndex: 9 }));
  return cluster.wire('requestVoteResponse', to, from)[0]?.granted;
}

describe.each([true, false])('after a slow run, with preVote: %s', (preVote) => {
  it('followers wait for a silent leader', () => {
    expect(leaderAmong(afterSlowRuns({ preVote }), '2', '3')).toBeUndefined();
  });

  it('nobody waits for a leader that has stepped down', () => {
    const cluster = afterSlowRuns({ preVote });
    stepDown(cluster);
    expect(leaderAmong(cluster, '1', '2', '3')).toBeDefined();
  });

  it('nobody waits for a leader that has restarted', () => {
    const cluster = afterSlowRuns({ preVote });
    cluster.crash('1');
    cluster.restart('1');
    expect(leaderAmong(cluster, '1', '2', '3')).toBeDefined();
  });

  it('nobody waits for a leader whose connections have closed', () => {
    const cluster = afterSlowRuns({ preVote });
    cluster.crash('1');
    for (const id of ['2', '3']) cluster.call(id, (raft, now) => raft.peerDown('1', now));
    expect(leaderAmong(cluster, '2', '3')).toBeDefined();
  });

  it('nobody waits in a term whose election has failed', () => {
    const cluster = afterSlowRuns({ preVote });
    cluster.call('1', (raft, now) => raft.transferLeadership('2', now));
    cluster.deliver('1', '2');
    for (const id of ['1', '3']) cluster.deliver('2', id);
    cluster.crash('2');
    expect(cluster.view('3')).toMatchObject({ term: 2, leaderId: undefined });
    expect(leaderAmong(cluster, '1', '3')).toBeDefined();
  });

  it('followers wait again for the next leader', () => {
    const cluster = afterSlowRuns({ preVote });
    stepDown(cluster);
    const leader = leaderAmong(cluster, '1', '2', '3');
    expect(leaderAmong(cluster, ...cluster.ids.filter((id) => id !== leader))).toBeUndefined();
  });
});

describe('a former leader that knows no successor', () => {
  function steppedDown(): Cluster {
    const cluster = afterSlowRuns({ checked: false });
    stepDown(cluster);
    return cluster;
  }

  it("waits only if the candidate's log shows that there is one", () => {
    const cluster = steppedDown();
    expect([grantsPreVote(cluster, '1', '3', 2), grantsPreVote(cluster, '1', '3', 1)]).toEqual([false, true]);
  });

  it.each([
    ['stops waiting once all connections to a peer have closed', 0, true],
    ['keeps waiting while a connection to that peer is open', Number.POSITIVE_INFINITY, false],
  ])('%s', (_, reconnectMs, isGranted) => {
    const cluster = steppedDown();
    expect(cluster.raft('1').recordPeerDown('2')).toBe(true);
    cluster.call('1', (raft, now) => raft.peerDown('2', now, reconnectMs));
    expect(grantsPreVote(cluster, '1', '3', 2)).toBe(isGranted);
  });
});

describe('a follower that remembers a slow run', () => {
  it('keeps waiting after a late request from the campaign that elected its leader', () => {
    const cluster = afterSlowRuns({ checked: false });
    cluster.inject(requestVote({ from: '1', to: '2', term: 1, preVote: true }));
    cluster.pass(ELECTION_MS.max);
    expect(grantsPreVote(cluster, '2', '3', 1)).toBe(false);
  });

  it('keeps its promise to a leader that has stepped down', () => {
    const cluster = afterSlowRuns({ checked: false });
    expect(grantsPreVote(cluster, '2', '1', 1)).toBe(false);
    cluster.pass(ELECTION_MS.min);
    expect(grantsPreVote(cluster, '2', '3', 1)).toBe(true);
  });
});
