import { expect, it } from 'vitest';
import { Cluster, HEARTBEAT_MS } from './support/cluster.js';

it('deprecated methods of Raft behave like their replacements', () => {
  const cluster = new Cluster({ quiesce: true });
  cluster.elect('1');
  cluster.settle();
  cluster.beat('1', 8 * HEARTBEAT_MS);
  const raft = cluster.raft('1');
  expect(raft.isResting).toBe(true);
  expect(raft.refusal(1)).toBe(raft.validateProposal(1));
  expect(raft.progress.get('2')?.isWiped).toBe(false);
  expect(raft.keepsUp('2')).toBe(raft.hasCaughtUp('2'));
  expect([raft.noteUp('2'), raft.noteDown('2'), raft.noteDown('3'), raft.noteUp('3')]).toEqual([
    false,
    false,
    true,
    true,
  ]);
  const chunk = { streamId: 1, offset: 0, data: new Uint8Array(1), checksum: 0, done: true };
  const snapshot = { index: 1, term: 1, configurationIndex: 1, configuration: raft.configuration };
  expect(raft.snapshotPiece('2', 1, { ...chunk, snapshot })).toBeUndefined();
  raft.stir(cluster.now);
  expect([raft.isResting, raft.isQuiescent]).toEqual([false, false]);
  expect(raft.farewell(cluster.now).map(({ type }) => type)).toContain('appendEntries');
});
