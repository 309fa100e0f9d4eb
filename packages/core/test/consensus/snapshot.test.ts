import { describe, expect, it } from 'vitest';
import { emptyConfiguration } from '../../src/consensus/configuration.js';
import type { SnapshotChunk } from '../../src/consensus/snapshot.js';
import type { InstallSnapshot } from '../../src/messages.js';
import type { SnapshotMeta } from '../../src/types.js';
import { Cluster, ELECTION_MS, HEARTBEAT_MS } from './support/cluster.js';

/** Returns a cluster in which leader 1 has compacted entries that node 3 needs. No messages are in flight. */
function behind(options: ConstructorParameters<typeof Cluster>[0] = {}, entries = 10): Cluster {
  const cluster = new Cluster({ retainedEntries: 0, ...options });
  cluster.elect('1');
  cluster.isolate('3');
  for (let i = 0; i < entries; i++) cluster.propose('1');
  cluster.settle();
  cluster.beat('1', HEARTBEAT_MS);
  cluster.takeSnapshot('1');
  return cluster;
}

/** Like `behind`, but the leader has sent the first chunk of its snapshot to node 3. */
function installing(): Cluster {
  const cluster = behind();
  cluster.heal();
  for (let i = 0; i < 4 && cluster.wire('installSnapshot').length === 0; i++) {
    cluster.timeout('1');
    cluster.exchange('1', '3');
  }
  return cluster;
}

/** A snapshot in one chunk. */
const chunk = (snapshot: SnapshotMeta, streamId = 9): SnapshotChunk => ({
  snapshot,
  streamId,
  offset: 0,
  data: new Uint8Array(1),
  checksum: 0,
  done: true,
});

describe('log compaction (paper, section 7)', () => {
  it('a snapshot compacts the log except for the retained entries', () => {
    const cluster = behind({ retainedEntries: 4 });
    expect(cluster.view('1').commitIndex).toBe(11);
    expect(cluster.seen('compactTo', '1')).toEqual([7]);
    expect([cluster.raft('1').firstIndex, cluster.raft('1').termAt(7), cluster.raft('1').termAt(6)]).toEqual([
      8,
      1,
      undefined,
    ]);
  });

  it('the same snapshot compacts further after retainedEntries is lowered', () => {
    const cluster = behind({ retainedEntries: 4 });
    const raft = cluster.raft('1');
    const meta = cluster.disks.get('1')!.snapshot!.meta;
    const times = { heartbeatIntervalMs: HEARTBEAT_MS, commitNoticeDelayMs: 1, electionTimeoutMs: ELECTION_MS };
    cluster.call('1', (_, now) => raft.configure({ ...times, maxUncommittedBytes: 1e6, retainedEntries: 0 }, now));
    cluster.call('1', (_, now) => raft.snapshotTaken(meta, now));
    expect(raft.firstIndex).toBe(meta.index + 1);
  });

  it('fewer entries are retained if they are large', () => {
    const cluster = new Cluster({ retainedEntries: 20, retainedBytes: 6400 });
    cluster.elect('1');
    const sized = (bytes: number, count: number): void => {
      for (let i = 0; i < count; i++) {
        cluster.call('1', (raft, now) => void raft.propose(new Uint8Array(bytes - 64), now));
        cluster.settle();
      }
      cluster.beat('1', HEARTBEAT_MS);
      cluster.takeSnapshot('1');
    };
    sized(64, 39);
    expect([cluster.raft('1').lastIndex, cluster.raft('1').firstIndex]).toEqual([40, 21]);
    sized(1600, 10);
    expect([cluster.raft('1').lastIndex, cluster.raft('1').firstIndex]).toEqual([50, 47]);
  });

  it('a follower that lacks only retained entries gets no snapshot', () => {
    const cluster = behind({ retainedEntries: 20 });
    cluster.heal();
    cluster.beat('1', 2 * HEARTBEAT_MS);
    expect(cluster.raft('3').commitIndex).toBe(11);
    expect(cluster.disks.get('3')?.snapshot?.meta.index).toBe(0);
  });

  it('a snapshot older than the current one is ignored', () => {
    const cluster = behind();
    const configuration = cluster.raft('1').configuration;
    cluster.call('1', (raft, now) =>
      raft.snapshotTaken({ index: 5, term: 1, configuration, configurationIndex: 0 }, now),
    );
    expect(cluster.raft('1').firstIndex).toBe(12);
  });

  it('a node that restarts after compaction continues after its snapshot', () => {
    const cluster = behind();
    cluster.crash('1');
    cluster.restart('1');
    expect(cluster.view('1')).toMatchObject({ commitIndex: 11, lastIndex: 11 });
    expect([cluster.raft('1').firstIndex, cluster.host('1').appliedIndex]).toEqual([12, 11]);
    cluster.elect('1');
    expect(cluster.propose('1')).toBe(13);
  });
});

describe('InstallSnapshot (paper, figure 13)', () => {
  it('a follower that needs compacted entries gets the snapshot and then entries', () => {
    const cluster = behind();
    cluster.propose('1');
    cluster.settle();
    cluster.heal();
    cluster.beat('1', 2 * HEARTBEAT_MS);
    expect(cluster.view('3')).toMatchObject({ lastIndex: 12, commitIndex: 12 });
    expect(cluster.raft('3').firstIndex).toBe(12);
    expect(cluster.host('3').appliedIndex).toBe(12);
    expect(cluster.raft('1').progress.get('3')).toMatchObject({ state: 'replicate', matchIndex: 12 });
  });

  it('a snapshot carries the configuration', () => {
    const cluster = new Cluster({ retainedEntries: 0, nonMembers: ['4'] });
    cluster.elect('1');
    cluster.change('1', { add: ['4'], addresses: { 4: 'four:1' } });
    cluster.isolate('4');
    cluster.settle();
    for (let i = 0; i < 5; i++) cluster.propose('1');
    cluster.settle();
    cluster.takeSnapshot('1');
    expect(cluster.raft('4').lastIndex).toBe(0);
    cluster.heal();
    cluster.beat('1', 2 * HEARTBEAT_MS);
    expect(cluster.raft('4').configuration).toEqual(cluster.raft('1').configuration);
    expect(cluster.raft('4').configurationIndex).toBe(3);
    expect(cluster.disks.get('4')?.snapshot?.meta.configuration.addresses).toEqual({ 4: 'four:1' });
  });

  it("a member replaces its configuration with the snapshot's, and needs a quorum of the new voters (step 8)", () => {
    const cluster = behind({ nonMembers: ['4', '5'] });
    cluster.change('1', { add: ['4', '5'] });
    cluster.beat('1', 3 * HEARTBEAT_MS);
    cluster.takeSnapshot('1');
    const { configuration, configurationIndex, firstIndex } = cluster.raft('1');
    expect(configuration).toMatchObject({ voters: ['1', '2', '3', '4', '5'], outgoing: [] });
    // Node 3 can learn of the change only from the snapshot.
    expect(firstIndex).toBeGreaterThan(configurationIndex);
    cluster.heal();
    cluster.beat('1', 3 * HEARTBEAT_MS);
    expect(cluster.raft('3').configuration).toEqual(configuration);
    expect(cluster.raft('3').configurationIndex).toBe(configurationIndex);
    cluster.isolate('2', '3');
    cluster.pass(ELECTION_MS.max);
    cluster.timeout('3');
    cluster.settle();
    expect(cluster.raft('3').role).not.toBe('leader');
  });

  it('a log that conflicts with the snapshot is discarded entirely', () => {
    const cluster = new Cluster({
      retainedEntries: 0,
      logs: { 1: [1, 2, 2, 2], 2: [1, 2, 2, 2], 3: [1, 1, 1, 1, 1, 1] },
    });
    cluster.isolate('3');
    cluster.elect('1');
    cluster.propose('1');
    cluster.settle();
    cluster.beat('1', HEARTBEAT_MS);
    cluster.takeSnapshot('1');
    expect(cluster.raft('1').firstIndex).toBe(7);
    expect(cluster.raft('3').termAt(6)).toBe(1);
    cluster.heal();
    cluster.beat('1', 3 * HEARTBEAT_MS);
    expect(cluster.view('3')).toMatchObject({ lastIndex: 6, commitIndex: 6, durableIndex: 6 });
    expect(cluster.raft('3').termAt(6)).toBe(3);
    expect(cluster.disks.get('3')?.entries).toEqual([]);
    const index = cluster.propose('1');
    cluster.settle();
    expect(cluster.raft('3').durableIndex).toBe(index);
  });

  it('an uncommitted cluster UUID is discarded with a conflicting log, so the node does not ignore its cluster (seed 930)', () => {
    const uncommitted = { ...emptyConfiguration, voters: ['1', '2', '3'], clusterUuid: 'never committed' };
    const cluster = new Cluster({
      retainedEntries: 0,
      logs: { 1: [1, 2, 2, 2], 2: [1, 2, 2, 2], 3: [1, 1, 1, 1, 1] },
      configurations: { 5: uncommitted },
    });
    cluster.isolate('3');
    cluster.elect('1');
    cluster.propose('1');
    cluster.settle();
    cluster.beat('1', HEARTBEAT_MS);
    cluster.takeSnapshot('1');
    cluster.heal();
    expect(cluster.raft('3').configuration.clusterUuid).toBe('never committed');
    cluster.beat('1', 3 * HEARTBEAT_MS);
    expect(cluster.view('3')).toMatchObject({ commitIndex: 6, leaderId: '1' });
    expect([cluster.raft('3').configuration.clusterUuid, cluster.raft('3').clusterUuid]).toEqual([undefined, '']);
  });

  it("a log that contains the snapshot's last entry is retained", () => {
    const cluster = new Cluster({ logs: { 1: [1, 1, 1], 2: [1, 1, 1], 3: [1, 1, 1] } });
    cluster.elect('1');
    cluster.settle();
    const { configuration } = cluster.raft('3');
    const meta = { index: 2, term: 1, configuration, configurationIndex: 0 };
    cluster.crash('3');
    cluster.restart('3');
    expect(cluster.view('3')).toMatchObject({ lastIndex: 4, commitIndex: 0 });
    cluster.host('3').appliedIndex = 0;
    cluster.call('3', (raft, now) => raft.snapshotInstalled(meta, now));
    expect(cluster.view('3')).toMatchObject({ lastIndex: 4, commitIndex: 2 });
  });

  it('a snapshot that is already covered by the commit index is acknowledged without being installed', () => {
    const cluster = behind();
    const snapshot = cluster.disks.get('1')!.snapshot!.meta;
    const message: InstallSnapshot = {
      type: 'installSnapshot',
      from: '1',
      to: '2',
      term: 1,
      round: 1,
      ...chunk(snapshot),
    };
    const { effects } = cluster.inject(message);
    expect(effects.chunks).toEqual([]);
    expect(cluster.wire('installSnapshotResponse', '2')).toMatchObject([
      { outcome: 'installed', index: 11, streamId: 9 },
    ]);
  });

  it('the installed response is held until the log is durable up to the snapshot index', () => {
    const cluster = behind({}, 0);
    cluster.holdDisk('2');
    for (let i = 0; i < 5; i++) cluster.propose('1');
    cluster.settle();
    cluster.heal();
    cluster.beat('1', 2 * HEARTBEAT_MS);
    expect(cluster.view('2')).toMatchObject({ commitIndex: 6, durableIndex: 1 });
    const snapshot = { index: 5, term: 1, configuration: cluster.raft('1').configuration, configurationIndex: 0 };
    cluster.inject({ type: 'installSnapshot', from: '1', to: '2', term: 1, round: 1, ...chunk(snapshot) });
    expect(cluster.wire('installSnapshotResponse', '2')).toEqual([]);
    cluster.sync('2');
    expect(cluster.wire('installSnapshotResponse', '2')).toMatchObject([{ outcome: 'installed', index: 5 }]);
  });

  it('a snapshot with a stale term is rejected, and its sender steps down', () => {
    const cluster = behind();
    cluster.heal();
    cluster.isolate('1');
    cluster.elect('2');
    cluster.heal();
    const snapshot = cluster.disks.get('1')!.snapshot!.meta;
    cluster.inject({ type: 'installSnapshot', from: '1', to: '2', term: 1, round: 1, ...chunk(snapshot) });
    cluster.deliver('2', '1');
    expect(cluster.view('1')).toMatchObject({ role: 'follower', term: 2 });
  });

  it('a response from an earlier term does not confirm a read', () => {
    const cluster = installing();
    cluster.deliver('1', '3');
    const late = cluster.wire('installSnapshotResponse', '3', '1');
    expect(late).toMatchObject([{ term: 1 }]);
    cluster.dropAll();
    cluster.isolate('3');
    cluster.crash('1');
    cluster.restart('1');
    cluster.elect('1');
    // Heartbeat rounds start over in each term, so the late response seems to acknowledge the round of this read.
    const read = cluster.read('1');
    expect(late[0]!.round).toBeGreaterThanOrEqual(cluster.wire('appendEntries', '1', '2').at(-1)!.round);
    cluster.inject(late[0]!);
    expect(cluster.reads.has(read)).toBe(false);
    cluster.settle();
    expect(cluster.reads.get(read)).toBe(cluster.raft('1').commitIndex);
  });

  it('a follower that is waiting for a snapshot gets heartbeats with prevLogIndex 0', () => {
    const cluster = behind();
    cluster.heal();
    cluster.cut('1', '3');
    cluster.beat('1', 2 * HEARTBEAT_MS);
    cluster.heal();
    // Once the follower responds, the leader starts sending the snapshot. Drop its chunks.
    cluster.timeout('1');
    cluster.exchange('1', '3');
    cluster.dropAll();
    cluster.timeout('1');
    cluster.exchange('1', '3');
    cluster.dropAll();
    expect(cluster.raft('1').progress.get('3')?.state).toBe('snapshot');
    cluster.timeout('1');
    expect(cluster.wire('appendEntries', '1', '3')).toMatchObject([{ prevLogIndex: 0, prevLogTerm: 0, entries: [] }]);
    cluster.deliver('1', '3');
    expect(cluster.view('3')).toMatchObject({ leaderId: '1', commitIndex: 1 });
    expect(cluster.wire('appendEntriesResponse', '3', '1')).toMatchObject([{ rejection: undefined }]);
  });

  it('a stream resumes after the last acknowledged chunk when chunks are lost', () => {
    const cluster = installing();
    cluster.exchange('1', '3');
    expect(cluster.wire('installSnapshot')).toMatchObject([{ offset: 1, done: false }]);
    cluster.dropAll();
    cluster.resend('1');
    expect(cluster.wire('installSnapshot')).toMatchObject([{ offset: 1 }]);
    cluster.settle();
    cluster.beat('1', HEARTBEAT_MS);
    expect(cluster.raft('3').commitIndex).toBe(11);
  });

  it("a leader change ends the previous leader's streams", () => {
    const cluster = installing();
    cluster.dropAll();
    cluster.isolate('1');
    cluster.elect('2');
    cluster.heal();
    cluster.beat('2', HEARTBEAT_MS);
    const snapshot = cluster.disks.get('1')!.snapshot!.meta;
    expect(cluster.raft('1').snapshotChunk('3', 1, chunk(snapshot, 1))).toBeUndefined();
    cluster.resend('1');
    expect(cluster.wire('installSnapshot')).toEqual([]);
  });

  it('the stream ends if the follower catches up without the snapshot', () => {
    const cluster = installing();
    cluster.dropAll();
    expect(cluster.raft('1').progress.get('3')?.state).toBe('snapshot');
    cluster.inject({
      type: 'appendEntriesResponse',
      from: '3',
      to: '1',
      term: 1,
      round: 1,
      matchIndex: 11,
      rejection: undefined,
      storeId: '',
      priority: 1,
    });
    expect(cluster.raft('1').progress.get('3')?.state).not.toBe('snapshot');
    const snapshot = cluster.disks.get('1')!.snapshot!.meta;
    expect(cluster.raft('1').snapshotChunk('3', 1, chunk(snapshot, 1))).toBeUndefined();
  });
});

describe('catching up with a snapshot', () => {
  it('the entries after a follower’s snapshot are retained until it has caught up', () => {
    const cluster = installing();
    const chunks = cluster.take('1', '3');
    // While the snapshot is in flight, the log grows and the leader takes another snapshot.
    for (let i = 0; i < 5; i++) cluster.propose('1');
    cluster.exchange('1', '2');
    cluster.takeSnapshot('1');
    expect(cluster.raft('1').firstIndex).toBe(12);
    for (const message of chunks) cluster.inject(message);
    cluster.settle();
    cluster.beat('1', 2 * HEARTBEAT_MS);
    expect(cluster.view('3').commitIndex).toBe(16);
    expect(cluster.disks.get('3')?.snapshot?.meta.index).toBe(11);
    // Once the follower has caught up, the leader stops retaining entries for it.
    expect(cluster.raft('1').firstIndex).toBe(17);
  });

  it('no entries are retained for a follower that has become unreachable', () => {
    const cluster = installing();
    cluster.dropAll();
    cluster.isolate('3');
    cluster.beat('1', 5 * ELECTION_MS.max);
    cluster.propose('1');
    cluster.settle();
    cluster.takeSnapshot('1');
    expect(cluster.raft('1').firstIndex).toBe(13);
  });

  it('a failed stream is retried after an election timeout', () => {
    const cluster = installing();
    cluster.dropAll();
    cluster.call('1', (raft, now) => raft.snapshotFailed('3', now));
    cluster.beat('1', ELECTION_MS.max - HEARTBEAT_MS);
    expect(cluster.raft('3').commitIndex).toBe(1);
    cluster.beat('1', 3 * HEARTBEAT_MS);
    expect(cluster.raft('3').commitIndex).toBe(11);
  });

  it('an unreachable follower gets no snapshot', () => {
    const cluster = behind();
    cluster.beat('1', 10 * HEARTBEAT_MS);
    expect(cluster.raft('1').progress.get('3')?.isStreaming).toBe(false);
  });

  it('a snapshot is sent if entries are compacted while they are being loaded', () => {
    const cluster = new Cluster({ retainedEntries: 0, cacheBytes: 1 });
    cluster.elect('1');
    cluster.isolate('3');
    for (let i = 0; i < 10; i++) cluster.propose('1');
    cluster.settle();
    cluster.beat('1', HEARTBEAT_MS);
    cluster.heal();
    cluster.holdLoads = true;
    cluster.beat('1', HEARTBEAT_MS);
    expect(cluster.loads.length).toBe(1);
    cluster.takeSnapshot('1');
    const { request } = cluster.loads.shift()!;
    cluster.call('1', (raft, now) => raft.entriesLoaded(request, [], now));
    cluster.settle();
    cluster.beat('1', 2 * HEARTBEAT_MS);
    expect(cluster.raft('3').commitIndex).toBe(11);
    expect(cluster.disks.get('3')?.snapshot?.meta.index).toBe(11);
  });
});
