import type { Call } from '@raft/core';
import { inNextTurn, nextTurn } from '../turn.js';

/** Starts at most `perTurn` tasks per event-loop iteration. The rest wait in FIFO order. */
export class Turns {
  readonly #perTurn: number;
  #started = 0;
  #turn: Promise<void> | undefined;

  constructor(perTurn: number) {
    this.#perTurn = perTurn;
  }

  /** Resolves when the task may start. */
  async next(): Promise<void> {
    while (this.#started >= this.#perTurn) await this.#turn;
    this.#started++;
    this.#turn ??= nextTurn().then(() => {
      this.#turn = undefined;
      this.#started = 0;
    });
  }
}

/**
 * Spreads response encoding across event-loop iterations. Each iteration encodes up to `bytesPerTurn` bytes, and always
 * at least one response. The rest wait in FIFO order.
 */
export class AnswerTurns {
  readonly #bytesPerTurn: number;
  #encodedBytes = 0;
  #waiting: { readonly bytes: number; readonly encode: () => void }[] = [];

  constructor(bytesPerTurn: number) {
    this.#bytesPerTurn = bytesPerTurn;
  }

  /**
   * Runs `encode` once both the call's connection and the current iteration have capacity for a response of about
   * `bytes` bytes. May run it synchronously.
   */
  schedule(call: Call | undefined, bytes: number, encode: () => void): void {
    whenRoom(call, bytes, () => {
      if (this.#encodedBytes >= this.#bytesPerTurn || this.#waiting.length > 0) this.#waiting.push({ bytes, encode });
      else this.#run(bytes, encode);
    });
  }

  #run(bytes: number, encode: () => void): void {
    if (this.#encodedBytes === 0) inNextTurn(() => this.#nextTurn());
    this.#encodedBytes += Math.max(1, bytes);
    encode();
  }

  #nextTurn(): void {
    this.#encodedBytes = 0;
    while (this.#encodedBytes < this.#bytesPerTurn) {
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
