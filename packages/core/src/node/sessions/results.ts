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
  /** 1 until the slot's result is dropped. Only compaction overwrites the other arrays, so views can share them. */
  readonly isLive: Uint8Array;
}

const noSlots = allocate(0, 0);

/**
 * Caches the results of applied commands by log index. The oldest are evicted when the limit is exceeded.
 *
 * A result lives until its client's next request, which is long enough for an object to reach the garbage collector's
 * old generation. Results are therefore appended to typed arrays. Dropping one only marks its slot, and the live results
 * are compacted when the arrays are full or mostly unused.
 */
export class ResultCache {
  readonly maxBytes: number;
  #slots = noSlots;
  /** Whether a view may still read `#slots`. */
  #isViewed = false;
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
    this.#isViewed = true;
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
    this.#append(index, result);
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

  #append(index: LogIndex, result: Uint8Array): void {
    const { indexes, offsets, data, isLive } = this.#slots;
    const slot = this.#end++;
    const offset = offsets[slot] as number;
    if (result.length > LOOP_BYTES) data.set(result, offset);
    else for (let at = 0; at < result.length; at++) data[offset + at] = result[at] as number;
    indexes[slot] = index;
    offsets[slot + 1] = offset + result.length;
    isLive[slot] = 1;
  }

  /** Moves the live results to the front, leaving space for at least one more result of `moreBytes`. */
  #compact(moreBytes: number): void {
    const from = this.#slots;
    const slots = withSpare(this.#size + 1, SPARE_SLOTS);
    const bytes = withSpare(this.#dataBytes + moreBytes, SPARE_BYTES);
    // Reuse the arrays if possible, because writing to fresh memory takes several times as long.
    const canReuse = !this.#isViewed && isNear(from.indexes.length, slots) && isNear(from.data.length, bytes);
    const to = canReuse ? from : allocate(slots, bytes);
    let end = 0;
    for (let slot = this.#start; slot < this.#end; slot++) {
      if (from.isLive[slot] === 0) continue;
      // Copy the bytes of each run of live slots in one call.
      const first = from.offsets[slot] as number;
      const offset = to.offsets[end] as number;
      let last = first;
      for (; slot < this.#end && from.isLive[slot] === 1; slot++) {
        last = from.offsets[slot + 1] as number;
        to.indexes[end] = from.indexes[slot] as LogIndex;
        to.isLive[end] = 1;
        to.offsets[++end] = offset + last - first;
      }
      to.data.set(from.data.subarray(first, last), offset);
    }
    this.#slots = to;
    this.#isViewed = false;
    this.#start = this.#next = 0;
    this.#end = end;
  }
}

/** Whether an existing capacity can stand in for the wanted one. It then still has 20% more than is needed. */
function isNear(capacity: number, wanted: number): boolean {
  return capacity >= 0.8 * wanted && capacity <= 1.25 * wanted;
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
