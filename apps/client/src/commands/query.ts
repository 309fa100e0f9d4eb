import { inspect } from 'node:util';
import { RaftError, structuredCodec } from '@raft/core';
import { describeThrown } from '@raft/core/internal';
import { startCommand } from '@raft/cli/internal';
import { toPlainJson } from '@raft/service/internal';
import type { AppClient, Connection } from '../connection/connections.js';
import type { CommonOptions } from '../flags/options.js';
import type { Request } from '../flags/request.js';
import { exitCodes, NotDoneError } from '../output/exit-codes.js';
import type { Result } from '../output/result.js';

const hintTimeoutMs = 500;
const untruncated = { depth: null, maxArrayLength: null, maxStringLength: null };

export async function query(
  { name, args, level }: Extract<Request, { command: 'query' }>,
  app: AppClient,
  { output }: CommonOptions,
): Promise<Result> {
  // Both built-in codecs decode plain JSON.
  const response = await app.read(Buffer.from(JSON.stringify([name, ...args])), { level }).catch((error: unknown) => {
    // A key that looks like a number is the usual mistake.
    const hint =
      typeof args[0] === 'number' ? ' (the first argument was sent as a number; for a string, add --types string)' : '';
    if (!(error instanceof RaftError))
      throw new NotDoneError(`the query failed: ${describeThrown(error)}${hint}`, exitCodes.failed);
    if (error.code === 'RAFT_INVALID_ARGUMENT') error.message += hint;
    throw error;
  });
  const result = decodeResult(response);
  return { output: `${output === 'json' ? toJson(result) : toText(result)}\n`, exitCode: exitCodes.done };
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

function toText(result: unknown): string {
  return typeof result === 'string' ? result : inspect(result, untruncated);
}

function toJson(result: unknown): string {
  try {
    return toPlainJson({ result });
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
