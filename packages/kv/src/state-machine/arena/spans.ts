// A span is `bytes[start, end)`. Passing the three separately avoids a typed-array view, which costs more than copying
// or comparing a typical key.
import { allocateResult } from '@raft/core/internal';

/** Up to this length, a loop is faster than creating a view for `set`. */
const maxLoopBytes = 48;

/** Compares two spans in byte order. */
export function compareSpans(
  a: Uint8Array,
  aStart: number,
  aEnd: number,
  b: Uint8Array,
  bStart: number,
  bEnd: number,
): number {
  const common = Math.min(aEnd - aStart, bEnd - bStart);
  for (let i = 0; i < common; i++) {
    const difference = a[aStart + i]! - b[bStart + i]!;
    if (difference !== 0) return difference;
  }
  return aEnd - aStart - (bEnd - bStart);
}

/** Compares a binary string with a span. */
export function compareBinary(text: string, bytes: Uint8Array, start: number, end: number): number {
  const common = Math.min(text.length, end - start);
  for (let i = 0; i < common; i++) {
    const difference = text.charCodeAt(i) - bytes[start + i]!;
    if (difference !== 0) return difference;
  }
  return text.length - (end - start);
}

export function copySpan(bytes: Uint8Array, start: number, end: number, out: Uint8Array, at: number): void {
  if (end - start <= maxLoopBytes) for (let i = start; i < end; i++) out[at++] = bytes[i]!;
  else if (end - start === bytes.length) out.set(bytes, at);
  else out.set(new Uint8Array(bytes.buffer, bytes.byteOffset + start, end - start), at);
}

/** Returns a copy, which is a Buffer in Node. */
export function cloneSpan(bytes: Uint8Array, start: number, end: number): Uint8Array {
  const out = allocateResult(end - start);
  copySpan(bytes, start, end, out, 0);
  return out;
}
