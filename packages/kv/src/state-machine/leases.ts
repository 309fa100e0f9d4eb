import type { LogIndex } from '@raft/core';
import type { Handle } from './arena/record.js';
import { BTree, copyValues } from './btree.js';
import { compareIds } from './expirations.js';

export interface Lease {
  /** The log index of the grant. */
  readonly id: LogIndex;
  /** The name of the lock that the lease holds or waits for, as a binary string; empty if there is none. */
  readonly lock: string;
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

/** Heap bytes of each object and its tree slots. */
const leaseBytes = 80;
const queuedBytes = 48;
const attachmentBytes = 96;

/**
 * The leases, their keys and the lock queues. Their lifetimes are in `Expirations`. Everything is stored in B-trees,
 * which iterate in the same order on every replica and never block the event loop to resize.
 */
export class LeaseTable implements RecoveryState {
  recoveredIndex: LogIndex = 0;
  longestLockTtlMs = 0;
  readonly #byId = new BTree<LogIndex, Lease>(undefined, (a, b) => a - b);
  /** All lock queues in one tree. Ids are log indexes, so each lock's leases are sorted in the order of arrival. */
  readonly #queues = new BTree<Lease, undefined>(undefined, (a, b) => compareIds(a.lock, b.lock) || a.id - b.id);
  readonly #attachments = new BTree<Attachment, Handle>(
    undefined,
    (a, b) => a.lease - b.lease || compareIds(a.key, b.key),
    // Large nodes, because the time to list a lease's keys is mostly spent moving from one leaf to the next.
    256,
  );
  /** The total length of lock names and attached keys. */
  #nameBytes = 0;
  #locks = 0;

  get size(): number {
    return this.#byId.size;
  }

  /** The number of locks with at least one lease in their queue. */
  get locks(): number {
    return this.#locks;
  }

  /** The number of leases that are queued behind another. */
  get waiters(): number {
    return this.#queues.size - this.#locks;
  }

  /** Approximate memory use in bytes. */
  get bytes(): number {
    const indexBytes = this.#queues.size * queuedBytes + this.#attachments.size * attachmentBytes;
    return this.#byId.size * leaseBytes + indexBytes + this.#nameBytes;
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

  /** Adds a lease. Unless `lock` is empty, the lease joins the end of that lock's queue. */
  add(id: LogIndex, lock: string): void {
    const lease = { id, lock, keys: 0 };
    this.#byId.set(id, lease);
    this.#nameBytes += lock.length;
    if (lock === '') return;
    if (!this.#hasQueue(lock)) this.#locks++;
    this.#queues.set(lease, undefined);
  }

  /** Removes a lease whose keys have been deleted. Those with a tombstone are detached later. */
  delete(lease: Lease): void {
    this.#byId.delete(lease.id);
    this.#nameBytes -= lease.lock.length;
    if (lease.lock !== '') this.#queues.delete(lease);
    if (lease.lock !== '' && !this.#hasQueue(lease.lock)) this.#locks--;
  }

  /** Returns the id of the lease that holds the lock, which is its fencing token. */
  holderOf(lock: string): LogIndex | undefined {
    return this.#isBlocked ? undefined : this.#firstOf(lock);
  }

  /** Whether a new lease would get the lock immediately. */
  isFree(lock: string): boolean {
    return !this.#isBlocked && this.#firstOf(lock) === undefined;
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

  #hasQueue(lock: string): boolean {
    return this.#queues.nextHigherKey({ lock, id: 0, keys: 0 })?.lock === lock;
  }

  /** Skips the leases from before a recovery, whose tokens may be lower than those that the lost cluster issued. */
  #firstOf(lock: string): LogIndex | undefined {
    const first = this.#queues.entries({ lock, id: this.recoveredIndex + 1, keys: 0 }).next();
    return first.done !== true && first.value[0].lock === lock ? first.value[0].id : undefined;
  }
}
