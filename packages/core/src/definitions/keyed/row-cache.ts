/** A map with fewer pages is searched quickly, and a process may have thousands of them. */
export const MIN_PAGES_TO_CACHE: number = 16;

/** A key can be in any of this many adjacent slots. */
const WAYS = 8;
/** 6 MiB. This also bounds the time for which growing blocks the event loop. */
const MAX_SLOTS = 2 ** 19;
const MAX_LOAD = 2 / 3;

/**
 * Finds rows by a hash of their key. A binary search of 100,000 rows misses the CPU's cache at most steps, which takes as long as
 * the rest of a small command.
 *
 * This cache may forget any row, because the sorted pages have them all. A row that finds no free slot takes another's, so keys that
 * collide only fall back to the search. Unlike a `Map`, it grows without reading a single key, and only up to a limit.
 */
export class RowCache<Row extends { readonly key: string }> {
  /** The length is a power of two, so the low bits of a hash select a slot. */
  #rows = freeSlots<Row>(WAYS);
  /** Comparing these first avoids loading other rows from memory. */
  #hashes = new Int32Array(WAYS);
  #size = 0;

  get(key: string): Row | undefined {
    const slot = this.#find(key, hashOf(key));
    return slot < 0 ? undefined : this.#rows[slot];
  }

  /** The key must not be in the cache. */
  add(row: Row): void {
    this.#insert(row, hashOf(row.key));
    if (this.#size > MAX_LOAD * this.#rows.length && this.#rows.length < MAX_SLOTS) this.#grow();
  }

  delete(key: string): void {
    const slot = this.#find(key, hashOf(key));
    if (slot < 0) return;
    this.#rows[slot] = undefined;
    this.#size--;
  }

  /** Returns −1 if the key is not in the cache. */
  #find(key: string, hash: number): number {
    for (let way = 0; way < WAYS; way++) {
      const slot = (hash + way) & (this.#rows.length - 1);
      if (this.#hashes[slot] === hash && this.#rows[slot]?.key === key) return slot;
    }
    return -1;
  }

  #insert(row: Row, hash: number): void {
    const mask = this.#rows.length - 1;
    let way = 0;
    while (way < WAYS && this.#rows[(hash + way) & mask] !== undefined) way++;
    if (way < WAYS) this.#size++;
    const slot = (hash + (way % WAYS)) & mask;
    this.#rows[slot] = row;
    this.#hashes[slot] = hash;
  }

  #grow(): void {
    const [rows, hashes] = [this.#rows, this.#hashes];
    // Allocate both before replacing either, because a command may overflow the stack in here.
    const [newRows, newHashes] = [freeSlots<Row>(2 * rows.length), new Int32Array(2 * rows.length)];
    this.#rows = newRows;
    this.#hashes = newHashes;
    this.#size = 0;
    for (let slot = 0; slot < rows.length; slot++)
      if (rows[slot] !== undefined) this.#insert(rows[slot]!, hashes[slot]!);
  }
}

// oxlint-disable-next-line unicorn/no-new-array -- `Array.from` would visit millions of elements.
const freeSlots = <Row>(count: number): (Row | undefined)[] => new Array<Row | undefined>(count);

/** FNV-1a, with a final step that mixes the high and low bits. */
function hashOf(key: string): number {
  let hash = 0x811c9dc5 | 0;
  for (let at = 0; at < key.length; at++) hash = Math.imul(hash ^ key.charCodeAt(at), 0x01000193);
  hash = Math.imul(hash ^ (hash >>> 15), 0x2c1b3c6d);
  return hash ^ (hash >>> 15);
}
