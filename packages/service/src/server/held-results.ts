import type { Clock } from '@raft/core';
import type { OrderedPosition } from '@raft/core/internal';

/** A large result that was left out of the response to its batch. */
export interface LargeResult {
  /** The position of the command in its batch. */
  readonly position: number;
  /** What the route of the single command would have replied. */
  readonly reply: unknown;
  readonly bytes: number;
}

interface HeldResult extends LargeResult {
  readonly sessionId: number;
  readonly sequence: number;
  readonly expiresAt: number;
}

/**
 * The large results of one connection's batches, until the client retries their commands one by one. The session table
 * cannot serve these retries, because it keeps fewer bytes than one batch can produce.
 *
 * There is no timer, which would keep the results of a closed connection in memory.
 */
export class HeldResults {
  bytes = 0;
  readonly #clock: Clock;
  readonly #results = new Map<string, HeldResult>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** `batch` is the position of the batch's first command. */
  add(batch: OrderedPosition, results: readonly LargeResult[], timeoutMs: number): void {
    const expiresAt = this.#clock.now() + timeoutMs;
    for (const result of results) {
      const sequence = batch.sequence + result.position;
      const key = keyOf({ id: batch.id, sequence });
      this.#delete(key);
      this.#results.set(key, { ...result, sessionId: batch.id, sequence, expiresAt });
      this.bytes += result.bytes;
    }
  }

  has(command: OrderedPosition): boolean {
    return this.bytes > 0 && this.#results.has(keyOf(command));
  }

  take(command: OrderedPosition): LargeResult | undefined {
    return this.#delete(keyOf(command));
  }

  /** Drops the results that have expired, and those that a request acknowledges because their calls have ended. */
  prune(request: OrderedPosition | undefined): void {
    const now = this.#clock.now();
    for (const [key, { sessionId, sequence, expiresAt }] of this.#results) {
      const isAcknowledged = sessionId === request?.id && sequence < (request.firstUnacknowledged ?? 0);
      if (isAcknowledged || expiresAt <= now) this.#delete(key);
    }
  }

  #delete(key: string): HeldResult | undefined {
    const result = this.#results.get(key);
    this.#results.delete(key);
    this.bytes -= result?.bytes ?? 0;
    return result;
  }
}

function keyOf({ id, sequence }: OrderedPosition): string {
  return `${id}:${sequence}`;
}
