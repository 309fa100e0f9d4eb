import { TextFileDecoder } from '@raft/cli/internal';

/** Input that cannot be used. The message is a predicate, which the caller prefixes with "line 7" or a similar subject. */
export class InputError extends Error {
  override readonly name = 'InputError';
}

/**
 * Decodes a stream like any other text file. If it is not text, yields the lines before the first invalid one and then
 * throws {@link InputError}, so that the caller knows the line.
 */
export async function* textOf(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<string, void, void> {
  const decoder = new TextFileDecoder((problem) => new InputError(problem));
  for await (const chunk of chunks) {
    let text = '';
    try {
      // Decode line by line, because a decoder that fails returns nothing of its input.
      for (let start = 0, end = 0; start < chunk.length; start = end) {
        end = chunk.indexOf(0x0a, start) + 1 || chunk.length;
        text += decoder.decode(chunk.subarray(start, end));
      }
    } catch (error) {
      yield text;
      throw error;
    }
    yield text;
  }
  yield decoder.end();
}
