import { describe, expect, it } from 'vitest';
import type { AppendEntries, InstallSnapshot } from '../../src/messages.js';
import { Cluster, ELECTION_MS } from './support/cluster.js';

/** Node 2 has five committed entries of cluster "old" in term 1, and expects cluster "new". */
function switching(): Cluster {
  const cluster = new Cluster({ configuration: { voters: ['1', '2'], clusterUuid: 'old' }, checked: false });
  cluster.elect('1');
  for (let i = 0; i < 4; i++) cluster.propose('1');
  cluster.settle();
  cluster.beat('1', ELECTION_MS.min / 2);
  cluster.raft('2').expectCluster('new', 0);
  cluster.turn('2');
  cluster.dropAll();
  return cluster;
}

const fromNew = { from: '9', to: '2', term: 2, round: 1, clusterUuid: 'new' };

describe('a node that expects another cluster than that of its log', () => {
  it('does not acknowledge entries, vote or campaign in its old cluster', () => {
    const cluster = switching();
    const index = cluster.propose('1');
    cluster.beat('1', 3 * ELECTION_MS.max);
    expect(cluster.view('1').commitIndex).toBe(index - 1);
    expect(cluster.view('2')).toMatchObject({ role: 'follower', lastIndex: index - 1 });
    expect(cluster.raft('2').wouldCampaign).toBe(false);
    expect(() => cluster.elect('1')).toThrow('1 is preCandidate');
  });

  it('does not store the commit index with which it heals, because a crash returns it to its old cluster', () => {
    const cluster = new Cluster({ configuration: { voters: ['1', '2'], clusterUuid: 'old' }, checked: false });
    cluster.elect('1');
    const index = cluster.propose('1');
    cluster.dropAll();
    cluster.raft('1').expectCluster('new', 0);
    cluster.raft('1').commitLog(0);
    cluster.turn('1');
    cluster.settle();
    cluster.crash('1');
    cluster.restart('1');
    expect(cluster.view('1')).toMatchObject({ term: 2, lastIndex: index, commitIndex: index - 1 });
  });

  it('does not follow a later leader of its old cluster', () => {
    const cluster = switching();
    const heartbeat = { prevLogIndex: 0, prevLogTerm: 0, leaderCommit: 0, entries: [], quiesce: false };
    cluster.inject({ type: 'appendEntries', ...fromNew, from: '1', term: 7, clusterUuid: 'old', ...heartbeat });
    expect(cluster.view('2')).toMatchObject({ term: 2, leaderId: undefined });
  });

  it('takes part in its old cluster again once the restriction is lifted', () => {
    const cluster = switching();
    cluster.raft('2').expectCluster('', 0);
    cluster.turn('2');
    cluster.beat('1', 2 * ELECTION_MS.max);
    cluster.elect('2');
    expect(cluster.view('2')).toMatchObject({ role: 'leader', commitIndex: 6 });
  });

  it('responds to the new leader as if its log were empty, even if an index and a term coincide', () => {
    const append = { prevLogIndex: 5, prevLogTerm: 1, leaderCommit: 5, entries: [], quiesce: false };
    const cluster = switching();
    const { effects } = cluster.inject({ type: 'appendEntries', ...fromNew, ...append } satisfies AppendEntries);
    expect([...effects.messages, ...cluster.take('2', '9')].at(-1)).toMatchObject({
      clusterUuid: 'new',
      matchIndex: 0,
      rejection: { hintIndex: 0 },
    });
  });

  it('does not compare the terms of a snapshot with its own log', () => {
    const cluster = switching();
    const snapshot = { index: 9, term: 2, configuration: cluster.raft('2').configuration, configurationIndex: 9 };
    const chunk = { snapshot, streamId: 1, offset: 0, data: new Uint8Array(1), checksum: 0, done: false };
    const terms = [{ index: 3, term: 2 }];
    expect(cluster.inject({ type: 'installSnapshot', ...fromNew, ...chunk, terms }).effects.chunks).toHaveLength(1);
  });

  it.each([
    [5, 0],
    [6, 1],
  ])('takes only a snapshot beyond the end of its log (index %i)', (index, chunks) => {
    const cluster = switching();
    const snapshot = { index, term: 2, configuration: cluster.raft('2').configuration, configurationIndex: index };
    const chunk = { snapshot, streamId: 1, offset: 0, data: new Uint8Array(1), checksum: 0, done: false };
    const { effects } = cluster.inject({ type: 'installSnapshot', ...fromNew, ...chunk } satisfies InstallSnapshot);
    expect(effects.chunks).toHaveLength(chunks);
    expect([...effects.messages, ...cluster.take('2', '9')]).not.toContainEqual(
      expect.objectContaining({ outcome: 'installed' }),
    );
  });
});
