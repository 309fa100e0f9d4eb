import type { Handle } from './record.js';

const pageBits = 12;
const pageLength = 1 << pageBits;
const pageMask = pageLength - 1;

/** For each handle, the generation that deleted it, or 0. Pages are allocated on demand. */
type Pages = (Int32Array | undefined)[];

/**
 * Marks the records that are deleted but still stored. Marking a record takes nanoseconds, while removing it from the
 * arena and every index takes microseconds. So a command that deletes many keys only marks them, and they are purged
 * later.
 */
export class Tombstones {
  /** The number of calls to `add`. A view compares it with a record's mark to learn which came first. */
  generation = 0;
  size = 0;
  #pages: Pages = [];
  /** The handles to purge, newest last. Some may have been purged out of order, and even reused. */
  #pending: { readonly handles: Int32Array; next: number }[] = [];
  #allocatedBytes = 0;

  get allocatedBytes(): number {
    return this.#allocatedBytes;
  }

  /** Returns the generation that deleted the record, or 0 if it is live. */
  generationOf(handle: Handle): number {
    return generationIn(this.#pages, handle);
  }

  has(handle: Handle): boolean {
    return this.size > 0 && this.generationOf(handle) > 0;
  }

  /** Removes the marked handles from the array in place, and returns the rest. */
  keepLive(handles: Int32Array): Int32Array {
    return this.size === 0 ? handles : handles.subarray(0, keepUnmarked(this.#pages, handles));
  }

  /** Marks live records, and takes ownership of the array. */
  add(handles: Int32Array): void {
    this.#allocatedBytes += mark(this.#pages, handles, ++this.generation);
    this.size += handles.length;
    this.#pending.push({ handles, next: 0 });
    this.#allocatedBytes += handles.buffer.byteLength;
  }

  /** Returns a marked handle. There must be one. */
  next(): Handle {
    for (;;) {
      const last = this.#pending.at(-1)!;
      for (const { handles } = last; last.next < handles.length; last.next++) {
        if (this.has(handles[last.next]!)) return handles[last.next]!;
      }
      this.#pending.pop();
      this.#allocatedBytes -= last.handles.buffer.byteLength;
    }
  }

  /** Unmarks a record that is being purged. */
  remove(handle: Handle): void {
    this.#pages[handle >>> pageBits]![handle & pageMask] = 0;
    if (--this.size > 0) return;
    this.#pages = [];
    this.#pending = [];
    this.#allocatedBytes = 0;
  }
}

/** Returns the bytes allocated for new pages. */
function mark(pages: Pages, handles: Int32Array, generation: number): number {
  let bytes = 0;
  for (let at = 0; at < handles.length; at++) {
    const handle = handles[at]!;
    const number = handle >>> pageBits;
    while (pages.length <= number) pages.push(undefined);
    let page = pages[number];
    if (page === undefined) bytes += (page = pages[number] = new Int32Array(pageLength)).byteLength;
    page[handle & pageMask] = generation;
  }
  return bytes;
}

function keepUnmarked(pages: Pages, handles: Int32Array): number {
  let length = 0;
  for (let at = 0; at < handles.length; at++) {
    const handle = handles[at]!;
    if (generationIn(pages, handle) === 0) handles[length++] = handle;
  }
  return length;
}

function generationIn(pages: Pages, handle: Handle): number {
  const page = pages[handle >>> pageBits];
  return page === undefined ? 0 : page[handle & pageMask]!;
}
