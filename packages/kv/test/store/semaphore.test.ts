import { kvV1 } from '@raft/proto';
import { describe, expect, test } from 'vitest';
import { defaultLimits } from '../../src/limits.js';
import { checkGrantLease, checkGrantPermit, checkRenewLeases } from '../../src/server/commands.js';
import { defaultHistoryLimits } from '../../src/state-machine/history.js';
import { KvStore } from '../../src/state-machine/store.js';
import type { StoreResult } from '../../src/types.js';
import { chunksOf } from '../support/machine.js';
import { readable, Store } from './store.js';

const lock = Buffer.from('l');

/** A store with a manual clock, which does not start at 0. */
class Replica extends Store {
  now = 123_456;

  constructor(version: number) {
    super();
    this.machine.upgraded(version);
    const node = { on: () => () => {} };
    this.machine.attach({ node, clock: { now: () => this.now }, logger: () => {} } as never);
  }

  send(command: kvV1.Command.$Properties): StoreResult {
    return this.machine.apply([{ index: ++this.index, term: 1, command: kvV1.Command.encode(command).finish() }])[0]!;
  }

  /** Returns the ids of the leases. */
  queue(...limits: number[]): number[] {
    return limits.map((permits) => {
      this.send({ grantPermit: { ttlMs: 1000, lock, permits, owner: `ö${this.index + 1}` } });
      return this.index;
    });
  }

  revoke(id: number): void {
    this.send({ revokeLease: { id } });
  }

  locks(): unknown {
    return readable(this.query({ type: 'listLocks' }).locks);
  }

  async restoreFrom(other: Replica): Promise<this> {
    await this.machine.restore(chunksOf(await other.snapshot(), 100));
    this.index = other.index;
    return this;
  }
}

describe('a semaphore', () => {
  test('is held by the first leases of its queue, and each of their tokens is valid', () => {
    const store = new Replica(2);
    store.queue(2, 2, 2, 2);
    const isValid = (token: number, key = lock): boolean =>
      (store.send({ transaction: { compare: [{ key, token }] } }) as { succeeded: boolean }).succeeded;
    expect([isValid(1), isValid(2), isValid(3), isValid(1, Buffer.from('other'))]).toEqual([true, true, false, false]);
    const { next: from } = store.query({ type: 'lockChanges', from: 0 });
    store.revoke(2);
    expect(store.holders()).toEqual([1, 3]);
    expect(store.query({ type: 'lockChanges', from }).leases).toEqual([2, 3]);
    expect(isValid(2)).toBe(false);
  });

  test('exceeds the limit of no holder and lets no one overtake, when callers disagree on permits', () => {
    const store = new Replica(2);
    store.queue(3, 1, 2, 3, 3);
    expect(store.holders()).toEqual([1]);
    store.revoke(2);
    expect(store.holders()).toEqual([1, 3]);
    store.revoke(3);
    expect(store.holders()).toEqual([1, 4, 5]);
  });

  test('grants a lease with ifFree only if it would not wait', () => {
    const store = new Replica(2);
    const attempt = (permits: number): unknown =>
      store.send({ grantPermit: { ttlMs: 1, lock, permits, ifFree: true } });
    expect([3, 1, 3].map(attempt)).toMatchObject([{ id: 1 }, { id: 0 }, { id: 3, holdsLock: true }]);
    store.queue(2);
    expect(attempt(3)).toMatchObject({ id: 0, holdsLock: false });
  });

  test('is blocked after a recovery, and then ignores the restored leases', async () => {
    const store = new Replica(2);
    store.queue(2, 2);
    store.recover(100);
    store.queue(2, 2, 2);
    await store.restart();
    expect(store.holders()).toEqual([]);
    store.now += 500;
    store.revoke(100);
    store.now += 7;
    expect(store.locks()).toMatchObject([{ holders: [101, 102].map((token) => ({ token, heldMs: 7 })) }]);
  });

  test('needs version 2, unless it has one permit', () => {
    const store = new Replica(1);
    expect(store.send({ grantPermit: { ttlMs: 1, lock, permits: 2 } })).toEqual({ type: 'malformed' });
    const versionOf = (permits: number): number => {
      const body = kvV1.GrantPermitRequest.encode({ ttlMs: 1, lock, permits }).finish();
      return store.machine.commandVersions.of(checkGrantPermit(body, defaultLimits).bytes);
    };
    expect([1, 2, 1000].map(versionOf)).toEqual([1, 2, 2]);
    for (const permits of [0, 1001]) expect(() => versionOf(permits)).toThrow(`invalid permits ${permits}`);
  });

  test('survives a snapshot in format 4, with its labels', async () => {
    const store = new Replica(2);
    store.queue(2, 3, 3, 3);
    store.send({ renewLeases: { ids: [2], owner: 'ö2', agesMs: [900], heldMs: [800] } });
    const copy = await new Replica(1).restoreFrom(store);
    expect((await copy.snapshot()).includes('raft.kv\x04')).toBe(true);
    expect(await copy.snapshot()).toEqual(await store.snapshot());
    expect(copy.locks()).toMatchObject([{ holders: [{ owner: 'ö1' }, { owner: 'ö2', heldMs: 800 }], waiters: 2 }]);
    copy.revoke(1);
    expect(copy.holders()).toEqual([2, 3, 4]);
  });
});

describe('labels', () => {
  const grant = { grantLease: { ttlMs: 60_000, lock, owner: 'host:1' } };

  test('give the owner, the age and the time held', () => {
    const store = new Replica(1);
    store.send(grant);
    store.send({ grantLease: { ttlMs: 60_000, lock, owner: 'host:2' } });
    store.now += 300;
    expect(store.locks()).toEqual([
      { name: 'l', holders: [{ owner: 'host:1', token: 1, heldMs: 300 }], waiters: 1, waitedMs: 300 },
    ]);
    store.revoke(1);
    store.now += 50;
    store.send({ renewLeases: { ids: [2] } });
    const { leases } = store.query({ type: 'listLeases', after: 0, withLabels: true });
    expect(leases).toMatchObject([{ owner: 'host:2', ageMs: 350, heldMs: 50 }]);
  });

  test('leave format 3 unchanged, so that an older release reads it, and return with the next renewal', async () => {
    const [store, old] = [new Replica(1), new Replica(1)];
    store.send(grant);
    old.send({ grantLease: { ttlMs: 60_000, lock } });
    expect(await store.snapshot()).toEqual(await old.snapshot());
    const copy = await new Replica(1).restoreFrom(store);
    expect(copy.locks()).toMatchObject([{ holders: [{ owner: '', heldMs: 0 }] }]);
    copy.send({ renewLeases: { ids: [1], owner: 'host:1', agesMs: [9000], heldMs: [8000] } });
    copy.now += 5;
    expect(copy.locks()).toMatchObject([{ holders: [{ owner: 'host:1', heldMs: 8005 }] }]);
  });

  test('that only some replicas know stay out of format 4, so that checks agree', async () => {
    const store = new Replica(1);
    store.send(grant);
    const copy = await new Replica(1).restoreFrom(store);
    for (const { machine } of [store, copy]) machine.upgraded(2);
    expect(await copy.snapshot()).toEqual(await store.snapshot());
  });

  test('count the ticks in a replayed log', () => {
    const store = new Replica(1);
    store.send(grant);
    store.send({ tick: { previousIndex: 0, elapsedMs: 3_600_000 } });
    store.send({ tick: { previousIndex: 2, elapsedMs: 20_000 } });
    store.now += 5;
    expect(store.locks()).toMatchObject([{ holders: [{ heldMs: 20_005 }] }]);
  });

  test('are validated', () => {
    const owner = 'ö'.repeat(65);
    const renew = (request: kvV1.RenewLeasesRequest.$Properties): unknown =>
      checkRenewLeases(kvV1.RenewLeasesRequest.encode({ ids: [1], ...request }).finish(), defaultLimits);
    expect(() => renew({ owner })).toThrow('the owner is too long: 130 bytes');
    expect(() => renew({ agesMs: [1, 2] })).toThrow('one element per lease');
    const body = kvV1.GrantLeaseRequest.encode({ ttlMs: 1, owner }).finish();
    expect(() => checkGrantLease(body, defaultLimits)).toThrow('the owner is too long');
  });
});

test('the lock list is paged, and can be limited to a prefix or to contended locks', () => {
  const store = new Replica(1);
  for (let n = 1000; n <= 2000; n++) store.grant(`b${n}`);
  for (const name of ['a', 'c', 'b1500']) store.grant(name);
  const prefix = Buffer.from('b');
  const { locks, more } = store.query({ type: 'listLocks', prefix });
  expect([locks.length, more]).toEqual([1000, true]);
  const rest = store.query({ type: 'listLocks', prefix, after: locks.at(-1)!.name });
  expect(readable(rest)).toMatchObject({ locks: [{ name: 'b2000' }], more: false });
  expect(readable(store.query({ type: 'listLocks', onlyContended: true }).locks)).toMatchObject([{ name: 'b1500' }]);
});

test('an observer gets the wait and hold times of locks', () => {
  const store = new KvStore(defaultHistoryLimits);
  let now = 0;
  store.labels.useClock({ now: () => now });
  const seen: string[] = [];
  store.lockObserver = {
    acquired: (name, ms) => void seen.push(`${name} waited ${ms}`),
    released: (name, ms) => void seen.push(`${name} held ${ms}`),
  };
  for (const lease of [1, 2].map((id) => store.grant(id, 1000, 'l'))) {
    now += 10 * lease.id;
    store.revoke(lease, 2 + lease.id);
  }
  expect(seen).toEqual(['l waited 0', 'l held 10', 'l waited 10', 'l held 20']);
});
