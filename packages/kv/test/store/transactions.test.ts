import { describe, expect, it } from 'vitest';
import type { Command, Operation, Transaction } from './model.js';
import { encodeCommand, readable, Store } from './store.js';

const set = (key: string, value = ''): Operation => ({ set: { key, value } });
const increment = (key: string, by = 1): Operation => ({ increment: { key, by } });
const times = <T>(length: number, item: T): T[] => Array.from({ length }, () => item);
const MiB = 1024 * 1024;

describe('a transaction', () => {
  it.each<[string, Transaction, string]>([
    ['a missing lease', { success: [{ set: { key: 'b', value: '', lease: 9 } }] }, 'lease 9 was not found'],
    [
      'a lease and a TTL',
      { success: [{ set: { key: 'b', value: '', lease: 9, ttlMs: 1 } }] },
      'both a lease and a TTL',
    ],
    ['an empty prefix', { success: [{ deletePrefix: '' }] }, 'the key or prefix is empty'],
    ['an operation without a type', { success: [{} as Operation] }, 'its type is missing'],
    ['a comparison without a condition', { compare: [{ key: 'a' } as never] }, 'a key and a condition'],
    ['129 operations', { success: times(128, set('b')) }, 'the limit is 128'],
    ['129 comparisons', { compare: times(129, { key: 'a', absent: true }) }, 'the limit is 128'],
    ['a fractional increment', { success: [increment('b', 0.5)] }, 'not a safe integer'],
    ['an overflow', { success: [increment('b', Number.MAX_SAFE_INTEGER), increment('b')] }, 'would be outside'],
    ['too much to return', { success: [set('b', 'x'.repeat(MiB)), ...times(4, { get: 'b' })] }, 'exceed 3 MiB'],
    ...['', ' 1', '1\n', '1.0', '1e3', '0x1', '+1', '9007199254740992'].map((value): [string, Transaction, string] => [
      `the counter ${JSON.stringify(value)}`,
      { success: [set('b', value), increment('b', -1)] },
      'operation 3: its value is not a decimal integer',
    ]),
  ])('with %s is rejected and changes nothing', (_, transaction, why) => {
    const store = new Store();
    const result = store.apply({
      transaction: { ...transaction, success: [set('a'), ...(transaction.success ?? [])] },
    });
    expect(result).toMatchObject({ type: 'rejected', message: expect.stringContaining(why) });
    expect([store.keys(), store.changes(1)]).toEqual([[], []]);
  });

  it('can have 128 operations, and return one value of any size', () => {
    const store = new Store();
    expect(store.run(...times(128, increment('a')))).toMatchObject({ succeeded: true });
    expect(store.run(set('b', 'x'.repeat(4 * MiB)), { get: 'b' }).type).toBe('transaction');
  });

  it('restarts a counter that an earlier operation deleted by prefix', () => {
    const store = new Store();
    store.run(set('a1', 'text'));
    const result = store.run(set('a2', 'text'), { deletePrefix: 'a' }, increment('a1'), increment('a2', 2));
    expect(result).toMatchObject({ results: [{}, { deleted: 2 }, { value: 1 }, { value: 2 }] });
  });

  it('with more changes than the history holds is reported as gone, never in part', () => {
    const store = new Store({ maxHistoryChanges: 3 });
    store.run(set('a'));
    store.run(set('b'), set('c'), set('d'), set('e'), set('f'));
    store.run(set('g'));
    for (const from of [1, 2]) expect(store.changes(from)).toEqual({ type: 'forgotten', oldest: 3, latestDeletion: 0 });
    expect(store.changes(3)).toEqual([{ type: 'put', key: 'g', value: '', revision: 3 }]);
  });
});

describe('getMany', () => {
  const keys = (...names: string[]) => ({ type: 'getMany' as const, keys: names.map((name) => Buffer.from(name)) });

  it('returns the items in the order of the request, with the revision of the latest change', () => {
    const store = new Store();
    store.run(set('a', '1'), set('b', '2'));
    store.run(set('b', '3'));
    store.run(set('other'));
    const a = { value: '1', revision: 1, createRevision: 1, version: 1 };
    const b = { value: '3', revision: 2, createRevision: 1, version: 2 };
    expect(readable(store.query(keys('b', 'c', 'a')))).toEqual({
      type: 'getMany',
      items: [b, undefined, a],
      revision: 3,
    });
  });

  it('rejects a response that would be too large', () => {
    const store = new Store();
    store.run(set('a', 'x'.repeat(MiB)));
    expect(store.query(keys('a', 'a', 'a')).items).toHaveLength(3);
    expect(() => store.query(keys('a', 'a', 'a', 'a'))).toThrow('exceed 3 MiB');
  });
});

describe('a rolling upgrade', () => {
  it('knows the revision of the latest deletion from then on, across snapshots and recoveries', async () => {
    const store = new Store({ isUpgraded: false, maxHistoryChanges: 0 });
    store.apply({ set: { key: 'a', value: '' } });
    store.machine.upgraded(1);
    store.run(set('b'));
    expect(store.changes(1)).toMatchObject({ latestDeletion: 1 });
    store.run({ delete: 'a' });
    store.run(set('b'));
    await store.restart();
    store.machine.upgraded(1);
    expect(store.changes(1)).toMatchObject({ latestDeletion: 3 });
    store.recover(100);
    expect(store.changes(1)).toMatchObject({ latestDeletion: 100 });
  });

  it('starts counting key versions at the upgrade, because earlier snapshots do not store them', async () => {
    const [running, restored] = [new Store({ isUpgraded: false }), new Store({ isUpgraded: false })];
    for (const store of [running, restored]) {
      for (const value of ['x', 'y']) store.apply({ set: { key: 'a', value } });
      if (store === restored) await store.restart();
      store.machine.upgraded(1);
      store.run(set('a'));
    }
    expect(restored.contents()).toMatchObject({ items: [{ createRevision: 2, version: 2 }] });
    expect(running.contents()).toEqual(restored.contents());
  });

  it('gives version 1 to exactly the new commands', () => {
    const { commandVersions } = new Store().machine;
    const versionsOf = (...names: string[]): number[] =>
      names.map((name) => commandVersions.of(encodeCommand({ [name]: {} } as unknown as Command)));
    expect(versionsOf('set', 'delete', 'compareAndSet', 'unknown')).toEqual(times(4, 0));
    expect(versionsOf('transaction', 'grantLease', 'renewLeases', 'revokeLease', 'expire', 'tick')).toEqual(
      times(6, 1),
    );
  });

  it('stores a failed compare-and-set in the session table without metadata, as older members do', () => {
    const store = new Store({ isUpgraded: false });
    store.apply({ set: { key: 'a', value: 'x' } });
    store.apply({ set: { key: 'a', value: 'y' } });
    const result = store.apply({ compareAndSet: { key: 'a', expectedValue: 'x', value: '' } });
    expect(Buffer.from(store.machine.resultCodec.encode(result as never)).toString('hex')).toBe(
      '2a09120708011201791802',
    );
  });
});
