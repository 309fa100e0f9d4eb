import type { LogIndex } from '../../types.js';

/** Maximum items per segment, which bounds the cost of a copy-on-write. */
const SEGMENT_ITEMS = 128;

interface Segment<T> {
  /** Ascending. */
  readonly indexes: LogIndex[];
  readonly items: T[];
  /** Number of views created before this segment. Any later view may reference it. */
  readonly views: number;
}

/**
 * A list of items ordered by log index that supports appending, removal at any position, and point-in-time views. The
 * list is split into small copy-on-write segments: a segment that a view may reference is copied before it is modified.
 */
export class IndexedList<T> {
  /** No segment is empty. */
  #segments: Segment<T>[] = [];
  /** The original first index of each segment, kept in a separate array for fast binary search. */
  readonly #starts: LogIndex[] = [];
  #views = 0;
  #size = 0;

  get size(): number {
    return this.#size;
  }

  get first(): T | undefined {
    return this.#segments[0]?.items[0];
  }

  get firstIndex(): LogIndex | undefined {
    return this.#segments[0]?.indexes[0];
  }

  get(index: LogIndex): T | undefined {
    const segment = this.#segments[lastUpTo(this.#starts, index)];
    return segment?.items[positionOf(segment.indexes, index)];
  }

  /** Throws unless `index` is greater than every index in the list. */
  add(index: LogIndex, item: T): void {
    const last = this.#segments.at(-1);
    if (last !== undefined && (last.indexes.at(-1) as LogIndex) >= index) {
      throw new Error(`cannot add index ${index}: indexes must be added in increasing order`);
    }
    this.#size++;
    if (last === undefined || last.items.length >= SEGMENT_ITEMS) {
      this.#starts.push(index);
      this.#segments.push({ indexes: [index], items: [item], views: this.#views });
      return;
    }
    const { indexes, items } = this.#writable(this.#segments.length - 1, last);
    indexes.push(index);
    items.push(item);
  }

  /**
   * Equivalent to `delete(from)` followed by `add(to, item)`, but updates the last item in place, which is faster when
   * the same item is moved repeatedly.
   */
  move(from: LogIndex, to: LogIndex, item: T): void {
    const last = this.#segments.at(-1);
    if (last === undefined || last.indexes.at(-1) !== from || to < from) {
      this.delete(from);
      this.add(to, item);
      return;
    }
    const { indexes, items } = this.#writable(this.#segments.length - 1, last);
    indexes[indexes.length - 1] = to;
    items[items.length - 1] = item;
  }

  /** Returns the removed item, or undefined if there was none. */
  delete(index: LogIndex): T | undefined {
    const number = lastUpTo(this.#starts, index);
    const segment = this.#segments[number];
    const position = segment === undefined ? -1 : positionOf(segment.indexes, index);
    if (segment === undefined || position < 0) return undefined;
    const item = segment.items[position];
    this.#size--;
    if (segment.items.length === 1) {
      this.#segments.splice(number, 1);
      this.#starts.splice(number, 1);
      return item;
    }
    const { indexes, items } = this.#writable(number, segment);
    remove(indexes, position);
    remove(items, position);
    return item;
  }

  /** Iterates over the items in order. The list must not be modified during iteration. */
  [Symbol.iterator](): Iterator<readonly [LogIndex, T]> {
    return pairsOf(this.#segments);
  }

  /** Returns a point-in-time view of the items, in order. Later changes do not affect it. */
  view(): Iterable<readonly [LogIndex, T]> {
    this.#views++;
    return pairsOf(this.#segments.slice());
  }

  /** Returns a segment that is safe to modify, replacing it with a copy if a view may reference it. */
  #writable(number: number, segment: Segment<T>): Segment<T> {
    if (segment.views === this.#views) return segment;
    const { indexes, items } = segment;
    return (this.#segments[number] = { indexes: indexes.slice(), items: items.slice(), views: this.#views });
  }
}

/** Returns the position of `index`, or −1 if it is missing. */
function positionOf(indexes: readonly LogIndex[], index: LogIndex): number {
  const position = lastUpTo(indexes, index);
  return indexes[position] === index ? position : -1;
}

/** Returns the position of the last number that is at most `limit` in a sorted array, or −1 if there is none. */
function lastUpTo(numbers: readonly number[], limit: number): number {
  // Fast path: most items are removed from the front.
  if (numbers[0] === limit) return 0;
  let low = 0;
  let high = numbers.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((numbers[middle] as number) <= limit) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}

/** Like `splice`, but does not allocate an array of removed items. Most items are removed from the front. */
function remove(list: unknown[], position: number): void {
  if (position === 0) return void list.shift();
  for (let next = position + 1; next < list.length; next++) list[next - 1] = list[next];
  list.pop();
}

function* pairsOf<T>(segments: readonly Segment<T>[]): Generator<readonly [LogIndex, T]> {
  for (const { indexes, items } of segments) {
    for (const [position, index] of indexes.entries()) yield [index, items[position] as T];
  }
}
