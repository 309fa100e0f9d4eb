import type { KvClient } from '@raft/kv';
import { members, snapshot, status, transferLeader } from './administer.js';
import type { AdministeredCluster } from './administer.js';
import { exitCodes, NotDoneError } from '../output/exit-codes.js';
import { exportStore } from '../backup/export.js';
import { importStore } from '../backup/import.js';
import { bench } from './bench.js';
import { check } from './check.js';
import { configure } from './configure.js';
import { list } from './list.js';
import type { CommonOptions } from '../flags/options.js';
import { jsonOf, rawOf, shown } from '../output/print.js';
import type { Request } from '../flags/request.js';
import { result } from '../output/result.js';
import type { Result } from '../output/result.js';
import { readValue } from './value.js';
import { watch } from './watch.js';
import type { StreamContext } from './watch.js';

export type Client = AdministeredCluster &
  Pick<KvClient, 'get' | 'set' | 'delete' | 'compareAndSet' | 'list' | 'listPage' | 'watch' | 'changes' | 'check'>;

export interface CommandContext extends StreamContext {
  /** Prints a human-readable notice to stderr. */
  note(text: string): void;
  progress?(line: string): void;
}

/** Runs the request. Rejects with errors that `exitCodeOf` knows. */
export async function execute(
  request: Request,
  client: Client,
  options: CommonOptions,
  context: CommandContext,
): Promise<Result> {
  switch (request.command) {
    case 'get':
      return get(request, client, options);
    case 'set': {
      const { revision } = await client.set(request.key, await readValue(request.value));
      return result(options, 'ok\n', { done: true, revision });
    }
    case 'delete':
      return remove(request.key, client, options);
    case 'cas':
      return compareAndSet(request, client, options);
    case 'list':
      return list(request, client, options, context.stdout);
    case 'watch':
      return watch(request, client, options, context);
    case 'export':
      return exportStore(request, client, options, context);
    case 'import':
      return importStore(request, client, options, context);
    case 'status':
      return status(client, options);
    case 'members':
      return members(request, client, options, context.note);
    case 'transfer-leader':
      return transferLeader(request.server, client, options);
    case 'snapshot':
      return snapshot(request.server, client, options);
    case 'check':
      return check(client, options);
    case 'configure':
      return configure(request, client, options);
    case 'bench':
      return bench(request, client, options, context);
  }
}

async function get(
  { key, level }: Extract<Request, { command: 'get' }>,
  client: Client,
  options: CommonOptions,
): Promise<Result> {
  const found = await client.get(key, { level });
  if (found === undefined) return absent(key, options);
  const { value, revision } = found;
  if (options.output === 'raw') return { output: value, exitCode: exitCodes.done };
  return result(options, rawOf(value, options.encoding), {
    found: true,
    ...jsonOf({ key, value }, options.encoding),
    revision,
  });
}

async function remove(key: Uint8Array, client: Client, options: CommonOptions): Promise<Result> {
  const { existed, revision } = await client.delete(key);
  return existed ? result(options, 'ok\n', { done: true, revision }) : absent(key, options);
}

/** Reports a missing key: as a normal result with JSON output, otherwise on stderr with stdout left empty. */
function absent(key: Uint8Array, options: CommonOptions): Result {
  if (options.output !== 'json') {
    throw new NotDoneError(`key ${shown(key, options.encoding)} not found`, exitCodes.keyNotFound);
  }
  return result(options, '', { found: false, ...jsonOf({ key }, options.encoding) }, exitCodes.keyNotFound);
}

async function compareAndSet(
  { key, expected, value }: Extract<Request, { command: 'cas' }>,
  client: Client,
  options: CommonOptions,
): Promise<Result> {
  const outcome = await client.compareAndSet(key, expected, await readValue(value));
  if (outcome.swapped) return result(options, 'ok\n', { done: true, revision: outcome.revision });
  const { current } = outcome;
  if (options.output === 'text') {
    const now = current ? `${shown(current.value, options.encoding)} (revision ${current.revision})` : 'absent';
    throw new NotDoneError(`not set: the key is ${now}`, exitCodes.failed);
  }
  const item = jsonOf(current ? { key, value: current.value } : { key }, options.encoding);
  return result(options, '', { done: false, ...item, revision: current?.revision ?? null }, exitCodes.failed);
}
