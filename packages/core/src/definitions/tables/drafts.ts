import { keyOf } from '../keyed/row-ids.js';
import { SortedMap } from '../keyed/sorted-map.js';
import type { Listed } from './indexed-rows.js';
import type { Range } from './range.js';
import type { Schema, TableSchema } from './schema.js';

/** A row that a call has used. Each form is undefined if the row does not exist. */
export interface Draft {
  readonly table: TableSchema;
  readonly id: string;
  readonly stored: object | undefined;
  /** What would be stored, as of the last look at `view`. */
  row: object | undefined;
  /** The copy that the application has. */
  view: object | undefined;
  /** An earlier draft with the same key, in another table. */
  readonly sameKey: Draft | undefined;
}

interface Order {
  /** Maps positions to ids. */
  readonly entries: SortedMap<string>;
  readonly positions: Map<Draft, string | undefined>;
  /** The drafts that have changed since the last list in this order. */
  readonly unplaced: Set<Draft>;
}

/**
 * A command's changes to one table, sorted for its lists. It exists only from the first list on.
 *
 * A command may alternate between inserting and listing thousands of times. Sorting all of its changes for each list would be
 * quadratic, so each order keeps its sorted entries, and places only the drafts that have changed since its last list.
 */
export class Overlay {
  /** The drafts that the command can change in place. */
  readonly held: Set<Draft> = new Set();
  readonly #changed = new Set<Draft>();
  readonly #orders = new Map<string, Order>();

  /** Call this whenever a draft gets another row or view. */
  update(draft: Draft): void {
    if (draft.view === undefined) this.held.delete(draft);
    else this.held.add(draft);
    if (draft.row === draft.stored && !this.#changed.has(draft)) return;
    this.#changed.add(draft);
    for (const { unplaced } of this.#orders.values()) unplaced.add(draft);
  }

  /** Returns one more row than the limit, if there is one. */
  list(schema: Schema, { high, index, limit, low, order, reverse }: Range): Listed[] {
    if (!this.#orders.has(order))
      this.#orders.set(order, { entries: new SortedMap(), positions: new Map(), unplaced: new Set(this.#changed) });
    const { entries, positions, unplaced } = this.#orders.get(order)!;
    for (const draft of unplaced) {
      const [from, to] = [positions.get(draft), schema.positionOf(index, draft.id, draft.row)];
      if (from !== undefined) entries.delete(from);
      if (to !== undefined) entries.put(to, draft.id);
      positions.set(draft, to);
      unplaced.delete(draft);
    }
    const found: Listed[] = [];
    for (const { key: position, state: id } of entries.range(low, high, reverse))
      if (found.push({ position, id, key: keyOf(id) }) > limit) break;
    return found;
  }
}
