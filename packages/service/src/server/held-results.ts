import type { Clock } from '@raft/core';
import type { OrderedPosition } from '@raft/core/internal';

/** A result that was left out of the response to its batch, because it is large or its command is still running. */
export interface HeldResult {
  /** The position of the command in its batch. */
  readonly position: number;
  /** What the route of the single command would have replied, and its size. Neither promise rejects. */
  readonly reply: Promise<unknown>;
  readonly bytes: Promise<number>;
}

interface StoredResult {
  readonly reply: Promise<unknown>;
  readonly sessionId: number;
  readonly sequence: number;
  readonly expiresAt: number;
  /** 0 while the command is running. */
  bytes: number;
}

/**
 * The held results of one connection, until the client fetches them. See `README.md`.
 *
 * There is no timer, which would keep the results of a closed connection in memory.
 */
export class HeldResults {
  bytes = 0;
  readonly #clock: Clock;
  readonly #results = new Map<string, StoredResult>();
  /** The highest position that has been held in the latest session. */
  #last = { id: 0, sequence: 0 };

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get isEmpty(): boolean {
    return this.#results.size === 0;
  }

  /** `batch` is the position of the batch's first command. */
  add(batch: OrderedPosition, { position, reply, bytes }: HeldResult, timeoutMs: number): void {
    const sequence = batch.sequence + position;
    const key = keyOf({ id: batch.id, sequence });
    // A retry of the batch has only the results that the session table still knows.
    if (this.#results.has(key)) return;
    const stored = { reply, sessionId: batch.id, sequence, expiresAt: this.#clock.now() + timeoutMs, bytes: 0 };
    this.#results.set(key, stored);
    if (batch.id !== this.#last.id || sequence > this.#last.sequence) this.#last = { id: batch.id, sequence };
    void bytes.then((known) => {
      if (this.#results.get(key) === stored) this.bytes += stored.bytes = known;
    });
  }

  get(command: OrderedPosition): Promise<unknown> | undefined {
    return this.isEmpty ? undefined : this.#results.get(keyOf(command))?.reply;
  }

  /** Whether results are held, and the command comes before one of them, or before one that has been fetched. */
  follows(command: OrderedPosition | undefined): boolean {
    return !this.isEmpty && command?.id === this.#last.id && command.sequence < this.#last.sequence;
  }

  delete(command: OrderedPosition): void {
    this.#delete(keyOf(command));
  }

  /** Drops the results that have expired, and those that a request acknowledges because their calls have ended. */
  prune(request: OrderedPosition | undefined): void {
    const now = this.#clock.now();
    for (const [key, { sessionId, sequence, expiresAt }] of this.#results) {
      const isAcknowledged = sessionId === request?.id && sequence < (request.firstUnacknowledged ?? 0);
      if (isAcknowledged || expiresAt <= now) this.#delete(key);
    }
  }

  #delete(key: string): void {
    this.bytes -= this.#results.get(key)?.bytes ?? 0;
    this.#results.delete(key);
  }
}

function keyOf({ id, sequence }: OrderedPosition): string {
  return `${id}:${sequence}`;
}
