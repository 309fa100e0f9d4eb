import { InvalidArgumentError } from '../errors.js';
import { Marker } from './marks.js';
import type { Extent } from './marks.js';
import { unmark } from './unmark.js';

const encoder = new TextEncoder();
/** A piece may start with U+FEFF, which is then part of a string and not a byte order mark. */
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
const PIECE_BYTES = 1024 * 1024;

function textOf(value: unknown, what: string, extent: Extent, structured: boolean): string {
  try {
    return new Marker(what, extent, structured).stringify(value);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    throw new InvalidArgumentError(`${what} is too large or too deeply nested to encode: ${error.message}`);
  }
}

/**
 * Encodes a value as JSON with marks; `structured` allows the types of `structuredCodec`. Throws
 * {@link InvalidArgumentError} for anything that `extent` requires and decoding would not restore, with its path in
 * `what`.
 */
export function encodeJson(value: unknown, what: string, extent: Extent, structured = false): Uint8Array {
  return encoder.encode(textOf(value, what, extent, structured));
}

/**
 * Decodes in pieces, because `TextDecoder` applies the maximum string length to the number of bytes. Non-ASCII text
 * has up to three bytes per character, so a single call can fail for a text that was encoded without a problem.
 */
export function decodeJson(bytes: Uint8Array): unknown {
  if (bytes.length <= PIECE_BYTES) return unmark(decoder.decode(bytes));
  let text = '';
  for (let start = 0, end = 0; start < bytes.length; start = end) {
    end = start + PIECE_BYTES;
    // Keep the continuation bytes of a character in the same piece as its first byte.
    while (((bytes[end] ?? 0) & 0xc0) === 0x80) end++;
    text += decoder.decode(bytes.subarray(start, end));
  }
  return unmark(text);
}

/** A copy that shares nothing with `value`. Throws like {@link encodeJson}. */
export function copyJson(value: unknown, what: string, extent: Extent, structured: boolean): unknown {
  if (value === undefined || value === null || typeof value === 'string' || typeof value === 'boolean') return value;
  if (typeof value === 'number' && Number.isFinite(value)) return value;
  return unmark(textOf(value, what, extent, structured));
}
