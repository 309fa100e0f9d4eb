import type { LogIndex } from '@raft/core';
import type { Handle } from './arena/record.js';
import { BTree, copyValues } from './btree.js';

export interface Lease {
  /** The log index of the grant. */
  readonly id: LogIndex;
  /** The name of the lock that the lease holds or waits for, as a binary string; empty if there is none. */
  readonly lock: string;
  /** The most leases that may hold the lock while this one does. */
  readonly permits: number;
  /** Whether it is at the front of its queue (see `#frontOf`). This follows from the queue, so snapshots do not store it. */
  isAdmitted: boolean;
  /**
   * The number of attached keys, including deleted ones that are not yet purged. Snapshots do not store it, so it may
   * change while one is being read.
   */
  keys: number;
}

interface Attachment {
  readonly lease: LogIndex;
  readonly key: string;
}

/** What the table needs after a restore from backup (see `KvStore.recovered`). */
export interface RecoveryState {
  /** The log index of the latest recovery, or 0. The lease with this id, while it exists, blocks every lock. */
  recoveredIndex: LogIndex;
  /** The longest TTL that any lock has ever been requested with. */
  longestLockTtlMs: number;
}

export interface LeasesView extends Readonly<RecoveryState> {
  readonly byId: BTree<LogIndex, Lease>;
}

/** Heap bytes of each object and its tree slots. A lease includes its record in `LeaseLabels`, with a typical owner. */
const leaseBytes = 320;
const lockBytes = 32;
const queuedBytes = 48;
const attachmentBytes = 96;

const compareNames = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);

/**
 * The leases, their keys and the lock queues. Their lifetimes are in `Expirations`. Everything is stored in B-trees,
 * which iterate in the same order on every replica and never block the event loop to resize.
 */
export class LeaseTable implements RecoveryState {
  recoveredIndex: LogIndex = 0;
  longestLockTtlMs = 0;
  readonly #byId = new BTree<LogIndex, Lease>(undefined, (a, b) => a - b);
  /** All lock queues in one tree. Ids are log indexes, so each lock's leases are sorted in the order of arrival. */
  readonly #queues = new BTree<Lease, undefined>(undefined, (a, b) => compareNames(a.lock, b.lock) || a.id - b.id);
  readonly #attachments = new BTree<Attachment, Handle>(
    undefined,
    (a, b) => a.lease - b.lease || compareNames(a.key, b.key),
    // Large nodes, because the time to list a lease's keys is mostly spent moving from one leaf to the next.
    256,
  );
  /** The total length of lock names and attached keys. */
  #nameBytes = 0;
  /** The length of each lock's queue. */
  readonly #locks = new BTree<string, number>(undefined, compareNames);
  /** The part of `#locks` that has waiters. */
  readonly #contended = new BTree<string, number>(undefined, compareNames);
  #admitted = 0;

  get size(): number {
    return this.#byId.size;
  }

  /** The number of locks with at least one lease in their queue. */
  get locks(): number {
    return this.#locks.size;
  }

  /** The number of leases that are queued behind a lock's holders. */
  get waiters(): number {
    return this.#queues.size - this.#admitted;
  }

  /** Approximate memory use in bytes. */
  get bytes(): number {
    const indexBytes = this.#queues.size * queuedBytes + this.#attachments.size * attachmentBytes;
    return this.#byId.size * leaseBytes + this.#locks.size * lockBytes + indexBytes + this.#nameBytes;
  }

  get(id: LogIndex): Lease | undefined {
    return this.#byId.get(id);
  }

  /** Returns the lease if a client can still use it. A lease from before a recovery can only expire or be revoked. */
  usable(id: LogIndex): Lease | undefined {
    return id > this.recoveredIndex ? this.#byId.get(id) : undefined;
  }

  /** Iterates in order of id, starting at `lowestId`. */
  *from(lowestId: LogIndex): Generator<Lease, void, void> {
    for (const [, lease] of this.#byId.entries(lowestId, [])) yield lease;
  }

  /** Iterates over the locks and the lengths of their queues in order of name, starting at `lowestName`. */
  locksFrom(lowestName: string, onlyContended: boolean): Iterable<[string, number]> {
    return (onlyContended ? this.#contended : this.#locks).entries(lowestName);
  }

  /** Adds a lease. Unless `lock` is empty, the lease joins the end of that lock's queue. */
  add(id: LogIndex, lock: string, permits: number): Lease {
    const lease = { id, lock, permits, isAdmitted: false, keys: 0 };
    this.#byId.set(id, lease);
    this.#nameBytes += lock.length;
    if (lock === '') return lease;
    this.#queues.set(lease, undefined);
    this.#queueChanged(lock, 1);
    return lease;
  }

  /**
   * Removes a lease whose keys have been deleted. Those with a tombstone are detached later. Returns the leases that get
   * its lock as a result.
   */
  delete(lease: Lease): Lease[] {
    const { id, lock } = lease;
    this.#byId.delete(id);
    this.#nameBytes -= lock.length;
    if (lock === '') return [];
    this.#queues.delete(lease);
    if (lease.isAdmitted) this.#admitted--;
    return this.#queueChanged(lock, -1).filter((next) => this.holds(next));
  }

  /** Whether the lease holds its lock. Its id is then a valid fencing token. */
  holds(lease: Lease): boolean {
    return lease.isAdmitted && lease.id > this.recoveredIndex && !this.#isBlocked;
  }

  queueOf(lock: string): { holders: Lease[]; firstWaiter: Lease | undefined } {
    const { front, next } = this.#frontOf(lock);
    return this.#isBlocked ? { holders: [], firstWaiter: front[0] } : { holders: front, firstWaiter: next };
  }

  /** Iterates over the leases from before a recovery that held the lock or waited for it. */
  *restoredFor(lock: string): Generator<Lease, void, void> {
    for (const [lease] of this.#queues.entries({ id: 0, lock, permits: 0, isAdmitted: false, keys: 0 }, [])) {
      if (lease.lock !== lock || lease.id > this.recoveredIndex) return;
      yield lease;
    }
  }

  /** Whether a new lease would get the lock immediately. */
  isFree(lock: string, permits: number): boolean {
    if (this.#isBlocked) return false;
    const { front, next, limit } = this.#frontOf(lock);
    return next === undefined && front.length < Math.min(limit, permits);
  }

  attach(id: LogIndex, key: string, handle: Handle): void {
    this.#attachments.set({ lease: id, key }, handle);
    this.#byId.get(id)!.keys++;
    this.#nameBytes += key.length;
  }

  detach(id: LogIndex, key: string): void {
    this.#attachments.delete({ lease: id, key });
    const lease = this.#byId.get(id);
    if (lease !== undefined) lease.keys--;
    this.#nameBytes -= key.length;
  }

  /** Returns the handles of the attached keys in key order, including those with a tombstone. */
  handlesOf({ id, keys }: Lease): Int32Array {
    const handles = new Int32Array(keys);
    copyValues(this.#attachments, { lease: id, key: '' }, handles);
    return handles;
  }

  /** Returns a copy-on-write view. */
  view(): LeasesView {
    return { byId: this.#byId.clone(), recoveredIndex: this.recoveredIndex, longestLockTtlMs: this.longestLockTtlMs };
  }

  get #isBlocked(): boolean {
    return this.recoveredIndex > 0 && this.#byId.get(this.recoveredIndex) !== undefined;
  }

  /** Marks the leases at the front of the queue, and returns those that were not marked before. */
  #queueChanged(lock: string, added: number): Lease[] {
    const length = (this.#locks.get(lock) ?? 0) + added;
    if (length === 0) this.#locks.delete(lock);
    else this.#locks.set(lock, length);
    const { front, next } = this.#frontOf(lock);
    if (next === undefined) this.#contended.delete(lock);
    else this.#contended.set(lock, length);
    const admitted = front.filter((lease) => !lease.isAdmitted);
    for (const lease of admitted) lease.isAdmitted = true;
    this.#admitted += admitted.length;
    return admitted;
  }

  /**
   * The front of a queue is its longest prefix whose length does not exceed the permits of any lease in it. So no
   * holder's limit is exceeded when callers disagree on it, and no lease overtakes another. Removing a lease can only
   * extend the front, so a holder keeps the lock until its own lease ends. `limit` is the lowest number of permits in the
   * front.
   *
   * Skips the leases from before a recovery, whose tokens may be lower than those that the lost cluster issued.
   */
  #frontOf(lock: string): { front: Lease[]; next?: Lease; limit: number } {
    const front: Lease[] = [];
    let limit = Number.POSITIVE_INFINITY;
    const start = { id: this.recoveredIndex + 1, lock, permits: 0, isAdmitted: false, keys: 0 };
    for (const [lease] of this.#queues.entries(start, [])) {
      if (lease.lock !== lock) break;
      if (front.length >= Math.min(limit, lease.permits)) return { front, next: lease, limit };
      limit = Math.min(limit, lease.permits);
      front.push(lease);
    }
    return { front, limit };
  }
}
