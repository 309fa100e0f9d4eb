import { describe, expect, it } from 'vitest';
import { EntryType } from '../../src/types.js';
import type { NodeId } from '../../src/types.js';
import { Cluster, HEARTBEAT_MS } from './support/cluster.js';

/** A cluster led by node 1, in which every follower knows the commit index. */
function idleCluster(): Cluster {
  const cluster = new Cluster({ commitNoticeDelayMs: 5 });
  cluster.elect('1');
  cluster.beat('1', HEARTBEAT_MS);
  return cluster;
}

function forward(cluster: Cluster, from: NodeId): void {
  cluster.call(from, (raft, now) => raft.forward([{ type: EntryType.command, data: new Uint8Array(1) }], now));
  cluster.deliver(from, '1');
}

/** How many committed entries each follower does not know to be committed. */
const lag = (cluster: Cluster): number[] =>
  ['2', '3'].map((id) => cluster.raft('1').commitIndex - cluster.raft(id).commitIndex);

describe('the commit notification', () => {
  it('is delayed for a lone writer on the leader', () => {
    const cluster = idleCluster();
    cluster.propose('1');
    cluster.settle();
    expect(lag(cluster)).toEqual([1, 1]);
  });

  it('is immediate for the follower that forwarded the command, however long the commit takes', () => {
    const cluster = idleCluster();
    forward(cluster, '2');
    cluster.pass(2 * HEARTBEAT_MS);
    cluster.settle();
    expect(lag(cluster)).toEqual([0, 1]);
  });

  it("is immediate for other members' entries for one heartbeat interval after a forwarded command", () => {
    const cluster = idleCluster();
    forward(cluster, '2');
    cluster.settle();
    cluster.pass(HEARTBEAT_MS - 1);
    cluster.propose('1');
    cluster.settle();
    expect(lag(cluster)).toEqual([0, 1]);
    cluster.pass(1);
    cluster.propose('1');
    cluster.settle();
    expect(lag(cluster)).toEqual([1, 1]);
  });

  it('accompanies a read index, and is delayed again afterward', () => {
    const cluster = idleCluster();
    const index = cluster.propose('1');
    cluster.settle();
    const read = cluster.read('2', 'lease');
    cluster.settle();
    expect(cluster.reads.get(read)).toBe(index);
    expect(lag(cluster)).toEqual([0, 1]);
    cluster.propose('1');
    cluster.settle();
    expect(lag(cluster)).toEqual([1, 1]);
  });

  it.each([
    { backlog: 3, notifications: 1 },
    { backlog: 4, notifications: 0 },
  ])('takes $notifications messages with $backlog more entries in flight', ({ backlog, notifications }) => {
    const cluster = idleCluster();
    forward(cluster, '2');
    cluster.deliver('1', '2');
    for (let i = 0; i < backlog; i++) cluster.propose('1');
    cluster.deliver('2', '1');
    expect(cluster.wire('appendEntries').filter(({ entries }) => entries.length === 0)).toHaveLength(notifications);
    cluster.settle();
    expect(lag(cluster)[0]).toBe(0);
  });
});
