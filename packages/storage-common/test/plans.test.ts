import { EntryType } from '@raft/core';
import { decodeConfiguration } from '@raft/core/consensus';
import { describe, expect, test } from 'vitest';
import { chooseRepair, hardStateAfterLoss, planRecovery } from '../src/internal.js';

describe('repair', () => {
  test.each([
    ['complete', 'none', 'keep'],
    ['complete', 'intact', 'keep'],
    ['complete', 'corrupt', 'dropSnapshot'],
    ['partial', 'none', 'keep'],
    ['partial', 'intact', 'keep'],
    ['partial', 'corrupt', 'keepCorruptSnapshot'],
    ['lost', 'none', 'restartEmpty'],
    ['lost', 'intact', 'restartAfterSnapshot'],
    ['lost', 'corrupt', 'restartEmpty'],
  ] as const)('log %s, snapshot %s: %s', (log, snapshot, action) => {
    expect(chooseRepair({ log, snapshot })).toBe(action);
  });

  test('advances past every term in which the node may have voted, and caps the commit index at the end of the log', () => {
    const known = { term: 3, votedFor: 'b', commitIndex: 20 };
    expect(hardStateAfterLoss(known, 7, 10)).toEqual({ term: 8, votedFor: undefined, commitIndex: 10 });
    expect(hardStateAfterLoss(known, 1, 30)).toEqual({ term: 4, votedFor: undefined, commitIndex: 20 });
  });
});

describe('recovery', () => {
  const before = { clusterId: 'old', nodeId: 'a', groupId: 'users', storeId: 'store' };
  const configuration = { voters: ['a'], outgoing: [], learners: [], addresses: {}, stores: {}, returning: [] };
  const options = { clusterId: 'new', configuration };
  const users = {
    groupId: 'users',
    hardState: { term: 5, votedFor: 'b', commitIndex: 8 },
    last: { index: 10, term: 4 },
    snapshotIndex: 10,
  };

  test('appends an entry in a new term to every group, using the same cluster UUID', () => {
    const orders = { ...users, groupId: 'orders', last: { index: 20, term: 6 } };
    const { plan, changes } = planRecovery(before, [orders, users], options);
    expect(plan).toMatchObject({ after: { ...before, clusterId: 'new' }, commitIndex: 8, lastIndex: 10 });
    expect(plan.entry).toEqual({ index: 11, term: 6 });
    expect(changes.get('orders')).toMatchObject({
      entry: { index: 21, term: 7, type: EntryType.configuration },
      hardState: { term: 7, votedFor: undefined, commitIndex: 8 },
    });
    const [first, second] = [...changes.values()].map(({ entry }) => decodeConfiguration(entry.data).clusterUuid);
    expect(first).toBeTypeOf('string');
    expect(second).toBe(first);
  });

  test('rejects a snapshot that is ahead of the log', () => {
    expect(() => planRecovery(before, [{ ...users, snapshotIndex: 11 }], options)).toThrow(
      expect.objectContaining({ code: 'RAFT_STORAGE_CORRUPT' }),
    );
  });
});
