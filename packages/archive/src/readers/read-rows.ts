import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { type BackupOptions, InvalidArgumentError } from '@raft/core';
import { checkOptional, checkOptions, keyOf, tableOf } from '@raft/core/internal';
import { type BackupVisitor, readBackup } from '../files/backup-file.js';
import { openArchive } from '../files/catalog.js';
import { checkTables } from './check-tables.js';
import { throwIfAborted } from './load.js';
import { startPacing } from './pace.js';
import { toPoint } from './points.js';
import { replay, type ReplayOptions } from './replay.js';
import { Rows } from './rows.js';
import { type AnyRows, Selection, type SelectionOptions } from './selection.js';

/** The directory of an archive, the path of a backup, or a client or node that takes a backup now. */
export type RowsSource = string | { backup(options?: BackupOptions): AsyncIterable<Uint8Array> };

export interface RowsOptions<Rows = AnyRows, Name extends keyof Rows = keyof Rows>
  extends SelectionOptions<Rows, Name>, ReplayOptions {}

/** Check `table` to narrow the type of `row`. */
export type TableRow<Rows = AnyRows, Name extends keyof Rows = keyof Rows> = {
  [Table in Name]: { readonly table: Table; readonly key: string; readonly row: Rows[Table] };
}[Name];

/**
 * Yields the rows as they were at one log index, ordered by table and key. A backup or a cluster may use either mode of tables.
 * Throws `RAFT_HISTORY_GONE`, with the nearest points, if an archive does not have the rows at `at`.
 */
export async function* readRows<Of = AnyRows, Name extends keyof Of & string = keyof Of & string>(
  source: RowsSource,
  options: RowsOptions<Of, Name> = {},
): AsyncGenerator<TableRow<Of, Name>, void> {
  if (typeof source !== 'string' && typeof source?.backup !== 'function')
    throw new InvalidArgumentError('source must be the path of an archive or a backup, or a client');
  checkOptions('readRows', options, ['stateMachine', 'tables', 'key', 'at', 'signal', 'onProgress']);
  checkOptional('onProgress', options.onProgress, 'function');
  const at = toPoint('at', options.at);
  const selection = new Selection(options);
  const isArchive = typeof source === 'string' && (await stat(source)).isDirectory();
  const rows = await (isArchive
    ? fromArchive(source, selection, { ...options, at })
    : fromBackup(source, selection, options));
  const pace = startPacing();
  for (const id of await rows.ids()) {
    const pause = pace();
    if (pause !== undefined) await pause;
    throwIfAborted(options.signal);
    yield { table: tableOf(id), key: keyOf(id), row: rows.get(id) } as TableRow<Of, Name>;
  }
}

async function fromArchive(directory: string, selection: Selection, options: ReplayOptions): Promise<Rows> {
  const catalog = await openArchive(directory);
  await checkTables(catalog, selection);
  return (await replay(catalog, selection, options, false)).rows;
}

async function fromBackup(source: RowsSource, selection: Selection, options: ReplayOptions): Promise<Rows> {
  const { at, onProgress, signal } = options;
  if (at !== undefined) throw new InvalidArgumentError('at needs an archive: a backup or a cluster has only one point');
  const stored = new Set<string>();
  const read = (visitor: BackupVisitor): ReturnType<typeof readBackup> =>
    readBackup(typeof source === 'string' ? createReadStream(source) : source.backup({ signal }), {
      ...visitor,
      row(id, bytes) {
        stored.add(tableOf(id));
        visitor.row!(id, bytes);
      },
      progress(bytes, totalBytes) {
        throwIfAborted(signal);
        onProgress?.({ bytes, totalBytes });
      },
    });
  const rows = await Rows.load(read, selection);
  // Without that list, a misspelled table cannot be told from an empty one.
  const { tables } = rows.contents.info;
  const known = new Set([...stored, ...(tables ?? [])]);
  if (tables !== undefined && !selection.knowsTables(known)) selection.checkTables(known);
  return rows;
}
