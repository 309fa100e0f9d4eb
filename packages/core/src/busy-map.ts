/** Minimum number of insertions between copies. */
const MIN_INSERTIONS = 1024;

/**
 * A Map for thousands of insertions and deletions per second.
 *
 * When V8 rehashes a Map, it links the old table to its replacement. Once one table is promoted to the old generation,
 * it keeps all later tables and their contents alive until the next full GC, which makes young-generation collections
 * several times slower. This class breaks the chain by periodically copying the entries to a new Map.
 */
export class BusyMap<Key, Value> {
  #map = new Map<Key, Value>();
  #insertions = 0;

  get size(): number {
    return this.#map.size;
  }

  get(key: Key): Value | undefined {
    return this.#map.get(key);
  }

  has(key: Key): boolean {
    return this.#map.has(key);
  }

  set(key: Key, value: Value): void {
    if (++this.#insertions >= MIN_INSERTIONS && this.#insertions >= 4 * this.#map.size) {
      this.#map = new Map(this.#map);
      this.#insertions = 0;
    }
    this.#map.set(key, value);
  }

  delete(key: Key): boolean {
    return this.#map.delete(key);
  }

  clear(): void {
    this.#map = new Map();
  }

  /** Iterates in insertion order. Do not add entries during iteration. */
  values(): IterableIterator<Value> {
    return this.#map.values();
  }

  /** Like {@link values}. */
  entries(): IterableIterator<[Key, Value]> {
    return this.#map.entries();
  }
}
