export interface Cancellable {
  isCancelled: boolean;
}

/**
 * A binary min-heap of items that wait for a time or a log index. Most calls end before their deadline, so cancellation
 * must be cheap: canceled items stay in the heap until they make up more than half of it.
 */
export class PriorityQueue<T extends Cancellable> {
  readonly #numberOf: (item: T) => number;
  #heap: T[] = [];
  #cancelled = 0;

  /** `numberOf` returns an item's key, which must not change while the item is queued. */
  constructor(numberOf: (item: T) => number) {
    this.#numberOf = numberOf;
  }

  /** Includes canceled items that are still in the heap. */
  get size(): number {
    return this.#heap.length;
  }

  /** The lowest key, which may belong to a canceled item; Infinity if the heap is empty. */
  get next(): number {
    return this.#at(0);
  }

  add(item: T): void {
    const number = this.#numberOf(item);
    let position = this.#heap.push(item) - 1;
    while (position > 0) {
      const parent = (position - 1) >> 1;
      if (this.#at(parent) <= number) break;
      this.#swap(position, parent);
      position = parent;
    }
  }

  cancel(item: T): void {
    item.isCancelled = true;
    this.#cancelled++;
    this.#removeCancelled();
  }

  /** Removes and returns the first item whose key is at most `limit`, or undefined if there is none. */
  take(limit: number): T | undefined {
    for (let first = this.#heap[0]; first !== undefined && this.next <= limit; first = this.#heap[0]) {
      this.#removeFirst();
      if (first.isCancelled) this.#cancelled--;
      this.#removeCancelled();
      if (!first.isCancelled) return first;
    }
    return undefined;
  }

  clear(): void {
    this.#heap = [];
    this.#cancelled = 0;
  }

  #removeCancelled(): void {
    if (2 * this.#cancelled <= this.#heap.length) return;
    const live = this.#heap.filter(({ isCancelled }) => !isCancelled);
    this.clear();
    for (const item of live) this.add(item);
  }

  #removeFirst(): void {
    const last = this.#heap.pop();
    if (last === undefined || this.#heap.length === 0) return;
    this.#heap[0] = last;
    const number = this.#numberOf(last);
    for (let position = 0; ;) {
      const left = 2 * position + 1;
      const least = this.#at(left + 1) < this.#at(left) ? left + 1 : left;
      if (this.#at(least) >= number) return;
      this.#swap(position, least);
      position = least;
    }
  }

  #at(position: number): number {
    const item = this.#heap[position];
    return item === undefined ? Number.POSITIVE_INFINITY : this.#numberOf(item);
  }

  #swap(a: number, b: number): void {
    [this.#heap[a], this.#heap[b]] = [this.#heap[b] as T, this.#heap[a] as T];
  }
}
