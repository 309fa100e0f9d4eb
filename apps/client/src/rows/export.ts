import { readRows } from '@raft/archive';
import type { Point, RowsSource } from '@raft/archive';
import { UsageError } from '@raft/cli/internal';
import type { ClusterClient } from '@raft/service';
import { fetchTables } from '@raft/service/internal';
import { describeBackup } from '../backup/inspect.js';
import type { CommandContext } from '../commands/context.js';
import type { CommonOptions } from '../flags/options.js';
import type { ExportRowsRequest, SavedRowsRequest } from '../flags/rows-request.js';
import { noOutput } from '../output/result.js';
import type { Result } from '../output/result.js';
import { explainFileError } from './file-error.js';
import { Meter } from './meter.js';
import { printRows } from './print.js';
import type { Row } from './print.js';
import { warnIfLate } from './read-archive.js';

export async function exportRows(
  request: ExportRowsRequest,
  client: ClusterClient,
  { isTimeoutGiven, timeoutMs }: CommonOptions,
  context: CommandContext,
): Promise<Result> {
  const { table } = request;
  // A typo should not cost the cluster a backup, which may not even list its tables.
  const names = table === undefined ? [] : (await fetchTables(client)).map(({ name }) => name);
  if (table !== undefined && !names.includes(table))
    throw new UsageError(`cannot export ${JSON.stringify(table)}: no such table; the tables are ${names.join(', ')}`);
  const meter = new Meter(context.progress, 'taking a snapshot');
  const backup: ClusterClient['backup'] = (options) =>
    client.backup({ ...options, timeoutMs: isTimeoutGiven ? timeoutMs : undefined });
  const rows = rowsOf({ backup }, request, meter, context);
  await printRows(rows, request, context.stdout, meter).finally(() => meter.stop());
  return noOutput;
}

export async function printSavedRows(request: SavedRowsRequest, context: CommandContext): Promise<Result> {
  const { path, isArchive, table, key } = request;
  const meter = new Meter(context.progress, `reading ${path}`);
  async function* rows(): AsyncGenerator<Row, void> {
    let isEmpty = true;
    for await (const row of rowsOf(path, request, meter, context)) {
      isEmpty = false;
      yield row;
    }
    if (!isEmpty || isArchive || table === undefined || key !== undefined) return;
    // `readRows` has rejected an unknown table if it could.
    if ((await describeBackup(path)).tables === undefined)
      throw new UsageError(
        `the backup has no rows in ${JSON.stringify(table)}: the table is empty or does not exist, and this backup does not list its tables`,
      );
  }
  try {
    if (isArchive && request.at === undefined) await warnIfLate(path, context);
    await printRows(rows(), request, context.stdout, meter);
    return noOutput;
  } catch (error) {
    throw explainFileError(error, `cannot read ${path}`);
  } finally {
    meter.stop();
  }
}

function rowsOf(
  source: RowsSource,
  { table, key, at }: Pick<ExportRowsRequest, 'table' | 'key'> & { readonly at?: Point | undefined },
  { onProgress }: Meter,
  { interrupted, isPrompt }: CommandContext,
): AsyncIterable<Row> {
  // There is no partial file to remove, and a write to a pipe can block, so Ctrl-C keeps its default outside the prompt.
  const signal = isPrompt === true ? interrupted?.() : undefined;
  return readRows(source, { tables: table === undefined ? undefined : [table], key, at, signal, onProgress });
}
