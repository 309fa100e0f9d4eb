import { BodyTag } from '../wire/command.js';
import type { Pair } from './arena/record.js';

/** The tags of SetRequest's fields. */
const keyTag = 0x0a;
const valueTag = 0x12;

/**
 * Locates the key and the value of a set that is laid out as every encoder writes it: a key, then a value, and nothing
 * else. Returns undefined for all other bytes, which are left to `parseCommand` and the readers that it allocates.
 */
export function parsePlainSet(bytes: Uint8Array): Pair | undefined {
  if (bytes[0] !== BodyTag.set) return undefined;
  const bodyStart = contentStart(bytes, 0);
  if (bodyStart + contentLength(bytes, 0, bodyStart) !== bytes.length || bytes[bodyStart] !== keyTag) return undefined;
  const keyStart = contentStart(bytes, bodyStart);
  const keyEnd = keyStart + contentLength(bytes, bodyStart, keyStart);
  if (keyEnd <= keyStart || bytes[keyEnd] !== valueTag) return undefined;
  const valueStart = contentStart(bytes, keyEnd);
  const valueEnd = valueStart + contentLength(bytes, keyEnd, valueStart);
  return valueEnd === bytes.length ? { bytes, keyStart, keyEnd, valueStart, valueEnd } : undefined;
}

/** Returns the position after the tag at `tagAt` and the varint that follows it. */
function contentStart(bytes: Uint8Array, tagAt: number): number {
  let at = tagAt + 1;
  while (at < bytes.length && bytes[at]! >= 0x80) at++;
  return at + 1;
}

/** Decodes that varint. If it is truncated or longer than four bytes, returns a length that cannot fit. */
function contentLength(bytes: Uint8Array, tagAt: number, start: number): number {
  if (start > bytes.length || start - tagAt > 5) return bytes.length;
  let length = 0;
  for (let at = start - 1; at > tagAt; at--) length = (length << 7) | (bytes[at]! & 0x7f);
  return length;
}
