import { copyPlainElements } from './plain.js';

const MAX_CALL_CHARACTERS = 2048;
const MAX_BLOCK_BYTES = 16 * 1024;

const encoder = new TextEncoder();
/** A character takes up to three bytes. */
const scratchBuffer = new ArrayBuffer(3 * MAX_CALL_CHARACTERS);
const scratch = new Uint8Array(scratchBuffer);

/**
 * Encodes the commands of one log into shared blocks, because a new `ArrayBuffer` costs as much as a short command's JSON.
 *
 * One live entry retains its whole block, so logs must not share a writer. Blocks start small, because a process may
 * have thousands of logs that are rarely written.
 */
export class CallWriter {
  #block = new ArrayBuffer(0);
  #used = 0;

  /** Returns the same bytes as `encodeJson` for a `call`, or undefined unless all elements are plain data. */
  encode(call: readonly unknown[]): Uint8Array | undefined {
    const plain = copyPlainElements(call);
    if (plain === undefined) return undefined;
    const text = JSON.stringify(plain);
    if (text.length > MAX_CALL_CHARACTERS) return encoder.encode(text);
    const { written } = encoder.encodeInto(text, scratch);
    if (this.#used + written > this.#block.byteLength) {
      this.#block = new ArrayBuffer(Math.min(2 * this.#used + written, MAX_BLOCK_BYTES));
      this.#used = 0;
    }
    const bytes = new Uint8Array(this.#block, this.#used, written);
    bytes.set(new Uint8Array(scratchBuffer, 0, written));
    this.#used += written;
    return bytes;
  }
}
