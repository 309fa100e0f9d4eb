import type { LogIndex } from '@raft/core';
import { toBinary } from '../bytes.js';
import { noLease, ownTtl, type Pair, type Stored } from './arena/record.js';
import { Expirations } from './expirations.js';
import { History, type HistoryLimits } from './history.js';
import { type Lease, LeaseTable } from './leases.js';
import { LockChanges } from './lock-changes.js';
import { KvMap } from './map.js';
import type { Contents, ContentsView } from './snapshot.js';

/** Keeps the keys, the leases, their lifetimes and the history consistent with each other. */
export class KvStore {
  readonly expirations: Expirations = new Expirations();
  readonly lockChanges: LockChanges = new LockChanges();
  /** The expirations that this replica has applied, for metrics. Not replicated state. */
  readonly expired: { leases: number; keys: number } = { leases: 0, keys: 0 };
  map: KvMap = new KvMap();
  leases: LeaseTable = new LeaseTable();
  history: History;
  readonly #historyLimits: HistoryLimits;
  #isUpgraded = false;
  #latestDeletion: LogIndex = 0;

  constructor(historyLimits: HistoryLimits) {
    this.#historyLimits = historyLimits;
    this.history = new History(0, historyLimits);
  }

  /**
   * Whether the cluster uses command version 1. Until then, the state is limited to what snapshot format 2 can hold.
   * Otherwise a replica that restored a snapshot would know less than one that applied the whole log.
   */
  get isUpgraded(): boolean {
    return this.#isUpgraded;
  }

  /** No key was deleted after this revision. Before the upgrade, any change may have been a deletion. */
  get latestDeletion(): LogIndex {
    return this.#isUpgraded ? this.#latestDeletion : this.history.latest;
  }

  upgrade(): void {
    this.#latestDeletion = this.latestDeletion;
    this.#isUpgraded = true;
  }

  /** Writes a key and detaches it from its previous lease or TTL. `current` is the key's item, if it exists. */
  put(current: Stored | undefined, pair: Pair, index: LogIndex, lease: LogIndex = noLease): void {
    if (current !== undefined && current.lease !== noLease) this.#detach(current);
    this.#write(current, pair, index, lease);
    if (lease > 0) this.leases.attach(lease, keyOf(pair));
  }

  putWithTtl(current: Stored | undefined, pair: Pair, index: LogIndex, ttlMs: number): void {
    this.put(current, pair, index, ownTtl);
    this.expirations.renew(keyOf(pair), ttlMs, index);
  }

  /** Changes a value. The key keeps its lease, or the rest of its TTL. */
  replaceValue(current: Stored, pair: Pair, index: LogIndex): void {
    this.#write(current, pair, index, current.lease);
  }

  delete(stored: Stored, index: LogIndex): void {
    if (stored.lease !== noLease) this.#detach(stored);
    this.history.add(index, stored.bytes, stored.keyStart, stored.keyEnd, undefined, 0, 0, false);
    this.map.delete(stored);
    this.#latestDeletion = index;
  }

  /** Grants the lease with the id `index`. `lock` is empty if the lease is not for a lock. */
  grant(index: LogIndex, ttlMs: number, lock: string): void {
    this.leases.add(index, lock);
    if (lock !== '') this.leases.longestLockTtlMs = Math.max(this.leases.longestLockTtlMs, ttlMs);
    this.expirations.renew(index, ttlMs, index);
  }

  renew({ id }: Lease, index: LogIndex): void {
    this.expirations.renew(id, this.expirations.get(id)!.ttlMs, index);
  }

  /** Deletes the lease and its keys in one revision, and removes the lease from its lock's queue. */
  revoke(lease: Lease, index: LogIndex): void {
    for (const key of this.leases.keysOf(lease)) this.delete(this.map.get(key)!, index);
    this.leases.delete(lease);
    this.expirations.remove(lease.id);
    if (lease.id === this.leases.recoveredIndex) this.lockChanges.forget();
    if (lease.lock === '') return;
    this.lockChanges.add(lease.id);
    const holder = this.leases.holderOf(lease.lock);
    if (holder !== undefined && holder > lease.id) this.lockChanges.add(holder);
  }

  /**
   * Continues after a restore from backup, at an index above all that the lost cluster used.
   *
   * The lost cluster may have renewed or revoked any restored lease, and granted locks that the backup does not have.
   * Their holders keep working until their own deadlines pass. So a restored lease can no longer be renewed and never
   * holds a lock, but it keeps its keys for one more full TTL. In addition, a lease with the id `index` blocks all
   * locks for the longest TTL that any lock has had. An operator who knows that the old holders have stopped can
   * revoke it.
   */
  recovered(index: LogIndex): void {
    // The history lacks the changes made after the backup, so every replica must reject watches from before `index`.
    this.history = new History(index, this.#historyLimits);
    this.#latestDeletion = index;
    if (!this.#isUpgraded) return;
    for (const lease of this.leases.from(0)) this.renew(lease, index);
    this.leases.recoveredIndex = index;
    if (this.leases.longestLockTtlMs > 0) this.grant(index, this.leases.longestLockTtlMs, '');
  }

  /** Returns the current state in constant time. Later commands do not change the view. Close its `keys` when done. */
  view(): ContentsView {
    const { latest } = this.history;
    return {
      isUpgraded: this.#isUpgraded,
      latest,
      latestDeletion: this.latestDeletion,
      keys: this.map.view(),
      leases: this.leases.view(),
      expirations: this.expirations.view(),
    };
  }

  /** Replaces the state and clears the history. */
  replaceWith(contents: Contents): void {
    this.#isUpgraded = contents.isUpgraded;
    this.#latestDeletion = contents.latestDeletion;
    this.map = contents.map;
    this.leases = contents.leases;
    this.lockChanges.forget();
    this.history = new History(contents.latest, this.#historyLimits);
    this.expirations.replaceWith(contents.expirations);
  }

  #write(current: Stored | undefined, pair: Pair, revision: LogIndex, lease: LogIndex): void {
    const isRewrite = current !== undefined && this.#isUpgraded;
    const createRevision = isRewrite ? current.createRevision : revision;
    const metadata = { revision, createRevision, version: isRewrite ? current.version + 1 : 1, lease };
    if (current === undefined) this.map.add(pair, metadata);
    else this.map.replace(current, pair, metadata);
    const { bytes, keyStart, keyEnd, valueStart, valueEnd } = pair;
    this.history.add(revision, bytes, keyStart, keyEnd, bytes, valueStart, valueEnd, lease !== noLease);
  }

  #detach({ key, lease }: Stored): void {
    if (lease === ownTtl) this.expirations.remove(key);
    else this.leases.detach(lease, key);
  }
}

function keyOf({ bytes, keyStart, keyEnd }: Pair): string {
  return toBinary(bytes, keyStart, keyEnd);
}
