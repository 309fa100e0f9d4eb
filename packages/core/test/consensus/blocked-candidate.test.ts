import { expect, it } from 'vitest';
import { Cluster, ELECTION_MS } from './support/cluster.js';
import type { ClusterOptions } from './support/cluster.js';

/** Node 3 has lost its snapshot, and has the only copy of an uncommitted entry. Node 1 has failed to get its vote. */
function blocked(options: ClusterOptions = {}, down: readonly string[] = ['2']): Cluster {
  const cluster = new Cluster({ logs: { 1: [1, 2], 2: [1, 2], 3: [1, 2, 2] }, ...options });
  for (const id of down) cluster.crash(id);
  cluster.call('3', (raft, now) => raft.snapshotDamaged(now));
  cluster.pass(ELECTION_MS.max);
  cluster.timeout('1');
  cluster.settle();
  expect(cluster.view('1').role).not.toBe('leader');
  return cluster;
}

/** Has node 3 win the vote of node 1. Its first entries are still in flight. */
function electThird(cluster: Cluster): void {
  cluster.timeout('3');
  cluster.exchange('3', '1');
  cluster.exchange('3', '1');
  expect(cluster.view('3').role).toBe('leader');
}

it.each([
  { when: 'another voter is down', options: {}, down: ['2'] },
  { when: 'another voter is down, without Pre-Vote', options: { preVote: false }, down: ['2'] },
  { when: 'no store is recorded', options: { stores: { 1: 'a', 2: 'b', 3: 'c' } }, down: [] },
])('a voter without a snapshot passes its longer log to the candidate if $when', ({ options, down }) => {
  const cluster = blocked(options, down);
  cluster.timeout('3');
  cluster.settle();
  expect([cluster.view('1').role, cluster.view('3').role]).toEqual(['leader', 'follower']);
  expect(cluster.log('1').slice(0, 3)).toEqual([1, 2, 2]);
  expect(cluster.view('1').commitIndex).toBe(cluster.view('1').lastIndex);
});

it('a leader without a snapshot rejects proposals', () => {
  const cluster = blocked();
  cluster.timeout('3');
  cluster.exchange('3', '1');
  cluster.deliver('3', '1');
  // The first proposal arrives in the same step as the deciding vote, before the transfer has begun.
  cluster.host('3').inbox.push(...cluster.take('1', '3'));
  expect(() => cluster.propose('3')).toThrow('transferring');
  expect(() => cluster.propose('3')).toThrow('transferring');
});

it('a leader without a snapshot steps down and stops campaigning if no voter takes over', () => {
  const cluster = blocked({ checkQuorum: false });
  electThird(cluster);
  cluster.crash('1');
  cluster.beat('3', ELECTION_MS.max);
  expect(cluster.reasons.get('3')?.at(-1)).toBe('this node needs a snapshot');
  expect(cluster.view('3')).toMatchObject({ role: 'follower', deadline: Number.POSITIVE_INFINITY });
});

it('a voter without a snapshot does not campaign for a node that only asks for a leader', () => {
  const cluster = blocked({ own: { 1: { priority: 0 } } });
  expect(cluster.delivered[0]).toMatchObject({ type: 'requestVote', leaderQuery: true });
  expect(cluster.view('3').deadline).toBe(Number.POSITIVE_INFINITY);
});

it('a voter without a snapshot does not campaign once the others have elected a leader', () => {
  const cluster = blocked();
  cluster.restart('2');
  cluster.elect('2');
  cluster.call('3', (raft, now) => raft.snapshotDamaged(now));
  expect(cluster.view('3')).toMatchObject({ leaderId: '2', deadline: Number.POSITIVE_INFINITY });
});

it('a leader without a snapshot does not offer one to a follower', () => {
  const cluster = blocked();
  electThird(cluster);
  const request = { type: 'installSnapshotResponse', from: '2', to: '3', term: 3, round: 0, storeId: '' } as const;
  cluster.host('3').inbox.push({ ...request, streamId: 0, index: 2, offset: 0, outcome: 'refused' });
  expect(cluster.turn('3').effects.snapshotsToSend).toEqual([]);
});
