import type { LogIndex } from '../../types.js';

/** Maximum total bytes of cached results across all sessions. Replicas would diverge if their limits differed. */
export const MAX_RESULT_BYTES: number = 32 * 1024 * 1024;

/** Added to each result's size, to bound the number of small results. It must also be the same on every replica. */
const OVERHEAD_BYTES = 64;

/** A small cache gets up to this many spare slots and bytes, so that it is not compacted after every few results. */
const SPARE_SLOTS = 4096;
const SPARE_BYTES = 64 * 1024;
/** Arrays smaller than this many bytes in total are not shrunk. */
const SMALL_BYTES = 256 * 1024;
/** Up to this many bytes, a loop copies faster than `set`. */
const LOOP_BYTES = 32;

/** Results in log order. Slot `i` holds the bytes of `data` from `offsets[i]` to `offsets[i + 1]`. */
interface Slots {
  readonly indexes: Float64Array;
  readonly offsets: Uint32Array;
  readonly data: Uint8Array;
  /** 1 until the slot's result is dropped. The other arrays are append-only, so views can share them. */
  readonly isLive: Uint8Array;
}

const noSlots = allocate(0, 0);

/**
 * Caches the results of applied commands by log index. The oldest are evicted when the limit is exceeded.
 *
 * A result lives until its client's next request, which is long enough for an object to reach the garbage collector's
 * old generation. Results are therefore appended to typed arrays. Dropping one only marks its slot, and the live results
 * move to new arrays when the current ones are full or mostly unused.
 */
export class ResultCache {
  readonly maxBytes: number;
  #slots = noSlots;
  /** No slot before `#start` is live, and the slots from `#end` are unused. */
  #start = 0;
  #end = 0;
  /** The slot after the one that was dropped last. Results are usually acknowledged in log order. */
  #next = 0;
  #size = 0;
  #dataBytes = 0;

  constructor(maxBytes: number) {
    this.maxBytes = maxBytes;
  }

  get size(): number {
    return this.#size;
  }

  /** The size that counts toward `maxBytes`. */
  get bytes(): number {
    return this.#dataBytes + this.#size * OVERHEAD_BYTES;
  }

  get allocatedBytes(): number {
    // A slot takes 8 bytes in `indexes`, 4 in `offsets` and 1 in `isLive`.
    return this.#slots.data.length + 13 * this.#slots.isLive.length;
  }

  /** Returns a point-in-time view of the results, in log order. Do not modify their bytes. */
  view(): Iterable<readonly [LogIndex, Uint8Array]> {
    return resultsOf({ ...this.#slots, isLive: this.#slots.isLive.slice(0, this.#end) });
  }

  /** Returns a copy of the result, or undefined if it is not cached. */
  get(index: LogIndex): Uint8Array | undefined {
    const slot = this.#find(index);
    const { data, offsets } = this.#slots;
    return slot < 0 ? undefined : data.slice(offsets[slot], offsets[slot + 1]);
  }

  /** Copies `result` into the cache. Throws unless `index` is greater than every cached index. */
  keep(index: LogIndex, result: Uint8Array): void {
    if (this.#end > 0 && (this.#slots.indexes[this.#end - 1] as LogIndex) >= index) {
      throw new Error(`cannot add index ${index}: indexes must be added in increasing order`);
    }
    const { length } = result;
    while (this.bytes + length + OVERHEAD_BYTES > this.maxBytes) {
      // A result that exceeds the limit on its own evicts all others, and then itself.
      if (this.#size === 0) return;
      while (this.#slots.isLive[this.#start] === 0) this.#start++;
      this.#drop(this.#start);
    }
    const { indexes, offsets, data } = this.#slots;
    if (this.#end === indexes.length || (offsets[this.#end] as number) + length > data.length) this.#compact(length);
    this.#append(index, result, 0, length);
    this.#size++;
    this.#dataBytes += length;
  }

  forget(index: LogIndex): void {
    const slot = this.#find(index);
    if (slot >= 0) this.#drop(slot);
  }

  #drop(slot: number): void {
    const { offsets, isLive } = this.#slots;
    isLive[slot] = 0;
    this.#next = slot + 1;
    this.#size--;
    this.#dataBytes -= (offsets[slot + 1] as number) - (offsets[slot] as number);
    if (this.allocatedBytes > SMALL_BYTES + 4 * this.bytes) this.#compact(0);
  }

  /** Returns the live slot with this index, or −1 if there is none. */
  #find(index: LogIndex): number {
    const { indexes, isLive } = this.#slots;
    let low = this.#next;
    if (low >= this.#end || indexes[low] !== index) {
      low = this.#start;
      for (let high = this.#end; low < high;) {
        const middle = (low + high) >> 1;
        if ((indexes[middle] as LogIndex) < index) low = middle + 1;
        else high = middle;
      }
    }
    return low < this.#end && indexes[low] === index && isLive[low] === 1 ? low : -1;
  }

  #append(index: LogIndex, source: Uint8Array, from: number, to: number): void {
    const { indexes, offsets, data, isLive } = this.#slots;
    const slot = this.#end++;
    const offset = offsets[slot] as number;
    if (to - from > LOOP_BYTES) data.set(source.subarray(from, to), offset);
    else for (let at = from; at < to; at++) data[offset + at - from] = source[at] as number;
    indexes[slot] = index;
    offsets[slot + 1] = offset + to - from;
    isLive[slot] = 1;
  }

  /** Moves the live results to new arrays that have space for at least one more result of `moreBytes`. */
  #compact(moreBytes: number): void {
    const { indexes, offsets, data, isLive } = this.#slots;
    const [start, end] = [this.#start, this.#end];
    this.#slots = allocate(withSpare(this.#size + 1, SPARE_SLOTS), withSpare(this.#dataBytes + moreBytes, SPARE_BYTES));
    this.#start = this.#end = this.#next = 0;
    for (let slot = start; slot < end; slot++) {
      if (isLive[slot] === 0) continue;
      this.#append(indexes[slot] as LogIndex, data, offsets[slot] as number, offsets[slot + 1] as number);
    }
  }
}

/** Returns the capacity for `needed` elements. It is at least 50% larger, to keep the amortized cost constant. */
function withSpare(needed: number, spare: number): number {
  return needed + Math.max(Math.ceil(needed / 2), Math.min(32 * needed, spare));
}

function allocate(slots: number, bytes: number): Slots {
  return {
    indexes: new Float64Array(slots),
    offsets: new Uint32Array(slots + 1),
    data: new Uint8Array(bytes),
    isLive: new Uint8Array(slots),
  };
}

function* resultsOf({ indexes, offsets, data, isLive }: Slots): Generator<readonly [LogIndex, Uint8Array]> {
  for (let slot = 0; slot < isLive.length; slot++) {
    if (isLive[slot] === 1) yield [indexes[slot] as LogIndex, data.subarray(offsets[slot], offsets[slot + 1])];
  }
}
