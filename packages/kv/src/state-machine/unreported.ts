/** V8 stores objects in pages, each with a header. Objects larger than half a page are allocated separately. */
const pageBytes = 256 * 1024;
const usableBytes = 251 * 1024;
/** Shorter strings waste less than 1% of a page. */
const minLength = 2048;
/** Node.js stores strings of at least this length outside the heap. */
const minExternalLength = 1_031_913;

/**
 * Estimates the bytes that a string wastes at the end of a page; for example, only two 88,000-byte strings fit in one.
 * Assumes the worst case, which mixed sizes can cause: the remaining space is just too small for another such string.
 */
function gapOf(length: number): number {
  if (length < minLength || length > pageBytes / 2) return 0;
  return Math.ceil((length * pageBytes) / (usableBytes - length)) - length;
}

/** The gap that a command of this size may cause. Its value may fit in a shared page even if the command does not. */
export function gapOfCommand(bytes: number): number {
  return bytes > pageBytes ? 0 : gapOf(Math.min(bytes, pageBytes / 2));
}

/** Memory used by strings in addition to what V8 reports. */
export interface UnreportedBytes {
  /** Worst-case bytes wasted at the ends of pages. V8's limit counts whole pages. */
  readonly gapBytes: number;
  /** Bytes of the strings outside the heap. */
  readonly externalBytes: number;
}

export function sumOf(one: UnreportedBytes, other: UnreportedBytes): UnreportedBytes {
  return {
    gapBytes: one.gapBytes + other.gapBytes,
    externalBytes: one.externalBytes + other.externalBytes,
  };
}

/** Accumulates {@link UnreportedBytes} from string lengths. */
export class Unreported implements UnreportedBytes {
  gapBytes = 0;
  externalBytes = 0;

  add(length: number): void {
    if (length >= minLength) this.#count(length, 1);
  }

  remove(length: number): void {
    if (length >= minLength) this.#count(length, -1);
  }

  #count(length: number, sign: number): void {
    if (length >= minExternalLength) this.externalBytes += sign * length;
    else this.gapBytes += sign * gapOf(length);
  }
}
