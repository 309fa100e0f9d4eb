// The JSON parser for all input. JSON.parse needs the whole document in memory, builds any amount of nesting before the
// caller can object, silently drops all but the last of duplicate fields, and silently rounds numbers.
import { excerpt } from '../encoding.js';
import { InputError } from './text.js';

export interface Token {
  /** A punctuation character, a scalar or invalid text as written, or empty at the end of the input. */
  readonly text: string;
  readonly line: number;
}

/** A coroutine that receives the next token from each `yield`. It throws {@link InputError}. */
export type Parser<Result> = Generator<void, Result, Token>;

export type JsonObject = Readonly<Record<string, unknown>>;

/** Longer than any number or literal that we accept. */
const maxWordLength = 64;
/** Fits any row of a table. */
const maxDepth = 256;
/** The tokens of a text take many times its memory, so they are produced for one slice at a time. */
const sliceLength = 65_536;

/** Splits text, which arrives in arbitrary pieces with `\n` line endings, into tokens. The caller bounds its length. */
export class Tokenizer {
  line = 1;
  #state: 'between' | 'word' | 'string' | 'escape' = 'between';
  /** The part of the current token that came in earlier pieces. */
  #partial = '';

  push(text: string): Token[] {
    const tokens: Token[] = [];
    let state = this.#state;
    let start = 0;
    const finish = (end: number): 'between' => {
      tokens.push({ text: this.#partial + text.slice(start, end), line: this.line });
      this.#partial = '';
      return 'between';
    };
    for (let at = 0; at < text.length; at++) {
      const char = text[at]!;
      if (char === '\n') {
        // No token spans lines, so a missing quote affects only its own line.
        if (state !== 'between') state = finish(at);
        this.line++;
      } else if (state === 'string') {
        if (char === '\\') state = 'escape';
        else if (char === '"') state = finish(at + 1);
      } else if (state === 'escape') {
        state = 'string';
      } else if (char === ' ' || char === '\t' || char === '\r' || char === '\ufeff') {
        // Concatenated files have byte order marks between their values.
        if (state === 'word') state = finish(at);
      } else if ('{}[]:,"'.includes(char)) {
        if (state === 'word') finish(at);
        start = at;
        state = char === '"' ? 'string' : finish(at + 1);
      } else if (state === 'between') {
        start = at;
        state = 'word';
      } else if (this.#partial.length + at - start >= maxWordLength) {
        state = finish(at + 1);
      }
    }
    if (state !== 'between') this.#partial += text.slice(start);
    this.#state = state;
    return tokens;
  }

  /** Returns the last tokens. */
  end(): Token[] {
    const { line } = this;
    return [...(this.#state === 'between' ? [] : [{ text: this.#partial, line }]), { text: '', line }];
  }
}

export function unexpected({ text }: Token, expected: string): InputError {
  const found = text === '' ? 'the input ends, so it may be truncated' : `found ${excerpt(text)}`;
  return new InputError(`is not valid JSON: expected ${expected}, but ${found}`);
}

/** Parses a text that is exactly one value. Throws {@link InputError}. */
export function parseJson(text: string): unknown {
  const tokenizer = new Tokenizer();
  const parser = parseWhole();
  let step = parser.next();
  for (let at = 0; at < text.length; at += sliceLength)
    for (const token of tokenizer.push(text.slice(at, at + sliceLength))) parser.next(token);
  for (const token of tokenizer.end()) step = parser.next(token);
  return step.value;
}

function* parseWhole(): Parser<unknown> {
  const value = yield* parseValue(yield);
  const last = yield;
  if (last.text !== '') throw unexpected(last, 'nothing after the value');
  return value;
}

/** Parses the value that begins with `first`. `mayRound` is for numbers that are never stored or sent. */
export function* parseValue(first: Token, mayRound = false, depth = 0): Parser<unknown> {
  if (depth > maxDepth) throw new InputError(`is nested more than ${maxDepth} levels deep`);
  if (first.text === '{') return yield* parseObject((token) => parseValue(token, mayRound, depth + 1));
  if (first.text !== '[') {
    const scalar = scalarOf(first, 'a value');
    if (typeof scalar === 'number' && !mayRound) requireExact(first.text, scalar);
    return scalar;
  }
  const items: unknown[] = [];
  yield* parseList(']', function* (token) {
    items.push(yield* parseValue(token, mayRound, depth + 1));
  });
  return items;
}

/** A number is exact if it prints with the digits that were written, as 1.10 and 1e300 do. */
function requireExact(text: string, value: number): void {
  const printed = String(value);
  if (printed === text || (Number.isFinite(value) && digitsOf(printed) === digitsOf(text))) return;
  if (isLongSpelling(text, value)) return;
  const problem = Math.abs(value) > Number.MAX_SAFE_INTEGER ? 'large' : 'precise';
  throw new InputError(
    `has ${text}, which is too ${problem} for an exact number and would become ${printed}; write it as a JSON string`,
  );
}

/**
 * Databases and `%.17g` print a double with 17 or more digits, such as 0.10000000000000001 for 0.1. Some round a tie down. An
 * integer is more likely an id, which must print as it was written.
 */
function isLongSpelling(text: string, value: number): boolean {
  if (!/[.e]/i.test(text) || !Number.isFinite(value)) return false;
  const digits = digitsOf(text);
  const length = Math.max(17, digits.length);
  // oxlint-disable-next-line oxc/number-arg-out-of-range -- The limit has been 100 since ES2018.
  const truncated = digitsOf(digitsOf(value.toPrecision(100)).slice(0, length));
  return digits === digitsOf(value.toPrecision(length)) || digits === truncated;
}

const digitsOf = (number: string): string => number.replaceAll(/e.*|\D/gi, '').replaceAll(/^0+|0+$/g, '');

/** Parses an object after its opening brace. */
export function* parseObject(parseField: (first: Token, name: string) => Parser<unknown>): Parser<JsonObject> {
  const fields = new Map<string, unknown>();
  yield* parseList('}', function* (token) {
    const name = scalarOf(token, 'a field name in double quotes');
    if (typeof name !== 'string') throw unexpected(token, 'a field name in double quotes');
    if (fields.has(name)) throw new InputError(`has the field ${excerpt(name)} twice`);
    const colon = yield;
    if (colon.text !== ':') throw unexpected(colon, '":"');
    fields.set(name, yield* parseField(yield, name));
  });
  return Object.fromEntries(fields);
}

/** Parses comma-separated items after an opening bracket or brace. */
export function* parseList(close: ']' | '}', parseItem: (first: Token) => Parser<void>): Parser<void> {
  let token = yield;
  if (token.text === close) return;
  for (;;) {
    yield* parseItem(token);
    token = yield;
    if (token.text === close) return;
    if (token.text !== ',') throw unexpected(token, `"," or "${close}"`);
    token = yield;
  }
}

function scalarOf(token: Token, expected: string): unknown {
  try {
    if (token.text.length <= maxWordLength || token.text.startsWith('"')) return JSON.parse(token.text);
  } catch {
    // Reported below.
  }
  if (!token.text.startsWith('"')) throw unexpected(token, expected);
  throw new InputError(
    `is not valid JSON: the string ${excerpt(token.text.slice(1))} is truncated, or has an invalid escape or a control character`,
  );
}
