import { Heap } from '../../util/heap.js';

export interface Cancellable {
  isCancelled: boolean;
}

/**
 * A queue of items that wait for a time or a log index. Most calls end before their deadline, so cancellation
 * must be cheap: canceled items stay in the heap until they make up more than half of it.
 */
export class PriorityQueue<T extends Cancellable> {
  readonly #numberOf: (item: T) => number;
  readonly #heap: Heap<T>;
  #cancelled = 0;

  /** `numberOf` returns an item's key, which must not change while the item is queued. */
  constructor(numberOf: (item: T) => number) {
    this.#numberOf = numberOf;
    this.#heap = new Heap<T>((a, b) => numberOf(a) < numberOf(b));
  }

  /** Includes canceled items that are still in the heap. */
  get size(): number {
    return this.#heap.size;
  }

  /** The lowest key, which may belong to a canceled item; Infinity if the heap is empty. */
  get next(): number {
    const { first } = this.#heap;
    return first === undefined ? Number.POSITIVE_INFINITY : this.#numberOf(first);
  }

  add(item: T): void {
    this.#heap.add(item);
  }

  cancel(item: T): void {
    item.isCancelled = true;
    this.#cancelled++;
    this.#removeCancelled();
  }

  /** Removes and returns the first item whose key is at most `limit`, or undefined if there is none. */
  take(limit: number): T | undefined {
    for (let first = this.#heap.first; first !== undefined && this.next <= limit; first = this.#heap.first) {
      this.#heap.remove(0);
      if (first.isCancelled) this.#cancelled--;
      this.#removeCancelled();
      if (!first.isCancelled) return first;
    }
    return undefined;
  }

  /** Removes and returns the items that match. */
  takeWhere(matches: (item: T) => boolean): T[] {
    const taken: T[] = [];
    this.#cancelled = 0;
    for (const item of this.#heap.clear()) {
      if (item.isCancelled) continue;
      if (matches(item)) taken.push(item);
      else this.#heap.add(item);
    }
    return taken;
  }

  clear(): void {
    this.#heap.clear();
    this.#cancelled = 0;
  }

  #removeCancelled(): void {
    if (2 * this.#cancelled <= this.#heap.size) return;
    this.#cancelled = 0;
    for (const item of this.#heap.clear()) if (!item.isCancelled) this.#heap.add(item);
  }
}
