import { expect, it } from 'vitest';
import { Cluster } from './support/cluster.js';

it('a sole voter steps down and does not campaign while it is forbidden to lead', () => {
  const cluster = new Cluster({ nodes: 1 });
  cluster.elect('1');
  cluster.raft('1').forbidLeading('suspended', cluster.now);
  cluster.timeout('1');
  cluster.settle();
  expect(cluster.view('1').role).toBe('follower');
  cluster.raft('1').forbidLeading(undefined, cluster.now);
  cluster.timeout('1');
  cluster.settle();
  expect(cluster.view('1').role).toBe('leader');
});
