/** Encodes a protobuf varint. Unlike the production encoders, it accepts values above 2^53. */
export function varint(value: number): Uint8Array {
  const bytes: number[] = [];
  for (let left = BigInt(Math.max(0, value)); bytes.length === 0 || left > 0n; left >>= 7n) {
    if (bytes.length > 0) bytes[bytes.length - 1]! |= 0x80;
    bytes.push(Number(left & 0x7fn));
  }
  return Uint8Array.from(bytes);
}

/** Returns a zero-filled file of the given length with `bytes` at `offset`, truncated to fit. */
export function fileOf(length: number, bytes: Uint8Array, offset = 0): Buffer {
  const file = Buffer.alloc(length);
  file.set(bytes.subarray(0, length - offset), offset);
  return file;
}

export function concatBytes(parts: readonly Uint8Array[]): Uint8Array {
  return new Uint8Array(Buffer.concat(parts));
}
