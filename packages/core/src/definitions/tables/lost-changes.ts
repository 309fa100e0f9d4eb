import type { Draft } from './drafts.js';
import type { RowFormat } from './rows.js';

/** Bounds the memory of a command that calls `set` in a long loop. */
const MAX_OBJECTS = 100_000;

/**
 * Finds changes to objects that look like a row, but are not stored. `set` leaves two of those behind: its argument, of which it
 * stores a copy, and the row that it replaces, which the caller of a helper function may still hold.
 *
 * Members inspect different calls, so nothing here may affect the outcome of a command.
 */
export class LostChanges {
  readonly #rows: RowFormat;
  /** Each object, with its contents when it stopped being the row. */
  readonly #objects = new Map<unknown, { readonly draft: Draft; readonly was: object }>();

  constructor(rows: RowFormat) {
    this.#rows = rows;
  }

  /** Call this before `set` replaces the draft's row with `row`, its copy of `given`. */
  willSet(draft: Draft, given: unknown, row: object): void {
    if (this.#objects.size >= MAX_OBJECTS) this.#objects.clear();
    this.#objects.set(given, { draft, was: row });
    this.willReplace(draft);
  }

  /** Also call this before a delete, because the command may set the row again. */
  willReplace(draft: Draft): void {
    const { id, view } = draft;
    if (view === undefined) return;
    try {
      const was = this.#rows.isUnchanged(draft.row, view) ? draft.row! : this.#rows.accept(id, view);
      this.#objects.set(view, { draft, was });
    } catch {
      // A command may replace a row that it has made invalid.
      this.#objects.delete(view);
    }
  }

  /** Returns the id of a row that lacks a change. The drafts must be up to date. */
  find(drafts: Iterable<Draft>): string | undefined {
    for (const { view } of drafts) this.#objects.delete(view);
    for (const [object, { draft, was }] of this.#objects) {
      if (draft.row === undefined || !this.#rows.differs(was, object)) continue;
      if (!this.#hasChanges(draft.row, was, object as object)) return draft.id;
    }
    return undefined;
  }

  /** Whether the changes from `was` to `object` have reached the row in another way, such as `set(key, { ...object })`. */
  #hasChanges(row: object, was: object, object: object): boolean {
    const differs = (stored: object, key: string): boolean =>
      this.#rows.differs(Reflect.get(stored, key) as object, Reflect.get(object, key));
    const changed = Object.keys({ ...was, ...object }).filter((key) => differs(was, key));
    return changed.length > 0 && !changed.some((key) => differs(row, key));
  }
}
