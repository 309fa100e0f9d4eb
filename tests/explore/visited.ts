import { Budget } from './bounds.js';
import type { State } from './model.js';
import { Hash } from './values.js';

/** Each slot holds the two halves of a state's hash, and its budget's ID plus one, or 0 if the slot is free. */
const SLOT = 3;

/**
 * The states that the search has reached, in an open-addressing hash table. A `Set` holds only 16 million values.
 *
 * States are compared by 64-bit hashes, after resetting backoff counters and statistics. A collision is unlikely, but
 * would skip states.
 */
export class Visited {
  size = 0;
  #slots = new Int32Array(SLOT * 2 ** 16);

  /** Returns false if the state was reached before with at least the same budget, because it then leads nowhere new. */
  add({ budget, delayed, history, queue, servers, unreachable }: State): boolean {
    const hash = new Hash();
    hash.add(history.id);
    hash.add(queue.length > 0 ? unreachable : 0);
    for (const { id } of servers) hash.add(id);
    hash.add(queue.length);
    for (const { id } of queue) hash.add(id);
    for (const { id } of delayed) hash.add(id);
    if (!this.#insert(hash.high, hash.low, budget)) return false;
    if (++this.size * SLOT > 0.7 * this.#slots.length) this.#grow();
    return true;
  }

  #insert(high: number, low: number, budget: Budget): boolean {
    const slots = this.#slots;
    let at = SLOT * (high & (slots.length / SLOT - 1));
    for (; slots[at + 2] !== 0; at = (at + SLOT) % slots.length)
      if (slots[at] === high && slots[at + 1] === low && Budget.all[slots[at + 2]! - 1]!.covers(budget)) return false;
    slots[at] = high;
    slots[at + 1] = low;
    slots[at + 2] = budget.id + 1;
    return true;
  }

  #grow(): void {
    const old = this.#slots;
    this.#slots = new Int32Array(2 * old.length);
    for (let at = 0; at < old.length; at += SLOT)
      if (old[at + 2] !== 0) this.#insert(old[at]!, old[at + 1]!, Budget.all[old[at + 2]! - 1]!);
  }
}
