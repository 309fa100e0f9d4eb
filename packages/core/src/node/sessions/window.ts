import type { LogIndex } from '../../types.js';
import { MAX_UNACKNOWLEDGED } from './table.js';

/** The commands of one call, as a session sees them. */
export interface NumberedCall {
  /** Whether the caller still waits for the outcome of this command. */
  isPending(position: number): boolean;
}

/**
 * The sequence numbers of one registered session, and the command behind each number that is not acknowledged yet. A command is
 * acknowledged once its caller no longer waits for it, so that the cluster drops its result and rejects a late copy.
 */
export class SessionWindow<Call extends NumberedCall = NumberedCall> {
  readonly id: LogIndex;
  /** The next unused sequence number. */
  next = 1;
  #first = 1;
  /** Two rings with one slot per number. */
  readonly #calls: (Call | undefined)[] = [];
  readonly #positions: number[] = [];

  constructor(id: LogIndex) {
    this.id = id;
  }

  get firstUnacknowledged(): number {
    while (this.#first < this.next && this.callOf(this.#first) === undefined)
      this.#calls[slotOf(this.#first++)] = undefined;
    return this.#first;
  }

  get isIdle(): boolean {
    return this.firstUnacknowledged === this.next;
  }

  /** How many more commands the cluster would accept in this session. */
  get capacity(): number {
    return this.firstUnacknowledged + MAX_UNACKNOWLEDGED - this.next;
  }

  /** Gives the next number to a command. Requires `capacity`. */
  add(call: Call, position: number): void {
    const slot = slotOf(this.next++);
    this.#calls[slot] = call;
    this.#positions[slot] = position;
  }

  /** Returns the call that waits for the command with this number, if any. */
  callOf(sequence: number): Call | undefined {
    const call = sequence >= this.#first && sequence < this.next ? this.#calls[slotOf(sequence)] : undefined;
    return call?.isPending(this.positionOf(sequence)) === true ? call : undefined;
  }

  positionOf(sequence: number): number {
    return this.#positions[slotOf(sequence)]!;
  }

  /** The commands whose callers are waiting, in order. */
  *pending(): Generator<readonly [call: Call, position: number]> {
    for (let sequence = this.firstUnacknowledged; sequence < this.next; sequence++) {
      const call = this.callOf(sequence);
      if (call !== undefined) yield [call, this.positionOf(sequence)];
    }
  }
}

const slotOf = (sequence: number): number => (sequence - 1) % MAX_UNACKNOWLEDGED;
