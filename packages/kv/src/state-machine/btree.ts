import sorted from 'sorted-btree';

/** A sorted map. */
export interface BTree<K, V> {
  readonly size: number;
  get(key: K): V | undefined;
  set(key: K, value: V): boolean;
  delete(key: K): boolean;
  /** Returns the lowest key above `key`, or the lowest of all if `key` is undefined. */
  nextHigherKey(key: K | undefined): K | undefined;
  /** Iterates in order from `lowestKey`. If `reusedArray` is given, it is reused for every pair. */
  entries(lowestKey?: K, reusedArray?: (K | V)[]): IterableIterator<[K, V]>;
  /** Returns a copy-on-write clone. */
  clone(): BTree<K, V>;
}

// The package is CommonJS with an ES default export: Node returns the module, while other loaders return the class. Its
// types have the same ambiguity, so they are kept out of this package's declarations.
export const BTree: new <K, V>(entries: undefined, compare: (a: K, b: K) => number) => BTree<K, V> =
  typeof sorted === 'function' ? sorted : sorted.default;
