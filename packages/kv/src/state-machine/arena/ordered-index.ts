import type { Arena } from './arena.js';
import type { Handle, Pair, Stored } from './record.js';
import { compareBinary } from './spans.js';
import type { Tombstones } from './tombstones.js';

const leafCapacity = 512;
/** Neighbors are merged once they fit in this many slots. The margin keeps them from splitting again immediately. */
const mergedCapacity = (3 / 4) * leafCapacity;

interface Leaf {
  handles: Int32Array;
  /** At least 1. */
  count: number;
  /** Whether all keys are known to have tombstones, so that a cursor can skip the leaf in one step. */
  isDeleted: boolean;
  /** The number of keys with a tombstone, valid while `countedAt` is the generation of the tombstones. */
  deleted: number;
  countedAt: number;
}

/** A position in an {@link OrderedIndex}. It is valid until a key is added or removed. */
export class Cursor {
  readonly #arena: Arena;
  readonly #leaves: readonly Leaf[];
  readonly #skipped: Tombstones | undefined;
  leaf: number;
  slot: number;

  constructor(arena: Arena, leaves: readonly Leaf[], leaf: number, slot: number, skipped: Tombstones | undefined) {
    this.#arena = arena;
    this.#leaves = leaves;
    this.#skipped = skipped;
    this.leaf = leaf;
    this.slot = slot;
  }

  /** Returns the record at this position and moves past it. Returns undefined at the end. */
  next(): Stored | undefined {
    const skipped = this.#skipped;
    for (; this.leaf < this.#leaves.length; this.leaf++, this.slot = 0) {
      const leaf = this.#leaves[this.leaf]!;
      const { handles, count } = leaf;
      let { slot } = this;
      if (skipped !== undefined) {
        if (leaf.isDeleted) continue;
        while (slot < count && skipped.has(handles[slot]!)) slot++;
        if (this.slot === 0 && slot === count) leaf.isDeleted = true;
      }
      if (slot === count) continue;
      this.slot = slot + 1;
      return this.#arena.get(handles[slot]!);
    }
    return undefined;
  }

  /** Returns the handles from this position up to `end`, or up to the last one, without reading their records. */
  handlesBefore(end: Cursor | undefined): Int32Array {
    const leaves = this.#leaves.slice(this.leaf, end && end.leaf + 1);
    const handles = new Int32Array(leaves.reduce((sum, { count }) => sum + count, 0));
    let length = 0;
    for (const [at, leaf] of leaves.entries()) {
      const part = leaf.handles.subarray(
        at === 0 ? this.slot : 0,
        this.leaf + at === end?.leaf ? end.slot : leaf.count,
      );
      handles.set(part, length);
      length += part.length;
    }
    const all = handles.subarray(0, length);
    return this.#skipped?.keepLive(all) ?? all;
  }

  /** Counts the keys from this position up to `end`, or up to the last one, without reading their records. */
  countBefore(end: Cursor | undefined): number {
    const last = Math.min(end?.leaf ?? Infinity, this.#leaves.length - 1);
    let count = 0;
    for (let at = this.leaf; at <= last; at++) {
      const leaf = this.#leaves[at]!;
      const from = at === this.leaf ? this.slot : 0;
      const to = at === end?.leaf ? end.slot : leaf.count;
      count += to - from - (this.#skipped === undefined ? 0 : countDeleted(leaf, from, to, this.#skipped));
    }
    return count;
  }

  /** Records that every key from this position up to `end` has a tombstone, which saves later cursors a scan. */
  noteDeletedBefore(end: Cursor | undefined): void {
    for (const leaf of this.#leaves.slice(this.leaf + 1, end?.leaf)) leaf.isDeleted = true;
  }
}

/**
 * Keeps handles in the byte order of their keys, in a sorted array of sorted leaves. Keys are read from the arena, so a
 * key costs 4 bytes in a full leaf and 8 in one that has just been split.
 *
 * Two levels are enough: with 50 million keys, a split shifts about two megabytes, once in hundreds of insertions.
 */
export class OrderedIndex {
  readonly #arena: Arena;
  readonly #leaves: Leaf[] = [];
  /**
   * For each leaf, a binary string that is above the keys of all earlier leaves and not above its own. Searching these
   * causes far fewer cache misses than reading the first key of each leaf from the arena.
   */
  readonly #bounds: string[] = [];
  #allocatedBytes = 0;

  constructor(arena: Arena) {
    this.#arena = arena;
  }

  get allocatedBytes(): number {
    return this.#allocatedBytes;
  }

  first(): Stored | undefined {
    const leaf = this.#leaves[0];
    return leaf && this.#arena.get(leaf.handles[0]!);
  }

  /** Whether the span sorts after every key. */
  isAfterAll(bytes: Uint8Array, start: number, end: number): boolean {
    const leaf = this.#leaves.at(-1);
    return leaf === undefined || this.#compare(leaf, leaf.count - 1, bytes, start, end) < 0;
  }

  /**
   * Returns the position of the first key that is not below the span. It may be just past the end of a leaf. The cursor
   * passes over the records in `skipped`.
   */
  seek(bytes: Uint8Array, start: number, end: number, skipped?: Tombstones): Cursor {
    const leaves = this.#leaves;
    // Find the last leaf whose bound is not above the span, or else the first leaf.
    let index = 0;
    for (let high = leaves.length - 1; index < high;) {
      const middle = (index + high + 1) >>> 1;
      if (compareBinary(this.#bounds[middle]!, bytes, start, end) <= 0) index = middle;
      else high = middle - 1;
    }
    const leaf = leaves[index];
    let slot = 0;
    for (let high = leaf?.count ?? 0; slot < high;) {
      const middle = (slot + high) >>> 1;
      if (this.#compare(leaf!, middle, bytes, start, end) < 0) slot = middle + 1;
      else high = middle;
    }
    return new Cursor(this.#arena, leaves, index, slot, skipped);
  }

  /** Adds a key that the index does not have. */
  add(handle: Handle, { bytes, keyStart, keyEnd }: Pair): void {
    const leaves = this.#leaves;
    if (this.isAfterAll(bytes, keyStart, keyEnd)) {
      // Sorted input, such as a snapshot, needs no search and fills every leaf.
      if (leaves.length === 0) this.#addLeaf(0, 8, handle);
      else if (leaves.at(-1)!.count === leafCapacity) this.#addLeaf(leaves.length, leafCapacity, handle);
      const last = leaves.at(-1)!;
      this.#insert(last, last.count, handle);
      return;
    }
    const { leaf: index, slot } = this.seek(bytes, keyStart, keyEnd);
    const leaf = leaves[index]!;
    if (leaf.count === leafCapacity) {
      const half = leafCapacity / 2;
      moveTail(leaf, half, this.#addLeaf(index + 1, leafCapacity, leaf.handles[half]!));
    }
    if (slot <= leaf.count) this.#insert(leaf, slot, handle);
    else this.#insert(leaves[index + 1]!, slot - leaf.count, handle);
  }

  /** Removes a key that the index has. Its record must still be in the arena. */
  remove({ bytes, keyStart, keyEnd }: Pair): void {
    const { leaf: index, slot } = this.seek(bytes, keyStart, keyEnd);
    const leaf = this.#leaves[index]!;
    leaf.handles.copyWithin(slot, slot + 1, leaf.count--);
    if (leaf.count === 0) this.#removeLeaf(index);
    else this.#mergeWithNext(index);
    if (index > 0) this.#mergeWithNext(index - 1);
  }

  #compare(leaf: Leaf, slot: number, bytes: Uint8Array, start: number, end: number): number {
    return this.#arena.compareKey(leaf.handles[slot]!, bytes, start, end);
  }

  #insert(leaf: Leaf, slot: number, handle: Handle): void {
    // Only the first leaf starts small. It has its full capacity by the time there is a second one.
    if (leaf.count === leaf.handles.length) {
      const handles = new Int32Array(2 * leaf.count);
      handles.set(leaf.handles);
      this.#allocatedBytes += handles.byteLength - leaf.handles.byteLength;
      leaf.handles = handles;
    }
    if (slot < leaf.count) leaf.handles.copyWithin(slot + 1, slot, leaf.count);
    leaf.handles[slot] = handle;
    leaf.count++;
    leaf.isDeleted = false;
  }

  #mergeWithNext(index: number): void {
    const leaf = this.#leaves[index]!;
    const next = this.#leaves[index + 1];
    if (next === undefined || leaf.count + next.count > mergedCapacity) return;
    moveTail(next, 0, leaf);
    this.#removeLeaf(index + 1);
  }

  #addLeaf(index: number, capacity: number, first: Handle): Leaf {
    const bound = this.#arena.get(first).key;
    const leaf = { handles: new Int32Array(capacity), count: 0, isDeleted: false, deleted: 0, countedAt: -1 };
    this.#leaves.splice(index, 0, leaf);
    this.#bounds.splice(index, 0, bound);
    this.#allocatedBytes += leaf.handles.byteLength + bound.length;
    return leaf;
  }

  #removeLeaf(index: number): void {
    this.#allocatedBytes -= this.#leaves.splice(index, 1)[0]!.handles.byteLength;
    this.#allocatedBytes -= this.#bounds.splice(index, 1)[0]!.length;
  }
}

/** Caches the result for a whole leaf, so that a transaction with many counts checks each key only once. */
function countDeleted(leaf: Leaf, from: number, to: number, tombstones: Tombstones): number {
  if (leaf.isDeleted) return to - from;
  const isWhole = to - from === leaf.count;
  if (isWhole && leaf.countedAt === tombstones.generation) return leaf.deleted;
  let deleted = 0;
  for (let slot = from; slot < to; slot++) if (tombstones.has(leaf.handles[slot]!)) deleted++;
  if (isWhole) {
    leaf.deleted = deleted;
    leaf.countedAt = tombstones.generation;
  }
  return deleted;
}

/** Appends the handles of `source` from `slot` on to `target`. */
function moveTail(source: Leaf, slot: number, target: Leaf): void {
  target.handles.set(source.handles.subarray(slot, source.count), target.count);
  target.count += source.count - slot;
  target.isDeleted &&= source.isDeleted;
  source.count = slot;
  source.countedAt = target.countedAt = -1;
}
