import { describe, expect, it } from 'vitest';
import { Cluster, ELECTION_MS, HEARTBEAT_MS } from './support/cluster.js';
import type { ClusterOptions } from './support/cluster.js';

/** Node 1 leads and has sent an entry to both followers. Its own write is pending. */
function writing(options: ClusterOptions = {}): Cluster {
  const cluster = new Cluster({ commitNoticeDelayMs: 5, checked: false, ...options });
  cluster.elect('1');
  cluster.beat('1', HEARTBEAT_MS);
  cluster.holdDisk('1');
  cluster.propose('1');
  return cluster;
}

/** The entry is committed, but node 3 has yet to acknowledge it. */
function committed(options?: ClusterOptions): Cluster {
  const cluster = writing(options);
  cluster.sync('1');
  cluster.exchange('1', '2');
  return cluster;
}

const offerWrite = (cluster: Cluster): boolean =>
  cluster.raft('1').tryPersisted(cluster.host('1').disk.sync(), cluster.now);

function offerResponse(cluster: Cluster): boolean {
  cluster.deliver('1', '3');
  return cluster.raft('1').tryReceive(cluster.take('3', '1').at(-1)!, cluster.now);
}

describe("the leader's own write", () => {
  it('needs no step before any acknowledgment, and counts toward the quorum', () => {
    const cluster = writing();
    expect(offerWrite(cluster)).toBe(true);
    cluster.exchange('1', '2');
    expect(cluster.raft('1').applicableIndex).toBe(cluster.raft('1').lastIndex);
  });

  it('needs a step if it completes the quorum', () => {
    const cluster = writing();
    cluster.exchange('1', '2');
    expect(offerWrite(cluster)).toBe(false);
    expect(offerWrite(writing({ nodes: 1 }))).toBe(false);
  });

  it('needs a step if the followers have already committed the entry', () => {
    const cluster = writing();
    cluster.settle();
    expect(offerWrite(cluster)).toBe(false);
  });
});

describe('an acknowledgment', () => {
  it('of a committed entry needs no step, and is recorded with its time of arrival', () => {
    const cluster = committed();
    cluster.pass(1);
    expect(offerResponse(cluster)).toBe(true);
    const { lastIndex, progress } = cluster.raft('1');
    expect(progress.get('3')).toMatchObject({ matchIndex: lastIndex, contactAt: cluster.now });
    expect(cluster.turn('1').effects).toMatchObject({ messages: [], reads: [], write: undefined });
  });

  it('of an uncommitted entry needs a step', () => {
    expect(offerResponse(writing())).toBe(false);
  });

  it.each<[string, (cluster: Cluster) => unknown, ClusterOptions?]>([
    ['confirms a read', (cluster) => cluster.read('1')],
    ['opens the window', (cluster) => cluster.propose('1'), { maxInflightMessages: 1 }],
    ['arrives after a pause', (cluster) => cluster.pass(2 * ELECTION_MS.max)],
  ])('needs a step if it %s', (_, prepare, options) => {
    const cluster = committed(options);
    prepare(cluster);
    expect(offerResponse(cluster)).toBe(false);
  });

  it.each<[string, (cluster: Cluster) => unknown]>([
    ['a transfer', (cluster) => cluster.call('1', (raft, now) => raft.transferLeadership('3', now))],
    ['a membership change', (cluster) => cluster.change('1', { learners: ['4'] })],
  ])('needs a step if %s began while it was in flight', (_, begin) => {
    const cluster = committed();
    cluster.deliver('1', '3');
    const [response] = cluster.take('3', '1');
    begin(cluster);
    expect(cluster.raft('1').tryReceive(response!, cluster.now)).toBe(false);
  });
});
