import type { LogIndex } from '@raft/core';
import { fromBinary } from '../bytes.js';
import type { KvChange, StoredChange } from '../types.js';
import type { Stored } from './arena/record.js';
import { ByteQueue } from './byte-queue.js';

export interface HistoryLimits {
  readonly maxChanges: number;
  /** Limit on the bytes of the keys, the values and their index. */
  readonly maxBytes: number;
}

export const defaultHistoryLimits: HistoryLimits = { maxChanges: 100_000, maxBytes: 64 * 1024 * 1024 };

/** The fields of a change in the index. Its key starts at `startField`, and its value ends where the next key starts. */
const revisionField = 0;
const startField = 1;
const keyLengthField = 2;
const kindField = 3;
const fields = 4;

const deletionsPerBatch = 64;

const deletion = 0;
const put = 1;
const ephemeralPut = 2;

/** What a change counts toward `maxBytes` besides its key and value. The index may be half empty. */
const overheadBytes = 2 * fields * Float64Array.BYTES_PER_ELEMENT;

/**
 * The store's most recent changes, in order. When over a limit, evicts the oldest, one whole revision at a time. Adding
 * a change copies its bytes once and retains no object.
 */
export class History {
  readonly #limits: HistoryLimits;
  readonly #data = new ByteQueue();
  /** A ring of `#count` changes that starts at the element `#head`. Its length is a power of two. */
  #index = new Float64Array(fields);
  #head = 0;
  #count = 0;
  #droppedTo: LogIndex;
  #latest: LogIndex;

  /** Starts empty after `revision`. */
  constructor(revision: LogIndex, limits: HistoryLimits) {
    this.#limits = limits;
    this.#droppedTo = revision;
    this.#latest = revision;
  }

  /** Revision of the latest change, even if it was dropped; 0 before the first. */
  get latest(): LogIndex {
    return this.#latest;
  }

  /** The history has every change from this revision on. */
  get oldest(): LogIndex {
    return this.#droppedTo + 1;
  }

  /** Allocated bytes. */
  get bytes(): number {
    return this.#data.allocatedBytes + this.#index.byteLength;
  }

  /** `value` is undefined for a deletion. `isEphemeral` is true if the key now has a lease or a TTL. */
  add(
    revision: LogIndex,
    key: Uint8Array,
    keyStart: number,
    keyEnd: number,
    value: Uint8Array | undefined,
    valueStart: number,
    valueEnd: number,
    isEphemeral: boolean,
  ): void {
    this.#latest = revision;
    this.#evictFor(revision, 1, keyEnd - keyStart + (value === undefined ? 0 : valueEnd - valueStart));
    // The revision alone exceeds the limits, and a part of it is of no use to any watch.
    if (revision === this.#droppedTo) return;
    this.#push(revision, key, keyStart, keyEnd, value === undefined ? deletion : isEphemeral ? ephemeralPut : put);
    if (value !== undefined) this.#data.append(value, valueStart, valueEnd);
  }

  /** Adds `count` deletions. Calls `keyAt` only for as long as the history can hold the whole revision. */
  addDeletions(revision: LogIndex, count: number, keyAt: (nth: number) => Stored): void {
    if (count > this.#limits.maxChanges) {
      this.#count = 0;
      this.#data.discard(this.#data.end);
      this.#latest = this.#droppedTo = revision;
    }
    for (let first = 0; first < count && revision !== this.#droppedTo; first += deletionsPerBatch) {
      const keys: Stored[] = [];
      for (let nth = first; nth < count && keys.length < deletionsPerBatch; nth++) keys.push(keyAt(nth));
      this.#addBatch(revision, keys);
    }
  }

  /**
   * Yields copies of the changes from `revision` on, which must be at least {@link oldest}, except the first `skip`. If
   * `needsValue` returns false for a key, its value is left empty. The history must not change during the iteration.
   */
  *from(
    revision: LogIndex,
    needsValue?: (key: string) => boolean,
    skip: number = 0,
  ): Generator<StoredChange, void, void> {
    for (let nth = this.#find(revision) + skip; nth < this.#count; nth++) {
      const start = this.#startOf(nth);
      const keyEnd = start + this.#field(nth, keyLengthField);
      const key = this.#data.read(start, keyEnd);
      const kind = this.#field(nth, kindField);
      let value: string | undefined;
      if (kind !== deletion) value = needsValue?.(key) === false ? '' : this.#data.read(keyEnd, this.#startOf(nth + 1));
      const change = { revision: this.#field(nth, revisionField), key, value };
      yield kind === ephemeralPut ? { ...change, ephemeral: true } : change;
    }
  }

  /** The keys are scattered in memory. Measuring them in a short loop first lets the CPU overlap the cache misses. */
  #addBatch(revision: LogIndex, keys: readonly Stored[]): void {
    let bytes = 0;
    for (let at = 0; at < keys.length; at++) bytes += keys[at]!.keyBytes;
    this.#latest = revision;
    this.#evictFor(revision, keys.length, bytes);
    if (revision === this.#droppedTo) return;
    for (let at = 0; at < keys.length; at++) {
      const { bytes: key, keyStart, keyBytes } = keys[at]!;
      this.#push(revision, key, keyStart, keyStart + keyBytes, deletion);
    }
  }

  #push(revision: LogIndex, key: Uint8Array, keyStart: number, keyEnd: number, kind: number): void {
    if (this.#count * fields === this.#index.length) this.#growIndex();
    const index = this.#index;
    const at = this.#elementOf(this.#count++);
    index[at + revisionField] = revision;
    index[at + startField] = this.#data.end;
    index[at + keyLengthField] = keyEnd - keyStart;
    index[at + kindField] = kind;
    this.#data.append(key, keyStart, keyEnd);
  }

  /** Evicts until `changes` with a total of `bytes` fit. If they never do, their own revision is dropped too. */
  #evictFor(revision: LogIndex, changes: number, bytes: number): void {
    const { maxChanges, maxBytes } = this.#limits;
    while (
      this.#count + changes > maxChanges ||
      this.#data.end - this.#startOf(0) + bytes + (this.#count + changes) * overheadBytes > maxBytes
    ) {
      if (this.#count === 0) {
        this.#droppedTo = revision;
        return;
      }
      this.#droppedTo = this.#field(0, revisionField);
      do {
        this.#head = this.#elementOf(1);
        this.#count--;
      } while (this.#count > 0 && this.#field(0, revisionField) === this.#droppedTo);
      this.#data.discard(this.#startOf(0));
    }
  }

  #growIndex(): void {
    const full = this.#index;
    this.#index = new Float64Array(2 * full.length);
    this.#index.set(full.subarray(this.#head));
    this.#index.set(full.subarray(0, this.#head), full.length - this.#head);
    this.#head = 0;
  }

  /** Changes are numbered from 0 for the oldest. */
  #elementOf(nth: number): number {
    return (this.#head + nth * fields) & (this.#index.length - 1);
  }

  #field(nth: number, field: number): number {
    return this.#index[this.#elementOf(nth) + field]!;
  }

  #startOf(nth: number): number {
    return nth === this.#count ? this.#data.end : this.#field(nth, startField);
  }

  /** Binary search for the first change of at least this revision. */
  #find(revision: LogIndex): number {
    let low = 0;
    let high = this.#count;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#field(middle, revisionField) < revision) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

export function changeOf({ key, value, revision, ephemeral }: StoredChange): KvChange {
  if (value === undefined) return { type: 'delete', key: fromBinary(key), revision };
  const change = { type: 'put', key: fromBinary(key), value: fromBinary(value), revision } as const;
  return ephemeral ? { ...change, ephemeral } : change;
}
