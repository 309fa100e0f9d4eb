import type { Backup } from '../files/format.js';
import type { Cursor, CursorFormat } from './cursor.js';
import { type AnyChange, type AnyEvent, changeOf } from './events.js';
import type { Rows } from './rows.js';

const EVENT_ROWS = 1000;
/** An event also ends once its rows are this large. */
const EVENT_BYTES = 4 * 2 ** 20;

/** What takes a consumer from the rows `old`, or from none, to the `rows` of a backup. */
export interface Difference {
  readonly old: Rows | undefined;
  readonly rows: Rows;
  readonly backup: Backup;
  /** The rows that differ. Cursors count them, so their order cannot change. */
  readonly ids: readonly string[];
  readonly cause: Exclude<AnyEvent['cause'], 'call'>;
}

export async function differenceOf(
  old: Rows | undefined,
  rows: Rows,
  backup: Backup,
  isLost: boolean,
): Promise<Difference> {
  const ids = old === undefined ? await rows.ids() : rows === old ? [] : await rows.idsChangedSince(old);
  return { old, rows, backup, ids, cause: causeOf(old, isLost, ids.length > 0) };
}

function causeOf(old: Rows | undefined, isLost: boolean, differs: boolean): Difference['cause'] {
  if (old === undefined) return 'initial';
  if (isLost) return 'gap';
  if (old.version === undefined) return 'migration';
  return differs ? 'gap' : 'checkpoint';
}

/** Yields at least one event. `from` is where the consumer is, which may be within the difference. */
export function* eventsOf(difference: Difference, from: Cursor, cursors: CursorFormat): Generator<AnyEvent, void> {
  const { backup, cause, ids, old, rows } = difference;
  const { index, time, version } = backup;
  const { offset } = from;
  const end = { backup: backup.id, index, time: rows.time.now, next: '', offset: 0 };
  for (let at = offset, isLast = false; !isLast;) {
    const changes: AnyChange[] = [];
    for (let bytes = 0; at < ids.length && changes.length < EVENT_ROWS && bytes < EVENT_BYTES; at++) {
      const id = ids[at]!;
      changes.push(changeOf(id, old?.get(id), rows.get(id)));
      bytes += (rows.bytesOf(id)?.length ?? 0) + (old?.bytesOf(id)?.length ?? 0);
    }
    isLast = at >= ids.length;
    const cursor = cursors.encode(isLast ? end : { ...from, offset: at });
    yield { cursor, index, time, cause, ...(!isLast && { more: true }), version, changes };
  }
}
