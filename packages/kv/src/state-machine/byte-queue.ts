import { toBinary } from '../bytes.js';

/** Small, because a process may have thousands of stores with a few changes each. */
const chunkBytes = 16 * 1024;

/** Below this length, a loop is faster than a call into the runtime. */
const minNativeBytes = 32;

/** Unlike `set`, Node's `copy` takes a range, so it needs no view of the source. It accepts any Uint8Array. */
const nativeCopy = (globalThis as { Buffer?: { prototype: Buffer } }).Buffer?.prototype.copy;

/**
 * A stream of bytes that grows at its end and is discarded from its start. A position counts all bytes ever appended.
 * Data may span chunks, so all chunks have one size and any of them can be reused: a full queue allocates nothing.
 */
export class ByteQueue {
  readonly #chunks: Uint8Array[] = [];
  readonly #spare: Uint8Array[] = [];
  /** The position of the first byte of the first chunk. */
  #base = 0;
  #end = 0;
  /** Unused bytes in the last chunk. */
  #free = 0;

  /** The position of the next byte. */
  get end(): number {
    return this.#end;
  }

  get allocatedBytes(): number {
    return (this.#chunks.length + this.#spare.length) * chunkBytes;
  }

  append(bytes: Uint8Array, start: number, end: number): void {
    this.#end += end - start;
    while (start < end) {
      if (this.#free === 0) {
        this.#chunks.push(this.#spare.pop() ?? new Uint8Array(chunkBytes));
        this.#free = chunkBytes;
      }
      const length = Math.min(end - start, this.#free);
      copy(bytes, start, length, this.#chunks[this.#chunks.length - 1]!, chunkBytes - this.#free);
      this.#free -= length;
      start += length;
    }
  }

  /** Releases the bytes before `position`. Later appends overwrite them. */
  discard(position: number): void {
    while (position - this.#base >= chunkBytes) {
      this.#spare.push(this.#chunks.shift()!);
      this.#base += chunkBytes;
      // Keep enough to absorb changes of different sizes, and give the rest back when the queue shrinks.
      while (this.#spare.length > 1 + this.#chunks.length / 8) this.#spare.pop();
    }
  }

  /** Returns a copy of the bytes between two positions, as a binary string. */
  read(start: number, end: number): string {
    let text = '';
    for (let at = start - this.#base, left = end - start; left > 0;) {
      const offset = at % chunkBytes;
      const length = Math.min(left, chunkBytes - offset);
      text += toBinary(this.#chunks[(at - offset) / chunkBytes]!, offset, offset + length);
      at += length;
      left -= length;
    }
    return text;
  }
}

function copy(source: Uint8Array, start: number, length: number, target: Uint8Array, at: number): void {
  if (length < minNativeBytes) for (let i = 0; i < length; i++) target[at + i] = source[start + i]!;
  else if (nativeCopy === undefined) target.set(source.subarray(start, start + length), at);
  else nativeCopy.call(source, target, at, start, start + length);
}
