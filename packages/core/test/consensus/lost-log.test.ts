import { beforeEach, describe, expect, it } from 'vitest';
import { emptyConfiguration } from '../../src/consensus/configuration.js';
import type { AppendEntriesResponse } from '../../src/messages.js';
import { Cluster, diskOf, HEARTBEAT_MS } from './support/cluster.js';

describe('A follower that comes back without its log under the same leader', () => {
  let cluster: Cluster;

  beforeEach(() => {
    // Such a loss breaks Raft's invariants. This test is about the node getting its log again.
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

  it('does not count with the entries that it has lost, and gets all of them again', () => {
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
    const [answer] = cluster.wire('appendEntriesResponse', '3', '1') as [AppendEntriesResponse];
    cluster.propose('1');
    cluster.settle();
    // As if the answer to that heartbeat had refused an entry which the follower acknowledged later.
    cluster.hand({ ...answer, matchIndex: 0, rejection: { prevLogIndex: 6, hintIndex: 0, hintTerm: 0 } });
    expect(match('3')).toBe(7);
  });
});
