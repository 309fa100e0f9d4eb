import { describe, expect, it } from 'vitest';
import { bootstrapConfiguration, emptyConfiguration, encodeConfiguration } from '../../src/consensus/configuration.js';
import { EntryType } from '../../src/types.js';
import { Cluster, ELECTION_MS, HEARTBEAT_MS } from './support/cluster.js';

const votersOf = (cluster: Cluster, id: string): readonly string[] => cluster.raft(id).configuration.voters;
const outgoingOf = (cluster: Cluster, id: string): readonly string[] => cluster.raft(id).configuration.outgoing;

/** Returns a cluster with three voters, led by node 1, and three more nodes that can be added. */
function cluster3(options: ConstructorParameters<typeof Cluster>[0] = {}): Cluster {
  const cluster = new Cluster({ nonMembers: ['4', '5', '6'], ...options });
  cluster.elect('1');
  return cluster;
}

describe('joint consensus (thesis, section 4.3)', () => {
  it('a change enters the joint phase and leaves it automatically', () => {
    const cluster = cluster3();
    expect(cluster.change('1', { add: ['4', '5'], addresses: { 4: 'four:1' } })).toBe(2);
    expect(cluster.raft('1').configuration).toMatchObject({
      voters: ['1', '2', '3', '4', '5'],
      outgoing: ['1', '2', '3'],
      addresses: { 4: 'four:1' },
    });
    cluster.settle();
    cluster.beat('1', 2 * HEARTBEAT_MS);
    for (const id of ['1', '2', '3', '4', '5']) {
      expect([votersOf(cluster, id), outgoingOf(cluster, id)]).toEqual([['1', '2', '3', '4', '5'], []]);
      expect(cluster.raft(id).commitIndex).toBe(3);
      expect(cluster.raft(id).configuration.addresses).toEqual({ 4: 'four:1' });
    }
  });

  it('all voters can be replaced in one change', () => {
    const cluster = cluster3();
    cluster.change('1', { add: ['4', '5', '6'], remove: ['1', '2', '3'] });
    cluster.settle();
    expect(votersOf(cluster, '4')).toEqual(['4', '5', '6']);
    const leaders = cluster.ids.filter((id) => cluster.raft(id).role === 'leader');
    expect(leaders.length).toBe(1);
    expect(['4', '5', '6']).toContain(leaders[0]);
    expect(cluster.raft('1').role).toBe('follower');
  });

  it('a cluster can grow from one voter to three and shrink back to one', () => {
    const cluster = new Cluster({ nodes: 1, nonMembers: ['2', '3'] });
    cluster.elect('1');
    cluster.change('1', { add: ['2', '3'] });
    cluster.settle();
    expect(votersOf(cluster, '3')).toEqual(['1', '2', '3']);
    cluster.change('1', { remove: ['3'] });
    cluster.settle();
    cluster.change('1', { remove: ['2'] });
    cluster.settle();
    cluster.isolate('1');
    const index = cluster.propose('1');
    expect([votersOf(cluster, '1'), cluster.raft('1').commitIndex]).toEqual([['1'], index]);
  });

  it('during the joint phase, an entry needs both majorities to commit', () => {
    const cluster = cluster3();
    cluster.isolate('1', '4', '5', '6');
    cluster.change('1', { add: ['4', '5', '6'] });
    cluster.settle();
    // Four of the six new voters have the entry, but only one of the three old voters does.
    expect(cluster.raft('1').progress.get('6')?.matchIndex).toBe(2);
    expect(cluster.view('1').commitIndex).toBe(1);
    cluster.heal();
    cluster.beat('1', HEARTBEAT_MS);
    expect(cluster.view('1').commitIndex).toBe(3);
  });

  it('in the joint phase a candidate needs both majorities', () => {
    const joint = { voters: ['1', '4', '5'], outgoing: ['1', '2', '3'] };
    const cluster = new Cluster({ configuration: joint });
    cluster.isolate('1', '4', '5');
    cluster.timeout('1');
    cluster.settle();
    expect(cluster.raft('1').role).not.toBe('leader');
    cluster.heal();
    cluster.timeout('1');
    cluster.settle();
    expect(cluster.raft('1').role).toBe('leader');
    expect(cluster.raft('1').configuration).toMatchObject({ voters: ['1', '4', '5'], outgoing: [] });
  });

  it.each([
    ['before any follower has the joint configuration', 0, ['1', '2', '3']],
    ['when one follower has the joint configuration', 1, ['1', '2', '3', '4', '5']],
    ['when the joint configuration is committed', 2, ['1', '2', '3', '4', '5']],
  ])('the next leader reverts or completes a change if the leader crashes %s', (_when, holders, voters) => {
    const cluster = cluster3();
    cluster.change('1', { add: ['4', '5'] });
    const receivers = ['2', '3'].slice(0, holders);
    for (const id of receivers) cluster.deliver('1', id);
    for (const id of receivers) cluster.take(id, '1');
    if (holders === 2) cluster.deliver('1', '4');
    cluster.crash('1');
    cluster.dropAll();
    cluster.elect('2');
    cluster.beat('2', 3 * HEARTBEAT_MS);
    expect([votersOf(cluster, '2'), outgoingOf(cluster, '2')]).toEqual([voters, []]);
    expect(cluster.raft('2').commitIndex).toBe(cluster.raft('2').lastIndex);
  });

  it('a new leader that finds the final configuration uncommitted commits it', () => {
    const cluster = cluster3();
    cluster.change('1', { add: ['4', '5'] });
    for (const id of ['2', '3', '4', '5']) cluster.deliver('1', id);
    for (const id of ['2', '3', '4', '5']) cluster.deliver(id, '1');
    expect(outgoingOf(cluster, '1')).toEqual([]);
    for (const id of ['2', '3', '4', '5']) cluster.deliver('1', id);
    cluster.crash('1');
    cluster.dropAll();
    cluster.elect('2');
    expect([votersOf(cluster, '2'), outgoingOf(cluster, '2')]).toEqual([['1', '2', '3', '4', '5'], []]);
    expect(cluster.raft('2').configurationIndex).toBe(3);
  });

  it('a configuration is reverted when its entry is truncated', () => {
    const cluster = cluster3();
    cluster.isolate('1');
    cluster.change('1', { add: ['4', '5'] });
    expect(votersOf(cluster, '1').length).toBe(5);
    cluster.elect('2');
    cluster.propose('2');
    cluster.settle();
    cluster.heal();
    cluster.beat('2', 2 * HEARTBEAT_MS);
    expect(votersOf(cluster, '1')).toEqual(['1', '2', '3']);
  });

  it('a configuration in the log survives a restart', () => {
    const cluster = cluster3();
    cluster.isolate('1');
    cluster.change('1', { add: ['4', '5'] });
    cluster.crash('1');
    cluster.restart('1');
    expect([votersOf(cluster, '1').length, outgoingOf(cluster, '1').length]).toEqual([5, 3]);
  });
});

describe('one change at a time', () => {
  it('a second change is rejected with the index of the one in progress', () => {
    const cluster = cluster3();
    const index = cluster.change('1', { add: ['4'] });
    expect(cluster.change('1', { add: ['5'] })).toEqual({ why: 'inProgress', index });
    for (let i = 0; i < 4; i++) {
      for (const id of i === 0 ? ['2', '4'] : ['4']) {
        cluster.exchange('1', id);
      }
    }
    // The joint phase is over, but the final configuration is not committed.
    expect(outgoingOf(cluster, '1')).toEqual([]);
    expect(cluster.change('1', { add: ['5'] })).toEqual({ why: 'inProgress', index: 3 });
    cluster.settle();
    expect(cluster.change('1', { add: ['5'] })).toBe(4);
  });

  it('a leader does not start a change until it has committed an entry in its term', () => {
    const cluster = cluster3();
    cluster.isolate('2', '3');
    cluster.pass(ELECTION_MS.max);
    cluster.timeout('2');
    for (let i = 0; i < 2; i++) {
      cluster.exchange('2', '3');
    }
    expect(cluster.view('2')).toMatchObject({ role: 'leader', commitIndex: 1 });
    expect(cluster.change('2', { remove: ['1'] })).toEqual({ why: 'notReady' });
    cluster.settle();
    expect(cluster.change('2', { remove: ['1'] })).toBe(3);
  });

  it('a change is rejected if the expected configuration index does not match', () => {
    const cluster = cluster3();
    expect(cluster.change('1', { add: ['4'], expected: 7 })).toEqual({ why: 'conflict', index: 0 });
    expect(cluster.change('1', { add: ['4'], expected: 0 })).toBe(2);
  });

  it('only the leader accepts a change', () => {
    expect(cluster3().change('2', { add: ['4'] })).toEqual({ why: 'notLeader' });
  });

  it.each([
    [
      'a node is listed twice',
      { add: ['4'], learners: ['4'] },
      'node 4 is listed more than once in the membership change',
    ],
    ['a non-member is removed', { remove: ['9'] }, 'cannot remove node 9: not a member'],
    [
      'no voter would remain',
      { remove: ['1', '2', '3'] },
      'the change would leave no voters; keep or add at least one',
    ],
    [
      'an address is given for a non-member',
      { addresses: { 9: 'x:1' } },
      'cannot set the address of node 9: not a member; add it in the same change',
    ],
    ['an id is empty', { add: [''] }, 'invalid node id "": must be 1-64 characters'],
  ])('a change is rejected as invalid when %s', (_what, change, message) => {
    expect(cluster3().change('1', change)).toEqual({ why: 'invalid', message });
  });

  it('a no-op change appends nothing to the log', () => {
    const cluster = cluster3();
    expect(cluster.change('1', { add: ['2'] })).toBe(0);
    expect(cluster.raft('1').lastIndex).toBe(1);
  });

  it('a preview describes a change without making it', () => {
    const cluster = cluster3();
    const preview = cluster.raft('1').previewMembership({ add: ['4'], learners: ['3'] });
    expect(preview).toEqual({
      refusal: undefined,
      before: { voters: ['1', '2', '3'], learners: [], quorum: 2 },
      after: { voters: ['1', '2', '4'], learners: ['3'], quorum: 2 },
      joint: true,
      behind: [{ id: '4', lag: undefined }],
    });
    expect(cluster.raft('1').lastIndex).toBe(1);
    expect(cluster.raft('1').previewMembership({ remove: ['9'] })).toMatchObject({ refusal: { why: 'invalid' } });
  });
});

describe('learners (thesis, section 4.2.1)', () => {
  it('a learner receives the log, does not count toward the quorum, and can be promoted', () => {
    const cluster = cluster3();
    expect(cluster.raft('1').previewMembership({ learners: ['4'] })).toMatchObject({ joint: false });
    cluster.change('1', { learners: ['4'] });
    cluster.settle();
    cluster.isolate('1', '4');
    const index = cluster.propose('1');
    cluster.settle();
    expect(cluster.raft('4').lastIndex).toBe(index);
    expect(cluster.raft('1').commitIndex).toBe(index - 1);
    expect(cluster.raft('1').previewMembership({ add: ['4'] })).toMatchObject({ behind: [] });
    cluster.heal();
    cluster.beat('1', HEARTBEAT_MS);
    cluster.change('1', { add: ['4'] });
    cluster.settle();
    expect(cluster.raft('4').configuration).toMatchObject({ voters: ['1', '2', '3', '4'], learners: [] });
  });

  it('a preview shows how far a learner lags before it is promoted', () => {
    const cluster = cluster3();
    cluster.change('1', { learners: ['4'] });
    cluster.settle();
    cluster.isolate('4');
    for (let i = 0; i < 5; i++) cluster.propose('1');
    cluster.settle();
    expect(cluster.raft('1').previewMembership({ add: ['4'] })).toMatchObject({ behind: [{ id: '4', lag: 5 }] });
  });

  it('a voter that becomes a learner votes until the joint phase is over', () => {
    const cluster = cluster3();
    cluster.change('1', { learners: ['3'] });
    expect(cluster.raft('1').configuration).toMatchObject({ outgoing: ['1', '2', '3'], learners: ['3'] });
    cluster.settle();
    expect(cluster.raft('3').configuration).toMatchObject({ voters: ['1', '2'], outgoing: [], learners: ['3'] });
    expect(cluster.raft('3').deadline).toBe(Number.POSITIVE_INFINITY);
  });
});

describe('removed members (thesis, sections 4.2.2 and 4.2.3)', () => {
  it('a removed leader stays leader until its removal is committed, then transfers leadership', () => {
    const cluster = cluster3();
    cluster.change('1', { remove: ['1'] });
    for (const id of ['2', '3']) {
      cluster.exchange('1', id);
    }
    expect(cluster.view('1')).toMatchObject({ role: 'leader', commitIndex: 2 });
    expect(votersOf(cluster, '1')).toEqual(['2', '3']);
    const index = cluster.propose('1');
    expect(cluster.raft('1').role).toBe('leader');
    cluster.settle();
    expect(cluster.raft('1').role).toBe('follower');
    expect(['2', '3'].map((id) => cluster.raft(id).role).sort()).toEqual(['follower', 'leader']);
    expect(cluster.raft('2').commitIndex).toBeGreaterThan(index);
    expect(cluster.reasons.get('1')).toContain('this node is not a voter in the committed configuration');
  });

  it('a removed leader sends the final commit index before it steps down', () => {
    const cluster = new Cluster({ nodes: 5 });
    cluster.elect('1');
    cluster.change('1', { remove: ['1', '5'] });
    cluster.settle();
    expect(cluster.seen('removed', '5')).toEqual([3]);
    expect(cluster.seen('removed', '1')).toEqual([3]);
  });

  it('a leader that is removed does not count itself', () => {
    const cluster = cluster3();
    cluster.change('1', { remove: ['1'] });
    for (const id of ['2', '3']) {
      cluster.exchange('1', id);
    }
    // Committing the final configuration requires both remaining voters.
    cluster.exchange('1', '2');
    expect(cluster.view('1')).toMatchObject({ role: 'leader', commitIndex: 2 });
  });

  it('a removed member reports its removal once, and the leader stops replicating to it after an election timeout', () => {
    const cluster = cluster3();
    const index = cluster.change('1', { remove: ['3'] }) as number;
    cluster.settle();
    cluster.beat('1', HEARTBEAT_MS);
    expect(cluster.seen('removed', '3')).toEqual([index + 1]);
    expect(cluster.raft('1').progress.has('3')).toBe(true);
    cluster.beat('1', ELECTION_MS.max + HEARTBEAT_MS);
    expect(cluster.raft('1').progress.has('3')).toBe(false);
    cluster.turn('3');
    expect(cluster.seen('removed')).toEqual([index + 1]);
  });

  it('a joining node does not report a removal because of earlier configurations', () => {
    const cluster = new Cluster({
      nodes: 1,
      nonMembers: ['2'],
      logs: { 1: [1] },
      configurations: { 1: bootstrapConfiguration({ 1: '' }) },
    });
    cluster.elect('1');
    cluster.change('1', { add: ['2'] });
    cluster.settle();
    expect(cluster.seen('removed')).toEqual([]);
  });

  it('a voter whose removal is not committed may campaign: it may be the only one with all entries', () => {
    const final = { ...emptyConfiguration, voters: ['1', '2', '3'] };
    const joint = { ...final, outgoing: ['1', '2', '3', '4'] };
    const all = (commitIndex: number): Cluster =>
      new Cluster({
        nodes: 4,
        logs: { 1: [1, 1], 2: [1, 1], 3: [1, 1], 4: [1, 1, 1] },
        configurations: { 2: joint, 3: final },
        hardStates: { 4: { commitIndex } },
        checked: false,
      });
    expect(all(3).raft('4').deadline).toBe(Number.POSITIVE_INFINITY);
    const cluster = all(2);
    cluster.pass(ELECTION_MS.max);
    cluster.timeout('4');
    cluster.settle();
    expect(cluster.reasons.get('4')).toContain('won the election');
    expect(cluster.raft('4').role).toBe('follower');
    expect(cluster.raft('1').configuration).toMatchObject({ voters: ['1', '2', '3'], outgoing: [] });
    expect(cluster.raft('1').commitIndex).toBeGreaterThanOrEqual(3);
  });

  it('a removed node that campaigns does not depose the leader', () => {
    const cluster = cluster3();
    cluster.isolate('3');
    cluster.change('1', { remove: ['3'] });
    cluster.settle();
    cluster.heal();
    cluster.cut('1', '3');
    cluster.cut('2', '3');
    const { term } = cluster.raft('1');
    for (let i = 0; i < 5; i++) {
      cluster.beat('1', ELECTION_MS.min);
      if (cluster.raft('3').deadline <= cluster.now) cluster.timeout('3');
      cluster.settle();
    }
    expect(cluster.view('1')).toMatchObject({ role: 'leader', term });
  });

  it('a node that restarts after its removal reports it once, and does not campaign until it is added again', () => {
    const cluster = new Cluster();
    cluster.elect('1');
    cluster.crash('3');
    cluster.change('1', { remove: ['3'] });
    cluster.settle();
    cluster.beat('1', 2 * ELECTION_MS.max);
    const removedBy = cluster.raft('1').configurationIndex;
    cluster.restart('3');
    for (let campaigns = 0; campaigns < 2 && cluster.raft('3').deadline < Infinity; campaigns++) {
      cluster.timeout('3');
      cluster.settle();
    }
    expect([cluster.seen('removed', '3'), cluster.raft('3').deadline]).toEqual([[removedBy], Infinity]);
    expect(cluster.view('1')).toMatchObject({ role: 'leader', term: 1 });
    cluster.change('1', { add: ['3'] });
    cluster.beat('1', 2 * ELECTION_MS.max);
    expect(cluster.raft('3').leaderId).toBe('1');
    expect(cluster.raft('3').deadline).toBeLessThan(Infinity);
  });

  it('a removed node can be added again with the same ID', () => {
    const cluster = cluster3();
    cluster.change('1', { remove: ['3'] });
    cluster.settle();
    cluster.change('1', { add: ['3'] });
    cluster.settle();
    cluster.beat('1', HEARTBEAT_MS);
    expect(cluster.raft('3').configuration.voters).toEqual(['1', '2', '3']);
    expect(cluster.raft('1').progress.get('3')?.matchIndex).toBe(cluster.raft('1').lastIndex);
    cluster.beat('1', 3 * ELECTION_MS.max);
    expect(cluster.raft('1').progress.has('3')).toBe(true);
  });

  it('a node that was never added has no configuration and does not campaign', () => {
    const cluster = new Cluster({ nodes: 1, nonMembers: ['2'] });
    expect(cluster.raft('2').configuration).toEqual(emptyConfiguration);
    expect(cluster.raft('2').deadline).toBe(Number.POSITIVE_INFINITY);
  });
});

it('a removed leader that is waiting for its job to end starts no further change', () => {
  const cluster = cluster3();
  cluster.call('1', (raft, now) => raft.jobs('running', now));
  cluster.change('1', { remove: ['1'] });
  cluster.settle();
  expect(cluster.change('1', { add: ['4'] })).toEqual({ why: 'transferring' });
});

describe('a learner whose log is ahead of a candidate that has promoted it', () => {
  function afterAbortedPromotion(logs: Record<string, number[]>, commitIndex: number): Cluster {
    const configuration = { ...emptyConfiguration, voters: ['1', '2', '3'], learners: ['4'] };
    const cluster = new Cluster({ configuration, logs, hardStates: { 4: { commitIndex } }, checked: false });
    const joint = { ...configuration, voters: ['1', '2', '3', '4'], outgoing: configuration.voters, learners: [] };
    const entry = { index: 2, term: 1, type: EntryType.configuration, data: encodeConfiguration(joint) };
    cluster.host('1').disk.append({ hardState: { term: 2, votedFor: undefined, commitIndex: 1 }, entries: [entry] });
    cluster.restart('1');
    cluster.crash('2');
    cluster.timeout('1');
    cluster.settle();
    return cluster;
  }

  it('campaigns, because no voter can win, and then hands over to a voter', () => {
    const cluster = afterAbortedPromotion({ 1: [1], 2: [1, 2], 3: [1], 4: [1, 2] }, 1);
    cluster.timeout('4');
    cluster.settle();
    expect(['1', '3']).toContain(cluster.view('4').leaderId);
    expect(cluster.raft('1')).toMatchObject({ configuration: { learners: ['4'], outgoing: [] } });
    expect(cluster.raft('4').wouldCampaign).toBe(false);
  });

  it('leaves the election to the voters if the candidate lacks a committed entry', () => {
    const cluster = afterAbortedPromotion({ 1: [1], 2: [1, 2], 3: [1, 2], 4: [1, 2] }, 2);
    expect(cluster.raft('4').wouldCampaign).toBe(false);
  });
});
