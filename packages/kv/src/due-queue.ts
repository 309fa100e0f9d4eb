import { Heap } from '@raft/core/internal';

export interface Due {
  dueAt: number;
  /** The item's position in its queue, or -1. Only the queue changes it. */
  position: number;
}

const isBefore = (a: Due, b: Due): boolean => a.dueAt < b.dueAt;

function setPosition(item: Due, position: number): void {
  item.position = position;
}

/** A queue ordered by `dueAt` that can also move and remove items in logarithmic time. */
export class DueQueue<Item extends Due> {
  readonly #heap = new Heap<Item>(isBefore, setPosition);

  get first(): Item | undefined {
    return this.#heap.first;
  }

  /** Adds the item, or moves it if it is already queued. */
  schedule(item: Item, dueAt: number): void {
    item.dueAt = dueAt;
    if (item.position < 0) this.#heap.add(item);
    else this.#heap.replace(item.position, item);
  }

  remove(item: Item): void {
    if (item.position < 0) return;
    this.#heap.remove(item.position);
    item.position = -1;
  }
}
