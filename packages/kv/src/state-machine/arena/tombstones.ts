import type { Handle } from './record.js';

/**
 * Marks the records that are deleted but still stored. Marking a record takes nanoseconds, while removing it from the
 * arena and every index takes microseconds. So a command that deletes many keys only marks them, and they are purged
 * later.
 */
export class Tombstones {
  size = 0;
  /** Increases whenever a record is marked or unmarked. */
  generation = 0;
  /** One bit per handle. Handles in key order are scattered, so marking is fast only if this fits in the CPU cache. */
  #bits = new Int32Array(0);
  /** The handles to purge, newest last. Some may have been purged out of order, and even reused. */
  #pending: { readonly handles: Int32Array; next: number }[] = [];
  #pendingBytes = 0;

  get allocatedBytes(): number {
    return this.#bits.byteLength + this.#pendingBytes;
  }

  has(handle: Handle): boolean {
    return isMarked(this.#bits, handle);
  }

  /** Returns a version of {@link has} that later changes do not affect. */
  freeze(): (handle: Handle) => boolean {
    const bits = this.#bits.slice();
    return (handle) => isMarked(bits, handle);
  }

  /** Removes the marked handles from the array in place, and returns the rest. */
  keepLive(handles: Int32Array): Int32Array {
    return this.size === 0 ? handles : handles.subarray(0, keepUnmarked(this.#bits, handles));
  }

  /** Marks live records, and takes ownership of the array. No handle is above `highest`. */
  add(handles: Int32Array, highest: Handle): void {
    if (highest >>> 5 >= this.#bits.length) {
      const bits = new Int32Array((highest >>> 5) + 1);
      bits.set(this.#bits);
      this.#bits = bits;
    }
    mark(this.#bits, handles);
    this.size += handles.length;
    this.generation++;
    this.#pending.push({ handles, next: 0 });
    this.#pendingBytes += handles.buffer.byteLength;
  }

  /** Returns a marked handle. There must be one. */
  next(): Handle {
    for (;;) {
      const last = this.#pending.at(-1)!;
      for (const { handles } = last; last.next < handles.length; last.next++) {
        if (this.has(handles[last.next]!)) return handles[last.next]!;
      }
      this.#pending.pop();
      this.#pendingBytes -= last.handles.buffer.byteLength;
    }
  }

  /** Unmarks a record that is being purged. */
  remove(handle: Handle): void {
    this.#bits[handle >>> 5]! &= ~(1 << (handle & 31));
    this.generation++;
    if (--this.size > 0) return;
    this.#bits = new Int32Array(0);
    this.#pending = [];
    this.#pendingBytes = 0;
  }
}

function mark(bits: Int32Array, handles: Int32Array): void {
  for (let at = 0; at < handles.length; at++) {
    const handle = handles[at]!;
    bits[handle >>> 5]! |= 1 << (handle & 31);
  }
}

function keepUnmarked(bits: Int32Array, handles: Int32Array): number {
  let length = 0;
  for (let at = 0; at < handles.length; at++) {
    const handle = handles[at]!;
    if (!isMarked(bits, handle)) handles[length++] = handle;
  }
  return length;
}

function isMarked(bits: Int32Array, handle: Handle): boolean {
  return handle >>> 5 < bits.length && (bits[handle >>> 5]! & (1 << (handle & 31))) !== 0;
}
