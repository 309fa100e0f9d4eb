import type { LogIndex } from '@raft/core';
import type { StoreAnswer } from '../types.js';

const capacity = 4096;

/**
 * The most recent leases that got a lock or left a lock's queue, so that a server wakes only their waiters. Positions
 * count the changes that this replica has seen. They are not replicated state.
 */
export class LockChanges {
  readonly #ring: LogIndex[] = [];
  #oldest = 0;
  #next = 0;

  add(lease: LogIndex): void {
    this.#ring[this.#next++ % capacity] = lease;
    this.#oldest = Math.max(this.#oldest, this.#next - capacity);
  }

  /** Records that any lock may have changed hands. */
  forget(): void {
    this.#oldest = ++this.#next;
  }

  since(from: number): StoreAnswer & { type: 'lockChanges' } {
    const next = this.#next;
    if (from < this.#oldest) return { type: 'lockChanges', leases: undefined, next };
    const leases = Array.from({ length: next - from }, (_, offset) => this.#ring[(from + offset) % capacity]!);
    return { type: 'lockChanges', leases, next };
  }
}
