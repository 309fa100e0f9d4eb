import { isObject } from '../../../serializer/objects.js';
import { keyOf } from '../../keyed/row-ids.js';
import type { RowFormat } from '../rows.js';
import type { IndexSchema } from '../schema.js';
import type { Draft } from '../drafts.js';

export interface Suspects {
  readonly drafts: Iterable<Draft>;
  /** The work of finding and rechecking them, as a number of whole rows. */
  readonly cost: number;
}

type Fields = Record<string | symbol, unknown>;

/** Comparing a whole row takes about as long as comparing this many primitive fields. */
const FIELDS_PER_ROW = 100;

/**
 * Watches the fields that an index's function has read, in the rows that a command holds.
 *
 * Suppose that an import updates the users that it finds by email, and inserts the others. Before `find` reports a miss, it must
 * know that the command has not given that email to an earlier user in place. Nothing reports such a change, and comparing
 * each earlier row whole would take seconds for a batch of thousands. But the function depends only on its arguments, so a row
 * cannot have moved while the fields that the function read are unchanged. Comparing those takes a few nanoseconds per row.
 */
export class IndexedFields {
  readonly #rows: RowFormat;
  readonly #index: IndexSchema;
  /** The drafts with a new row or view, whose fields have yet to be traced. */
  readonly #untraced: Set<Draft>;
  /** The drafts for which the function has done more than read fields, or has thrown. */
  readonly #opaque = new Set<Draft>();
  /** Each other draft has the same position in `drafts`, `views` and each column. */
  readonly #slots = new Map<Draft, number>();
  readonly #drafts: Draft[] = [];
  readonly #views: Fields[] = [];
  /** For each field that the function has read in any row, its value in each draft's `row`. */
  readonly #columns = new Map<string | symbol, unknown[]>();

  constructor(rows: RowFormat, index: IndexSchema, held: ReadonlySet<Draft>) {
    this.#rows = rows;
    this.#index = index;
    this.#untraced = new Set(held);
  }

  update(draft: Draft): void {
    this.#untraced.add(draft);
  }

  suspects(): Suspects {
    // A new column reads the row of every draft with a slot, so the deleted ones must be gone first.
    for (const draft of this.#untraced) this.#remove(draft);
    for (const draft of this.#untraced) {
      if (draft.view !== undefined) this.#add(draft);
      this.#untraced.delete(draft);
    }
    const views = this.#views;
    const drafts = [...this.#opaque];
    let cost = drafts.length;
    for (const [field, values] of this.#columns) {
      cost += views.length / FIELDS_PER_ROW;
      for (let slot = 0; slot < views.length; slot++) {
        const before = values[slot];
        const now = views[slot]![field];
        if (before === now) continue;
        cost++;
        if (!isObject(before) || !this.#rows.isUnchanged(before, now)) drafts.push(this.#drafts[slot]!);
      }
    }
    // However many fields a row has, it counts at most once.
    return { drafts, cost: Math.min(cost, views.length + this.#opaque.size) };
  }

  #add(draft: Draft): void {
    const fields = this.#trace(draft);
    if (fields === undefined) return void this.#opaque.add(draft);
    for (const field of fields)
      this.#columns.getOrInsertComputed(field, () => this.#drafts.map(({ row }) => (row as Fields)[field]));
    this.#slots.set(draft, this.#drafts.length);
    this.#drafts.push(draft);
    this.#views.push(draft.view as Fields);
    for (const [field, values] of this.#columns) values.push((draft.row as Fields)[field]);
  }

  /** The last draft takes over the slot. */
  #remove(draft: Draft): void {
    this.#opaque.delete(draft);
    const slot = this.#slots.get(draft);
    if (slot === undefined) return;
    this.#slots.set(this.#drafts.at(-1)!, slot);
    this.#slots.delete(draft);
    for (const list of [this.#drafts, this.#views, ...this.#columns.values()] as unknown[][]) {
      list[slot] = list.at(-1);
      list.pop();
    }
  }

  /** Returns the fields that the function reads. */
  #trace({ id, row }: Draft): (string | symbol)[] | undefined {
    // The methods and getters of a class can read private fields.
    if (Object.getPrototypeOf(row) !== Object.prototype) return undefined;
    const fields: (string | symbol)[] = [];
    let isOpaque = false;
    const traced = new Proxy(this.#rows.copy(row!) as Fields, {
      get: (target, field) => (fields.push(field), target[field]),
      has: (target, field) => ((isOpaque = true), field in target),
      ownKeys: (target) => ((isOpaque = true), Reflect.ownKeys(target)),
      getOwnPropertyDescriptor: (target, field) => ((isOpaque = true), Reflect.getOwnPropertyDescriptor(target, field)),
    });
    try {
      this.#index.of.call(undefined, traced, keyOf(id));
    } catch {
      // The row is then compared whole, and a lookup that needs its position reports the error.
      return undefined;
    }
    return isOpaque ? undefined : fields;
  }
}
