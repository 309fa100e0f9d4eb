import { RaftError } from '@raft/core';
import { HistoryGoneError } from '@raft/kv';
import type { KvChange, KvClient } from '@raft/kv';
import type { Encoding } from '../encoding.js';
import type { CommonOptions } from '../flags/options.js';
import type { Request } from '../flags/request.js';
import { exitCodes } from '../output/exit-codes.js';
import type { Result } from '../output/result.js';
import { entryLine, firstLine, lastLine } from './record.js';

interface ExportContext {
  /** Resolves when the output has been written. */
  stdout(output: string): void | Promise<void>;
  progress?(line: string): void;
  note?(text: string): void;
}

/**
 * Prints a consistent copy of the store in constant memory. Each page is read at a different revision, so it is
 * followed by the intervening changes to keys that were already printed. Later pages cover the other keys. A changed
 * key appears more than once, and its last line wins.
 *
 * Keys with a TTL or a lease are left out. A lease belongs to a live client of this cluster, and the time that a TTL has
 * left is meaningless when the export is imported. A key that gains either during the export is printed as deleted.
 */
export async function exportStore(
  { prefix }: Extract<Request, { command: 'export' }>,
  client: Pick<KvClient, 'listPage' | 'changes'>,
  { encoding }: Pick<CommonOptions, 'encoding'>,
  { stdout, progress, note }: ExportContext,
): Promise<Result> {
  const select = { prefix };
  let { next } = await client.changes(select, 0);
  let text = `${firstLine}\n`;
  let after: Uint8Array | undefined;
  let count = 0;
  let omitted = 0;
  const ticker = setInterval(() => progress?.(`${count} keys`), 1000);
  try {
    for (let hasMore = true; hasMore;) {
      const { items, more } = await client.listPage(prefix, { after });
      hasMore = more;
      after = items.at(-1)?.key ?? after;
      count += items.length;
      for (const item of items) {
        if (item.ephemeral) omitted++;
        else text += `${entryLine(item, item.revision, encoding)}\n`;
      }
      // An upper bound on the revision of the page.
      const last = (await client.changes(select, 0)).next;
      do {
        const found = await client.changes(select, next);
        ({ next } = found);
        text += linesOfChanges(found.changes, more ? after : undefined, encoding);
        await stdout(text);
        text = '';
      } while (next < last);
    }
  } catch (error) {
    if (!(error instanceof HistoryGoneError)) throw error;
    const reason = 'the export failed: more changes were made while it ran than the servers keep in their history';
    throw new RaftError(error.code, `${reason}; try again with a faster destination`, { cause: error });
  } finally {
    clearInterval(ticker);
  }
  if (omitted > 0) note?.(`left out ${omitted} ${omitted === 1 ? 'key' : 'keys'} with a TTL or a lease`);
  return { output: `${lastLine(next - 1, omitted)}\n`, exitCode: exitCodes.done };
}

/** Formats the changes to keys up to and including `last`, or to all keys if it is undefined. */
function linesOfChanges(changes: readonly KvChange[], last: Uint8Array | undefined, encoding: Encoding): string {
  return changes
    .filter(({ key }) => last === undefined || Buffer.compare(key, last) <= 0)
    .map((change) => {
      const value = change.type === 'put' && !change.ephemeral ? change.value : undefined;
      return `${entryLine({ key: change.key, value }, change.revision, encoding)}\n`;
    })
    .join('');
}
