import type { KvClient } from '@raft/kv';
import type { CommonOptions } from '../flags/options.js';
import { exitCodes } from '../output/exit-codes.js';
import { itemJson, itemLine } from '../output/print.js';
import type { Request } from '../flags/request.js';
import type { Result } from '../output/result.js';

/** Number of characters to buffer before writing. */
const chunkLength = 65_536;

/** Prints the items as they arrive, in JSON as chunks of one document. If the first page fails, nothing is printed. */
export async function list(
  { prefix, limit, after, level }: Extract<Request, { command: 'list' }>,
  client: Pick<KvClient, 'list'>,
  { output, encoding }: CommonOptions,
  stdout: (output: string) => void | Promise<void>,
): Promise<Result> {
  const asJson = output === 'json';
  let chunk = asJson ? '{"items":[' : '';
  let count = 0;
  // One more than the limit, to know whether there are more.
  for await (const item of client.list(prefix, { limit: limit + 1, after, level })) {
    if (++count > limit) break;
    if (asJson) chunk += `${count > 1 ? ',' : ''}${JSON.stringify(itemJson(item, encoding))}`;
    else chunk += `${itemLine(item, encoding)}\n`;
    if (chunk.length < chunkLength) continue;
    await stdout(chunk);
    chunk = '';
  }
  return { output: asJson ? `${chunk}],"more":${count > limit}}\n` : chunk, exitCode: exitCodes.done };
}
