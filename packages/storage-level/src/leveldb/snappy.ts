import { readVarint } from './log-file.js';

/**
 * Decompresses a block as specified in Snappy's format_description.txt: the uncompressed length, followed by literals
 * and back-references. Returns undefined if the input is corrupt.
 */
export function decompress(bytes: Buffer): Buffer | undefined {
  const { value: length, end } = readVarint(bytes, 0);
  // Snappy's best ratio is about 20:1. Reject implausible lengths so that corruption cannot exhaust memory.
  if (!(length <= bytes.length * 64)) return undefined;
  const result = Buffer.alloc(length);
  let to = 0;
  for (let at = end; at < bytes.length;) {
    const tag = bytes[at++]!;
    const kind = tag & 3;
    // The size in bytes of the length or offset that follows the tag.
    const more = kind === 0 ? Math.max(0, (tag >>> 2) - 59) : kind === 3 ? 4 : kind;
    if (at + more > bytes.length) return undefined;
    const number = more === 0 ? 0 : bytes.readUIntLE(at, more);
    at += more;
    if (kind === 0) {
      const size = (more === 0 ? tag >>> 2 : number) + 1;
      if (at + size > bytes.length || to + size > length) return undefined;
      to += bytes.copy(result, to, at, at + size);
      at += size;
      continue;
    }
    const size = kind === 1 ? ((tag >>> 2) & 7) + 4 : (tag >>> 2) + 1;
    const back = kind === 1 ? ((tag >>> 5) << 8) | number : number;
    if (back === 0 || back > to || to + size > length) return undefined;
    // The source may overlap the target, so the bytes are copied one by one.
    for (const stop = to + size; to < stop; to++) result[to] = result[to - back]!;
  }
  return to === length ? result : undefined;
}
