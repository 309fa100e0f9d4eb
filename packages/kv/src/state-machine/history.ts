import type { LogIndex } from '@raft/core';
import { fromBinary } from '../bytes.js';
import type { KvChange, StoredChange } from '../types.js';
import { Unreported } from './unreported.js';

export interface HistoryLimits {
  readonly maxChanges: number;
  /** Approximate memory limit in bytes. */
  readonly maxBytes: number;
}

export const defaultHistoryLimits: HistoryLimits = { maxChanges: 100_000, maxBytes: 64 * 1024 * 1024 };

/** Overhead per change in bytes: array elements and string headers. */
const overheadBytes = 100;

/** The store's most recent changes, in order. When over a limit, evicts the oldest, one whole revision at a time. */
export class History {
  /** Covers all keys and values, including those still in the store. */
  readonly unreported: Unreported = new Unreported();
  readonly #limits: HistoryLimits;
  /**
   * Parallel arrays with one index per change; those before {@link #first} are evicted. An object per change would live
   * just long enough for the garbage collector to copy it twice.
   */
  #revisions: LogIndex[] = [];
  #keys: string[] = [];
  #values: (string | undefined)[] = [];
  #ephemeral: boolean[] = [];
  #first = 0;
  #bytes = 0;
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

  /** Approximate memory use in bytes, including values that are still in the store. */
  get bytes(): number {
    return this.#bytes;
  }

  /** `value` is undefined for a deletion. `isEphemeral` is true if the key now has a lease or a TTL. */
  add(revision: LogIndex, key: string, value: string | undefined, isEphemeral: boolean): void {
    // The revision alone exceeded the limits and was dropped, so its remaining changes are of no use to any watch.
    if (revision === this.#droppedTo) return;
    this.#revisions.push(revision);
    this.#keys.push(key);
    this.#values.push(value);
    this.#ephemeral.push(isEphemeral);
    this.#bytes += bytesOf(key, value);
    this.unreported.add(key.length);
    this.unreported.add(value?.length ?? 0);
    this.#latest = revision;
    while (this.#revisions.length - this.#first > this.#limits.maxChanges || this.#bytes > this.#limits.maxBytes) {
      this.#dropOldest();
    }
  }

  /** Yields the changes from `revision` on, which must be at least {@link oldest}. */
  *from(revision: LogIndex): Generator<StoredChange, void, void> {
    for (let at = this.#find(revision); at < this.#revisions.length; at++) {
      const change = { revision: this.#revisions[at]!, key: this.#keys[at]!, value: this.#values[at] };
      yield this.#ephemeral[at]! ? { ...change, ephemeral: true } : change;
    }
  }

  #dropOldest(): void {
    const revision = this.#revisions[this.#first]!;
    for (; this.#revisions[this.#first] === revision; this.#first++) {
      const key = this.#keys[this.#first]!;
      const value = this.#values[this.#first];
      this.#bytes -= bytesOf(key, value);
      this.unreported.remove(key.length);
      this.unreported.remove(value?.length ?? 0);
      this.#keys[this.#first] = '';
      this.#values[this.#first] = undefined;
    }
    this.#droppedTo = revision;
    // Compact the arrays only once they are half empty, so that each change is moved once on average.
    if (this.#first > 1024 && this.#first * 2 > this.#revisions.length) {
      this.#revisions = this.#revisions.slice(this.#first);
      this.#keys = this.#keys.slice(this.#first);
      this.#values = this.#values.slice(this.#first);
      this.#ephemeral = this.#ephemeral.slice(this.#first);
      this.#first = 0;
    }
  }

  /** Binary search for the first change of at least this revision. */
  #find(revision: LogIndex): number {
    let low = this.#first;
    let high = this.#revisions.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#revisions[middle]! < revision) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

function bytesOf(key: string, value: string | undefined): number {
  return key.length + (value?.length ?? 0) + overheadBytes;
}

export function changeOf({ key, value, revision, ephemeral }: StoredChange): KvChange {
  if (value === undefined) return { type: 'delete', key: fromBinary(key), revision };
  const change = { type: 'put', key: fromBinary(key), value: fromBinary(value), revision } as const;
  return ephemeral ? { ...change, ephemeral } : change;
}
