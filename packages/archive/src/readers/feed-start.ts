import type { Catalog } from '../files/catalog.js';
import type { Backup } from '../files/format.js';
import { type Cursor, cursorGone } from './cursor.js';
import { EarlyCalls, firstTime } from './early-calls.js';
import type { Period } from './period.js';
import type { Rows } from './rows.js';
import type { Selection } from './selection.js';

/** What a feed reads. */
export interface FeedSource {
  readonly catalog: Catalog;
  readonly selection: Selection;
  readonly period: Period;
  /** Resolves with the error if the file is corrupt or missing. */
  load(backup: Backup): Promise<Rows | Error>;
}

export type FeedStart =
  /** The calls at the beginning of the log, which precede `backup`. */
  | { readonly kind: 'early'; readonly backup: Backup; readonly calls: EarlyCalls }
  /** The `initial` rows of `backup`, of which the consumer has `offset`. */
  | { readonly kind: 'initial'; readonly backup: Backup; readonly offset: number }
  /** The log after `loaded`, which has these `rows`. New cursors name `backup`. */
  | { readonly kind: 'rows'; readonly backup: Backup; readonly loaded: Backup; readonly rows: Rows };

/** Finds the start for a consumer without a cursor. */
export async function startOfPeriod(source: FeedSource): Promise<FeedStart> {
  const { catalog, period } = source;
  const { backups } = catalog;
  const oldest = backups[0]!;
  if (!period.hasSince) {
    period.checkBegin(oldest, oldest.history);
    return { kind: 'initial', backup: oldest, offset: 0 };
  }
  const first = backups.findIndex((backup) => !period.isBefore(backup, backup.history));
  for (const backup of backups.slice(0, first < 0 ? backups.length : first).toReversed()) {
    const rows = await source.load(backup);
    if (!(rows instanceof Error)) return { kind: 'rows', backup, loaded: backup, rows };
  }
  return earlyStart(source, oldest, 0);
}

export async function startOfCursor(source: FeedSource, cursor: Cursor): Promise<FeedStart> {
  const { backups, directory, lostBackups, ranges } = source.catalog;
  const backup =
    backups.find(({ id }) => id === (cursor.backup || cursor.next)) ??
    lostBackups.find(({ id }) => id === cursor.backup);
  if (backup === undefined) throw cursorGone(directory);
  const { index, offset } = cursor;
  if (cursor.backup === '') return offset > 0 ? { kind: 'initial', backup, offset } : earlyStart(source, backup, index);
  // An earlier backup of the same range leads to the same rows. So does a later one that was in progress when the cursor passed it.
  const leadsThere = ({ history, number }: Backup): boolean => history === backup.history && number <= backup.number;
  const range = ranges.findLast((each) => each.backups.some(leadsThere) && each.until.index >= backup.index);
  const passed = backups.filter((each) => each.history === backup.history && !leadsThere(each) && each.index < index);
  for (const loaded of [...(range?.backups.filter(leadsThere).toReversed() ?? []), ...passed]) {
    const rows = await source.load(loaded);
    if (!(rows instanceof Error)) return { kind: 'rows', backup: leadsThere(loaded) ? backup : loaded, loaded, rows };
  }
  throw cursorGone(directory);
}

async function earlyStart(source: FeedSource, backup: Backup, after: number): Promise<FeedStart> {
  const { catalog, period, selection } = source;
  const { from, number } = catalog.histories[0]!;
  const first = { index: from + 1, time: await firstTime(catalog.directory, backup) };
  // A range begins at its backup, even if the log has only later calls.
  if (!catalog.beginsAtFounding && period.needsCallsBefore(backup, backup.history)) period.checkSince(first, number);
  period.checkBegin(first, number);
  return { kind: 'early', backup, calls: new EarlyCalls(selection, period, { backup, time: first.time, after }) };
}
