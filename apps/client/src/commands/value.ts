import { createReadStream } from 'node:fs';
import { UsageError } from '@raft/cli';
import type { ValueSource } from '../flags/request.js';

/** The largest value that any server accepts. */
const maxValueBytes = 2 ** 21;

/**
 * Reads the value of a request. Throws {@link UsageError} for a file that cannot be read or is too large; such a file
 * is not read to its end.
 */
export async function readValue(source: ValueSource): Promise<Uint8Array> {
  return 'bytes' in source ? source.bytes : readInput(source.file, `--value-file ${source.file}`, maxValueBytes);
}

/** Reads a file, or stdin for `-`. Throws a {@link UsageError} that calls the input `name`. */
export async function readInput(file: string, name: string, maxBytes: number): Promise<Uint8Array> {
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
    throw new UsageError(`cannot read ${name} (${(error as NodeJS.ErrnoException).code})`);
  }
  if (bytes > maxBytes) throw new UsageError(`${name} is larger than the limit of ${maxBytes} bytes`);
  return Buffer.concat(chunks);
}
