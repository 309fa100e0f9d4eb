import type { Call } from '@raft/core';
import { inNextTurn, nextTurn } from '../turn.js';

/** Starts at most `perTurn` tasks in each turn of the event loop; the others wait in order. */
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

/** Spreads the encoding of answers over turns of the event loop: `bytesPerTurn` in each, but one answer at least; the others wait in order. */
export class AnswerTurns {
  readonly #bytesPerTurn: number;
  #encodedBytes = 0;
  #waiting: { readonly bytes: number; readonly encode: () => void }[] = [];

  constructor(bytesPerTurn: number) {
    this.#bytesPerTurn = bytesPerTurn;
  }

  /** Runs `encode`, for an answer of about `bytes`, when the call's connection has room for it and its turn has come; perhaps at once. */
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

/** Runs `ready` when the call's connection has room for an answer of about `bytes`. */
export function whenRoom(call: Call | undefined, bytes: number, ready: () => void): void {
  if (call?.whenRoom === undefined) ready();
  else call.whenRoom(bytes, ready);
}
