import type { ValueSource } from '../flags/request.js';
import { chunksOf } from '../input/file.js';

/** The largest value that any server accepts. */
const maxBytes = 2 ** 21;

/**
 * Reads the value of a request. A file is stored byte for byte, so it is not decoded as text. Throws a `UsageError` for
 * a file that cannot be read or is too large; such a file is not read to its end.
 */
export async function readValue(source: ValueSource): Promise<Uint8Array> {
  if ('bytes' in source) return source.bytes;
  const chunks = await Array.fromAsync(chunksOf(source.file, `--value-file ${source.file}`, { maxBytes }));
  return Buffer.concat(chunks);
}
