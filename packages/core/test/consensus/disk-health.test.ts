import { describe, expect, it } from 'vitest';
import { Cluster, ELECTION_MS, HEARTBEAT_MS } from './support/cluster.js';

describe('a leader whose disk stalls', () => {
  it('transfers leadership after an election timeout if another voter can take over', () => {
    const cluster = new Cluster();
    cluster.elect('1');
    cluster.holdDisk('1');
    cluster.propose('1');
    cluster.settle();
    cluster.beat('1', ELECTION_MS.max - 1);
    expect(cluster.raft('1')).toMatchObject({ role: 'leader', isHealthy: true });
    cluster.beat('1', 2 * HEARTBEAT_MS);
    expect(cluster.raft('2').role === 'leader' || cluster.raft('3').role === 'leader').toBe(true);
    expect(cluster.raft('1').role).toBe('follower');
  });

  it('steps down if no voter can take over, and does not campaign until the write completes', () => {
    const cluster = new Cluster({ checkQuorum: false });
    cluster.elect('1');
    cluster.isolate('1');
    cluster.holdDisk('1');
    cluster.propose('1');
    cluster.beat('1', ELECTION_MS.max);
    expect(cluster.raft('1')).toMatchObject({ role: 'follower', isHealthy: false });
    expect(cluster.reasons.get('1')?.at(-1)).toBe('a disk write did not complete within an election timeout');
    expect(cluster.raft('1').deadline).toBe(Number.POSITIVE_INFINITY);
    cluster.sync('1');
    expect(cluster.raft('1').deadline).toBeGreaterThanOrEqual(cluster.now + ELECTION_MS.min);
    cluster.heal();
    cluster.timeout('1');
    cluster.settle();
    cluster.sync('1');
    cluster.settle();
    expect(cluster.raft('1').role).toBe('leader');
  });

  it('stays leader as long as writes keep completing, even with more in flight', () => {
    // Two faster followers would be a reason to hand over.
    const cluster = new Cluster({ nodes: 2 });
    cluster.elect('1');
    cluster.holdDisk('1');
    cluster.propose('1');
    for (let i = 0; i < 10; i++) {
      cluster.propose('1');
      cluster.settle();
      cluster.beat('1', ELECTION_MS.min);
      cluster.sync('1', 'one');
    }
    expect(cluster.raft('1').role).toBe('leader');
  });

  it('a follower whose disk stalls does not campaign', () => {
    const cluster = new Cluster();
    cluster.elect('1');
    cluster.holdDisk('2');
    cluster.propose('1');
    cluster.settle();
    cluster.isolate('1');
    cluster.pass(ELECTION_MS.max);
    cluster.turn('2');
    expect(cluster.raft('2').deadline).toBe(Number.POSITIVE_INFINITY);
  });
});

describe('a paused host', () => {
  it('a leader whose step runs an election timeout late steps down, even if responses arrived in the meantime', () => {
    const cluster = new Cluster();
    cluster.elect('1');
    cluster.timeout('1');
    cluster.deliver('1', '2');
    cluster.deliver('1', '3');
    cluster.pass(HEARTBEAT_MS + ELECTION_MS.max + 1);
    cluster.host('1').inbox.push(...cluster.take('2', '1'), ...cluster.take('3', '1'));
    cluster.turn('1', {});
    expect(cluster.raft('1').role).toBe('follower');
    expect(cluster.reasons.get('1')?.at(-1)).toBe('this node paused for more than an election timeout');
  });

  it('the pause is measured from the previous step, not from the last tick', () => {
    const cluster = new Cluster({ checkQuorum: false });
    cluster.elect('1');
    cluster.pass(HEARTBEAT_MS + ELECTION_MS.max - 1);
    cluster.turn('1', {});
    cluster.pass(ELECTION_MS.max);
    cluster.host('1').proposals.push({ id: 1, data: new Uint8Array(1) });
    cluster.turn('1');
    expect(cluster.raft('1').role).toBe('leader');
  });

  it('a follower that was paused resets its election timer instead of campaigning immediately', () => {
    const cluster = new Cluster();
    cluster.elect('1');
    cluster.pass(5 * ELECTION_MS.max);
    cluster.turn('2', {});
    expect(cluster.raft('2').role).toBe('follower');
    expect(cluster.raft('2').deadline).toBeGreaterThanOrEqual(cluster.now + ELECTION_MS.min);
  });
});

describe('a full disk', () => {
  it('rejected entries are rewritten in order once space is available', () => {
    const cluster = new Cluster({ nodes: 1 });
    cluster.elect('1');
    cluster.fill('1');
    const first = cluster.propose('1');
    expect(cluster.seen('diskFull', '1')).toEqual([true]);
    expect(cluster.raft('1').validateProposal(1)).toBe('diskFull');
    expect(cluster.raft('1').isHealthy).toBe(false);
    cluster.beat('1', 10 * HEARTBEAT_MS);
    expect(cluster.view('1')).toMatchObject({ role: 'leader', commitIndex: first - 1, lastIndex: first });
    cluster.fill('1', false);
    cluster.beat('1', 500);
    expect(cluster.view('1')).toMatchObject({ commitIndex: first, durableIndex: first });
    expect(cluster.seen('diskFull', '1')).toEqual([true, false]);
    expect(cluster.propose('1')).toBe(first + 1);
    expect(cluster.raft('1').commitIndex).toBe(first + 1);
  });

  it('when all disks are full, proposals are rejected with diskFull after the first transfer attempt', () => {
    const cluster = new Cluster();
    cluster.elect('1');
    for (const id of ['1', '2', '3']) cluster.fill(id);
    cluster.propose('1');
    const rejections: unknown[] = [];
    // Each failed write retry triggers another leadership transfer.
    for (let passed = 0; passed < 3000; passed += HEARTBEAT_MS) {
      rejections.push(cluster.raft('1').validateProposal(1));
      cluster.beat('1', HEARTBEAT_MS);
    }
    const waits = Math.ceil(ELECTION_MS.max / HEARTBEAT_MS);
    expect(rejections[0]).toBe('transferring');
    expect(new Set(rejections.slice(waits + 1))).toEqual(new Set(['diskFull']));
  });

  it('when transfers keep failing, the leader rejects proposals with diskFull instead of blocking them', () => {
    const cluster = new Cluster();
    cluster.elect('1');
    cluster.beat('1', HEARTBEAT_MS);
    cluster.fill('1');
    cluster.propose('1');
    const rejections: unknown[] = [];
    let lost = 0;
    for (let passed = 0; passed < 3000; passed += HEARTBEAT_MS) {
      rejections.push(cluster.raft('1').validateProposal(1));
      cluster.pass(HEARTBEAT_MS);
      cluster.turn('1', {});
      // Deliver everything except TimeoutNow.
      for (const id of ['2', '3', '2', '3']) {
        for (const message of cluster.take('1', id))
          if (message.type === 'timeoutNow') lost++;
          else cluster.inject(message);
        cluster.deliver(id, '1');
      }
    }
    const waits = Math.ceil(ELECTION_MS.max / HEARTBEAT_MS);
    expect(lost).toBeGreaterThan(waits);
    expect(cluster.raft('1').role).toBe('leader');
    expect(rejections[0]).toBe('transferring');
    expect(new Set(rejections.slice(waits + 1))).toEqual(new Set(['diskFull']));
  });

  it('writes are retried only every diskRetryMs', () => {
    const cluster = new Cluster({ nodes: 1, diskRetryMs: 500 });
    cluster.elect('1');
    cluster.fill('1');
    cluster.propose('1');
    cluster.holdDisk('1');
    cluster.beat('1', 499);
    expect(cluster.disks.get('1')?.unsynced).toEqual([]);
    cluster.beat('1', HEARTBEAT_MS);
    expect(cluster.disks.get('1')?.unsynced.length).toBe(1);
    expect(cluster.raft('1').deadline).toBeGreaterThan(cluster.now);
  });

  it('a leader transfers leadership if another voter can take over', () => {
    const cluster = new Cluster();
    cluster.elect('1');
    cluster.beat('1', HEARTBEAT_MS);
    cluster.fill('1');
    const index = cluster.propose('1');
    cluster.settle();
    cluster.beat('1', HEARTBEAT_MS);
    expect(cluster.raft('1').role).toBe('follower');
    expect(['2', '3'].map((id) => cluster.raft(id).role)).toContain('leader');
    // As a follower, node 1 acknowledges no entries but does not disrupt the new leader.
    const next = cluster.raft('2').role === 'leader' ? '2' : '3';
    cluster.beat(next, 2 * ELECTION_MS.max);
    expect(cluster.raft(next).role).toBe('leader');
    expect(cluster.raft(next).commitIndex).toBeGreaterThan(index);
    expect(cluster.raft(next).progress.get('1')?.matchIndex).toBeLessThan(index);
    cluster.fill('1', false);
    cluster.pass(500);
    cluster.timeout('1');
    cluster.settle();
    cluster.beat(next, HEARTBEAT_MS);
    expect(cluster.raft('1').durableIndex).toBe(cluster.raft(next).lastIndex);
  });

  it('terms and votes are still written, with a commit index no higher than the last entry on disk', () => {
    const cluster = new Cluster({ logs: { 1: [1, 2, 2], 2: [1, 1, 1], 3: [1, 2, 2] }, preVote: false });
    cluster.fill('2');
    cluster.elect('1');
    cluster.settle();
    cluster.beat('1', HEARTBEAT_MS);
    // In memory, node 2 has replaced two conflicting entries with committed ones.
    expect(cluster.view('2')).toMatchObject({ lastIndex: 4, commitIndex: 4, durableIndex: 1 });
    cluster.call('1', (raft, now) => raft.transferLeadership('3', now));
    cluster.settle();
    expect(cluster.raft('2').term).toBe(cluster.raft('3').term);
    expect(cluster.disks.get('2')?.hardState).toMatchObject({ term: cluster.raft('3').term, votedFor: '3' });
    expect(cluster.disks.get('2')?.hardState.commitIndex).toBeLessThanOrEqual(1);
    cluster.crash('2');
    cluster.fill('2', false);
    cluster.restart('2');
    expect(cluster.view('2').commitIndex).toBeLessThanOrEqual(1);
    cluster.beat('3', 3 * HEARTBEAT_MS);
    expect(cluster.log('2')).toEqual(cluster.log('3'));
  });

  it('a term whose write was rejected together with entries is rewritten without them', () => {
    const cluster = new Cluster({ preVote: false });
    cluster.fill('2');
    cluster.timeout('1');
    cluster.exchange('1', '3');
    const append = cluster.take('1', '2').find(({ type }) => type === 'appendEntries');
    cluster.inject(append!);
    expect(cluster.disks.get('2')).toMatchObject({ hardState: { term: 1 }, lastIndex: 0 });
    expect(cluster.wire('appendEntriesResponse', '2', '1')).toMatchObject([{ term: 1, matchIndex: 0 }]);
  });

  it('a node whose disk is full does not campaign', () => {
    const cluster = new Cluster();
    cluster.elect('1');
    cluster.fill('2');
    cluster.propose('1');
    cluster.settle();
    cluster.isolate('1');
    cluster.pass(5 * ELECTION_MS.max);
    cluster.timeout('2');
    expect(cluster.raft('2').role).toBe('follower');
  });

  it('one rejection covers all writes in flight', () => {
    const cluster = new Cluster({ nodes: 1 });
    cluster.elect('1');
    cluster.holdDisk('1');
    cluster.propose('1');
    cluster.propose('1');
    const [first, second] = cluster.disks.get('1')!.unsynced.map(({ sequence }) => sequence);
    cluster.disks.get('1')!.refuse();
    cluster.call('1', (raft, now) => raft.storageFull(first!, now));
    cluster.pass(500);
    cluster.timeout('1');
    const [again] = cluster.disks.get('1')!.unsynced;
    expect(again?.batch.entries.map(({ index }) => index)).toEqual([2, 3]);
    // The rejection of the second write arrives after the entries have been resubmitted.
    cluster.call('1', (raft, now) => raft.storageFull(second!, now));
    cluster.sync('1');
    expect(cluster.raft('1').durableIndex).toBe(3);
    expect(cluster.disks.get('1')!.unsynced).toEqual([]);
  });
});
