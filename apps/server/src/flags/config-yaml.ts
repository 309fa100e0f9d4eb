import { isAlias, isMap, isScalar, isSeq, Lexer, parseDocument, Parser } from 'yaml';
import type { Document, Scalar, YAMLMap } from 'yaml';
import { UsageError } from '../usage-error.js';

/** Unlike the result of `YAML.parse`, this keeps the spelling of numbers and the order of keys. */
export type YamlValue = YamlScalar | YamlMap | { readonly kind: 'list'; readonly items: readonly YamlValue[] };

export interface YamlScalar {
  /** `plain` is a string or a number. `special` is any other value except null, such as `true` or `.inf`. */
  readonly kind: 'null' | 'plain' | 'special';
  readonly value: unknown;
  /** The string, or the spelling of any other value. */
  readonly text: string;
  /** Whether it is in double quotes, which allow escapes. */
  readonly isEscaped: boolean;
}

export interface YamlMap {
  readonly kind: 'map';
  readonly entries: ReadonlyMap<string, YamlValue>;
}

/** A flag takes about seven tokens. */
const maxTokens = 5000;
const maxDepth = 16;
/** Counts each expansion, which also stops an alias that refers to itself. */
const maxAliases = 100;
/** The total length of all keys and values, with aliases expanded. */
const maxCharacters = 65_536;
const maxKeyLength = 100;

const coreTag = /^tag:yaml\.org,2002:(str|int|float|bool|null|seq|map)$/;

/** Parses YAML or JSON, and resolves aliases and merge keys. Throws {@link UsageError}. */
export function readYaml(text: string, source: string): YamlValue {
  checkSize(text, source);
  // Duplicate keys are checked later, by spelling: the parser would consider 007 and 7 the same key.
  // Pretty errors would each copy their line, which takes quadratic time for a long line with many errors.
  const document = parseDocument(text, { merge: true, uniqueKeys: false, logLevel: 'error', prettyErrors: false });
  const [error] = [...document.errors, ...document.warnings.filter(({ code }) => code === 'TAG_RESOLVE_FAILED')];
  if (error === undefined) return new Resolver(document, source).resolve(document.contents);
  if (/^```/m.test(text)) throw new UsageError(`${source} has a Markdown code fence; remove the lines with backticks`);
  const line = `line ${text.slice(0, Math.max(0, error.pos[0])).split('\n').length}`;
  if (error.code === 'MULTIPLE_DOCS') {
    throw new UsageError(`${source} has a second YAML document at ${line}; merge the documents into one`);
  }
  if (error.code === 'TAG_RESOLVE_FAILED') throw new UsageError(`${source}: ${line} has ${unsupportedTag}`);
  // The rest of the parser's message quotes the file, which may contain a secret.
  const [reason] = error.message.split(/: |\n/, 1);
  throw new UsageError(`${source} is not valid YAML: ${reason?.slice(0, 200)} at ${line}`);
}

const unsupportedTag = 'an unsupported YAML tag; write the value itself, in quotes if it starts with "!"';

/** Checks the size without recursion. The parser recurses per nesting level, and a stack overflow can abort V8. */
function checkSize(text: string, source: string): void {
  const parser = new Parser();
  let tokens = 0;
  for (const token of new Lexer().lex(text)) {
    if (token.length > maxCharacters) throw tooLong(source);
    // The parser advances only while its output is consumed.
    Array.from(parser.next(token));
    if (parser.stack.length > maxDepth)
      throw new UsageError(`${source} is nested too deeply; use lines such as "id: 1"`);
    if (++tokens > maxTokens)
      throw new UsageError(`${source} is too long; write long lists as one comma-separated string`);
  }
}

function tooLong(source: string): UsageError {
  return new UsageError(`${source} is too long: its values exceed ${maxCharacters} characters`);
}

class Resolver {
  readonly #document: Document;
  readonly #source: string;
  #aliases = 0;
  #characters = 0;

  constructor(document: Document, source: string) {
    this.#document = document;
    this.#source = source;
  }

  resolve(node: unknown): YamlValue {
    if (isAlias(node)) {
      if (++this.#aliases > maxAliases) this.#fail(`more than ${maxAliases} aliases, or a circular one`);
      return this.resolve(
        node.resolve(this.#document) ?? this.#fail('an alias without an anchor; quote values that start with "*"'),
      );
    }
    if (!isScalar(node) && !isSeq(node) && !isMap(node))
      return { kind: 'null', value: null, text: '', isEscaped: false };
    if (node.tag !== undefined && !coreTag.test(node.tag)) this.#fail(unsupportedTag);
    if (isScalar(node)) return this.#scalar(node);
    return isMap(node) ? this.#map(node) : { kind: 'list', items: node.items.map((item) => this.resolve(item)) };
  }

  #scalar({ value, source: text = '', type }: Scalar): YamlScalar {
    this.#characters += text.length + 1;
    if (this.#characters > maxCharacters) throw tooLong(this.#source);
    const isPlain = typeof value === 'string' || (typeof value === 'number' && /\d/.test(text));
    const kind = value === null ? 'null' : isPlain ? 'plain' : 'special';
    return { kind, value, text, isEscaped: type === 'QUOTE_DOUBLE' };
  }

  #map({ items }: YAMLMap): YamlMap {
    const entries = new Map<string, YamlValue>();
    const merged: YamlValue[] = [];
    for (const item of items) {
      const [key, value] = [this.resolve(item.key), this.resolve(item.value)];
      // The parser represents the merge key, `<<`, as a symbol.
      if (key.kind === 'special' && typeof key.value === 'symbol') {
        merged.push(...(value.kind === 'list' ? value.items : [value]));
        continue;
      }
      if (key.kind !== 'plain' || key.text.length > maxKeyLength) {
        this.#fail('a key that is not a name; quote text such as null, true or {{name}}');
      }
      if (entries.has(key.text)) this.#fail(`the key ${key.text} twice; specify it only once`);
      entries.set(key.text, value);
    }
    for (const other of merged) {
      if (other.kind !== 'map') this.#fail('a merge key (<<) whose value is not a map');
      for (const [key, value] of other.entries) if (!entries.has(key)) entries.set(key, value);
    }
    return { kind: 'map', entries };
  }

  #fail(problem: string): never {
    throw new UsageError(`${this.#source} has ${problem}`);
  }
}
