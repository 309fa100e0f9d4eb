/** Concatenates parts. A single part is returned without copying. */
export function joined(parts: readonly Uint8Array[]): Uint8Array {
  if (parts.length === 1) return parts[0] as Uint8Array;
  const all = new Uint8Array(parts.reduce((bytes, part) => bytes + part.length, 0));
  let at = 0;
  for (const part of parts) {
    all.set(part, at);
    at += part.length;
  }
  return all;
}

/**
 * Splits a stream into chunks of `size` bytes. The last may be smaller. Copies only when an output chunk spans several
 * input chunks.
 */
export async function* resized(chunks: AsyncIterable<Uint8Array>, size: number): AsyncGenerator<Uint8Array> {
  let parts: Uint8Array[] = [];
  let gathered = 0;
  for await (const chunk of chunks) {
    for (let at = 0; at < chunk.length;) {
      const part = chunk.subarray(at, at + size - gathered);
      at += part.length;
      gathered += part.length;
      parts.push(part);
      if (gathered < size) continue;
      yield joined(parts);
      parts = [];
      gathered = 0;
    }
  }
  if (gathered > 0) yield joined(parts);
}
