import { TextFileDecoder } from '@raft/cli/internal';

/** Input that cannot be used. The message is a predicate, which the caller prefixes with "line 7" or a similar subject. */
export class InputError extends Error {
  override readonly name = 'InputError';
}

/**
 * Decodes a stream like any other text file. If it is not text, yields everything up to the first invalid byte and then
 * throws {@link InputError}, so that the caller knows the line.
 */
export async function* textOf(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<string, void, void> {
  const decoder = new TextFileDecoder((problem) => new InputError(problem));
  // A decoder that fails returns nothing of the chunk. This one stays a chunk behind, to redo it byte by byte.
  const behind = new TextFileDecoder((problem) => new InputError(problem));
  for await (const chunk of chunks) {
    let text: string;
    try {
      text = decoder.decode(chunk);
    } catch (error) {
      for (const byte of chunk) yield behind.decode(Uint8Array.of(byte));
      throw error;
    }
    behind.decode(chunk);
    yield text;
  }
  yield decoder.end();
}
