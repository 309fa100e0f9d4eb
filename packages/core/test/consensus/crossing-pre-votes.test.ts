import { describe, expect, it } from 'vitest';
import { seededRandom } from '../../src/index.js';
import type { NodeId } from '../../src/types.js';
import { Cluster, ELECTION_MS, requestVote } from './support/cluster.js';
import type { ClusterOptions } from './support/cluster.js';

const leaderOf = (cluster: Cluster): NodeId | undefined => cluster.ids.find((id) => cluster.raft(id).role === 'leader');

describe('crossing pre-votes (thesis, section 9.6)', () => {
  it.each<[string, ClusterOptions, NodeId]>([
    ['the lower ID', {}, '2'],
    ['the lowest ID of five voters', { nodes: 5 }, '2'],
    ['the higher ID if the other log is stale', { logs: { 2: [1], 3: [1, 1] } }, '3'],
    ['the longest log of five voters', { nodes: 5, logs: { 2: [1], 3: [1], 4: [1], 5: [1, 1] } }, '5'],
    ['the higher ID if the other has priority 0', { own: { 2: { priority: 0 } } }, '3'],
  ])('elect %s in one election', (_, options, winner) => {
    const cluster = new Cluster(options);
    const { term } = cluster.raft(winner);
    cluster.isolate('1');
    for (const id of cluster.ids) cluster.timeout(id);
    cluster.settle();
    expect(cluster.view(winner)).toMatchObject({ role: 'leader', term: term + 1 });
  });

  // The rival cannot receive, or it runs an earlier release, which does not mark its leader queries.
  it.each([3, 5])(
    'cost one timeout if the rival interrupts every pre-vote and never campaigns (%i voters)',
    (nodes) => {
      const cluster = new Cluster({ nodes });
      const rival = requestVote({ from: '1', preVote: true, term: 1, lastLogIndex: 0, lastLogTerm: 0 });
      cluster.isolate('1');
      cluster.timeout('2');
      const { deadline } = cluster.raft('2');
      cluster.pass(1);
      cluster.inject(rival);
      cluster.settle();
      expect(cluster.view('2')).toMatchObject({ role: 'follower', deadline });
      cluster.timeout('2');
      cluster.inject(rival);
      cluster.settle();
      expect(leaderOf(cluster)).toBe('2');
    },
  );

  it.each<[string, ClusterOptions]>([
    ['equal nodes', {}],
    ['priority 0', { own: { 1: { priority: 0 }, 2: { priority: 0 } } }],
    ['stale logs', { logs: { 1: [1], 2: [1], 3: [1, 1] } }],
    ['a timeout shorter than a round trip', { own: { 1: { electionTimeoutMs: { min: 11, max: 12 } } } }],
  ])('elect a leader whichever one-way links node 1 has lost, with %s', (_, options) => {
    const latencyMs = 8;
    const links = ['12', '21', '13', '31'];
    for (let mask = 0; mask < 2 ** links.length; mask++) {
      const lost = links.filter((_link, bit) => (mask & (1 << bit)) !== 0);
      const cluster = new Cluster({ ...options, random: seededRandom(mask) });
      const { ids } = cluster;
      for (let ms = 0; ms < 20 * ELECTION_MS.max && leaderOf(cluster) === undefined; ms += latencyMs) {
        cluster.pass(latencyMs);
        const messages = ids.flatMap((from) => ids.flatMap((to) => cluster.take(from, to)));
        for (const message of messages) if (!lost.includes(message.from + message.to)) cluster.inject(message);
        for (const id of ids) cluster.turn(id, { onTime: true });
      }
      expect(leaderOf(cluster), `without the links ${lost.join(', ')}`).toBeDefined();
    }
  });
});
