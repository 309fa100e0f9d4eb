import type { LogIndex } from '@raft/core';
import { fromBinary } from '../bytes.js';
import type { KvValue } from '../types.js';
import { Arena } from './arena/arena.js';
import { FrozenMap, type LiveMap } from './arena/frozen-map.js';
import { HashIndex } from './arena/hash-index.js';
import { type HashSeed, processSeed } from './arena/hash.js';
import { type Cursor, OrderedIndex } from './arena/ordered-index.js';
import type { Handle, Metadata, Pair, Stored } from './arena/record.js';
import { cloneSpan } from './arena/spans.js';
import { Tombstones } from './arena/tombstones.js';
import { MapView } from './arena/view.js';

/** The keys from `start` up to but excluding `end`, which is greater or undefined. Both are binary strings. */
export interface KeyRange {
  readonly start: string;
  readonly end: string | undefined;
}

/** A prefix or a range. */
export type KeySelection = Uint8Array | KeyRange;

export function metadataOf({ revision, createRevision, version, lease }: Stored): Omit<KvValue, 'value'> {
  return lease > 0 ? { revision, createRevision, version, lease } : { revision, createRevision, version };
}

export function valueOf(stored: Stored): KvValue {
  const { revision, createRevision, version, lease } = stored;
  const value = cloneSpan(stored.bytes, stored.valueStart, stored.valueEnd);
  return lease > 0 ? { value, revision, createRevision, version, lease } : { value, revision, createRevision, version };
}

/** Joins a key and a value that are binary strings. */
export function pairOf(key: string, value: string): Pair {
  const bytes = fromBinary(key + value);
  return { bytes, keyStart: 0, keyEnd: key.length, valueStart: key.length, valueEnd: bytes.length };
}

/**
 * The keys and values, in typed arrays that the garbage collector does not have to trace. An arena holds the records, a
 * hash index finds them, and an ordered index lists them. Overwriting a key changes neither index.
 *
 * A key costs 52 to 56 bytes in addition to its data: 28 for the record's header, 8 for its address, 12 in the hash
 * index and 4 to 8 in the ordered index. The addresses and the hash index stay at their peak size until the map is empty.
 */
export class KvMap {
  readonly #seed: HashSeed;
  readonly #tombstones = new Tombstones();
  #arena!: Arena;
  #byHash!: HashIndex;
  #byOrder!: OrderedIndex;
  #views: readonly (MapView | FrozenMap)[] = [];
  /** Increases whenever a record may have moved. */
  #generation = 0;
  /** The highest revision that any record has had. */
  #latest: LogIndex = 0;

  constructor(seed: HashSeed = processSeed) {
    this.#seed = seed;
    this.#reset();
  }

  get size(): number {
    return this.#byHash.size - this.#tombstones.size;
  }

  /** The number of records that are deleted but not yet purged. */
  get tombstones(): number {
    return this.#tombstones.size;
  }

  /** The total length of the typed arrays, including the copies that open views keep. */
  get allocatedBytes(): number {
    let bytes = this.#arena.allocatedBytes + this.#byHash.allocatedBytes + this.#byOrder.allocatedBytes;
    for (const view of this.#views) bytes += view.allocatedBytes;
    return bytes + this.#tombstones.allocatedBytes;
  }

  /** The part of {@link allocatedBytes} that the current keys do not need. */
  get gapBytes(): number {
    let bytes = this.#arena.gapBytes;
    for (const view of this.#views) bytes += view.allocatedBytes;
    return bytes;
  }

  /** Whether a result of {@link view} is open. */
  get hasView(): boolean {
    return this.#views.some((view) => view instanceof MapView);
  }

  /** Looks up the key in `bytes[start, end)`. */
  find(bytes: Uint8Array, start: number, end: number): Stored | undefined {
    const stored = this.#byHash.find(bytes, start, end);
    return stored !== undefined && this.#tombstones.size > 0 && this.#tombstones.has(stored.handle)
      ? undefined
      : stored;
  }

  /** Like {@link find}, but returns only a record that has a tombstone. */
  findDeleted(bytes: Uint8Array, start: number, end: number): Stored | undefined {
    const stored = this.#byHash.find(bytes, start, end);
    return stored !== undefined && this.#tombstones.has(stored.handle) ? stored : undefined;
  }

  /** Returns any record that has a tombstone. */
  nextDeleted(): Stored | undefined {
    return this.#tombstones.size === 0 ? undefined : this.at(this.#tombstones.next());
  }

  /** Removes the handles that have a tombstone from the array in place, and returns the rest. */
  keepLive(handles: Int32Array): Int32Array {
    return this.#tombstones.keepLive(handles);
  }

  at(handle: Handle): Stored {
    return this.#arena.get(handle);
  }

  /** Looks up a key that is a binary string. */
  get(key: string): Stored | undefined {
    return this.find(fromBinary(key), 0, key.length);
  }

  /** Returns a cursor at the first key that is not below `lowestKey`. */
  seek(lowestKey: Uint8Array): Cursor {
    return this.#byOrder.seek(lowestKey, 0, lowestKey.length, this.tombstones > 0 ? this.#tombstones : undefined);
  }

  /** Returns a cursor at the start of the range. It does not stop at the end. */
  cursorAt(keys: KeySelection): Cursor {
    return this.seek('start' in keys ? fromBinary(keys.start) : keys);
  }

  /** For each bound of a range, returns the number of keys between the lowest bound and it. Undefined is above all keys. */
  ranksOf(bounds: readonly (string | undefined)[]): Map<string | undefined, number> {
    const ranks = new Map<string | undefined, number>();
    let previous: Cursor | undefined;
    let rank = 0;
    // Sorting puts undefined last.
    for (const bound of [...new Set(bounds)].toSorted((a, b) => (a! < b! ? -1 : 1))) {
      const cursor = bound === undefined ? undefined : this.seek(fromBinary(bound));
      rank += previous?.countBefore(cursor) ?? 0;
      ranks.set(bound, rank);
      previous = cursor;
    }
    return ranks;
  }

  count(keys: KeySelection): number {
    return this.cursorAt(keys).countBefore(this.#seekPast(keys));
  }

  /** Returns the handles of the keys, in key order. */
  handlesOf(keys: KeySelection): Int32Array {
    // This check skips whole leaves of tombstones, so deleting the same keys again is cheap.
    if (this.tombstones > 0 && this.count(keys) === 0) return new Int32Array(0);
    return this.cursorAt(keys).handlesBefore(this.#seekPast(keys));
  }

  /** Whether the key in `bytes[start, end)` sorts after every key in the map. */
  isAfterAll(bytes: Uint8Array, start: number, end: number): boolean {
    return this.#byOrder.isAfterAll(bytes, start, end);
  }

  /** Adds a key that the map does not have, not even with a tombstone. */
  add(pair: Pair, metadata: Metadata): Handle {
    this.#generation++;
    const handle = this.#arena.add(pair, metadata);
    this.#byHash.add(handle, pair);
    this.#byOrder.add(handle, pair);
    this.#latest = Math.max(this.#latest, metadata.revision);
    return handle;
  }

  /** Replaces a record with one that has the same key. */
  replace(stored: Stored, pair: Pair, metadata: Metadata): void {
    this.#generation++;
    for (const view of this.#views) view.preserve(stored);
    this.#arena.replace(stored, pair, metadata);
    this.#latest = Math.max(this.#latest, metadata.revision);
  }

  /**
   * Hides records from everything but earlier views. Each keeps its memory until it is passed to {@link delete}. Pass
   * `keys` if the handles are all of that selection.
   */
  markDeleted(handles: Int32Array, keys: KeySelection | undefined): void {
    this.#tombstones.add(handles, this.#arena.highestHandle);
    if (keys !== undefined) this.cursorAt(keys).noteDeletedBefore(this.#seekPast(keys));
  }

  delete(stored: Stored): void {
    this.#generation++;
    for (const view of this.#views) view.preserve(stored);
    if (this.#tombstones.has(stored.handle)) this.#tombstones.remove(stored.handle);
    this.#byHash.remove(stored.handle);
    this.#byOrder.remove(stored);
    this.#arena.remove(stored);
    if (this.#byHash.size === 0) this.#reset();
  }

  /** Returns a view of the current contents, copying no record. Later writes must have higher revisions than these. */
  view(): MapView {
    const view = new MapView(this.#viewSource(), this.size, this.#latest);
    this.#views = [...this.#views, view];
    return view;
  }

  /** Like {@link view}, for random access. */
  freeze(): FrozenMap {
    const frozen = new FrozenMap(this.#viewSource(), this.#latest);
    this.#views = [...this.#views, frozen];
    return frozen;
  }

  #viewSource(): LiveMap {
    const hadTombstone = this.#tombstones.freeze();
    return {
      at: (handle) => this.at(handle),
      find: (bytes, start, end) => this.#byHash.find(bytes, start, end),
      seek: (lowestKey) => this.#byOrder.seek(lowestKey, 0, lowestKey.length),
      wasDeleted: ({ handle }) => hadTombstone(handle),
      generation: () => this.#generation,
      closed: (closed) => void (this.#views = this.#views.filter((other) => other !== closed)),
    };
  }

  /** Returns a cursor after the keys, or undefined if no key can sort after them. */
  #seekPast(keys: KeySelection): Cursor | undefined {
    if ('start' in keys) return keys.end === undefined ? undefined : this.seek(fromBinary(keys.end));
    let length = keys.length;
    while (keys[length - 1] === 0xff) length--;
    if (length === 0) return undefined;
    const end = cloneSpan(keys, 0, length);
    end[length - 1]!++;
    return this.seek(end);
  }

  #reset(): void {
    this.#arena = new Arena();
    this.#byHash = new HashIndex(this.#arena, this.#seed);
    this.#byOrder = new OrderedIndex(this.#arena);
  }
}
