import { describe, expect, it } from 'vitest';
import { emptyConfiguration } from '../../src/consensus/configuration.js';
import type { HardState } from '../../src/types.js';
import { Cluster, ELECTION_MS } from './support/cluster.js';

const alone = { ...emptyConfiguration, voters: ['1'] };

/** Starts node 1 with a log whose second entry removes node 2, the only other voter. */
function shrunk(hardState: Partial<HardState>): Cluster {
  return new Cluster({
    nodes: 2,
    logs: { 1: [2, 2] },
    configurations: { 2: alone },
    hardStates: { 1: { votedFor: '1', commitIndex: 2, ...hardState } },
    checked: false,
  });
}

const waitMs = (cluster: Cluster): number => cluster.raft('1').deadline - cluster.now;

describe('a sole voter', () => {
  it('waits for its first election, and campaigns immediately after a restart, also with learners', () => {
    const cluster = new Cluster({ configuration: { voters: ['1'], learners: ['2'] } });
    expect(waitMs(cluster)).toBeGreaterThanOrEqual(ELECTION_MS.min);
    for (const term of [1, 2, 3]) {
      cluster.timeout('1');
      expect(cluster.view('1')).toMatchObject({ role: 'leader', term });
      cluster.crash('1');
      cluster.restart('1');
      expect(waitMs(cluster)).toBe(0);
    }
  });

  it('campaigns immediately once the removal of the other voters is committed, but not before', () => {
    expect(waitMs(shrunk({}))).toBe(0);
    expect(waitMs(shrunk({ commitIndex: 1 }))).toBeGreaterThanOrEqual(ELECTION_MS.min);
  });

  it('campaigns immediately if an uncommitted configuration has no other voters either', () => {
    const cluster = new Cluster({
      nodes: 1,
      logs: { 1: [1, 1] },
      configurations: { 2: alone },
      hardStates: { 1: { votedFor: '1' } },
      checked: false,
    });
    expect(waitMs(cluster)).toBe(0);
  });

  it('waits if it was a follower, even without a stored promise', () => {
    expect(waitMs(shrunk({ votedFor: '2' }))).toBeGreaterThanOrEqual(ELECTION_MS.min);
  });

  it('keeps a stored promise, and forgets it once it has been elected', () => {
    const cluster = shrunk({ promiseMs: 400 });
    expect(waitMs(cluster)).toBeGreaterThanOrEqual(400);
    cluster.timeout('1');
    cluster.propose('1');
    cluster.crash('1');
    cluster.restart('1');
    expect(waitMs(cluster)).toBe(0);
  });
});

describe('after a pause', () => {
  function withLearner(): Cluster {
    const cluster = new Cluster({ configuration: { voters: ['1'], learners: ['2'] } });
    cluster.elect('1');
    return cluster;
  }

  function pause(cluster: Cluster): { hasLease: boolean; role: string } {
    cluster.pass(10 * ELECTION_MS.max);
    const hasLease = cluster.raft('1').jobLeaseMs(cluster.now, cluster.now) > 0;
    cluster.turn('1', {});
    return { hasLease, role: cluster.raft('1').role };
  }

  it('a sole voter keeps leading, unless its learners may have healed the cluster', () => {
    const cluster = withLearner();
    expect(pause(cluster)).toEqual({ hasLease: true, role: 'leader' });
    cluster.raft('1').expectHealing();
    expect(pause(cluster)).toEqual({ hasLease: false, role: 'follower' });
  });

  it('a leader that has begun to add a voter steps down', () => {
    const cluster = withLearner();
    expect(cluster.change('1', { add: ['2'] })).toBeTypeOf('number');
    expect(pause(cluster)).toEqual({ hasLease: false, role: 'follower' });
  });

  it('a leader steps down if the demotion of the other voter is not committed', () => {
    const cluster = new Cluster({ nodes: 2 });
    cluster.elect('1');
    cluster.raft('1').allowContinuingAlone(true);
    cluster.isolate('2');
    cluster.holdDisk('1');
    cluster.beat('1', ELECTION_MS.max);
    expect(cluster.raft('1')).toMatchObject({ role: 'leader', configuration: { voters: ['1'] } });
    expect(pause(cluster)).toEqual({ hasLease: false, role: 'follower' });
  });
});
