import { describe, expect, it } from 'vitest';
import { Cluster, ELECTION_MS } from './support/cluster.js';

function led(nodes: number): Cluster {
  const cluster = new Cluster({ nodes });
  cluster.elect('1');
  cluster.raft('1').allowContinuingAlone(true);
  return cluster;
}

describe('a leader that may continue alone', () => {
  it('demotes the other of two voters when it stops responding, and commits without it', () => {
    const cluster = led(2);
    cluster.isolate('1');
    const index = cluster.propose('1');
    cluster.beat('1', 2 * ELECTION_MS.max);
    expect(cluster.view('1')).toMatchObject({ role: 'leader', commitIndex: index + 1 });
    expect(cluster.raft('1').configuration).toMatchObject({ voters: ['1'], outgoing: [], learners: ['2'] });
  });

  it('steps down if there are three voters, because the other two can elect a leader', () => {
    const cluster = led(3);
    cluster.isolate('1');
    cluster.beat('1', 2 * ELECTION_MS.max);
    expect(cluster.view('1').role).toBe('follower');
  });

  it('steps down while the change to two voters is not committed, because the earlier voters can elect a leader', () => {
    const cluster = led(3);
    cluster.isolate('1');
    cluster.change('1', { remove: ['3'] });
    cluster.beat('1', 2 * ELECTION_MS.max);
    expect(cluster.raft('1').configuration.voters).toEqual(['1', '2']);
    expect(cluster.view('1').role).toBe('follower');
  });

  it('steps down once the permission is withdrawn', () => {
    const cluster = led(2);
    cluster.raft('1').allowContinuingAlone(false);
    cluster.isolate('1');
    cluster.beat('1', 2 * ELECTION_MS.max);
    expect(cluster.view('1').role).toBe('follower');
  });
});
