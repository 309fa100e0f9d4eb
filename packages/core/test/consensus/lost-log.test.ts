import { beforeEach, describe, expect, it } from 'vitest';
import { emptyConfiguration } from '../../src/consensus/configuration.js';
import type { AppendEntriesResponse } from '../../src/messages.js';
import { Cluster, diskOf, HEARTBEAT_MS } from './support/cluster.js';

describe('a follower that returns without its log under the same leader', () => {
  let cluster: Cluster;

  beforeEach(() => {
    // Losing a log violates Raft's invariants, so disable the checker. These tests cover only how the node catches up.
    cluster = new Cluster({ checked: false });
    cluster.elect('1');
    for (let i = 0; i < 5; i++) cluster.propose('1');
    cluster.settle();
  });

  function wipe(id: string): void {
    cluster.crash(id);
    const configuration = { ...emptyConfiguration, voters: ['1', '2', '3'] };
    cluster.disks.set(id, diskOf(id, configuration, {}));
    cluster.restart(id);
  }

  const match = (id: string): number | undefined => cluster.raft('1').progress.get(id)?.matchIndex;

  it('has its matchIndex reset and receives all entries again', () => {
    expect(match('3')).toBe(6);
    wipe('3');
    cluster.isolate('2');
    cluster.timeout('1');
    cluster.exchange('1', '3');
    expect(match('3')).toBe(0);
    cluster.settle();
    expect(cluster.log('3')).toEqual(cluster.log('1'));
    expect(match('3')).toBe(6);
    const index = cluster.propose('1');
    cluster.settle();
    expect(cluster.view('1').commitIndex).toBe(index);
  });

  it('is not confused with a follower whose rejection is late', () => {
    cluster.beat('1', 5 * HEARTBEAT_MS);
    cluster.timeout('1');
    cluster.deliver('1', '3');
    const [response] = cluster.wire('appendEntriesResponse', '3', '1') as [AppendEntriesResponse];
    cluster.propose('1');
    cluster.settle();
    // Simulate a delayed response to that heartbeat, which rejects an entry that the follower has since acknowledged.
    cluster.inject({ ...response, matchIndex: 0, rejection: { prevLogIndex: 6, hintIndex: 0, hintTerm: 0 } });
    expect(match('3')).toBe(7);
  });
});
