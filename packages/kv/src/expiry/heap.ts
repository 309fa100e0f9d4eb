import type { Expiration } from '../state-machine/expirations.js';

const NOT_QUEUED = -1;

export class Deadline {
  record: Expiration;
  /** Milliseconds on the node's monotonic clock. */
  at: number;
  /** Maintained by the heap. */
  position: number = NOT_QUEUED;

  constructor(record: Expiration, at: number) {
    this.record = record;
    this.at = at;
  }
}

/** A binary min-heap whose items know their position, so that a renewal moves its item and leaves no garbage. */
export class DeadlineHeap {
  readonly #items: Deadline[] = [];

  get first(): Deadline | undefined {
    return this.#items[0];
  }

  /** Adds the item, or moves it after its `at` has changed. */
  place(item: Deadline): void {
    const items = this.#items;
    let position = item.position === NOT_QUEUED ? items.push(item) - 1 : item.position;
    while (position > 0) {
      const parent = (position - 1) >> 1;
      if (items[parent]!.at <= item.at) break;
      this.#put(items[parent]!, position);
      position = parent;
    }
    for (let child = 2 * position + 1; child < items.length; child = 2 * position + 1) {
      if (child + 1 < items.length && items[child + 1]!.at < items[child]!.at) child++;
      if (items[child]!.at >= item.at) break;
      this.#put(items[child]!, position);
      position = child;
    }
    this.#put(item, position);
  }

  /** Does nothing if the item is not queued. */
  delete(item: Deadline): void {
    if (item.position === NOT_QUEUED) return;
    const last = this.#items.pop()!;
    if (last !== item) {
      this.#put(last, item.position);
      this.place(last);
    }
    item.position = NOT_QUEUED;
  }

  #put(item: Deadline, position: number): void {
    this.#items[position] = item;
    item.position = position;
  }
}
