/** A line that cannot be imported. The caller prefixes the message with the line number. */
export class LineError extends Error {
  override readonly name = 'LineError';
}

/** Fits a key and the largest value, allowing six bytes of JSON escaping per byte. */
const maxLineBytes = 16 * 1024 * 1024;

const lineFeed = 0x0a;

/**
 * Yields the lines of a stream, splitting only on line feeds. `node:readline` also splits on other characters that can
 * occur in values. A {@link LineError} refers to the line after the last one yielded.
 */
export async function* linesOf(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<string, void, void> {
  let parts: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of chunks) {
    let from = 0;
    for (let end = chunk.indexOf(lineFeed); end >= 0; end = chunk.indexOf(lineFeed, from)) {
      yield textOf([...parts, chunk.subarray(from, end)]);
      parts = [];
      bytes = 0;
      from = end + 1;
    }
    parts.push(chunk.subarray(from));
    bytes += chunk.length - from;
    if (bytes > maxLineBytes) throw new LineError(`is longer than the limit of ${maxLineBytes} bytes`);
  }
  if (bytes > 0) yield textOf(parts);
}

function textOf(parts: readonly Uint8Array[]): string {
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(parts.length === 1 ? parts[0] : Buffer.concat(parts));
  } catch {
    throw new LineError('is not valid UTF-8: save the file as UTF-8');
  }
}
