// Conversions between bytes, UTF-8 text and binary strings (latin1, one character per byte), which sort in byte order.
import { InvalidArgumentError } from '@raft/core';
import { fromBinaryText, toBinaryText, wrongType } from '@raft/core/internal';

/** Bytes, or a string that is taken as UTF-8. A key or name must not contain a lone surrogate. */
export type Bytes = Uint8Array | string;

const encoder = new TextEncoder();

/** Throws `InvalidArgumentError` unless `value` is a well-formed string or holds nothing but bytes. */
export function checkBytes(name: string, value: unknown): Bytes {
  // This runs for every key and value, so it is kept small enough to be inlined.
  if (typeof value === 'string') return checkWellFormed(name, value);
  return value instanceof Uint8Array ? value : convertBytes(name, value);
}

/** Like {@link checkBytes}, but accepts a lone surrogate, as in text that was cut in the middle of an emoji. */
export function checkValue(value: unknown): Bytes {
  return typeof value === 'string' || value instanceof Uint8Array ? value : convertBytes('value', value);
}

/** UTF-8 encoders replace each lone surrogate with U+FFFD, which would merge different keys. */
export function checkWellFormed(name: string, text: string): string {
  if (text.isWellFormed()) return text;
  throw new InvalidArgumentError(
    `invalid ${name}: must not contain a lone surrogate, which UTF-8 cannot encode; toWellFormed() replaces it`,
  );
}

function convertBytes(name: string, value: unknown): Uint8Array {
  // This includes a Uint8Array from another realm, such as Jest's.
  if (ArrayBuffer.isView(value) && 'BYTES_PER_ELEMENT' in value && value.BYTES_PER_ELEMENT === 1) {
    return new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
  }
  if (Array.isArray(value) && value.findIndex((byte) => !isByte(byte)) === -1) return Uint8Array.from(value);
  throw wrongType(name, 'a string or a Uint8Array', value);
}

function isByte(value: unknown): boolean {
  return typeof value === 'number' && (value & 0xff) === value;
}

export function toBytes(value: Bytes): Uint8Array {
  return typeof value === 'string' ? encoder.encode(value) : value;
}

// Node's Buffer converts much faster than a loop, but is not available in browsers.
const { Buffer } = globalThis as Partial<Pick<typeof globalThis, 'Buffer'>>;

/** Returns a Buffer on the same memory in Node, and the bytes themselves in a browser. */
export function asBuffer(bytes: Uint8Array): Uint8Array {
  if (Buffer === undefined || Buffer.isBuffer(bytes)) return bytes;
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

/**
 * The method behind `toString('latin1')`. It accepts any Uint8Array, which avoids creating a Buffer: that would cost
 * more than the conversion.
 */
const { latin1Slice } = (Buffer?.prototype ?? {}) as {
  latin1Slice?: (this: Uint8Array, start: number, end: number) => string;
};

/** Reads the bytes from `start` to `end`, or all of them. */
export function toBinary(bytes: Uint8Array, start: number = 0, end: number = bytes.length): string {
  return latin1Slice === undefined ? toBinaryText(bytes.subarray(start, end)) : latin1Slice.call(bytes, start, end);
}

export function fromBinary(binary: string): Uint8Array {
  return Buffer === undefined ? fromBinaryText(binary) : Buffer.from(binary, 'latin1');
}

export function writeBinary(out: Uint8Array, binary: string, at: number): void {
  if (Buffer !== undefined) (asBuffer(out) as Buffer).write(binary, at, 'latin1');
  else for (let i = 0; i < binary.length; i++) out[at + i] = binary.charCodeAt(i);
}
