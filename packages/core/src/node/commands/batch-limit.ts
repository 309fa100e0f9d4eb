import type { Clock } from '../../clock.js';
import { estimateBytes } from './estimate-bytes.js';

export const MAX_BATCH_ENTRIES = 1024;
/** A batch holds its results until it ends, and a command of a few bytes can return megabytes. */
const MAX_RESULT_BYTES = 4 * 1024 * 1024;
const MAX_BATCH_MS = 10;
/** A batch can exceed its limits by one part. */
const SMALL_PART_COMMANDS = 16;
/** An unwrapped definition costs almost nothing per call. With more commands, a sudden burst of slow ones would cause an election. */
const DEFINITION_PART_COMMANDS = 4;

/**
 * Decides when a batch ends. The cost of a command is known only after it is applied, so the state machine gets a batch
 * in parts, one per call of `apply`, and each part is sized by the cost of the previous one.
 */
export class BatchLimit {
  /** The maximum number of commands in the next part. */
  commands: number;
  readonly #clock: Clock;
  readonly #smallPart: number;
  #allowsLargeParts: boolean;
  #resultBytes = 0;
  #batchStartedAt = 0;
  #partStartedAt = 0;

  constructor(clock: Clock, isPersistent: boolean, hasCheapCalls: boolean) {
    this.#clock = clock;
    this.commands = this.#smallPart = hasCheapCalls ? DEFINITION_PART_COMMANDS : SMALL_PART_COMMANDS;
    this.#allowsLargeParts = isPersistent;
  }

  get isReached(): boolean {
    return this.#resultBytes >= MAX_RESULT_BYTES || this.#partStartedAt - this.#batchStartedAt >= MAX_BATCH_MS;
  }

  /** For a state machine that may pay for I/O, such as an fsync, on every call. Small parts would only slow it down. */
  allowLargeParts(): void {
    this.#allowsLargeParts = true;
  }

  begin(): void {
    this.#resultBytes = 0;
    this.#batchStartedAt = this.#partStartedAt = this.#clock.now();
  }

  /** Accounts for a part that has been applied. */
  record(results: readonly unknown[]): void {
    const now = this.#clock.now();
    let bytes = 0;
    for (const result of results) bytes += estimateBytes(result);
    const timeShare = this.#allowsLargeParts ? 0 : (now - this.#partStartedAt) / MAX_BATCH_MS;
    const share = Math.max(bytes / MAX_RESULT_BYTES, timeShare);
    const fitting = share === 0 ? Number.POSITIVE_INFINITY : Math.floor(results.length / share);
    const max = this.#allowsLargeParts ? MAX_BATCH_ENTRIES : this.#smallPart;
    // Grow only as far as a part has shown to be safe, because the next commands may be very different.
    const grown = Math.max(this.commands, 2 * results.length);
    this.commands = Math.max(1, Math.min(fitting, grown, max));
    this.#resultBytes += bytes;
    this.#partStartedAt = now;
  }
}
