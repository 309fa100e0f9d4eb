import { parseJson } from './json.js';
import { InputError, textOf } from './text.js';
import { restoreTypes } from './types.js';

/** Leaves room below the 4 MiB that a call, and the changes of a command, may have by default. */
const maxBatchBytes = 1024 * 1024;
/** The longest row that a server prints. */
const maxLineLength = 16 * 1024 * 1024;

/** For a line that fails and is an array, as `JSON.stringify` writes a whole table. */
export const arrayAdvice: string =
  "; the line is an array, which counts as one item; to import its elements, convert the file with jq -c '.[]'";

export interface Batch {
  readonly values: unknown[];
  /** The line of each value, from 1. */
  readonly lines: number[];
}

/** Reads JSON Lines in bounded memory. Blank lines have a number, but no value. */
export class LineReader {
  /** The line that is being read. */
  line = 1;
  /** Whether all lines so far were blank, including the skipped ones. */
  isEmpty = true;
  readonly #skip: number;
  readonly #maxLines: number;

  constructor(skip: number, maxLines: number) {
    this.#skip = skip;
    this.#maxLines = maxLines;
  }

  /** Throws {@link InputError} for `line`, and does not yield the batch that the line belongs to. */
  async *batches(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Batch, void, void> {
    let batch: Batch = { values: [], lines: [] };
    let bytes = 0;
    function take(): Batch {
      const full = batch;
      [batch, bytes] = [{ values: [], lines: [] }, 0];
      return full;
    }
    for await (const texts of linesOf(chunks)) {
      for (const text of texts) {
        const isBlank = text.trim() === '';
        this.isEmpty &&= isBlank;
        if (!isBlank && this.line > this.#skip) {
          const size = Buffer.byteLength(text);
          if (bytes > 0 && bytes + size > maxBatchBytes) yield take();
          batch.values.push(parseLine(text));
          batch.lines.push(this.line);
          bytes += size;
          if (batch.lines.length === this.#maxLines) yield take();
        }
        this.line++;
      }
    }
    if (bytes > 0) yield take();
  }
}

function parseLine(text: string): unknown {
  // This is how indented JSON, or an array with one item per line, begins.
  if (/^([[{]|\[.*,)$/.test(text.trim()))
    throw new InputError(
      "is incomplete: each line must be one JSON value; convert the file with jq -c, or jq -c '.[]' for an array",
    );
  return restoreTypes(parseJson(text));
}

/** Yields the lines that each chunk completes. */
async function* linesOf(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<string[], void, void> {
  let partial = '';
  for await (const text of textOf(chunks)) {
    const lines = text.split('\n');
    lines[0] = partial + lines[0];
    if (lines[0].length > maxLineLength) {
      const advice = lines[0].startsWith('[') ? arrayAdvice : '';
      throw new InputError(`is longer than the limit of ${maxLineLength} characters${advice}`);
    }
    partial = lines.pop()!;
    yield lines;
  }
  if (partial !== '') yield [partial];
}
