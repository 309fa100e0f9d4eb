const SLAB_BYTES = 256 * 1024;
/** Each value begins with its length, and takes a multiple of this size. The slack lets most updates overwrite it. */
const UNIT = 16;
const LENGTH_BYTES = 4;
const UNITS_PER_SLAB = SLAB_BYTES / UNIT;

const spaceFor = (length: number): number => Math.ceil((LENGTH_BYTES + length) / UNIT) * UNIT;

/**
 * A map from strings to bytes, which it packs into large buffers. With a string or a buffer for each value, every update would leave
 * garbage in the old generation, and a reader's memory would grow to several times its rows before that is collected.
 */
export class ByteMap {
  /** The position of each value, in units. A large value has a slab to itself. */
  readonly #positions = new Map<string, number>();
  #slabs: Buffer[] = [];
  /** The slab for small values, and the bytes that are taken in it. */
  #current = 0;
  #filled = SLAB_BYTES;
  #allocated = 0;
  #used = 0;

  keys(): IterableIterator<string> {
    return this.#positions.keys();
  }

  /** The result is valid until the next change. */
  get(key: string): Buffer | undefined {
    const position = this.#positions.get(key);
    return position === undefined ? undefined : read(this.#slabs, position);
  }

  /** Copies `value`, or deletes the key if it is undefined. */
  set(key: string, value: Uint8Array | undefined): void {
    const position = this.#positions.get(key);
    const oldSpace = position === undefined ? 0 : spaceFor(read(this.#slabs, position).length);
    const space = value === undefined ? 0 : spaceFor(value.length);
    this.#used += space - oldSpace;
    if (value === undefined) this.#positions.delete(key);
    else this.#write(key, space <= oldSpace ? position! : this.#allocate(space), value);
    if (this.#allocated > 1.5 * this.#used + 4 * SLAB_BYTES) this.#compact();
  }

  #allocate(space: number): number {
    // The unused end of a slab is not counted, because compacting could not reclaim it.
    this.#allocated += space;
    if (space > SLAB_BYTES / 8) return (this.#slabs.push(Buffer.allocUnsafeSlow(space)) - 1) * UNITS_PER_SLAB;
    if (this.#filled + space > SLAB_BYTES) {
      this.#current = this.#slabs.push(Buffer.allocUnsafeSlow(SLAB_BYTES)) - 1;
      this.#filled = 0;
    }
    this.#filled += space;
    return this.#current * UNITS_PER_SLAB + (this.#filled - space) / UNIT;
  }

  #write(key: string, position: number, value: Uint8Array): void {
    const [slab, at] = [this.#slabs[Math.floor(position / UNITS_PER_SLAB)]!, (position % UNITS_PER_SLAB) * UNIT];
    slab.writeUInt32LE(value.length, at);
    slab.set(value, at + LENGTH_BYTES);
    this.#positions.set(key, position);
  }

  #compact(): void {
    const slabs = this.#slabs;
    [this.#slabs, this.#filled, this.#allocated] = [[], SLAB_BYTES, 0];
    for (const [key, position] of this.#positions) {
      const value = read(slabs, position);
      this.#write(key, this.#allocate(spaceFor(value.length)), value);
    }
  }
}

function read(slabs: readonly Buffer[], position: number): Buffer {
  const [slab, at] = [slabs[Math.floor(position / UNITS_PER_SLAB)]!, (position % UNITS_PER_SLAB) * UNIT];
  return slab.subarray(at + LENGTH_BYTES, at + LENGTH_BYTES + slab.readUInt32LE(at));
}
