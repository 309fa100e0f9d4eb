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
export const BTree: new <K, V>(
  entries: undefined,
  compare: (a: K, b: K) => number,
  maxNodeSize?: number,
) => BTree<K, V> = typeof sorted === 'function' ? sorted : sorted.default;

/** The parts of the package's private node type that {@link copyValues} reads. */
interface TreeNode<K> {
  readonly children?: readonly TreeNode<K>[];
  readonly values: readonly number[];
  /** With `failXor` 0, returns the position of the first key or child that is not below `key`. */
  indexOf(key: K, failXor: 0, compare: unknown): number;
}

/**
 * Fills `out` with the values from `lowestKey` on. It reads the leaves directly, because the package's iterators are
 * several times slower.
 */
export function copyValues<K>(tree: BTree<K, number>, lowestKey: K, out: Int32Array): void {
  const { _root: root, _compare: compare } = tree as unknown as { _root: TreeNode<K>; _compare: unknown };
  let length = 0;
  const copy = (node: TreeNode<K>): void => {
    const { children, values } = node;
    const start = length === 0 ? node.indexOf(lowestKey, 0, compare) : 0;
    if (children === undefined) {
      length = copyLeaf(values, start, out, length);
    } else {
      for (let at = start; at < children.length && length < out.length; at++) copy(children[at]!);
    }
  };
  copy(root);
}

/** `out.set` is slower than this loop, because V8 does not know that the array holds only integers. */
function copyLeaf(values: readonly number[], start: number, out: Int32Array, length: number): number {
  const end = Math.min(values.length, start + out.length - length);
  for (let at = start; at < end; at++) out[length++] = values[at]!;
  return length;
}
