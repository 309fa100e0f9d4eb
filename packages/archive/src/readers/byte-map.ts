import { SortedPages } from '@raft/core/internal';

const SLAB_BYTES = 256 * 1024;
/** Each value begins with its length, and takes a multiple of this size. The slack lets most updates overwrite it. */
const UNIT = 16;
const LENGTH_BYTES = 4;
/** While too much space is wasted, each write looks at this many values. */
const SWEEP_VALUES = 16;

const spaceFor = (length: number): number => Math.ceil((LENGTH_BYTES + length) / UNIT) * UNIT;

/** A buffer for many values, or for a large one. It is only appended to, and is freed with its last value. */
class Slab {
  readonly bytes: Buffer;
  filled = 0;
  used = 0;

  constructor(size: number) {
    this.bytes = Buffer.allocUnsafeSlow(size);
  }
}

class Slot {
  readonly key: string;
  slab!: Slab;
  at = 0;

  constructor(key: string) {
    this.key = key;
  }

  get length(): number {
    return this.slab.bytes.readUInt32LE(this.at);
  }

  read(): Buffer {
    const start = this.at + LENGTH_BYTES;
    return this.slab.bytes.subarray(start, start + this.length);
  }

  write(value: Uint8Array): void {
    this.slab.bytes.writeUInt32LE(value.length, this.at);
    this.slab.bytes.set(value, this.at + LENGTH_BYTES);
  }
}

/**
 * A sorted map from strings to bytes, which it packs into large buffers. With a string or a buffer for each value, every update would
 * leave garbage in the old generation, and a reader's memory would grow to several times its rows before that is collected.
 *
 * No operation touches all values, because a reader may share its event loop with a member.
 */
export class ByteMap {
  readonly #slots = new SortedPages<Slot>();
  #current = new Slab(0);
  /** The sums of `filled` and `used` over the slabs that have values. Compacting could not reclaim the unfilled end of a slab. */
  #filled = 0;
  #used = 0;
  /** The sweep continues at this key. */
  #sweepsFrom = '';

  /** In order. Values may be replaced meanwhile, but not added or deleted. */
  *keys(): Generator<string, void> {
    for (const { key } of this.#slots.range('', undefined)) yield key;
  }

  /** The result is valid until this key changes. */
  get(key: string): Buffer | undefined {
    return this.#slots.get(key)?.read();
  }

  /** Copies `value`, or deletes the key if it is undefined. */
  set(key: string, value: Uint8Array | undefined): void {
    let slot = this.#slots.get(key);
    if (value === undefined) {
      if (slot !== undefined) this.#release(slot);
      this.#slots.delete(key);
    } else if (slot === undefined) {
      this.#slots.add((slot = new Slot(key)));
      this.#append(slot, value);
    } else if (spaceFor(value.length) <= spaceFor(slot.length)) {
      this.#count(slot.slab, spaceFor(value.length) - spaceFor(slot.length));
      slot.write(value);
    } else this.#move(slot, value);
    if (this.#filled > 1.5 * this.#used + 4 * SLAB_BYTES) this.#sweep();
  }

  #append(slot: Slot, value: Uint8Array): void {
    const space = spaceFor(value.length);
    const isLarge = space > SLAB_BYTES / 8;
    if (!isLarge && this.#current.filled + space > this.#current.bytes.length) this.#current = new Slab(SLAB_BYTES);
    const slab = isLarge ? new Slab(space) : this.#current;
    [slot.slab, slot.at] = [slab, slab.filled];
    this.#count(slab, space);
    slab.filled += space;
    this.#filled += space;
    slot.write(value);
  }

  #release(slot: Slot): void {
    this.#count(slot.slab, -spaceFor(slot.length));
  }

  #move(slot: Slot, value: Uint8Array): void {
    this.#release(slot);
    this.#append(slot, value);
  }

  #count(slab: Slab, space: number): void {
    if (slab.used === 0) this.#filled += slab.filled;
    slab.used += space;
    this.#used += space;
    if (slab.used === 0) this.#filled -= slab.filled;
  }

  /** Moves a few values out of wasteful slabs. */
  #sweep(): void {
    const slots = this.#slots.range(this.#sweepsFrom, undefined);
    for (let count = 0; count < SWEEP_VALUES; count++) {
      const slot = slots.next().value as Slot | undefined;
      if (slot === undefined) break;
      if (slot.slab.used < 0.75 * slot.slab.filled) this.#move(slot, slot.read());
    }
    this.#sweepsFrom = (slots.next().value as Slot | undefined)?.key ?? '';
  }
}
