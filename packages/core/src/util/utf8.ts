// Node.js converts a short text twice as fast with these methods as with `TextDecoder` and `TextEncoder`, which need a view for
// each call. Browsers do not have `Buffer`.
interface BufferMethods {
  utf8Slice?: (this: Uint8Array, start: number, end: number) => string;
  utf8Write?: (this: Uint8Array, text: string, offset: number) => number;
}
const { utf8Slice, utf8Write } = (globalThis as { Buffer?: { prototype: BufferMethods } }).Buffer?.prototype ?? {};

const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

export const readUtf8 = (bytes: Uint8Array, start: number, end: number): string =>
  utf8Slice?.call(bytes, start, end) ?? decoder.decode(bytes.subarray(start, end));

/** Returns the number of bytes written. */
export const writeUtf8 = (bytes: Uint8Array, text: string, offset: number): number =>
  utf8Write?.call(bytes, text, offset) ?? encoder.encodeInto(text, bytes.subarray(offset)).written;
