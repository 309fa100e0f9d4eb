import { describe, expect, it } from 'vitest';
import { expirationsOf } from '../../src/state-machine/state-machine.js';
import type { KvMemory } from '../../src/index.js';
import { chunksOf, collect } from '../support/machine.js';
import { Store } from './store.js';

const guardedWrite = (token: number) => ({
  transaction: {
    compare: [{ key: 'lock', token }],
    success: [{ set: { key: 'a', value: '1' } }, { increment: { key: 'b', by: 1 } }],
  },
});

describe('a lease', () => {
  it('is not expired by a leader that decided before its latest renewal', () => {
    const store = new Store();
    const id = store.grant();
    store.apply({ renewLeases: { ids: [id] } });
    store.apply({ expire: { leases: [{ id, renewedIndex: id }] } });
    expect(store.machine.leaseCount).toBe(1);
    store.apply({ expire: { leases: [{ id, renewedIndex: id + 1 }] } });
    expect(store.machine.leaseCount).toBe(0);
  });

  it('can be renewed right after the grant, and never after it was revoked', () => {
    const store = new Store();
    const id = store.grant();
    expect(store.apply({ renewLeases: { ids: [id] } })).toMatchObject({ missing: [] });
    store.apply({ revokeLease: { id } });
    expect(store.apply({ renewLeases: { ids: [id] } })).toMatchObject({ missing: [id] });
    expect(expirationsOf(store.machine).size).toBe(0);
  });

  it('disappears with its keys in one revision, except for keys that were set again', () => {
    const store = new Store();
    const lease = store.grant();
    for (const key of ['c', 'a', 'b']) store.run({ set: { key, value: '', lease } });
    store.apply({ set: { key: 'b', value: '' } });
    store.apply({ expire: { leases: [{ id: lease, renewedIndex: lease }] } });
    const revision = store.index;
    expect(store.changes(revision)).toEqual(['a', 'c'].map((key) => ({ type: 'delete', key, revision })));
    expect([store.keys(), store.machine.leaseCount]).toEqual([['b'], 0]);
  });

  it('is listed in pages', () => {
    const store = new Store();
    for (let count = 0; count < 1001; count++) store.grant();
    const { leases, more } = store.query({ type: 'listLeases', after: 0 });
    expect([leases.length, more]).toEqual([1000, true]);
    expect(store.query({ type: 'listLeases', after: 1000 })).toMatchObject({ leases: [{ id: 1001 }], more: false });
  });

  it('counts toward the memory limit until it ends, also after a restore', async () => {
    let held = 0;
    const memory = { hold: (bytes: number) => void (held = bytes) } as KvMemory;
    const store = new Store({ memory, maxHistoryChanges: 0 });
    store.apply({ delete: { key: 'a' } });
    const empty = held;
    const lease = store.grant('x'.repeat(1000));
    expect(held).toBeGreaterThan(1200);
    store.run({ set: { key: 'a', value: '', lease } }, { set: { key: 'b', value: '', ttlMs: 1 } });
    const before = held;
    await store.restart();
    expect(held).toBe(before);
    store.apply({ revokeLease: { id: lease } });
    store.apply({ delete: { key: 'b' } });
    expect(held).toBe(empty);
  });
});

describe('a key with a TTL', () => {
  it('is not expired by a leader that decided before it was set again', () => {
    const store = new Store();
    store.run({ set: { key: 'a', value: '', ttlMs: 1 } }, { set: { key: 'b', value: '', ttlMs: 1 } });
    store.run({ set: { key: 'a', value: '', ttlMs: 1 } });
    store.apply({ set: { key: 'b', value: '' } });
    store.apply({ expire: { keys: ['a', 'b'].map((key) => ({ key, ttlIndex: 1 })) } });
    expect(store.keys()).toEqual(['a', 'b']);
  });

  it('keeps its deadline when it is incremented', () => {
    const store = new Store();
    store.run({ set: { key: 'a', value: '1', ttlMs: 1 } });
    store.run({ increment: { key: 'a', by: 1 } });
    store.apply({ expire: { keys: [{ key: 'a', ttlIndex: 1 }] } });
    expect(store.keys()).toEqual([]);
  });
});

describe('a lock', () => {
  it('skips a waiter whose lease has expired', () => {
    const store = new Store();
    const [holder, dead, next] = [store.grant('lock'), store.grant('lock'), store.grant('lock')];
    store.apply({ expire: { leases: [{ id: dead, renewedIndex: dead }] } });
    store.apply({ revokeLease: { id: holder } });
    expect(store.holders()).toEqual([next]);
    expect(store.query({ type: 'lease', id: dead }).lease).toBeUndefined();
  });

  it('promotes no one when a waiter in the middle of the queue leaves', () => {
    const store = new Store();
    const [holder, middle] = [store.grant('lock'), store.grant('lock'), store.grant('lock')];
    store.apply({ revokeLease: { id: middle } });
    expect(store.holders()).toEqual([holder]);
  });

  it('has increasing tokens across snapshots, and a stale or waiting token fails the whole transaction', async () => {
    const store = new Store();
    const [first, second] = [store.grant('lock'), store.grant('lock')];
    await store.restart();
    const third = store.grant('lock');
    store.apply({ revokeLease: { id: first } });
    expect(store.holders()).toEqual([second]);
    for (const token of [0, first, third]) expect(store.apply(guardedWrite(token))).toMatchObject({ succeeded: false });
    expect(store.keys()).toEqual([]);
    expect(store.apply(guardedWrite(second))).toMatchObject({ succeeded: true });
    expect(store.keys()).toEqual(['a', 'b']);
  });
});

it('an outdated tick is ignored', () => {
  const store = new Store();
  const expirations = expirationsOf(store.machine);
  store.grant();
  store.apply({ tick: { previousIndex: 0, elapsedMs: 0 } });
  const tick = { previousIndex: store.index, elapsedMs: 400 };
  store.apply({ tick });
  const tickIndex = store.index;
  store.apply({ tick });
  expect([expirations.clock, expirations.tickIndex]).toEqual([400, tickIndex]);
});

describe('after a restore from backup', () => {
  const resumeIndex = 2 ** 40;

  it('a restored lease keeps its keys for a full TTL, but cannot be renewed or used', async () => {
    const store = new Store();
    const lease = store.grant();
    store.run({ set: { key: 'a', value: '', lease } });
    store.apply({ tick: { previousIndex: 0, elapsedMs: 0 } });
    store.apply({ tick: { previousIndex: store.index, elapsedMs: 999 } });
    store.recover(resumeIndex);
    await store.restart();
    expect(expirationsOf(store.machine).get(lease)?.stamp).toBeUndefined();
    expect(store.apply({ renewLeases: { ids: [lease] } })).toMatchObject({ missing: [lease] });
    expect(store.run({ set: { key: 'b', value: '', lease } })).toMatchObject({ code: 'RAFT_LEASE_NOT_FOUND' });
    expect(store.keys()).toEqual(['a']);
    store.apply({ expire: { leases: [{ id: lease, renewedIndex: resumeIndex }] } });
    expect(store.keys()).toEqual([]);
  });

  it('no lock is held until the longest lock TTL has passed, and then only with a new token', async () => {
    const store = new Store();
    store.apply({ revokeLease: { id: store.grant('finished', 60_000) } });
    const [holder, waiter] = [store.grant('lock'), store.grant('lock')];
    store.recover(resumeIndex);
    await store.restart();
    // The lost cluster may have granted this lock after the backup.
    expect(store.apply({ grantLease: { ttlMs: 1, lock: 'unknown', ifFree: true } })).toMatchObject({ id: 0 });
    const next = store.grant('lock');
    expect(store.holders()).toEqual([]);
    expect(expirationsOf(store.machine).get(resumeIndex)).toMatchObject({ ttlMs: 60_000 });
    store.apply({ expire: { leases: [{ id: resumeIndex, renewedIndex: resumeIndex }] } });
    expect(store.holders()).toEqual([next]);
    expect(next).toBeGreaterThan(resumeIndex);
    for (const token of [holder, waiter]) expect(store.apply(guardedWrite(token))).toMatchObject({ succeeded: false });
  });
});

describe('a snapshot with leases', () => {
  it('has format 2 until the upgrade, and format 3 from then on', async () => {
    const store = new Store({ isUpgraded: false });
    expect(store.apply({ grantLease: { ttlMs: 1 } })).toEqual({ type: 'malformed' });
    expect((await store.snapshot()).toString('latin1', 9, 17)).toBe('raft.kv\x02');
    store.machine.upgraded(1);
    expect((await store.snapshot()).toString('latin1', 9, 17)).toBe('raft.kv\x03');
  });

  it('is written and restored in bounded steps, while the leases change', async () => {
    const store = new Store();
    const ids = Array.from({ length: 10_000 }, (_, at) => store.grant(`lock ${at % 100}`));
    const expected = await store.snapshot();
    const chunks: Uint8Array[] = [];
    let iterations = 0;
    let immediate = setImmediate(function count() {
      iterations++;
      immediate = setImmediate(count);
    });
    for await (const chunk of store.machine.snapshot()) {
      chunks.push(chunk);
      store.apply({ revokeLease: { id: ids.pop()! } });
      store.apply({ renewLeases: { ids: ids.slice(-10) } });
      store.apply({ tick: { previousIndex: expirationsOf(store.machine).tickIndex, elapsedMs: 5 } });
    }
    const whileWriting = iterations;
    await store.machine.restore(chunksOf(expected));
    clearImmediate(immediate);
    expect(Math.max(...chunks.map(({ length }) => length))).toBeLessThan(66_000);
    expect(Math.min(whileWriting, iterations - whileWriting)).toBeGreaterThanOrEqual(6);
    expect(Buffer.concat(chunks).equals(expected)).toBe(true);
    expect((await collect(store.machine.snapshot())).equals(expected)).toBe(true);
  });
});
