import { SortedMap } from '../../keyed/sorted-map.js';
import { SortedPages } from '../../keyed/sorted-pages.js';
import type { MigratedRow, MigrationCheck, Model } from '../../model.js';
import { valueIn } from '../positions.js';
import { hasConstraints } from '../schema.js';
import type { Schema } from '../schema.js';
import { KnownProperties } from './known-properties.js';
import { duplicateValue } from './unique.js';
import { validateRow } from './validation.js';

/** Leaves out the tables that a migration only keeps, because their older rows need not be valid. */
export class MigratedRows implements MigrationCheck {
  readonly #schema: Schema;
  /** The tables with a constraint whose rows are converted. */
  readonly #tables = new Set<string>();
  /** The values of all unique indexes. Unlike a `Set`, pages never block the event loop to grow. */
  readonly #taken = new SortedPages<string>();
  /** What each stored item has added to `taken`. */
  readonly #values = new SortedMap<string[]>();
  /** A `split` has many rows with one origin. */
  #last: { readonly origin: unknown; readonly known: KnownProperties } | undefined;

  constructor(steps: readonly Model[]) {
    this.#schema = steps.at(-1)!.schema!;
    for (const [name, table] of this.#schema.tables) {
      const isConverted = steps.some(({ definition, schema }) => definition.split ?? schema?.tables.get(name)?.migrate);
      if (isConverted && hasConstraints(table)) this.#tables.add(name);
    }
  }

  get hasValues(): boolean {
    return this.#values.range('', undefined).next().done !== true;
  }

  forget(source: string): void {
    for (const value of this.#values.get(source)?.state ?? []) this.#taken.delete(value);
    this.#values.delete(source);
  }

  check(source: string, { id, origin, positions, row, table }: MigratedRow): void {
    if (row === undefined || !this.#tables.has(table.name)) return;
    const { rows } = this.#schema;
    if (this.#last?.origin !== origin) this.#last = { origin, known: KnownProperties.anywhereIn(rows, origin) };
    const error = table.validator && validateRow(rows, table.validator, id, row, this.#last!.known);
    if (error !== undefined) throw error;
    for (const [at, index] of table.indexes.entries()) {
      const position = positions[at];
      if (!index.isUnique || position === undefined) continue;
      const value = [table.name, at, valueIn(position)].join('/');
      if (!this.#taken.add(value)) throw duplicateValue(id, index);
      const values = this.#values.get(source)?.state;
      if (values === undefined) this.#values.put(source, [value]);
      else values.push(value);
    }
  }
}
