import type { ClusterClient } from '@raft/service';
import { fetchRows, fetchTables, MAX_PAGE_ROWS, rangeOfKey } from '@raft/service/internal';
import type { CommandContext } from '../commands/context.js';
import type { CommonOptions } from '../flags/options.js';
import type { ListRowsRequest } from '../flags/rows-request.js';
import { table as formatTable } from '../output/print.js';
import { noOutput, result } from '../output/result.js';
import type { Result } from '../output/result.js';
import { Meter } from './meter.js';
import { printRows } from './print.js';
import type { Row } from './print.js';

export async function listTables(client: ClusterClient, options: CommonOptions): Promise<Result> {
  const tables = await fetchTables(client);
  const cells = tables.map(({ name, rows, indexes, isUnknown }) => [
    name,
    String(rows ?? '-'),
    isUnknown === true ? '(not in the definition)' : indexes.join(', '),
  ]);
  return result(options, `${formatTable([['TABLE', 'ROWS', 'INDEXES'], ...cells]).join('\n')}\n`, { tables });
}

/** Each page is a linearizable read, but the table can change between pages. */
export async function listRows(
  request: ListRowsRequest,
  client: ClusterClient,
  { progress, stdout, warn }: CommandContext,
): Promise<Result> {
  const { table, key, index, match, start, limit } = request;
  const range = key === undefined ? { index, match, from: start } : rangeOfKey(key);
  let next: string | undefined;
  async function* rows(): AsyncGenerator<Row, void> {
    let left = limit;
    do {
      const page = await fetchRows(client, { table, ...range, after: next, limit: Math.min(left, MAX_PAGE_ROWS) });
      for (const item of page.items) yield { table, ...item };
      left -= page.items.length;
      next = page.next;
    } while (next !== undefined && left > 0);
  }
  const meter = new Meter(progress, 'waiting for the rows');
  await printRows(rows(), request, stdout, meter).finally(() => meter.stop());
  if (next !== undefined)
    warn(`printed only the first ${limit} rows; raise --limit${index === undefined ? ', or use --all' : ''}`);
  return noOutput;
}
