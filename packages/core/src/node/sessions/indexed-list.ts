import type { LogIndex } from '../../types.js';

/** Items that a change copies at most, if a view shows them. */
const SEGMENT_ITEMS = 128;

interface Segment<T> {
  /** Ascending. */
  readonly indexes: LogIndex[];
  readonly items: T[];
  /** Number of views that had begun when the segment was made. Later ones may show it. */
  readonly views: number;
}

/**
 * Items by index, added at the end and removed anywhere. A view shows the items of one moment while the list goes on
 * changing: the list is cut into small segments, and a segment that a view may show is copied before it changes.
 */
export class IndexedList<T> {
  /** No segment is empty. */
  #segments: Segment<T>[] = [];
  /** The first index that each segment had: a list of its own, so that searches are fast. */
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
    return segment?.items[placeOf(segment.indexes, index)];
  }

  /** Throws when `index` does not follow all others. */
  add(index: LogIndex, item: T): void {
    const last = this.#segments.at(-1);
    if (last !== undefined && (last.indexes.at(-1) as LogIndex) >= index) {
      throw new Error(`index ${index} is out of order`);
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
   * Does what `delete(from)` and then `add(to, item)` do. Where one item is used again and again it only changes in its
   * place.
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
    const place = segment === undefined ? -1 : placeOf(segment.indexes, index);
    if (segment === undefined || place < 0) return undefined;
    const item = segment.items[place];
    this.#size--;
    if (segment.items.length === 1) {
      this.#segments.splice(number, 1);
      this.#starts.splice(number, 1);
      return item;
    }
    const { indexes, items } = this.#writable(number, segment);
    remove(indexes, place);
    remove(items, place);
    return item;
  }

  /** Goes through the items in order. The list must not change meanwhile. */
  [Symbol.iterator](): Iterator<readonly [LogIndex, T]> {
    return pairsOf(this.#segments);
  }

  /** Returns the present items in order, whatever changes later. */
  view(): Iterable<readonly [LogIndex, T]> {
    this.#views++;
    return pairsOf(this.#segments.slice());
  }

  /** Returns the segment itself, or in its place a copy if a view may show it. */
  #writable(number: number, segment: Segment<T>): Segment<T> {
    if (segment.views === this.#views) return segment;
    const { indexes, items } = segment;
    return (this.#segments[number] = { indexes: indexes.slice(), items: items.slice(), views: this.#views });
  }
}

/** Returns the place of an index, or −1 if it is missing. */
function placeOf(indexes: readonly LogIndex[], index: LogIndex): number {
  const place = lastUpTo(indexes, index);
  return indexes[place] === index ? place : -1;
}

/** Returns the place of the last of ascending numbers that is at most `limit`, or −1 if there is none. */
function lastUpTo(numbers: readonly number[], limit: number): number {
  // Most items leave from the front.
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

/** Does what `splice` does, without a list of the removed items. Most items leave from the front. */
function remove(list: unknown[], place: number): void {
  if (place === 0) return void list.shift();
  for (let next = place + 1; next < list.length; next++) list[next - 1] = list[next];
  list.pop();
}

function* pairsOf<T>(segments: readonly Segment<T>[]): Generator<readonly [LogIndex, T]> {
  for (const { indexes, items } of segments) {
    for (const [place, index] of indexes.entries()) yield [index, items[place] as T];
  }
}
