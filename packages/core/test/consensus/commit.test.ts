import { describe, expect, it } from 'vitest';
import { Cluster, ELECTION_MS, HEARTBEAT_MS } from './support/cluster.js';

describe('committing entries from earlier terms (paper, section 5.4.2, figure 8)', () => {
  /** Figure 8 (c): node 1 is leader again in term 4. Its term 2 entry is on nodes 1-3, its term 4 entry only on 1. */
  function figure8(): Cluster {
    const cluster = new Cluster({
      nodes: 5,
      preVote: false,
      logs: { 1: [1, 2], 2: [1, 2], 3: [1], 4: [1], 5: [1, 3] },
      hardStates: Object.fromEntries(['1', '2', '3', '4', '5'].map((id) => [id, { term: 3 }])),
    });
    cluster.timeout('1');
    for (const id of ['2', '3']) {
      cluster.exchange('1', id);
    }
    cluster.dropAll();
    cluster.timeout('1');
    cluster.exchange('1', '3');
    const [probe] = cluster.wire('appendEntries', '1', '3');
    cluster.take('1', '3');
    cluster.inject({ ...probe!, entries: probe!.entries.slice(0, 1) });
    cluster.deliver('3', '1');
    cluster.exchange('1', '2');
    expect([cluster.log('1'), cluster.log('2'), cluster.log('3')]).toEqual([
      [1, 2, 4],
      [1, 2],
      [1, 2],
    ]);
    expect(cluster.raft('1').progress.get('2')?.matchIndex).toBe(2);
    expect(cluster.raft('1').progress.get('3')?.matchIndex).toBe(2);
    return cluster;
  }

  it('an entry from an earlier term is not committed by counting replicas', () => {
    expect(figure8().view('1')).toMatchObject({ role: 'leader', term: 4, commitIndex: 0 });
  });

  it('another leader can still overwrite an uncommitted entry that a majority has stored (d)', () => {
    const cluster = figure8();
    cluster.dropAll();
    cluster.crash('1');
    cluster.timeout('5');
    cluster.settle();
    cluster.timeout('5');
    cluster.settle();
    cluster.beat('5', 5 * HEARTBEAT_MS);
    for (const id of ['2', '3', '4', '5']) expect(cluster.log(id)).toEqual([1, 3, cluster.raft('5').term]);
  });

  it('an entry from an earlier term commits together with an entry from the current term (e)', () => {
    const cluster = figure8();
    cluster.isolate('5');
    cluster.settle();
    cluster.beat('1', 2 * HEARTBEAT_MS);
    expect(cluster.raft('1').commitIndex).toBe(3);
    cluster.heal();
    cluster.crash('1');
    for (let times = 0; times < 3; times++) {
      cluster.pass(ELECTION_MS.max);
      cluster.timeout('5');
      cluster.settle();
    }
    expect(cluster.raft('5').role).not.toBe('leader');
    cluster.elect('2');
    expect(cluster.log('2').slice(0, 3)).toEqual([1, 2, 4]);
  });
});

describe('an acknowledgment from an earlier term (paper, section 5.1)', () => {
  it('does not commit the entry that has replaced the acknowledged one', () => {
    const cluster = new Cluster({ nodes: 5 });
    cluster.elect('1');
    cluster.propose('1');
    const index = cluster.propose('1');
    cluster.deliver('1', '2');
    const late = cluster.take('2', '1');
    expect(late.at(-1)).toMatchObject({ term: 1, matchIndex: index });
    cluster.dropAll();
    // Node 3 overwrites both entries on node 1, which then wins term 3.
    cluster.isolate('2');
    cluster.elect('3');
    cluster.call('3', (raft, now) => raft.transferLeadership('1', now));
    cluster.deliver('3', '1');
    for (const id of ['3', '4']) cluster.exchange('1', id);
    cluster.isolate('1', '3');
    cluster.settle();
    expect(['1', '2', '3'].map((id) => cluster.raft(id).termAt(index))).toEqual([3, 1, 3]);
    for (const message of late) cluster.inject(message);
    expect(cluster.view('1')).toMatchObject({ role: 'leader', commitIndex: index - 1 });
  });
});

describe('a new leader (paper, section 8)', () => {
  it('appends an empty entry in its term, which also commits the earlier entries', () => {
    const cluster = new Cluster({ logs: { 1: [1, 1, 1], 2: [1, 1], 3: [] } });
    cluster.elect('1');
    expect(cluster.log('1')).toEqual([1, 1, 1, 2]);
    expect(cluster.ids.map((id) => cluster.view(id).commitIndex)).toEqual([4, 4, 4]);
  });
});

describe('a quorum', () => {
  it('requires three of four voters', () => {
    const cluster = new Cluster({ nodes: 4 });
    cluster.elect('1');
    cluster.isolate('1', '2');
    const index = cluster.propose('1');
    cluster.settle();
    expect(cluster.raft('1').commitIndex).toBe(index - 1);
    cluster.heal();
    cluster.cut('1', '4');
    cluster.beat('1', 3 * HEARTBEAT_MS);
    expect(cluster.raft('1').commitIndex).toBe(index);
  });

  it('does not include learners', () => {
    const cluster = new Cluster({ configuration: { voters: ['1', '2', '3'], learners: ['4', '5'] } });
    cluster.elect('1');
    cluster.isolate('1', '4', '5');
    const index = cluster.propose('1');
    cluster.settle();
    expect(cluster.raft('4').lastIndex).toBe(index);
    expect(cluster.raft('1').commitIndex).toBe(index - 1);
  });

  it('is required to commit: entries stored only by a minority stay uncommitted', () => {
    const cluster = new Cluster({ nodes: 5 });
    cluster.elect('1');
    cluster.isolate('1', '2');
    for (let times = 0; times < 5; times++) cluster.propose('1');
    cluster.settle();
    expect(cluster.view('1')).toMatchObject({ lastIndex: 6, commitIndex: 1 });
  });
});

describe('a joint configuration (paper, section 6)', () => {
  const joint = { voters: ['1', '2', '3'], outgoing: ['3', '4', '5'] };

  it('requires both majorities to elect a leader', () => {
    const cluster = new Cluster({ configuration: joint, preVote: false });
    cluster.timeout('1');
    cluster.exchange('1', '2');
    cluster.exchange('1', '3');
    expect(cluster.raft('1').role).toBe('candidate');
    cluster.exchange('1', '4');
    expect(cluster.raft('1').role).toBe('leader');
  });

  it('requires both majorities to commit', () => {
    const cluster = new Cluster({ configuration: joint, preVote: false });
    cluster.timeout('1');
    for (const id of ['2', '3', '4', '2', '3']) {
      cluster.exchange('1', id);
    }
    expect(cluster.view('1')).toMatchObject({ role: 'leader', commitIndex: 0 });
    cluster.exchange('1', '5');
    expect(cluster.raft('1').commitIndex).toBe(1);
  });

  it('commits nothing with the outgoing majority alone', () => {
    const cluster = new Cluster({ configuration: joint, preVote: false });
    cluster.timeout('1');
    for (const id of ['4', '5', '2', '4', '5']) {
      cluster.exchange('1', id);
    }
    expect(cluster.view('1')).toMatchObject({ role: 'leader', commitIndex: 0 });
    expect(cluster.raft('1').progress.get('5')?.matchIndex).toBe(1);
  });

  it('a leader that is only an outgoing voter does not count itself toward the new majority', () => {
    const cluster = new Cluster({ configuration: { voters: ['2', '3'], outgoing: ['1'] }, preVote: false });
    cluster.timeout('1');
    for (const id of ['2', '3', '2']) {
      cluster.exchange('1', id);
    }
    expect(cluster.view('1')).toMatchObject({ role: 'leader', commitIndex: 0 });
    cluster.exchange('1', '3');
    expect(cluster.raft('1').commitIndex).toBe(1);
  });
});
