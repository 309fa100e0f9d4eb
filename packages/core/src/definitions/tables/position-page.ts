/** A character below this is stored as one byte. Any other is stored as this byte and its own two, which preserves the order. */
const WIDE = 0xff;
const OFFSET_BYTES = 4;
/** A longer position gets a temporary buffer, and is decoded in parts. */
const MAX_SHORT_LENGTH = 256;

const scratch = new Uint8Array(3 * MAX_SHORT_LENGTH);
/** The position that the last `search` was for, in the form that pages store. */
let sought = scratch;
let soughtLength = 0;
/** The arguments for `String.fromCharCode`, by their number. */
const codeLists: number[][] = [];

/**
 * Sorted positions in one buffer, outside the JavaScript heap. Their bytes fill it from the front, without gaps, and their offsets
 * fill it from the back.
 */
export class PositionPage {
  count: number = 0;
  #bytes: Uint8Array;
  /** A view of the same buffer. Its last element is the offset of the first position, and `count` more precede it. */
  #offsets: Uint32Array;

  constructor(capacity: number = 0) {
    this.#offsets = new Uint32Array(new ArrayBuffer(OFFSET_BYTES * (Math.ceil(capacity / OFFSET_BYTES) + 1)));
    this.#bytes = new Uint8Array(this.#offsets.buffer);
  }

  /** The bytes in use. */
  get size(): number {
    return this.#sizeOf(0, this.count);
  }

  get capacity(): number {
    return this.#bytes.length;
  }

  #sizeOf(from: number, to: number): number {
    return this.#offsetOf(to) - this.#offsetOf(from) + OFFSET_BYTES * (to - from);
  }

  #offsetOf(at: number): number {
    return this.#offsets[this.#offsets.length - 1 - at]!;
  }

  positionAt(at: number): string {
    return decode(this.#bytes, this.#offsetOf(at), this.#offsetOf(at + 1));
  }

  /** Returns the position's index, or `~index` if it is missing. */
  search(position: string): number {
    encode(position);
    const [bytes, wanted, length] = [this.#bytes, sought, soughtLength];
    let low = 0;
    // All entries between two others share the prefix that both of those share with the position.
    let lowMatch = 0;
    let highMatch = 0;
    // This tries the end first, because positions often arrive in order.
    for (let high = this.count, middle = high - 1; low < high; middle = (low + high) >>> 1) {
      const start = this.#offsetOf(middle);
      const ownLength = this.#offsetOf(middle + 1) - start;
      const end = Math.min(length, ownLength);
      let match = Math.min(lowMatch, highMatch);
      while (match < end && bytes[start + match] === wanted[match]) match++;
      const order = match < end ? bytes[start + match]! - wanted[match]! : ownLength - length;
      if (order === 0) return middle;
      if (order < 0) {
        low = middle + 1;
        lowMatch = match;
      } else {
        high = middle;
        highMatch = match;
      }
    }
    return ~low;
  }

  /** Returns the new position's index, or −1 if the page already has it. */
  add(position: string): number {
    const at = ~this.search(position);
    if (at < 0) return -1;
    const length = soughtLength;
    const size = this.size + length + OFFSET_BYTES;
    if (size > this.#bytes.length - OFFSET_BYTES) {
      const larger = new PositionPage(1.3 * size).append(this);
      [this.#bytes, this.#offsets] = [larger.#bytes, larger.#offsets];
    }
    const [bytes, offsets, wanted, start] = [this.#bytes, this.#offsets, sought, this.#offsetOf(at)];
    if (at < this.count) bytes.copyWithin(start + length, start, this.#offsetOf(this.count));
    for (let each = 0; each < length; each++) bytes[start + each] = wanted[each]!;
    const last = offsets.length - 1;
    for (let each = last - ++this.count; each < last - at; each++) offsets[each] = offsets[each + 1]! + length;
    return at;
  }

  delete(position: string): boolean {
    const at = this.search(position);
    if (at < 0) return false;
    const [offsets, start, length] = [this.#offsets, this.#offsetOf(at), soughtLength];
    this.#bytes.copyWithin(start, start + length, this.#offsetOf(this.count));
    const last = offsets.length - 1;
    const end = last - this.count--;
    for (let each = last - at - 1; each > end; each--) offsets[each] = offsets[each - 1]! - length;
    return true;
  }

  /** Copies some positions to a page that has `spare` free bytes. */
  slice(from: number, to: number, spare: number): PositionPage {
    return new PositionPage(this.#sizeOf(from, to) + spare).append(this, from, to);
  }

  /** The positions must fit, and sort after this page's own. */
  append(source: PositionPage, from: number = 0, to: number = source.count): this {
    const [start, end] = [source.#offsetOf(from), this.#offsetOf(this.count)];
    this.#bytes.set(source.#bytes.subarray(start, source.#offsetOf(to)), end);
    for (let at = from + 1; at <= to; at++)
      this.#offsets[this.#offsets.length - 1 - ++this.count] = end + source.#offsetOf(at) - start;
    return this;
  }
}

function encode(position: string): void {
  const bytes = position.length <= MAX_SHORT_LENGTH ? scratch : new Uint8Array(3 * position.length);
  let length = 0;
  for (let at = 0; at < position.length; at++) {
    const code = position.charCodeAt(at);
    if (code >= WIDE) {
      bytes[length++] = WIDE;
      bytes[length++] = code >> 8;
    }
    bytes[length++] = code;
  }
  sought = bytes;
  soughtLength = length;
}

function decode(bytes: Uint8Array, start: number, end: number): string {
  const length = Math.min(end - start, MAX_SHORT_LENGTH);
  const codes = (codeLists[length] ??= Array.from({ length }, () => 0));
  let text = '';
  for (let at = start; at < end;) {
    let count = 0;
    for (; count < length && at < end; count++) {
      const byte = bytes[at++]!;
      codes[count] = byte === WIDE ? (bytes[at++]! << 8) | bytes[at++]! : byte;
    }
    text += String.fromCharCode(...(count === length ? codes : codes.slice(0, count)));
  }
  return text;
}
