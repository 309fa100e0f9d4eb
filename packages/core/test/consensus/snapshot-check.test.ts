import { describe, expect, it } from 'vitest';
import type { InstallSnapshot } from '../../src/messages.js';
import type { TermRun } from '../../src/types.js';
import { Cluster, HEARTBEAT_MS } from './support/cluster.js';

const lostData = 'a majority has lost its data';

describe('after a majority has lost committed entries and compacted its log (paper, section 7)', () => {
  /** Only node 1 has the committed entries 3 and 4. It is cut off while the `leaders` take turns. */
  function diverged(leaders: readonly string[]): Cluster {
    const logs = { 1: [1, 1, 1, 1], 2: [1, 1], 3: [1, 1] };
    const cluster = new Cluster({ logs, hardStates: { 1: { commitIndex: 4 } }, retainedEntries: 0, checked: false });
    cluster.isolate('1');
    for (const [position, id] of leaders.entries()) {
      if (position === 0) cluster.elect(id);
      else cluster.call(leaders[position - 1]!, (raft, now) => raft.transferLeadership(id, now));
      cluster.settle();
      for (let i = 0; i < 5; i++) cluster.propose(id);
      cluster.beat(id, 2 * HEARTBEAT_MS);
      for (const each of ['2', '3']) cluster.takeSnapshot(each);
    }
    cluster.heal();
    return cluster;
  }

  it.each([
    { when: 'from the first leader', leaders: ['2'], compacts: false },
    { when: 'from a leader whose term began after the end of its log', leaders: ['2', '3', '2', '3'], compacts: false },
    { when: 'although it has compacted those entries too', leaders: ['2'], compacts: true },
  ])('the member that has them stops instead of installing a snapshot $when', ({ leaders, compacts }) => {
    const cluster = diverged(leaders);
    if (compacts) cluster.takeSnapshot('1');
    const leader = leaders.at(-1)!;
    expect(() => cluster.beat(leader, 5 * HEARTBEAT_MS)).toThrow(
      `leader ${leader} has term 2 for entry 4, but the committed entry has term 1: ${lostData}`,
    );
    expect(cluster.delivered.at(-1)?.type).toBe('installSnapshot');
    expect(cluster.log('1')).toHaveLength(4);
  });
});

describe('a follower that has committed entry 3 in term 2, and also has entry 4', () => {
  function receive(index: number, terms: readonly TermRun[] | undefined): readonly InstallSnapshot[] {
    const cluster = new Cluster({ logs: { 2: [1, 2, 2, 2] }, hardStates: { 2: { commitIndex: 3 } }, checked: false });
    const { configuration } = cluster.raft('2');
    const snapshot = { index, term: terms?.at(-1)?.term ?? 5, configuration, configurationIndex: 0 };
    const chunk = { snapshot, terms, streamId: 1, offset: 0, data: new Uint8Array(1), checksum: 0, done: false };
    return cluster.inject({ type: 'installSnapshot', from: '1', to: '2', term: 5, round: 1, ...chunk }).effects.chunks;
  }
  const runs = (starts: Record<number, number>): TermRun[] =>
    Object.entries(starts).map(([index, term]) => ({ index: Number(index), term }));

  it.each([
    { what: 'replaces only the uncommitted entry', terms: runs({ 1: 1, 2: 2, 4: 5 }) },
    { what: 'lists only the terms of later entries', terms: runs({ 4: 5 }) },
    { what: 'lists no terms, as in earlier releases', terms: undefined },
  ])('accepts a snapshot that $what', ({ terms }) => {
    expect(receive(9, terms)).toHaveLength(1);
  });

  it('compares an older snapshot only with the entries that it covers', () => {
    expect(receive(1, runs({ 1: 1 }))).toEqual([]);
    expect(() => receive(2, runs({ 1: 1 }))).toThrow(lostData);
  });

  it.each([
    { what: 'higher', terms: runs({ 1: 1, 2: 2, 3: 5 }) },
    { what: 'lower', terms: runs({ 1: 1, 7: 5 }) },
  ])('stops if a snapshot has a $what term for entry 3', ({ terms }) => {
    expect(() => receive(9, terms)).toThrow(lostData);
  });
});
