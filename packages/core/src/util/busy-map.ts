/** Minimum number of insertions between copies. */
const MIN_INSERTIONS = 1024;

const NONE: unique symbol = Symbol('none');

/**
 *
 * A Map for thousands of insertions and deletions per second.
 *
 * When V8 rehashes a Map, it links the old table to its replacement. Once one table is promoted to the old generation,
 * it keeps all later tables and their contents alive until the next full GC, which makes young-generation collections
 * several times slower. This class breaks the chain by periodically copying the entries to a new Map.
 *
 * V8 also allocates a new table whenever a Map becomes empty, which for a connection with one call at a time is once
 * per call. An entry that is added while there are no others is therefore kept outside the Map.
 */
export class BusyMap<Key, Value> {
  #map = new Map<Key, Value>();
  #insertions = 0;
  /** The oldest entry, if it is outside the Map. */
  #firstKey: Key | typeof NONE = NONE;
  #firstValue: Value | undefined;

  get size(): number {
    return this.#map.size + (this.#firstKey === NONE ? 0 : 1);
  }

  get(key: Key): Value | undefined {
    return key === this.#firstKey ? this.#firstValue : this.#map.get(key);
  }

  has(key: Key): boolean {
    return key === this.#firstKey || this.#map.has(key);
  }

  set(key: Key, value: Value): void {
    if (key === this.#firstKey || (this.size === 0 && !Number.isNaN(key))) {
      this.#firstKey = key;
      this.#firstValue = value;
      return;
    }
    if (++this.#insertions >= MIN_INSERTIONS && this.#insertions >= 4 * this.#map.size) {
      this.#map = new Map(this.#map);
      this.#insertions = 0;
    }
    this.#map.set(key, value);
  }

  delete(key: Key): boolean {
    if (key !== this.#firstKey) return this.#map.delete(key);
    this.#deleteFirst();
    return true;
  }

  clear(): void {
    this.#map = new Map();
    this.#deleteFirst();
  }

  /** Iterates in insertion order. Do not add entries during iteration. */
  values(): IterableIterator<Value> {
    return this.#firstKey === NONE ? this.#map.values() : prepend(this.#firstValue as Value, this.#map.values());
  }

  /** Like {@link values}. */
  entries(): IterableIterator<[Key, Value]> {
    if (this.#firstKey === NONE) return this.#map.entries();
    return prepend<[Key, Value]>([this.#firstKey, this.#firstValue as Value], this.#map.entries());
  }

  #deleteFirst(): void {
    this.#firstKey = NONE;
    this.#firstValue = undefined;
  }
}

function* prepend<Item>(first: Item, rest: Iterable<Item>): IterableIterator<Item> {
  yield first;
  yield* rest;
}
