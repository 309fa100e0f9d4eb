import type { KvChange, KvClient } from '@raft/kv';
import type { Encoding } from '../encoding.js';
import { exitCodes } from '../output/exit-codes.js';
import type { CommonOptions } from '../flags/options.js';
import { itemLine, jsonOf, shown } from '../output/print.js';
import type { Request } from '../flags/request.js';
import type { Result } from '../output/result.js';
import type { CommandContext } from './context.js';

/** Prints a line for each change, until `limit` or an interrupt. */
export async function watch(
  { select, from, limit }: Extract<Request, { command: 'watch' }>,
  client: Pick<KvClient, 'watch'>,
  options: CommonOptions,
  context: Pick<CommandContext, 'stdout' | 'interrupted'>,
): Promise<Result> {
  const signal = context.interrupted?.();
  const watching = client.watch(select, {
    from,
    signal,
    ...(options.isTimeoutGiven ? { timeoutMs: options.timeoutMs } : {}),
  });
  let count = 0;
  try {
    for await (const change of watching) {
      await context.stdout(
        `${options.output === 'json' ? changeJson(change, options.encoding) : changeLine(change, options.encoding)}\n`,
      );
      if (++count === limit) break;
    }
  } catch (error) {
    if (signal?.aborted !== true) throw error;
  }
  return { output: '', exitCode: exitCodes.done };
}

function changeLine(change: KvChange, encoding: Encoding): string {
  const what = change.type === 'put' ? itemLine(change, encoding) : shown(change.key, encoding);
  return `${change.revision}\t${change.type}\t${what}`;
}

function changeJson(change: KvChange, encoding: Encoding): string {
  const { type, revision, key } = change;
  return JSON.stringify({
    type,
    revision,
    ...jsonOf(type === 'put' ? { key, value: change.value } : { key }, encoding),
    ephemeral: type === 'put' ? change.ephemeral : undefined,
  });
}
