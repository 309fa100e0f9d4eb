import type { Arena } from './arena.js';
import { type HashSeed, hashSpan } from './hash.js';
import { PagedArray } from './paged-array.js';
import type { Handle, Pair, Stored } from './record.js';

/**
 * Finds records by key, using linear hashing with chained buckets. Whenever there are more keys than buckets, one bucket
 * is split in two. So the table never pauses to rehash, and never exists twice. It takes 12 bytes per key.
 */
export class HashIndex {
  readonly #arena: Arena;
  readonly #seed: HashSeed;
  /** The first handle of each bucket, or 0. */
  readonly #buckets = new PagedArray();
  /** Two elements per handle: the hash of its key, and the next handle in its bucket or 0. */
  readonly #links = new PagedArray();
  /** There are `#base + #split` buckets. `#base` is a power of two, and the buckets below `#split` use one more bit. */
  #base = 1;
  #split = 0;
  #size = 0;

  constructor(arena: Arena, seed: HashSeed) {
    this.#arena = arena;
    this.#seed = seed;
  }

  get size(): number {
    return this.#size;
  }

  get allocatedBytes(): number {
    return this.#buckets.allocatedBytes + this.#links.allocatedBytes;
  }

  find(bytes: Uint8Array, start: number, end: number): Stored | undefined {
    if (this.#size === 0) return undefined;
    const hash = hashSpan(this.#seed, bytes, start, end);
    for (let handle = this.#buckets.get(this.#bucketOf(hash)); handle !== 0; handle = this.#next(handle)) {
      if (this.#hash(handle) !== hash) continue;
      const stored = this.#arena.get(handle);
      if (stored.compareKey(bytes, start, end) === 0) return stored;
    }
    return undefined;
  }

  /** Adds a key that the index does not have. */
  add(handle: Handle, { bytes, keyStart, keyEnd }: Pair): void {
    this.#buckets.reserve(++this.#size);
    this.#links.reserve(2 * handle + 2);
    if (this.#size > this.#base + this.#split) this.#splitBucket();
    this.#links.set(2 * handle, hashSpan(this.#seed, bytes, keyStart, keyEnd));
    this.#link(handle);
  }

  remove(handle: Handle): void {
    this.#size--;
    const bucket = this.#bucketOf(this.#hash(handle));
    let previous = this.#buckets.get(bucket);
    if (previous === handle) {
      this.#buckets.set(bucket, this.#next(handle));
      return;
    }
    while (this.#next(previous) !== handle) previous = this.#next(previous);
    this.#links.set(2 * previous + 1, this.#next(handle));
  }

  #splitBucket(): void {
    let handle = this.#buckets.get(this.#split);
    this.#buckets.set(this.#split, 0);
    if (++this.#split === this.#base) {
      this.#base *= 2;
      this.#split = 0;
    }
    while (handle !== 0) {
      const next = this.#next(handle);
      this.#link(handle);
      handle = next;
    }
  }

  #link(handle: Handle): void {
    const bucket = this.#bucketOf(this.#hash(handle));
    this.#links.set(2 * handle + 1, this.#buckets.get(bucket));
    this.#buckets.set(bucket, handle);
  }

  #bucketOf(hash: number): number {
    const bucket = hash & (this.#base - 1);
    return bucket < this.#split ? hash & (2 * this.#base - 1) : bucket;
  }

  #hash(handle: Handle): number {
    return this.#links.get(2 * handle);
  }

  #next(handle: Handle): Handle {
    return this.#links.get(2 * handle + 1);
  }
}
