/** A binary min-heap. The order of equal items is deterministic, but it is not the order in which they were added. */
export class Heap<T> {
  readonly #items: T[] = [];
  readonly #isBefore: (a: T, b: T) => boolean;
  readonly #onMove: ((item: T, position: number) => void) | undefined;

  /** `onMove` reports each new position of an item, for callers that update or remove items other than the first. */
  constructor(isBefore: (a: T, b: T) => boolean, onMove?: (item: T, position: number) => void) {
    this.#isBefore = isBefore;
    this.#onMove = onMove;
  }

  get size(): number {
    return this.#items.length;
  }

  get first(): T | undefined {
    return this.#items[0];
  }

  add(item: T): void {
    this.replace(this.#items.push(item) - 1, item);
  }

  remove(position: number): void {
    const last = this.#items.pop() as T;
    if (position < this.#items.length) this.replace(position, last);
  }

  /** Removes all items and returns them, unsorted. */
  clear(): T[] {
    return this.#items.splice(0);
  }

  /** Overwrites the item at `position` and restores the order. Also call it after an item's key has changed. */
  replace(position: number, item: T): void {
    const items = this.#items;
    let at = position;
    while (at > 0) {
      const parent = (at - 1) >> 1;
      if (!this.#isBefore(item, items[parent] as T)) break;
      this.#put(at, items[parent] as T);
      at = parent;
    }
    // An item that has moved up is already before its new children.
    for (let child = 2 * at + 1; at >= position && child < items.length; child = 2 * at + 1) {
      if (child + 1 < items.length && this.#isBefore(items[child + 1] as T, items[child] as T)) child++;
      if (!this.#isBefore(items[child] as T, item)) break;
      this.#put(at, items[child] as T);
      at = child;
    }
    this.#put(at, item);
  }

  #put(position: number, item: T): void {
    this.#items[position] = item;
    this.#onMove?.(item, position);
  }
}
