import type { LogIndex } from '@raft/core';
import { SortedPages } from '@raft/core/internal';
import type { Handle } from './arena/record.js';
import { idKey, IdPages } from './id-pages.js';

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

interface LockQueue {
  /** The name of the lock. */
  readonly key: string;
  /** The key of the lease that started the queue. It stands for the name in `#queues`, because a name can be long. */
  readonly prefix: string;
  length: number;
}

/** What the table needs after a restore from backup (see `KvStore.recovered`). */
export interface RecoveryState {
  /** The log index of the latest recovery, or 0. The lease with this id, while it exists, blocks every lock. */
  recoveredIndex: LogIndex;
  /** The longest TTL that any lock has ever been requested with. */
  longestLockTtlMs: number;
}

export interface LeasesView extends Readonly<RecoveryState> {
  readonly byId: IdPages<Lease>;
}

/** Heap bytes of each object and its page slots. A lease includes its record in `LeaseLabels`, with a typical owner. */
const leaseBytes = 320;
const lockBytes = 32;
const queuedBytes = 48;
const attachmentBytes = 96;

/**
 * The leases, their keys and the lock queues. Their lifetimes are in `Expirations`. Everything is stored in sorted
 * pages, which iterate in the same order on every replica and never block the event loop to resize.
 */
export class LeaseTable implements RecoveryState {
  recoveredIndex: LogIndex = 0;
  longestLockTtlMs = 0;
  readonly #byId = new IdPages<Lease>();
  /** All lock queues, by a queue's prefix and a lease's key. Ids are log indexes, so each queue is in the order of arrival. */
  readonly #queues = new SortedPages<{ readonly key: string; readonly lease: Lease }>();
  /** Sorted by the lease's key, followed by the attached key. */
  readonly #attachments = new SortedPages<{ readonly key: string; readonly handle: Handle }>();
  readonly #counts = { leases: 0, locks: 0, queued: 0, attachments: 0 };
  /** The total length of lock names and attached keys. */
  #nameBytes = 0;
  readonly #locks = new SortedPages<LockQueue>();
  /** The part of `#locks` that has waiters. */
  readonly #contended = new SortedPages<LockQueue>();
  #admitted = 0;

  get size(): number {
    return this.#counts.leases;
  }

  /** The number of locks with at least one lease in their queue. */
  get locks(): number {
    return this.#counts.locks;
  }

  /** The number of leases that are queued behind a lock's holders. */
  get waiters(): number {
    return this.#counts.queued - this.#admitted;
  }

  /** Approximate memory use in bytes. */
  get bytes(): number {
    const { leases, locks, queued, attachments } = this.#counts;
    const indexBytes = queued * queuedBytes + attachments * attachmentBytes;
    return leases * leaseBytes + locks * lockBytes + indexBytes + this.#nameBytes;
  }

  get(id: LogIndex): Lease | undefined {
    return this.#byId.get(idKey(id));
  }

  /** Returns the lease if a client can still use it. A lease from before a recovery can only expire or be revoked. */
  usable(id: LogIndex): Lease | undefined {
    return id > this.recoveredIndex ? this.get(id) : undefined;
  }

  /** Iterates in order of id, starting at `lowestId`. */
  from(lowestId: LogIndex): Iterable<Lease> {
    return this.#byId.range(idKey(lowestId), undefined);
  }

  /** Iterates over the locks and the lengths of their queues in order of name, starting at `lowestName`. */
  locksFrom(lowestName: string, onlyContended: boolean): Iterable<Readonly<LockQueue>> {
    return (onlyContended ? this.#contended : this.#locks).range(lowestName, undefined);
  }

  /** Adds a lease. Unless `lock` is empty, the lease joins the end of that lock's queue. */
  add(id: LogIndex, lock: string, permits: number): Lease {
    const lease = { id, lock, permits, isAdmitted: false, keys: 0 };
    if (this.#byId.add(lease)) this.#counts.leases++;
    this.#nameBytes += lock.length;
    if (lock === '') return lease;
    const queue = this.#locks.get(lock) ?? { key: lock, prefix: idKey(id), length: 0 };
    if (queue.length === 0 && this.#locks.add(queue)) this.#counts.locks++;
    this.#queues.add({ key: queue.prefix + idKey(id), lease });
    this.#queueChanged(queue, 1);
    return lease;
  }

  /**
   * Removes a lease whose keys have been deleted. Those with a tombstone are detached later. Returns the leases that get
   * its lock as a result.
   */
  delete(lease: Lease): Lease[] {
    const { id, lock } = lease;
    if (this.#byId.delete(idKey(id))) this.#counts.leases--;
    this.#nameBytes -= lock.length;
    if (lock === '') return [];
    const queue = this.#locks.get(lock)!;
    this.#queues.delete(queue.prefix + idKey(id));
    if (lease.isAdmitted) this.#admitted--;
    return this.#queueChanged(queue, -1).filter((next) => this.holds(next));
  }

  /** Whether the lease holds its lock. Its id is then a valid fencing token. */
  holds(lease: Lease): boolean {
    return lease.isAdmitted && lease.id > this.recoveredIndex && !this.#isBlocked;
  }

  queueOf(lock: string): { holders: Lease[]; firstWaiter: Lease | undefined } {
    const { front, next } = this.#frontOf(this.#locks.get(lock));
    return this.#isBlocked ? { holders: [], firstWaiter: front[0] } : { holders: front, firstWaiter: next };
  }

  /** Iterates over the leases from before a recovery that held the lock or waited for it. */
  *restoredFor(lock: string): Generator<Lease, void, void> {
    for (const { lease } of this.#queued(this.#locks.get(lock), 0)) {
      if (lease.id > this.recoveredIndex) return;
      yield lease;
    }
  }

  /** Whether a new lease would get the lock immediately. */
  isFree(lock: string, permits: number): boolean {
    if (this.#isBlocked) return false;
    const { front, next, limit } = this.#frontOf(this.#locks.get(lock));
    return next === undefined && front.length < Math.min(limit, permits);
  }

  attach(id: LogIndex, key: string, handle: Handle): void {
    if (this.#attachments.add({ key: idKey(id) + key, handle })) this.#counts.attachments++;
    this.get(id)!.keys++;
    this.#nameBytes += key.length;
  }

  detach(id: LogIndex, key: string): void {
    if (this.#attachments.delete(idKey(id) + key)) this.#counts.attachments--;
    const lease = this.get(id);
    if (lease !== undefined) lease.keys--;
    this.#nameBytes -= key.length;
  }

  /** Returns the handles of the attached keys in key order, including those with a tombstone. */
  handlesOf({ id, keys }: Lease): Int32Array {
    const handles = new Int32Array(keys);
    let length = 0;
    for (const page of this.#attachments.pagesFrom(idKey(id))) {
      for (let at = 0; at < page.length && length < keys; at++) handles[length++] = page[at]!.handle;
      if (length === keys) break;
    }
    return handles;
  }

  /** Returns a copy-on-write view. */
  view(): LeasesView {
    const { recoveredIndex, longestLockTtlMs } = this;
    return { byId: new IdPages(this.#byId), recoveredIndex, longestLockTtlMs };
  }

  get #isBlocked(): boolean {
    return this.recoveredIndex > 0 && this.get(this.recoveredIndex) !== undefined;
  }

  /** Marks the leases at the front of the queue, and returns those that were not marked before. */
  #queueChanged(queue: LockQueue, added: number): Lease[] {
    queue.length += added;
    this.#counts.queued += added;
    if (queue.length === 0 && this.#locks.delete(queue.key)) this.#counts.locks--;
    const { front, next } = this.#frontOf(queue);
    if (next === undefined) this.#contended.delete(queue.key);
    else this.#contended.add(queue);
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
  #frontOf(queue: LockQueue | undefined): { front: Lease[]; next?: Lease; limit: number } {
    const front: Lease[] = [];
    let limit = Number.POSITIVE_INFINITY;
    for (const { lease } of this.#queued(queue, this.recoveredIndex + 1)) {
      if (front.length >= Math.min(limit, lease.permits)) return { front, next: lease, limit };
      limit = Math.min(limit, lease.permits);
      front.push(lease);
    }
    return { front, limit };
  }

  /** Iterates over one queue, starting at `lowestId`. */
  #queued(queue: LockQueue | undefined, lowestId: LogIndex): Iterable<{ readonly lease: Lease }> {
    return queue === undefined
      ? []
      : this.#queues.range(queue.prefix + idKey(lowestId), queue.prefix + idKey(Infinity));
  }
}
