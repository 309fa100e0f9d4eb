import { UsageError } from '@raft/cli';
import type { KvClient, OperationResult } from '@raft/kv';
import { asUtf8, toBytes } from '../encoding.js';
import type { Encoding } from '../encoding.js';
import type { CommonOptions } from '../flags/options.js';
import { exitCodes } from '../output/exit-codes.js';
import { itemJson, jsonOf, shown } from '../output/print.js';
import { result } from '../output/result.js';
import type { Result } from '../output/result.js';
import { readInput } from './value.js';

type Transaction = Parameters<KvClient['transaction']>[0];

/** Far more than a log entry holds, even with JSON escapes. */
const maxInputBytes = 32 * 1024 * 1024;

/** The fields that hold a key, a value or the name of a lock. */
const byteFields = new Set(['key', 'value', 'lock', 'get', 'set', 'delete', 'deletePrefix', 'increment']);

/** Runs a transaction, whose JSON has the same shape as the argument of `KvClient.transaction`. */
export async function transaction(file: string, client: KvClient, options: CommonOptions): Promise<Result> {
  if (file === '-' && process.stdin.isTTY) {
    throw new UsageError('transaction needs input: pass a file name, or pipe JSON to stdin');
  }
  const { encoding } = options;
  const request = parse(await readInput(file, file === '-' ? 'stdin' : file, maxInputBytes), encoding);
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

/** Decodes keys and values. The client library validates the rest. */
function parse(input: Uint8Array, encoding: Encoding): Transaction {
  const text = asUtf8(input);
  if (text === undefined) throw new UsageError('the transaction is not valid UTF-8');
  let parsed: unknown;
  try {
    parsed = JSON.parse(text.replace(/^\ufeff/, ''), (name, value: unknown) => {
      if (value === null) throw new UsageError('the transaction contains null; omit the field instead');
      if (!byteFields.has(name)) return value;
      if (typeof value === 'string') return toBytes(value, encoding, `"${name}" field`);
      throw new UsageError(`the "${name}" field of a transaction must be a string`);
    });
  } catch (error) {
    throw error instanceof SyntaxError ? new UsageError(`the transaction is not valid JSON: ${error.message}`) : error;
  }
  if (typeof parsed === 'object' && !Array.isArray(parsed)) return parsed as Transaction;
  throw new UsageError('the transaction must be a JSON object with the fields "compare", "success" and "failure"');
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
