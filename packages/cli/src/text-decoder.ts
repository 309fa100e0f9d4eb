import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';

type TextEncoding = 'utf-8' | 'utf-16le' | 'utf-16be';

/**
 * Decodes a file that arrives in any number of pieces, in UTF-8 unless its byte order mark says UTF-16, as in
 * Windows PowerShell. Removes that mark, and normalizes line endings to `\n`.
 */
export class TextFileDecoder {
  readonly #errorFor: (problem: string) => Error;
  #decoder: InstanceType<typeof TextDecoder> | undefined;
  /** The first byte, while it is the only one. The byte order mark of UTF-16 has two. */
  #head: Uint8Array = new Uint8Array(0);
  #endsWithReturn = false;

  /** `errorFor` receives a predicate such as "is not valid UTF-8", which never quotes the file. */
  constructor(errorFor: (problem: string) => Error) {
    this.#errorFor = errorFor;
  }

  get encoding(): TextEncoding {
    return (this.#decoder?.encoding ?? 'utf-8') as TextEncoding;
  }

  decode(piece: Uint8Array): string {
    if (this.#decoder !== undefined) return this.#textOf(this.#decoder, piece, true);
    const bytes = Buffer.concat([this.#head, piece]);
    if (bytes.length < 2) {
      this.#head = bytes;
      return '';
    }
    this.#decoder = new TextDecoder(getBOMEncoding(bytes) ?? 'utf-8', { fatal: true });
    return this.#textOf(this.#decoder, bytes, true);
  }

  /** Returns the remaining text. Throws if the file ends within a character. */
  end(): string {
    if (this.#decoder !== undefined) return this.#textOf(this.#decoder, undefined, false);
    return this.#textOf(new TextDecoder('utf-8', { fatal: true }), this.#head, false);
  }

  #textOf(decoder: InstanceType<typeof TextDecoder>, bytes: Uint8Array | undefined, stream: boolean): string {
    let text: string;
    try {
      text = decoder.decode(bytes, { stream });
    } catch {
      const problem = `is not valid ${this.encoding.toUpperCase()}; save it as UTF-8 text`;
      throw this.#errorFor(stream ? problem : `${problem}, or check whether it is truncated`);
    }
    if (text.includes('\0')) throw this.#errorFor('contains NUL characters; save it as UTF-8 text');
    if (text === '') return text;
    // The two characters of a CRLF can be in different pieces.
    const rest = this.#endsWithReturn && text.startsWith('\n') ? text.slice(1) : text;
    this.#endsWithReturn = text.endsWith('\r');
    return rest.replaceAll(/\r\n?/g, '\n');
  }
}
