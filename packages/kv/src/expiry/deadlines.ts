import type { Clock } from '@raft/core';
import type { Deadline, Expiration, ExpirationListener, Expirations } from '../state-machine/expirations.js';
import { DueQueue } from '../due-queue.js';

/**
 * When each lease and TTL may be expired, on this node's monotonic clock. Deadlines are not replicated. Every replica
 * keeps its own, so an election resets nothing.
 *
 * A deadline is never early, because it counts from when this node applied the renewal, which is after the holder sent
 * it. It can be much too late if the node applied the renewal long afterward, by replaying its log or restoring a
 * snapshot. `reconcile` corrects that with the replicated clock.
 */
export class Deadlines implements ExpirationListener {
  /** Called when a deadline is queued. */
  onQueued: ((at: number) => void) | undefined;
  readonly #expirations: Expirations;
  readonly #clock: Clock;
  #heap = new DueQueue<Deadline>();
  #restoredAt: number;
  #tickedAt: number;

  constructor(expirations: Expirations, clock: Clock) {
    this.#expirations = expirations;
    this.#clock = clock;
    this.#restoredAt = this.#tickedAt = clock.now();
  }

  /** The earliest deadline, or Infinity if there is none. */
  get next(): number {
    return this.#heap.first?.dueAt ?? Number.POSITIVE_INFINITY;
  }

  /** When this node applied the latest tick, or restored the state that contains it. */
  get tickedAt(): number {
    return this.#tickedAt;
  }

  renewed(record: Expiration): void {
    this.#set(record, this.#clock.now() + record.ttlMs);
  }

  removed({ deadline }: Expiration): void {
    if (deadline !== undefined) this.#heap.remove(deadline);
  }

  ticked(): void {
    this.#tickedAt = this.#clock.now();
  }

  restored(): void {
    this.#heap = new DueQueue<Deadline>();
    this.#restoredAt = this.#tickedAt = this.#clock.now();
  }

  /** Subtracts the time that ticks prove to have passed since the renewal. Ignores a record that has been replaced. */
  reconcile(record: Expiration): void {
    if (this.#expirations.get(record.id) === record) this.#set(record, this.#reconciled(record));
  }

  remainingMs(record: Expiration): number {
    return Math.max(0, this.#reconciled(record) - this.#clock.now());
  }

  elapsedMs(): number {
    return this.#expirations.clock + this.#clock.now() - this.#tickedAt;
  }

  #reconciled(record: Expiration): number {
    const { stamp, ttlMs } = record;
    const local = record.deadline?.dueAt ?? this.#restoredAt + ttlMs;
    const replicated = stamp === undefined ? local : this.#tickedAt + (ttlMs - (this.#expirations.clock - stamp));
    return Math.min(local, replicated);
  }

  /** Dequeues the earliest record if its deadline is at most `cutoff`. Pass it to `putBack` afterward. */
  take(cutoff: number): Expiration | undefined {
    const { first } = this.#heap;
    if (first === undefined || first.dueAt > cutoff) return undefined;
    this.#heap.remove(first);
    return first.record;
  }

  /** Requeues a record from `take`, unless it has been removed or renewed since. Returns whether it did. */
  putBack(record: Expiration): boolean {
    if (this.#expirations.get(record.id) !== record) return false;
    this.#set(record, record.deadline!.dueAt);
    return true;
  }

  #set(record: Expiration, at: number): void {
    const deadline = (record.deadline ??= { record, dueAt: at, position: -1 });
    deadline.record = record;
    this.#heap.schedule(deadline, at);
    this.onQueued?.(at);
  }
}
