import { UsageError } from '@raft/cli/internal';
import type { Encoding } from '../encoding.js';
import { parseList, parseObject, parseValue, Tokenizer, unexpected } from '../input/json.js';
import type { JsonObject, Parser, Token } from '../input/json.js';
import { InputError, textOf } from '../input/text.js';
import { entryOf, isPageField, kindOf } from './fields.js';
import type { Entry } from './record.js';

/** Fits a key and the largest value, allowing six characters of JSON escaping per byte. */
const maxEntryLength = 16 * 1024 * 1024;
const maxEntryTokens = 1000;

/** An import stores only strings, and the ids in etcd's output have 64 bits. */
const parseField = (first: Token): Parser<unknown> => parseValue(first, true);

export interface Position {
  /** The line on which an entry begins. */
  readonly line: number;
  /** The entry's position in the input. Both numbers start at 1. */
  readonly number: number;
}

export interface NumberedEntry extends Entry, Position {}

/** The input is valid, but it is not all of the data. Neither fixing a line nor resuming helps. */
export class IncompleteError extends Error {
  override readonly name = 'IncompleteError';
}

/**
 * Reads the entries of an import in bounded memory. The input is a sequence of JSON values in any layout. Each is an
 * entry, the header or end marker of an export, an array of those, or a page: an object with such an array.
 *
 * The lines before `fromLine` are parsed too, because they determine what must follow for the input to be complete.
 */
export class EntryReader {
  /** Whether a line has several entries, so that line numbers alone do not identify them. */
  sharesLines = false;
  /** The number of entries that were left out because they have a TTL or a lease. */
  omitted = 0;
  readonly #fromLine: number;
  readonly #encoding: Encoding;
  readonly #tokenizer = new Tokenizer();
  /** Parses the current top-level value. */
  #parser: Parser<void> | undefined;
  /** The tokens and the approximate number of characters since the last complete object. */
  #tokens: Token[] = [];
  #length = 0;
  #found: NumberedEntry[] = [];
  /** The first line of the value that is being parsed. */
  #startLine: number | undefined;
  #last: Position = { line: 0, number: 0 };
  /** The line of the header of the export that has not ended yet. */
  #headerLine: number | undefined;
  /** The number of entries since that header, including invalid lines that `fromLine` skips. */
  #entries = 0;
  #isInArray = false;
  #isEmpty = true;
  /** The last invalid line that `fromLine` skips. */
  #ignoredLine = 0;

  constructor(fromLine: number, encoding: Encoding) {
    this.#fromLine = fromLine;
    this.#encoding = encoding;
  }

  /** Where reading stopped. All entries before this position were yielded or skipped. */
  get position(): Position {
    return { line: this.#startLine ?? this.#tokenizer.line, number: this.#last.number + 1 };
  }

  /** Throws {@link InputError} or {@link IncompleteError} after it has yielded all entries before the problem. */
  async *read(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<NumberedEntry, void, void> {
    try {
      for await (const text of textOf(chunks)) {
        this.#length += text.length;
        for (const token of this.#tokenizer.push(text)) this.#feed(token);
        if (this.#length > maxEntryLength) {
          throw new InputError(`is longer than the limit of ${maxEntryLength} characters per entry`);
        }
        yield* this.#found.splice(0);
      }
      for (const token of this.#tokenizer.end()) this.#feed(token);
    } catch (error) {
      yield* this.#found;
      throw error;
    }
    yield* this.#found;
    if (this.#isEmpty) throw new IncompleteError('the input is empty: the export that wrote it may have failed');
    if (this.#headerLine !== undefined)
      throw new IncompleteError('the export is incomplete: its end marker is missing');
    if (this.#fromLine > this.#tokenizer.line + 1) {
      throw new IncompleteError(`the input ends before --from-line ${this.#fromLine}`);
    }
  }

  #feed(token: Token): void {
    if (token.line <= this.#ignoredLine && token.text !== '') return;
    if (this.#parser === undefined && token.text === '') return;
    this.#startLine ??= token.line;
    try {
      if (this.#tokens.push(token) > maxEntryTokens) {
        throw new InputError('has too many values for an entry such as {"key":"a","value":"1"}');
      }
      this.#parser ??= this.#parseTopLevel(token);
      if (this.#parser.next(token).done === true) this.#parser = undefined;
    } catch (error) {
      const line = this.#startLine ?? token.line;
      const isSkipped = line < this.#fromLine && !this.#isInArray && token.text !== '';
      if (!(error instanceof InputError && isSkipped)) throw error;
      // `--from-line` can skip an invalid line. The parser may have taken later lines for its continuation.
      const tokens = this.#tokens;
      this.#ignoredLine = line;
      this.#entries++;
      this.#parser = undefined;
      this.#beginValue();
      for (const one of tokens) this.#feed(one);
    }
  }

  #beginValue(): void {
    this.#tokens = [];
    this.#length = 0;
    this.#startLine = undefined;
  }

  *#parseTopLevel(first: Token): Parser<void> {
    if (first.text === '[') {
      yield* this.#parseArray();
      this.#beginValue();
    } else {
      if (first.text !== '{') throw unexpected(first, 'an object or an array');
      let isPage = true;
      const fields = yield* parseObject((token, name) => {
        isPage &&= isPageField(name);
        return isPage && token.text === '[' && (name === 'items' || name === 'kvs')
          ? this.#parseArray()
          : parseField(token);
      });
      this.#accept(fields, first.line);
    }
    this.#isInArray = false;
    this.#isEmpty = false;
  }

  /** Accepts each entry as it arrives, and returns an empty array in their place. */
  *#parseArray(): Parser<[]> {
    yield* parseList(']', (token) => this.#parseItem(token));
    return [];
  }

  *#parseItem(first: Token): Parser<void> {
    this.#startLine = first.line;
    if (first.text !== '{') throw unexpected(first, 'an object');
    this.#isInArray = true;
    this.sharesLines ||= first.line === this.#last.line;
    this.#accept(yield* parseObject(parseField), first.line, true);
  }

  #accept(fields: JsonObject, line: number, isItem = false): void {
    if (typeof fields['export'] === 'number' && fields['export'] > 1) {
      // This is not an InputError, because --from-line must not skip it.
      throw new UsageError(
        `line ${line} specifies an export format that this version does not support: upgrade raft-client`,
      );
    }
    const kind = kindOf(fields);
    if (kind === 'page' && isItem) throw new InputError('has a list inside an array; import each list separately');
    if (kind === 'page' && fields['more'] === true) {
      throw new IncompleteError('the list is incomplete ("more" is true): list the keys again with a higher --limit');
    }
    if (kind === 'header') {
      if (this.#headerLine !== undefined) {
        throw new IncompleteError(
          `the export is incomplete: another one begins on line ${line}, before its end marker`,
        );
      }
      this.#headerLine = line;
      this.#entries = 0;
    } else if (kind === 'end') {
      if (this.#headerLine === undefined) {
        throw new IncompleteError(`the export is incomplete: the end marker on line ${line} has no header before it`);
      }
      // Exports from earlier releases have no count.
      const expected = (fields['entries'] ?? 0) as number;
      if (this.#entries < expected) {
        throw new IncompleteError(
          `the export is incomplete: it has ${this.#entries} of its ${expected} entries; ` +
            `if you removed lines on purpose, also remove "entries" from line ${line}`,
        );
      }
      this.#headerLine = undefined;
    } else if (kind === 'entry') {
      this.sharesLines ||= line === this.#last.line;
      const position = { line, number: this.#last.number + 1 };
      // An export names its base64 fields, so its other fields are text whatever --encoding says.
      const encoding = this.#headerLine === undefined ? this.#encoding : 'utf8';
      if (line >= this.#fromLine) {
        const entry = entryOf(fields, encoding);
        if (entry === undefined) this.omitted++;
        else this.#found.push({ ...entry, ...position });
      }
      this.#last = position;
      this.#entries++;
    }
    this.#beginValue();
  }
}
