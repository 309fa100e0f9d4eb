import { isCollection, isInstance } from '../../util/realms.js';

/** Bounds the work for one value, which may be large or cyclic. A collection's other items are extrapolated. */
const MAX_VISITS = 1024;
const MAX_DEPTH = 8;
const SLOT_BYTES = 8;

let visitsLeft = 0;

/** Roughly estimates the memory that a value holds, including any that it shares with other values. */
export function estimateBytes(value: unknown): number {
  visitsLeft = MAX_VISITS;
  try {
    return bytesOf(value, MAX_DEPTH);
  } catch {
    // A getter or a proxy threw. That is for the code that uses the value to report, and must not stop the node.
    return SLOT_BYTES;
  }
}

function bytesOf(value: unknown, depth: number): number {
  visitsLeft--;
  if (typeof value === 'string') return SLOT_BYTES + value.length;
  if (typeof value !== 'object' || value === null || depth === 0) return SLOT_BYTES;
  if (ArrayBuffer.isView(value)) return SLOT_BYTES + value.byteLength;
  if (Array.isArray(value)) return bytesOfItems(value, value.length, depth);
  if (value.constructor !== Object) {
    if (isInstance(value, ArrayBuffer)) return SLOT_BYTES + value.byteLength;
    if (isCollection(value)) return bytesOfItems(value, value.size, depth);
  }
  let bytes = SLOT_BYTES;
  for (const name in value) {
    bytes += visitsLeft > 0 ? bytesOf((value as Record<string, unknown>)[name], depth - 1) : SLOT_BYTES;
  }
  return bytes;
}

function bytesOfItems(items: Iterable<unknown>, count: number, depth: number): number {
  let bytes = 0;
  let visited = 0;
  for (const item of items) {
    bytes += bytesOf(item, depth - 1);
    visited++;
    if (visitsLeft <= 0) break;
  }
  return SLOT_BYTES + (visited === 0 ? 0 : (bytes / visited) * count);
}
