import buffer from 'node:buffer';
import { inspect } from 'node:util';
import { RaftError, structuredCodec } from '@raft/core';
import type { CallOptions } from '@raft/core';
import { describeThrown } from '@raft/core/internal';
import { startCommand } from '@raft/cli/internal';
import { toTypedJson } from '@raft/service/internal';
import type { AppClient, Connection } from '../connection/connections.js';
import type { FunctionCall } from '../flags/call-request.js';
import type { CommonOptions } from '../flags/options.js';
import type { Request } from '../flags/request.js';
import { temporalClasses } from '../input/temporal.js';
import { exitCodes, NotDoneError, withContext } from '../output/exit-codes.js';
import { result } from '../output/result.js';
import type { Result } from '../output/result.js';
import type { CommandContext } from './context.js';

const hintTimeoutMs = 500;
const untruncated = { depth: null, maxArrayLength: null, maxStringLength: null };

// `inspect` has no options for these. It would shorten a Buffer, and print a Temporal value as an empty object.
buffer.INSPECT_MAX_BYTES = Infinity;
for (const [type, { prototype }] of temporalClasses)
  Reflect.set(prototype, inspect.custom, function (this: { toString(): string }) {
    return `${type} <${this.toString()}>`;
  });

/** Both built-in codecs decode what `structuredCodec` writes, which is plain JSON wherever that is exact. */
const encode = ({ name, args }: FunctionCall): Uint8Array => structuredCodec().encode([name, ...args]);

/** A key that looks like a number is the usual mistake. */
const numberHint = ({ args }: FunctionCall): string =>
  typeof args[0] === 'number' ? ' (the first argument was sent as a number; for a string, add --types string)' : '';

export async function query(
  request: Extract<Request, { command: 'query' }>,
  app: AppClient,
  options: CommonOptions,
): Promise<Result> {
  const response = await app.read(encode(request), { level: request.level }).catch((error: unknown) => {
    if (!(error instanceof RaftError))
      throw new NotDoneError(`the query failed: ${describeThrown(error)}${numberHint(request)}`, exitCodes.failed);
    if (error.code === 'RAFT_INVALID_ARGUMENT') error.message += numberHint(request);
    throw error;
  });
  return { output: format(decodeResult(response), options), exitCode: exitCodes.done };
}

export async function call(
  request: FunctionCall,
  app: AppClient,
  options: CommonOptions,
  { warn }: Pick<CommandContext, 'warn'>,
): Promise<Result> {
  const output = describeResult(await propose(request, app), options, warn);
  return output === undefined ? result(options, 'ok\n', {}) : { output, exitCode: exitCodes.done };
}

export async function propose(
  request: FunctionCall,
  app: AppClient,
  options?: CallOptions,
): Promise<Uint8Array | undefined> {
  try {
    return await app.propose(encode(request), options);
  } catch (error) {
    if (!(error instanceof RaftError)) throw error;
    if (error.code === 'RAFT_INVALID_ARGUMENT') error.message += numberHint(request);
    if (error.code !== 'RAFT_COMMAND_REJECTED') throw error;
    const { code, table, key, index, path } = Object(error.cause) as Record<string, unknown>;
    if (typeof code === 'string' || typeof code === 'number') error.message += ` (${code})`;
    if (code === undefined || code === 'RAFT_INVALID_ARGUMENT') error.message += numberHint(request);
    throw withContext(error, `${request.name} rejected the call`, { cause: { code, table, key, index, path } });
  }
}

/** Returns undefined for no result. One that cannot be printed is only a warning, because a failure would invite a retry. */
export function describeResult(
  response: Uint8Array | undefined,
  options: CommonOptions,
  warn: CommandContext['warn'],
): string | undefined {
  try {
    const value = decodeResult(response);
    return value === undefined ? undefined : format(value, options);
  } catch (error) {
    if (!(error instanceof NotDoneError)) throw error;
    warn(`the command was applied, but raft-client ${error.message}`);
    return undefined;
  }
}

/** A definition sends `{ result }`, or `{}` for undefined. `structuredCodec` also decodes the default codec. */
function decodeResult(response: Uint8Array = new Uint8Array()): unknown {
  try {
    const decoded = structuredCodec<{ result?: unknown }>().decode(response);
    if (decoded.constructor === Object && Object.keys(decoded).every((key) => key === 'result')) return decoded.result;
  } catch {
    // Reported below.
  }
  throw new NotDoneError(
    'cannot decode the result: the state machine has a custom codec; use connect() from @raft/service',
    exitCodes.failed,
  );
}

function format(value: unknown, { output }: CommonOptions): string {
  if (output !== 'json') return `${typeof value === 'string' ? value : inspect(value, untruncated)}\n`;
  try {
    // The output can become an argument, which must not contain U+FFFD.
    return `${toTypedJson(value === undefined ? {} : { result: value }).replaceAll('\ufffd', '\\ufffd')}\n`;
  } catch {
    throw new NotDoneError(
      'cannot print the result as JSON: it is circular or too deeply nested; use --output text',
      exitCodes.failed,
    );
  }
}

/** Returns a suffix for "not found". Asks only a server that has responded, so that it opens no connection. */
export async function queryHint({ client, attempts }: Pick<Connection, 'client' | 'attempts'>): Promise<string> {
  const [address] = attempts.responded;
  if (address === undefined) return '';
  const status = await client.status(address, { timeoutMs: hintTimeoutMs }).catch(() => undefined);
  if (status?.hasApp !== true) return '';
  return ` in the key-value store; to read the application's state, use ${startCommand('raft-client')} query NAME`;
}
