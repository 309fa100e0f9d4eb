export interface Due {
  dueAt: number;
  /** The item's position in its queue, or -1. Only the queue changes it. */
  position: number;
}

/** A binary min-heap by `dueAt` that can also move and remove items in logarithmic time. */
export class DueQueue<Item extends Due> {
  readonly #items: Item[] = [];

  get first(): Item | undefined {
    return this.#items[0];
  }

  /** Adds the item, or moves it if it is already queued. */
  schedule(item: Item, dueAt: number): void {
    item.dueAt = dueAt;
    this.#settle(item, item.position < 0 ? this.#items.push(item) - 1 : item.position);
  }

  remove(item: Item): void {
    if (item.position < 0) return;
    const last = this.#items.pop()!;
    if (last !== item) this.#settle(last, item.position);
    item.position = -1;
  }

  /** Moves `item` up or down from the position `at`, whose previous content is discarded. */
  #settle(item: Item, at: number): void {
    const items = this.#items;
    for (;;) {
      let next = (at - 1) >> 1;
      if (at === 0 || items[next]!.dueAt <= item.dueAt) {
        next = 2 * at + 1;
        if (next + 1 < items.length && items[next + 1]!.dueAt < items[next]!.dueAt) next++;
        if (next >= items.length || items[next]!.dueAt >= item.dueAt) break;
      }
      items[at] = items[next]!;
      items[at]!.position = at;
      at = next;
    }
    items[at] = item;
    item.position = at;
  }
}
