import { findDifference } from '../../serializer/difference.js';
import { isBuffer, isObject, withContents } from '../../serializer/objects.js';
import { requireSync } from '../../util/callbacks.js';
import { checkObject } from '../../util/check-arguments.js';
import { isBytes } from '../../util/realms.js';
import { copyAnyState } from '../format.js';
import { LazyRow } from '../keyed/sorted-map.js';
import type { Guard, Item, Model } from '../model.js';
import { itemsOf } from '../keyed/pairs.js';
import { boundsOf } from './range.js';
import { idOf, keyOf, nameOf, tableOf } from '../keyed/row-ids.js';
import type { TableSchema } from './schema.js';

/** Returns the rows that `items` of the previous version become, in order. Each row is converted on first use. */
export function migrateToTables(before: Model, model: Model, items: readonly Item[], guard: Guard): Item[] {
  if (before.schema !== undefined) return migrateRows(before, model, items, guard);
  return before.isKeyed ? splitObjects(before, model, items, guard) : splitState(before, model, items[0]!.state, guard);
}

function migrateRows(before: Model, model: Model, items: readonly Item[], guard: Guard): Item[] {
  const schema = model.schema!;
  // Every format holds JSON. Otherwise, each of the built-in ones holds values that the others would change or refuse.
  const checksKeptRows = Boolean(before.format.types) && before.format.types !== model.format.types;
  const load = (old: unknown, id: string): unknown =>
    old &&
    guard(
      () => nameOf(id),
      () => {
        const { migrate } = schema.tableOf(id)!;
        const row = before.schema!.rows.copy(old);
        if (migrate === undefined) return accept(model, id, row, true);
        return accept(model, id, requireSync(migrate(row, keyOf(id)), 'migrate'), mayLoseBuffer(before, model, old));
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
      isKept = table !== undefined || !before.schema!.tables.has(name);
      if (isKept && table === undefined && model.rowEncoding === undefined)
        guard(() => `the table ${name}`, rejectUnknownTable);
    }
    if (isKept) rows.push(table && (table.migrate || checksKeptRows) ? new LazyRow(item, load) : item);
  }
  return rows;
}

/** `structuredCodec()` turns a `Buffer` into a `Uint8Array`. Released migrations rely on that, but only for one that they create. */
const mayLoseBuffer = (before: Model, model: Model, old: unknown): boolean =>
  before.format.types === 'all' &&
  model.format.types === true &&
  [...withContents([old])].some((value) => isBytes(value) && isBuffer(value));

/** Returns the copy to store. If `mustBeExact`, throws if that differs from `row`. */
function accept(model: Model, id: string, row: unknown, mustBeExact: boolean): object {
  const stored = model.schema!.rows.accept(id, row, true);
  const difference = mustBeExact ? findDifference(row, stored, 'row') : undefined;
  if (difference === undefined) return stored;
  throw new Error(`${difference}: convert it in the migration, or keep the codec and replicate of previous`);
}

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
        const mustBeExact = mayLoseBuffer(before, model, old);
        return new Map(rows.map(([name, row]) => [name, accept(model, idOf(name, key), row, mustBeExact)]));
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

function splitState(before: Model, model: Model, old: unknown, guard: Guard): Item[] {
  const schema = model.schema!;
  const mustBeExact = mayLoseBuffer(before, model, old);
  const load = (row: unknown, id: string): unknown =>
    guard(
      () => 'the state',
      () => accept(model, id, row, mustBeExact),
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
