/** V8 keeps objects in pages, each of which begins with a header. An object of more than half a page gets its own memory. */
const pageBytes = 256 * 1024;
const usableBytes = 251 * 1024;
/** Shorter strings leave less than a hundredth of a page empty. */
const minLength = 2048;
/** From this length on Node.js keeps a string outside the heap. */
const minExternalLength = 1_031_913;

/**
 * Bytes that a string may leave empty at the ends of pages: only two of 88,000 bytes fit in one. It is taken to lie in a
 * page whose rest is just too small for another, as strings of other sizes in between can bring that about.
 */
function gapOf(length: number): number {
  if (length < minLength || length > pageBytes / 2) return 0;
  return Math.ceil((length * pageBytes) / (usableBytes - length)) - length;
}

/** The gap that a command of so many bytes may cause. Its value may share a page though the whole would not. */
export function gapOfCommand(bytes: number): number {
  return bytes > pageBytes ? 0 : gapOf(Math.min(bytes, pageBytes / 2));
}

/** What strings cost beyond the bytes that V8 reports as used. */
export interface UnreportedBytes {
  /** Bytes at the ends of pages, in a bad case. V8's limit counts whole pages. */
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

/** Counts the {@link UnreportedBytes} of the strings whose lengths it is given. */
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
