import { findDifference } from '../../serializer/difference.js';
import { isObject } from '../../serializer/objects.js';
import { requireSync } from '../../util/callbacks.js';
import { checkObject } from '../../util/check-arguments.js';
import { copyAnyState } from '../format.js';
import type { Format } from '../format.js';
import { LazyRow } from '../keyed/sorted-map.js';
import type { Guard, Item, Model } from '../model.js';
import { itemsOf } from '../keyed/pairs.js';
import { boundsOf } from './range.js';
import { idOf, keyOf, nameOf, tableOf } from '../keyed/row-ids.js';
import type { Schema, TableSchema } from './schema.js';

/** Returns the rows that `items` of the previous version become, in order. Each row is converted on first use. */
export function migrateToTables(before: Model, model: Model, items: readonly Item[], guard: Guard): Item[] {
  if (before.schema !== undefined) return migrateRows(before.schema, model, items, guard);
  return before.isKeyed ? splitObjects(before, model, items, guard) : splitState(model, items[0]!.state, guard);
}

function migrateRows(before: Schema, model: Model, items: readonly Item[], guard: Guard): Item[] {
  const schema = model.schema!;
  const load = (old: unknown, id: string): unknown =>
    old &&
    guard(
      () => nameOf(id),
      () => {
        const { migrate } = schema.tableOf(id)!;
        return schema.rows.accept(id, requireSync(migrate!(before.rows.copy(old), keyOf(id)), 'migrate'));
      },
    );
  const rows: Item[] = [];
  let table: TableSchema | undefined;
  let isKept = false;
  let end = '';
  for (const item of items) {
    // The items are in order, so each table is looked up only once.
    if (item.key >= end) {
      const name = tableOf(item.key);
      [table, end] = [schema.tables.get(name), boundsOf({ name }).high];
      // With `replicate: 'rows'`, there may be rows of a table that only another release defines. Only `migrate` drops rows.
      isKept = table !== undefined || !before.tables.has(name);
      if (isKept && table === undefined && model.rowEncoding === undefined)
        guard(() => `the table ${name}`, rejectUnknownTable);
    }
    if (isKept) rows.push(table?.migrate === undefined ? item : new LazyRow(item, load));
  }
  return rows;
}

/** The migration of a table that has none, in a version with another built-in format. */
export const keepRow =
  (format: Format): ((row: object) => object) =>
  (row: object): object => {
    const difference = findDifference(row, format.copy(row, 'row'), 'row');
    if (difference === undefined) return row;
    throw new Error(`${difference}: convert it in migrate, or keep the codec and replicate of previous`);
  };

function rejectUnknownTable(): never {
  throw new Error(
    "it has rows, but neither version defines it; add it to previous, and then keep it or set it to 'drop'",
  );
}

/**
 * Splitting all objects in one step would block the event loop for seconds. So each table gets a placeholder for each object,
 * whose state is undefined if `split` returns no such row.
 */
function splitObjects(before: Model, model: Model, items: readonly Item[], guard: Guard): Item[] {
  const schema = model.schema!;
  const split = (old: unknown, key: string): Map<string, object> =>
    guard(
      () => `the object ${JSON.stringify(key)}`,
      () => {
        const rows = callSplit(model, copyAnyState(before.format, old), key);
        return new Map(rows.map(([name, row]) => [name, schema.rows.accept(idOf(name, key), row)]));
      },
    );
  const objects = items.map((item) => new LazyRow(item, split));
  const rows: Item[] = [];
  for (const name of [...schema.tables.keys()].toSorted()) {
    const pick = (all: unknown): unknown => (all as Map<string, object>).get(name);
    for (const object of objects) rows.push(new LazyRow(object, pick, idOf(name, object.key)));
  }
  return rows;
}

function splitState(model: Model, old: unknown, guard: Guard): Item[] {
  const schema = model.schema!;
  const load = (row: unknown, id: string): unknown =>
    guard(
      () => 'the state',
      () => schema.rows.accept(id, row),
    );
  const split = (): Item[] => {
    const results = new Map(callSplit(model, old));
    const rows: Item[] = [];
    for (const name of [...schema.tables.keys()].toSorted()) {
      const pairs = results.get(name);
      if (!isObject(pairs) || !(Symbol.iterator in pairs))
        throw new Error(`split must return a list of [key, row] pairs for the table ${name}, or [] to leave it empty`);
      for (const item of itemsOf(pairs as Iterable<unknown>, ` in the table ${name}`))
        rows.push(new LazyRow(item, load, idOf(name, item.key)));
    }
    return rows;
  };
  return guard(() => 'the state', split);
}

function callSplit(
  { definition, schema }: Model,
  ...args: [old: unknown, key?: string]
): [table: string, value: unknown][] {
  const result = requireSync(definition.split!(...args), 'split');
  checkObject('result of split', result);
  const unknown = Object.keys(result).find((name) => !schema!.tables.has(name));
  if (unknown !== undefined) throw new Error(`split returned ${unknown}, which is not a table`);
  return Object.entries(result).filter(([, value]) => value !== undefined);
}
