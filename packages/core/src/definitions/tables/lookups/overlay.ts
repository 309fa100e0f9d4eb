import { keyOf } from '../../keyed/row-ids.js';
import { SortedMap } from '../../keyed/sorted-map.js';
import { SortedPages } from '../../keyed/sorted-pages.js';
import { checkRow } from '../constraints/validation.js';
import type { Listed } from '../indexed-rows.js';
import type { Range } from '../range.js';
import type { IndexSchema, Schema } from '../schema.js';
import type { Draft } from '../drafts.js';
import { IndexedFields } from './indexed-fields.js';
import type { Suspects } from './indexed-fields.js';

/** Tracing the fields of a row takes about as long as comparing it this many times. */
const MAX_WHOLE_RECHECKS = 8;

class Order {
  /** Maps positions to ids. */
  readonly entries = new SortedMap<string>();
  readonly positions = new Map<Draft, string | undefined>();
  /** The drafts that have changed since the last lookup in this order. */
  readonly unplaced: Set<Draft>;
  /** The stored positions of the placed drafts, except for those in `uncounted`. */
  readonly hidden = new SortedPages<string>();
  readonly uncounted: Draft[] = [];
  rechecks = 0;
  fields: IndexedFields | undefined;

  constructor(changed: ReadonlySet<Draft>) {
    this.unplaced = new Set(changed);
  }
}

/**
 * A command's changes to one table, sorted for its lookups. It exists only from the first lookup on.
 *
 * A command may alternate between inserting and listing thousands of times. Sorting all of its changes for each list would be
 * quadratic, so each order keeps its sorted entries, and places only the drafts that have changed since its last lookup.
 */
export class Overlay {
  /** The drafts that the command can change in place. */
  readonly held: Set<Draft> = new Set();
  readonly #schema: Schema;
  readonly #changed = new Set<Draft>();
  readonly #orders = new Map<string, Order>();

  constructor(schema: Schema) {
    this.#schema = schema;
  }

  /** Call this whenever a draft gets another row or view. */
  update(draft: Draft): void {
    if (draft.view === undefined) this.held.delete(draft);
    else this.held.add(draft);
    const isChanged = draft.row !== draft.stored || this.#changed.has(draft);
    if (isChanged) this.#changed.add(draft);
    for (const { fields, unplaced } of this.#orders.values()) {
      fields?.update(draft);
      if (isChanged) unplaced.add(draft);
    }
  }

  knownPositionOf({ path }: IndexSchema, draft: Draft): string | undefined {
    const order = this.#orders.get(path);
    return order === undefined || order.unplaced.has(draft) ? undefined : order.positions.get(draft);
  }

  /** The drafts whose positions the next lookup in this order will compute. */
  unplaced(range: Range): Iterable<Draft> {
    return this.#orderOf(range).unplaced;
  }

  /** Returns the held drafts that may have moved in this order. A logged command rechecks all, because that can reject it. */
  suspects(range: Range, isLogged: boolean): Suspects {
    const { held } = this;
    if (range.index === undefined) return { drafts: [], cost: 0 };
    const order = this.#orderOf(range);
    if (isLogged || ++order.rechecks <= MAX_WHOLE_RECHECKS) return { drafts: held, cost: held.size };
    return (order.fields ??= new IndexedFields(this.#schema.rows, range.index, held)).suspects();
  }

  /** Returns one more row than the limit, if there is one. */
  list(range: Range): Listed[] {
    const { high, limit, low, reverse } = range;
    const found: Listed[] = [];
    if (this.#changed.size === 0) return found;
    for (const { key: position, state: id } of this.#placed(range).entries.range(low, high, reverse))
      if (found.push({ position, id, key: keyOf(id) }) > limit) break;
    return found;
  }

  /** How many rows the command has added to the range, minus those that it has removed. */
  count(range: Range): number {
    const { high, index, low } = range;
    const { entries, hidden, uncounted } = this.#placed(range);
    for (let draft; (draft = uncounted.at(-1)) !== undefined; uncounted.pop()) {
      const position = this.#schema.listedPositionOf(index, draft.id, draft.stored);
      if (position !== undefined) hidden.add(position);
    }
    return entries.count(low, high) - hidden.count(low, high);
  }

  /** Throws if the index cannot hold the draft's row. The cause is usually an invalid row, which the schema describes better. */
  positionOf(index: IndexSchema | undefined, { id, row, stored, table }: Draft): string | undefined {
    try {
      return this.#schema.positionOf(index, id, row);
    } catch (error) {
      if (table.validator !== undefined) checkRow(this.#schema.rows, table.validator, id, row!, stored);
      throw error;
    }
  }

  #orderOf({ order }: Range): Order {
    return this.#orders.getOrInsertComputed(order, () => new Order(this.#changed));
  }

  #placed(range: Range): Order {
    const order = this.#orderOf(range);
    const { entries, positions, uncounted, unplaced } = order;
    for (const draft of unplaced) {
      const [from, to] = [positions.get(draft), this.positionOf(range.index, draft)];
      if (from !== undefined) entries.delete(from);
      if (to !== undefined) entries.put(to, draft.id);
      if (!positions.has(draft)) uncounted.push(draft);
      positions.set(draft, to);
      unplaced.delete(draft);
    }
    return order;
  }
}
