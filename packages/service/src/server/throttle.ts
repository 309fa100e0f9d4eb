import type { Call } from '@raft/core';
import { inNextIteration } from '../event-loop.js';

/**
 * Spreads response encoding across event-loop iterations. Each iteration encodes up to `bytesPerIteration` bytes, and
 * always at least one response. The rest wait in FIFO order.
 */
export class ResponseThrottle {
  readonly #bytesPerIteration: number;
  #encodedBytes = 0;
  #waiting: { readonly bytes: number; readonly encode: () => void }[] = [];

  constructor(bytesPerIteration: number) {
    this.#bytesPerIteration = bytesPerIteration;
  }

  /**
   * Runs `encode` once both the call's connection and the current iteration have capacity for a response of about
   * `bytes` bytes. May run it synchronously.
   */
  schedule(call: Call | undefined, bytes: number, encode: () => void): void {
    whenRoom(call, bytes, () => {
      if (this.#encodedBytes >= this.#bytesPerIteration || this.#waiting.length > 0)
        this.#waiting.push({ bytes, encode });
      else this.#run(bytes, encode);
    });
  }

  #run(bytes: number, encode: () => void): void {
    if (this.#encodedBytes === 0) inNextIteration(() => this.#nextIteration());
    this.#encodedBytes += Math.max(1, bytes);
    encode();
  }

  #nextIteration(): void {
    this.#encodedBytes = 0;
    while (this.#encodedBytes < this.#bytesPerIteration) {
      const next = this.#waiting.shift();
      if (next === undefined) return;
      this.#run(next.bytes, next.encode);
    }
  }
}

/** Runs `ready` when the call's connection has capacity for a response of about `bytes` bytes. */
export function whenRoom(call: Call | undefined, bytes: number, ready: () => void): void {
  if (call?.whenRoom === undefined) ready();
  else call.whenRoom(bytes, ready);
}
