import { describeMissingUnit, parseDuration, UsageError } from '@raft/cli/internal';
import type { KvClient, OperationResult } from '@raft/kv';
import { toBytes } from '../encoding.js';
import type { Encoding } from '../encoding.js';
import type { CommonOptions } from '../flags/options.js';
import { chunksOf } from '../input/file.js';
import { parseValue, Tokenizer, unexpected } from '../input/json.js';
import type { Parser, Token } from '../input/json.js';
import { InputError, textOf } from '../input/text.js';
import { exitCodes } from '../output/exit-codes.js';
import { itemJson, jsonOf, shown } from '../output/print.js';
import { result } from '../output/result.js';
import type { Result } from '../output/result.js';

type Transaction = Parameters<KvClient['transaction']>[0];

/** Far more than a log entry holds, even with JSON escapes. */
const maxBytes = 32 * 1024 * 1024;
/** Far more than the largest number of operations needs. It bounds the memory for input that has many tiny values. */
const maxTokens = 100_000;

/** The fields that hold a key, a value or the name of a lock. */
const byteFields = new Set(['key', 'value', 'lock', 'get', 'set', 'delete', 'deletePrefix', 'increment']);

/** Runs a transaction, whose JSON has the same shape as the argument of `KvClient.transaction`. */
export async function transaction(
  file: string,
  client: KvClient,
  options: CommonOptions,
  warn?: (text: string) => void,
): Promise<Result> {
  if (file === '-' && process.stdin.isTTY) {
    throw new UsageError('transaction needs input: pass a file name, or pipe JSON to stdin');
  }
  const { encoding } = options;
  const warnings = new Set<string>();
  const request = decodeFields(await readDocument(file), '', encoding, warnings) as Transaction;
  for (const warning of warnings) warn?.(warning);
  const { succeeded, revision, results } = await client.transaction(request);
  const operations = (succeeded ? request.success : request.failure) ?? [];
  const described = results.map((one, at) => {
    // Each operation has its key in the field that is named after its type.
    const key = (operations[at] as unknown as Record<string, Uint8Array>)[one.type]!;
    return { line: resultLine(key, one, encoding), json: resultJson(key, one, encoding) };
  });
  const lines = [succeeded ? 'succeeded' : 'failed', ...described.map(({ line }) => line)];
  const json = { succeeded, revision, results: described.map(({ json }) => json) };
  return result(options, `${lines.join('\n')}\n`, json, succeeded ? exitCodes.done : exitCodes.comparisonFailed);
}

async function readDocument(file: string): Promise<unknown> {
  const tokenizer = new Tokenizer();
  const parser = parseDocument();
  parser.next();
  let document: unknown;
  let count = 0;
  let line: number | undefined;
  const feed = (tokens: readonly Token[]): void => {
    for (const token of tokens) {
      ({ line } = token);
      if (++count > maxTokens) throw new InputError('has too many values');
      document = parser.next(token).value;
    }
    line = undefined;
  };
  try {
    const chunks = chunksOf(file, file === '-' ? 'stdin' : file, { maxBytes });
    for await (const text of textOf(chunks)) feed(tokenizer.push(text));
    feed(tokenizer.end());
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    throw new UsageError(`the transaction ${error.message} (line ${line ?? tokenizer.line})`);
  }
  return document;
}

function* parseDocument(): Parser<unknown> {
  const first = yield;
  if (first.text !== '{') {
    throw new InputError('must be a JSON object with the fields "compare", "success" and "failure"');
  }
  const document = yield* parseValue(first);
  const last = yield;
  if (last.text !== '') throw unexpected(last, 'nothing after the object');
  return document;
}

/** Decodes keys, values and durations. The client library validates the rest. */
function decodeFields(value: unknown, name: string, encoding: Encoding, warnings: Set<string>): unknown {
  if (value === null) throw new UsageError('the transaction contains null; omit the field instead');
  if (byteFields.has(name)) {
    if (typeof value === 'string') return toBytes(value, encoding, `"${name}" field`);
    throw new UsageError(`the "${name}" field of a transaction must be a string`);
  }
  if (name === 'ttlMs' && (typeof value === 'number' || typeof value === 'string')) return decodeTtl(value, warnings);
  if (typeof value !== 'object') return value;
  if (Array.isArray(value)) return value.map((item) => decodeFields(item, '', encoding, warnings));
  return Object.fromEntries(
    Object.entries(value).map(([field, one]) => [field, decodeFields(one, field, encoding, warnings)]),
  );
}

function decodeTtl(value: number | string, warnings: Set<string>): number {
  const ms = typeof value === 'number' ? value : parseDuration(value);
  if (Number.isNaN(ms)) {
    throw new UsageError(`invalid "ttlMs" ${JSON.stringify(value)}: must be milliseconds, or a duration such as "30s"`);
  }
  const warning = describeMissingUnit(String(value), '"ttlMs"', Infinity);
  if (warning !== undefined) warnings.add(warning);
  return ms;
}

function resultLine(key: Uint8Array, one: OperationResult, encoding: Encoding): string {
  const start = `${one.type}\t${shown(key, encoding)}`;
  switch (one.type) {
    case 'get':
      return one.found === undefined ? start : `${start}\t${shown(one.found.value, encoding)}`;
    case 'set':
      return start;
    case 'delete':
      return `${start}\t${Number(one.existed)}`;
    case 'deletePrefix':
      return `${start}\t${one.deleted}`;
    case 'increment':
      return `${start}\t${one.value}`;
  }
}

function resultJson(key: Uint8Array, one: OperationResult, encoding: Encoding): object {
  if (one.type !== 'get') return { ...one, ...jsonOf({ key }, encoding) };
  const item = one.found ? itemJson({ key, ...one.found }, encoding) : jsonOf({ key }, encoding);
  return { type: one.type, found: one.found !== undefined, ...item };
}
