import { PagedArray } from './paged-array.js';
import type { Handle } from './record.js';

/**
 * Hands out handles, and maps each to a segment id and an offset. The indexes store handles, so a record can move
 * without touching them, and no address has to fit in 32 bits. The table reuses handles but does not shrink.
 */
export class AddressTable {
  /** Two elements per handle. The first element of a free handle is the next free handle, or 0. */
  readonly #rows = new PagedArray();
  #highest: Handle = 0;
  #firstFree: Handle = 0;

  get allocatedBytes(): number {
    return this.#rows.allocatedBytes;
  }

  /** The highest handle ever acquired. */
  get highest(): Handle {
    return this.#highest;
  }

  acquire(): Handle {
    const handle = this.#firstFree;
    if (handle !== 0) {
      this.#firstFree = this.#rows.get(2 * handle);
      return handle;
    }
    this.#rows.reserve(2 * (this.#highest + 2));
    return ++this.#highest;
  }

  release(handle: Handle): void {
    this.#rows.set(2 * handle, this.#firstFree);
    this.#firstFree = handle;
  }

  set(handle: Handle, segmentId: number, offset: number): void {
    this.#rows.set(2 * handle, segmentId);
    this.#rows.set(2 * handle + 1, offset);
  }

  segmentId(handle: Handle): number {
    return this.#rows.get(2 * handle);
  }

  offset(handle: Handle): number {
    return this.#rows.get(2 * handle + 1);
  }
}
