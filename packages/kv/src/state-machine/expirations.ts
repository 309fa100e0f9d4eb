import type { LogIndex } from '@raft/core';
import type { Due } from '../due-queue.js';
import { BTree } from './btree.js';

/** The id of a lease, or a key with a TTL as a binary string. */
export type ExpirationId = LogIndex | string;

/** The interval between two ticks. All records renewed in it share this object, so a tick stamps them in one step. */
export interface TickInterval {
  /** The replicated clock at the tick that ended the interval; undefined until that tick. */
  stamp: number | undefined;
}

/** When this node may expire a record. It is not replicated. */
export interface Deadline extends Due {
  record: Expiration;
}

/** The lifetime of a lease or of a key with a TTL. A renewal replaces the record, so that snapshots can share it. */
export class Expiration {
  readonly id: ExpirationId;
  readonly ttlMs: number;
  /** The log index of the grant, the latest renewal, or the write that set the TTL. */
  readonly renewedIndex: LogIndex;
  /**
   * Set by `Deadlines`, and inherited by a renewal. A restored record has none until it is renewed or reconciled. A Map
   * by id would block the event loop whenever it rehashes a million entries.
   */
  deadline: Deadline | undefined;
  readonly #interval: TickInterval;

  constructor(id: ExpirationId, ttlMs: number, renewedIndex: LogIndex, interval: TickInterval) {
    this.id = id;
    this.ttlMs = ttlMs;
    this.renewedIndex = renewedIndex;
    this.#interval = interval;
  }

  /**
   * The replicated clock at the first tick after the renewal, or undefined if there has been none. At least
   * `clock - stamp` milliseconds have passed since the renewal.
   */
  get stamp(): number | undefined {
    return this.#interval.stamp;
  }
}

/** Called synchronously while commands are applied. The methods must not throw or change the state. */
export interface ExpirationListener {
  /** The record is new, or replaces the one with the same id. */
  renewed(record: Expiration): void;
  removed(record: Expiration): void;
  /** A tick advanced `clock` and `tickIndex`. */
  ticked(): void;
  /** All records and the clock were replaced, without calls to the other methods. */
  restored(): void;
  /** The time until the record may be expired. It differs between nodes, so only reads may use it. */
  remainingMs?(record: Expiration): number;
  /** The replicated clock, plus the time since this node saw it advance. Only reads may use it. */
  elapsedMs?(): number;
}

/** The records and the clock at one point in the log. Leases come first, by id, and then keys in byte order. */
export interface ExpirationsView {
  readonly records: BTree<ExpirationId, Expiration>;
  readonly clock: number;
  readonly tickIndex: LogIndex;
}

/** Heap bytes per record: the object, a tree slot, the key's string header, and the local deadline that the expirer keeps for it. */
const recordBytes = 264;

/** The replicated state that expiry depends on. It holds no local time, so it is the same on every replica. */
export class Expirations {
  /** There is at most one listener. It stays in place when a snapshot is restored. */
  listener: ExpirationListener | undefined;
  #records = new BTree<ExpirationId, Expiration>(undefined, compareIds);
  #interval: TickInterval = { stamp: undefined };
  #clock: number;
  #tickIndex: LogIndex;
  /** The total length of the keys that have a TTL. */
  #keyBytes = 0;

  constructor(clock: number = 0, tickIndex: LogIndex = 0) {
    this.#clock = clock;
    this.#tickIndex = tickIndex;
  }

  /** The sum of all ticks in milliseconds. */
  get clock(): number {
    return this.#clock;
  }

  /** The log index of the latest tick, or 0. */
  get tickIndex(): LogIndex {
    return this.#tickIndex;
  }

  get size(): number {
    return this.#records.size;
  }

  /** Approximate memory use in bytes. */
  get bytes(): number {
    return this.#records.size * recordBytes + this.#keyBytes;
  }

  get(id: ExpirationId): Expiration | undefined {
    return this.#records.get(id);
  }

  /** The records must not change during the iteration. */
  *[Symbol.iterator](): Generator<Expiration, void, void> {
    for (const [, record] of this.#records.entries(undefined, [])) yield record;
  }

  /** Starts or restarts a lifetime. Only a record from a snapshot has a `stamp`. */
  renew(id: ExpirationId, ttlMs: number, index: LogIndex, stamp?: number): void {
    const record = new Expiration(id, ttlMs, index, stamp === undefined ? this.#interval : { stamp });
    record.deadline = this.#records.get(id)?.deadline;
    const isNew = this.#records.set(id, record);
    if (isNew && typeof id === 'string') this.#keyBytes += id.length;
    this.listener?.renewed(record);
  }

  remove(id: ExpirationId): void {
    const record = this.#records.get(id);
    if (record === undefined) return;
    this.#records.delete(id);
    if (typeof id === 'string') this.#keyBytes -= id.length;
    this.listener?.removed(record);
  }

  /** Ignores a tick that does not follow the latest one, because its time would be counted twice. */
  tick(previousIndex: LogIndex, elapsedMs: number, index: LogIndex): void {
    if (previousIndex !== this.#tickIndex) return;
    this.#clock = Math.min(this.#clock + elapsedMs, Number.MAX_SAFE_INTEGER);
    this.#tickIndex = index;
    this.#interval.stamp = this.#clock;
    this.#interval = { stamp: undefined };
    this.listener?.ticked();
  }

  /** Returns a copy-on-write view. A later tick still stamps the records that were renewed after `tickIndex`. */
  view(): ExpirationsView {
    return { records: this.#records.clone(), clock: this.#clock, tickIndex: this.#tickIndex };
  }

  /** Takes over the contents of `other`, which must not be used afterward. */
  replaceWith(other: Expirations): void {
    this.#records = other.#records;
    this.#keyBytes = other.#keyBytes;
    this.#interval = other.#interval;
    this.#clock = other.#clock;
    this.#tickIndex = other.#tickIndex;
    this.listener?.restored();
  }
}

export function compareIds(a: ExpirationId, b: ExpirationId): number {
  if (typeof a !== typeof b) return typeof a === 'number' ? -1 : 1;
  return a < b ? -1 : a > b ? 1 : 0;
}
