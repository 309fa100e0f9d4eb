import { createReadStream } from 'node:fs';
import { UsageError } from '@raft/cli';
import type { ValueSource } from '../flags/request.js';

/** The largest value that any server accepts. */
const maxBytes = 2 ** 21;

/**
 * Reads the value of a request. Throws {@link UsageError} for a file that cannot be read or is too large; such a file
 * is not read to its end.
 */
export async function readValue(source: ValueSource): Promise<Uint8Array> {
  if ('bytes' in source) return source.bytes;
  const { file } = source;
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  try {
    const stream = file === '-' ? process.stdin : createReadStream(file);
    for await (const chunk of stream as AsyncIterable<Uint8Array>) {
      chunks.push(chunk);
      bytes += chunk.length;
      if (bytes > maxBytes) break;
    }
  } catch (error) {
    throw new UsageError(`cannot read --value-file ${file} (${(error as NodeJS.ErrnoException).code})`);
  }
  if (bytes > maxBytes) throw new UsageError(`--value-file ${file} is larger than the limit of ${maxBytes} bytes`);
  return Buffer.concat(chunks);
}
