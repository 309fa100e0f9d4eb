import { describe, expect, it, test } from 'vitest';
import { emptyConfiguration } from '../../src/consensus/configuration.js';
import { Cluster, ELECTION_MS, HEARTBEAT_MS, requestVote } from './support/cluster.js';

const stores = { 1: 'a', 2: 'b', 3: 'c' };

/** Returns a cluster whose configuration records the store IDs of all members. */
function recorded(options: ConstructorParameters<typeof Cluster>[0] = {}): Cluster {
  const cluster = new Cluster({ stores, ...options });
  cluster.elect('1');
  cluster.settle();
  return cluster;
}

describe('member store IDs', () => {
  it('are recorded once, when the leader knows all of them', () => {
    const cluster = recorded();
    expect(cluster.raft('2').configuration.stores).toEqual(stores);
    expect(cluster.raft('1').configurationIndex).toBe(2);
    cluster.beat('1', 5 * ELECTION_MS.max);
    expect(cluster.raft('1').lastIndex).toBe(2);
    cluster.call('1', (raft, now) => raft.transferLeadership('2', now));
    cluster.settle();
    cluster.beat('2', 2 * ELECTION_MS.max);
    expect(cluster.raft('2').configurationIndex).toBe(2);
  });

  it('are recorded after an election timeout if a member is unresponsive, and its ID is added later', () => {
    const cluster = new Cluster({ stores });
    cluster.crash('3');
    cluster.elect('1');
    cluster.beat('1', ELECTION_MS.max - 1);
    expect(cluster.raft('1').lastIndex).toBe(1);
    cluster.beat('1', 2 * HEARTBEAT_MS);
    expect(cluster.raft('1').configuration.stores).toEqual({ 1: 'a', 2: 'b' });
    cluster.restart('3');
    cluster.beat('1', 2 * HEARTBEAT_MS);
    expect(cluster.raft('3').configuration.stores).toEqual(stores);
  });

  it('are not recorded while a change is in progress', () => {
    const cluster = new Cluster({ stores, nonMembers: ['4'] });
    cluster.cut('3', '1');
    cluster.elect('1');
    cluster.cut('2', '1');
    cluster.change('1', { add: ['4'] });
    cluster.heal();
    cluster.settle();
    cluster.beat('1', ELECTION_MS.max);
    expect(cluster.raft('1').configuration).toMatchObject({ voters: ['1', '2', '3', '4'], stores });
  });

  it('are recorded for a node that becomes the only voter before it has responded', () => {
    const cluster = recorded({ stores: { ...stores, 4: 'd' }, nonMembers: ['4'] });
    cluster.change('1', { add: ['4'], remove: ['1', '2', '3'] });
    cluster.settle();
    expect(cluster.raft('4').configurationAt(4).configuration).toMatchObject({ outgoing: [], stores: { 4: 'd' } });
  });

  it('are not recorded if they are empty', () => {
    const cluster = recorded({ stores: {} });
    cluster.beat('1', 2 * ELECTION_MS.max);
    expect(cluster.raft('1').lastIndex).toBe(1);
  });
});

// Two clusters without a UUID can have logs that match by index and term, so only store IDs can tell them apart.
test.each([
  ['ignores a leader that has recorded a different store ID for it', 'ours', 2],
  ['ignores a leader that has recorded no store ID for it', undefined, 2],
  ['follows a leader that has recorded its store ID, and learns the UUID', 'b', 4],
])('a member of a cluster without a UUID %s', (_, storeId, lastIndex) => {
  const voters = ['1', '2', '3'];
  const unnamed = { ...emptyConfiguration, voters, stores };
  const recordedStores = { 1: 'a', 3: 'c', ...(storeId === undefined ? {} : { 2: storeId }) };
  const named = { ...unnamed, stores: recordedStores, clusterUuid: 'uuid' };
  const cluster = new Cluster({
    stores,
    configurations: { 2: unnamed, 3: named },
    logs: { 1: [1, 1, 1], 2: [1, 1], 3: [1, 1, 1] },
  });
  cluster.isolate('2');
  cluster.elect('1');
  cluster.heal();
  cluster.beat('1', 3 * HEARTBEAT_MS);
  expect(cluster.raft('2')).toMatchObject({ lastIndex, clusterUuid: lastIndex === 2 ? '' : 'uuid' });
});

test('a leader sends the recorded store ID until the follower has reported the UUID on the current connection', () => {
  const cluster = recorded();
  const sentStoreIds = (): (string | undefined)[] => {
    cluster.beat('1', HEARTBEAT_MS);
    cluster.delivered.length = 0;
    cluster.beat('1', HEARTBEAT_MS);
    return cluster.delivered.flatMap((message) =>
      message.type === 'appendEntries' && message.to === '2' ? [message.recordedStoreId] : [],
    );
  };
  expect(sentStoreIds()).toEqual([undefined]);
  cluster.cut('2', '1');
  for (const event of ['peerDown', 'peerUp'] as const) {
    cluster.call('1', (raft, now) => raft[event]('2', now));
    expect(sentStoreIds()).toEqual(['b']);
  }
  cluster.heal();
  expect(sentStoreIds()).toEqual([undefined]);
});

describe('a member that returns with a different store ID', () => {
  it('is reported, and its acknowledgments do not count', () => {
    const cluster = recorded();
    cluster.wipe('3', 'new');
    cluster.beat('1', 3 * HEARTBEAT_MS);
    expect(cluster.seen('wiped', '1')).toEqual([['3']]);
    expect(cluster.raft('1').wipedMembers).toEqual(['3']);
    cluster.isolate('1', '3');
    const index = cluster.propose('1');
    cluster.settle();
    const read = cluster.read('1');
    cluster.settle();
    // Node 3 still receives the log, like a learner.
    expect(cluster.raft('3').lastIndex).toBe(index);
    expect(cluster.raft('1').commitIndex).toBe(index - 1);
    expect(cluster.reads.has(read)).toBe(false);
    cluster.beat('1', 2 * ELECTION_MS.max);
    expect(cluster.raft('1').role).toBe('follower');
  });

  it.each([
    ['removed', { remove: ['3'] }],
    ['demoted', { learners: ['3'] }],
  ])('does not count toward the outgoing majority while it is being %s (paper, section 6)', (_, change) => {
    const cluster = recorded({ nonMembers: ['4'] });
    cluster.isolate('2');
    // Nodes 1 and 4 are a majority of the new voters. The outgoing majority depends on node 3.
    const index = cluster.change('1', { add: ['4'], ...change }) as number;
    cluster.wipe('3', 'new');
    const read = cluster.read('1');
    cluster.beat('1', 3 * HEARTBEAT_MS);
    expect(cluster.raft('1').commitIndex).toBe(index - 1);
    expect(cluster.reads.has(read)).toBe(false);
    for (const id of ['3', '4']) expect(cluster.raft('1').progress.get(id)?.matchIndex).toBe(index);
    cluster.heal();
    cluster.beat('1', 2 * HEARTBEAT_MS);
    expect(cluster.raft('1').configuration).toMatchObject({ voters: ['1', '2', '4'], outgoing: [] });
  });

  it('is reported once per store ID, even if it alternates with a process that has the old storage', () => {
    const cluster = recorded();
    const { 3: old } = cluster.raft('1').configuration.stores;
    for (const storeId of ['new', old, 'new', old, 'new', 'newer', 'new'] as string[]) {
      cluster.wipe('3', storeId);
      cluster.beat('1', 3 * HEARTBEAT_MS);
    }
    expect(cluster.seen('wiped', '1')).toEqual([['3'], ['3']]);
  });

  it('neither votes nor campaigns once it has received the log', () => {
    const cluster = recorded();
    cluster.wipe('3', 'new');
    cluster.beat('1', 3 * HEARTBEAT_MS);
    expect(cluster.raft('3').deadline).toBe(Number.POSITIVE_INFINITY);
    cluster.isolate('1');
    cluster.pass(2 * ELECTION_MS.max);
    cluster.timeout('2');
    cluster.settle();
    expect(cluster.raft('2').role).not.toBe('leader');
    expect(cluster.raft('3').votedFor).toBeUndefined();
  });

  it('grants votes that do not count', () => {
    const cluster = recorded({ preVote: false });
    cluster.isolate('1');
    cluster.wipe('3', 'new');
    cluster.pass(2 * ELECTION_MS.max);
    cluster.timeout('2');
    cluster.deliver('2', '3');
    expect(cluster.wire('requestVoteResponse', '3', '2')).toMatchObject([{ granted: true, storeId: 'new' }]);
    cluster.settle();
    expect(cluster.raft('2').role).not.toBe('leader');
  });

  it('votes for a candidate whose log records the new store ID, even if its own log does not', () => {
    const cluster = caughtUp();
    cluster.cut('1', '3');
    cluster.change('1', cluster.raft('1').readmission!);
    cluster.settle();
    const known = cluster.raft('3').configuration;
    expect([known.learners, known.stores['3']]).toEqual([['3'], 'new']);
    const stale = new Cluster({
      stores: { ...stores, 3: 'new' },
      logs: { 1: [1, 1, 1], 2: [1, 1, 1], 3: [1, 1] },
      configurations: {
        2: { ...known, voters: ['1', '2', '3'], learners: [], stores, returning: [] },
        3: { ...known, voters: ['1', '2', '3'], learners: [], stores: { ...stores, 3: 'new' }, returning: [] },
      },
    });
    expect(stale.raft('3').deadline).toBe(Number.POSITIVE_INFINITY);
    stale.isolate('2');
    stale.elect('1');
    expect(stale.raft('3').votedFor).toBe('1');
  });

  it("is denied a vote unless its log is ahead of the voter's", () => {
    const cluster = recorded({ preVote: false, checked: false });
    cluster.pass(2 * ELECTION_MS.max);
    const { lastIndex: lastLogIndex, term } = cluster.raft('2');
    const ask = requestVote({ lastLogTerm: term });
    cluster.inject({ ...ask, term: 5, lastLogIndex, storeId: 'new' });
    expect(cluster.raft('2').votedFor).toBeUndefined();
    cluster.inject({ ...ask, term: 6, lastLogIndex, storeId: 'c' });
    expect(cluster.raft('2').votedFor).toBe('3');
    cluster.inject({ ...ask, term: 7, lastLogIndex: lastLogIndex + 1, storeId: 'new' });
    expect(cluster.raft('2').votedFor).toBe('3');
  });

  /** Returns a cluster in which node 3 was wiped and is now a learner with all entries. */
  function caughtUp(): Cluster {
    const cluster = recorded();
    cluster.wipe('3', 'new');
    cluster.beat('1', 3 * HEARTBEAT_MS);
    cluster.change('1', cluster.raft('1').readmission!);
    cluster.settle();
    cluster.beat('1', HEARTBEAT_MS);
    return cluster;
  }

  it('is readmitted as a learner first, and as a voter once it has caught up', () => {
    const cluster = recorded();
    cluster.wipe('3', 'new');
    cluster.beat('1', 3 * HEARTBEAT_MS);
    const first = cluster.raft('1').readmission;
    expect(first).toEqual({ learners: ['3'] });
    cluster.change('1', first!);
    // Until the joint phase ends, the configuration keeps the old store ID, so the new storage cannot vote.
    expect(cluster.raft('1').configuration).toMatchObject({ outgoing: ['1', '2', '3'], stores });
    cluster.settle();
    expect(cluster.raft('1').configuration).toMatchObject({
      voters: ['1', '2'],
      learners: ['3'],
      stores: { ...stores, 3: 'new' },
      returning: ['3'],
    });
    cluster.beat('1', HEARTBEAT_MS);
    const second = cluster.raft('1').readmission;
    expect(second).toEqual({ add: ['3'] });
    cluster.change('1', second!);
    cluster.settle();
    cluster.beat('1', HEARTBEAT_MS);
    expect(cluster.raft('3').configuration).toMatchObject({ voters: ['1', '2', '3'], learners: [], outgoing: [] });
    expect(cluster.raft('1').readmission).toBeUndefined();
    expect(cluster.raft('1').wipedMembers).toEqual([]);
    cluster.isolate('1', '3');
    const index = cluster.propose('1');
    cluster.settle();
    expect(cluster.raft('1').commitIndex).toBe(index);
  });

  it('is not promoted while it is unreachable, even if it has all entries (seed 3559)', () => {
    const cluster = caughtUp();
    cluster.isolate('3');
    cluster.beat('1', ELECTION_MS.min + HEARTBEAT_MS);
    expect(cluster.raft('1').configuration.returning).toEqual(['3']);
    expect(cluster.raft('1').readmission).toBeUndefined();
    cluster.heal();
    cluster.beat('1', HEARTBEAT_MS);
    expect(cluster.raft('1').readmission).toEqual({ add: ['3'] });
  });

  it('is promoted under ongoing writes, even if it acknowledges them later than the others', () => {
    const cluster = caughtUp();
    cluster.cut('3', '1');
    cluster.propose('1');
    cluster.settle();
    expect(cluster.raft('1').progress.get('3')!.matchIndex).toBeLessThan(cluster.raft('1').commitIndex);
    expect(cluster.raft('1').readmission).toEqual({ add: ['3'] });
  });

  it('is not promoted while old entries are not durable on it, because commits could stall', () => {
    const cluster = recorded({ nodes: 4, stores: { ...stores, 4: 'd' } });
    for (let written = 0; written < 20; written++) cluster.propose('1');
    cluster.settle();
    cluster.wipe('4', 'new');
    cluster.holdDisk('4');
    cluster.beat('1', HEARTBEAT_MS);
    // Persist the term, but no entries.
    cluster.sync('4', 'one');
    cluster.beat('1', HEARTBEAT_MS);
    cluster.change('1', cluster.raft('1').readmission!);
    cluster.settle();
    cluster.crash('3');
    for (let beats = 0; beats < 50; beats++) {
      cluster.propose('1');
      cluster.settle();
      cluster.beat('1', HEARTBEAT_MS);
      expect(cluster.raft('1').readmission).toBeUndefined();
    }
    expect(cluster.raft('1').commitIndex).toBe(cluster.raft('1').lastIndex);
  });

  it('is readmitted by the next leader if leadership changes midway', () => {
    const cluster = recorded();
    cluster.wipe('3', 'new');
    cluster.beat('1', 3 * HEARTBEAT_MS);
    cluster.change('1', cluster.raft('1').readmission!);
    cluster.settle();
    cluster.call('1', (raft, now) => raft.transferLeadership('2', now));
    cluster.settle();
    cluster.beat('2', HEARTBEAT_MS);
    expect(cluster.raft('2').readmission).toEqual({ add: ['3'] });
  });

  it('is readmitted by a leader that ends the joint phase before it hears of the new store', () => {
    const cluster = recorded();
    cluster.wipe('3', 'new');
    cluster.beat('1', 3 * HEARTBEAT_MS);
    cluster.isolate('3');
    cluster.change('1', cluster.raft('1').readmission!);
    cluster.deliver('1', '2');
    cluster.restart('1');
    cluster.pass(2 * ELECTION_MS.max);
    cluster.elect('2');
    cluster.settle();
    expect(cluster.raft('2').configuration).toMatchObject({ learners: ['3'], outgoing: [], stores });
    cluster.heal();
    cluster.beat('2', 3 * HEARTBEAT_MS);
    expect(cluster.raft('2').readmission).toEqual({ add: ['3'] });
  });

  it('is readmitted by a leader that restarted from a snapshot midway', () => {
    const cluster = recorded({ retainedEntries: 0 });
    cluster.wipe('3', 'new');
    cluster.beat('1', 3 * HEARTBEAT_MS);
    cluster.change('1', cluster.raft('1').readmission!);
    cluster.settle();
    cluster.beat('1', 2 * HEARTBEAT_MS);
    cluster.takeSnapshot('2');
    cluster.crash('2', 100);
    cluster.restart('2');
    cluster.beat('1', 2 * HEARTBEAT_MS + ELECTION_MS.max);
    cluster.call('1', (raft, now) => raft.transferLeadership('2', now));
    cluster.settle();
    cluster.beat('2', 3 * HEARTBEAT_MS);
    expect(cluster.raft('2').readmission).toEqual({ add: ['3'] });
    cluster.change('2', cluster.raft('2').readmission!);
    cluster.settle();
    expect(cluster.raft('1').configuration).toEqual({
      voters: ['1', '2', '3'],
      outgoing: [],
      learners: [],
      returning: [],
      addresses: cluster.raft('1').configuration.addresses,
      stores: { ...stores, 3: 'new' },
      clusterUuid: expect.stringMatching(/^[0-9a-f]{8}-/),
    });
  });

  it('stays a learner if an operator demoted it', () => {
    const cluster = recorded();
    cluster.change('1', { learners: ['3'] });
    cluster.settle();
    cluster.beat('1', HEARTBEAT_MS);
    expect(cluster.raft('1').readmission).toBeUndefined();
    cluster.wipe('3', 'new');
    cluster.beat('1', 4 * HEARTBEAT_MS);
    // A learner has no vote to lose, so the leader simply records its new store ID.
    expect(cluster.raft('1').configuration).toMatchObject({ learners: ['3'], stores: { 3: 'new' } });
    expect(cluster.raft('1').readmission).toBeUndefined();
    expect(cluster.seen('wiped')).toEqual([]);
  });

  it('cannot become a voter that the quorum depends on', () => {
    const cluster = recorded();
    cluster.wipe('3', 'new');
    cluster.beat('1', 3 * HEARTBEAT_MS);
    const message = 'too many voters in the new configuration have lost their storage; demote 3 to learner first';
    expect(cluster.change('1', { remove: ['2'] })).toEqual({ why: 'invalid', message });
  });

  it('is a regular member after it is removed and added again', () => {
    const cluster = recorded();
    cluster.wipe('3', 'new');
    cluster.beat('1', 3 * HEARTBEAT_MS);
    cluster.change('1', { remove: ['3'] });
    cluster.settle();
    expect(cluster.raft('1').configuration.stores).toEqual({ 1: 'a', 2: 'b' });
    cluster.change('1', { add: ['3'] });
    cluster.settle();
    cluster.beat('1', 2 * HEARTBEAT_MS);
    expect(cluster.raft('3').configuration).toMatchObject({
      voters: ['1', '2', '3'],
      stores: { ...stores, 3: 'new' },
    });
    expect(cluster.raft('1').wipedMembers).toEqual([]);
  });
});

test('a late response from a lost store does not make the acknowledgments of its replacement count', () => {
  const cluster = recorded();
  cluster.timeout('1');
  cluster.deliver('1', '3');
  const late = cluster.take('3', '1');
  cluster.isolate('2');
  cluster.wipe('3', 'new');
  cluster.beat('1', ELECTION_MS.min);
  cluster.holdDisk('1');
  const index = cluster.propose('1');
  const read = cluster.read('1');
  cluster.settle();
  expect(cluster.raft('1').progress.get('3')?.matchIndex).toBe(index);
  for (const message of late) cluster.inject(message);
  cluster.sync('1');
  expect(cluster.raft('1').commitIndex).toBe(index - 1);
  expect(cluster.reads.has(read)).toBe(false);
  expect(cluster.reads.has(cluster.read('1', 'lease'))).toBe(false);
});

test('a sole founder that lost its disk does not elect itself while it has only the start of the log', () => {
  const configuration = { ...emptyConfiguration, voters: ['1'] };
  const founded = { configuration, configurations: { 1: configuration }, logs: { 1: [1] } };
  const cluster = recorded({ ...founded, nonMembers: ['2', '3'], maxMessageBytes: 1 });
  cluster.change('1', { add: ['2', '3'] });
  cluster.beat('1', 2 * HEARTBEAT_MS);
  cluster.wipe('1', 'new');
  cluster.isolate('1');
  cluster.elect('2');
  cluster.timeout('2');
  cluster.exchange('2', '1');
  cluster.inject(cluster.take('2', '1')[0]!);
  expect(cluster.raft('1').configuration.voters).toEqual(['1']);
  expect(cluster.raft('1').wouldCampaign).toBe(false);
  cluster.crash('1');
  cluster.restart('1');
  expect(cluster.raft('1').wouldCampaign).toBe(false);
});

test('a node that lacks committed entries does not campaign until it has seen its store ID recorded', () => {
  const configuration = { ...emptyConfiguration, voters: ['1', '2', '3'] };
  const cluster = recorded({
    configurations: { 1: configuration },
    logs: { 1: [1], 2: [1], 3: [1] },
    maxMessageBytes: 1,
  });
  cluster.wipe('3', 'new');
  cluster.timeout('1');
  cluster.exchange('1', '3');
  cluster.inject(cluster.take('1', '3')[0]!);
  expect(cluster.raft('3')).toMatchObject({ lastIndex: 1, wouldCampaign: false });
});
