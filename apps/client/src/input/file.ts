import { createReadStream } from 'node:fs';
import { addAbortSignal } from 'node:stream';
import { UsageError } from '@raft/cli/internal';

interface ReadOptions {
  readonly maxBytes?: number;
  /** Ends the read without waiting for more input. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Reads a file, or stdin for `-`. Throws a {@link UsageError} that calls the input `name` if it cannot be read, or as
 * soon as it turns out to be too large.
 */
export async function* chunksOf(
  file: string,
  name: string,
  { maxBytes = Number.POSITIVE_INFINITY, signal }: ReadOptions,
): AsyncGenerator<Uint8Array, void, void> {
  let bytes = 0;
  try {
    const stream = file === '-' ? process.stdin : createReadStream(file);
    if (signal !== undefined) addAbortSignal(signal, stream);
    for await (const chunk of stream as AsyncIterable<Uint8Array>) {
      bytes += chunk.length;
      if (bytes > maxBytes) break;
      yield chunk;
    }
  } catch (error) {
    throw new UsageError(`cannot read ${name} (${(error as NodeJS.ErrnoException).code})`);
  }
  if (bytes > maxBytes) throw new UsageError(`${name} is larger than the limit of ${maxBytes} bytes`);
}
