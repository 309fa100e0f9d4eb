import { InvalidArgumentError } from '../../errors.js';
import type { ReadSet } from '../../node/machine/changes.js';
import { wrongType } from '../../util/check-arguments.js';
import { ObjectTable } from '../keyed/table.js';
import type { Build, Index, IndexedRows, Listed, Write } from './indexed-rows.js';
import { encodeCursor, justAfter } from './positions.js';
import { rangeOf } from './range.js';
import type { Range } from './range.js';
import { idOf, isUnchanged, keyOf } from './rows.js';
import type { TableSchema } from './schema.js';
import type { ListOptions, Page } from './types.js';

// These limits decide whether a command in the log is rejected, so they can never change.
const MAX_ROWS = 100_000;
/** A command may have changed any row that it has received, so each of its lists looks at those rows again. */
const MAX_RECHECKS = 2_000_000;

/** A row that the call has used. Each form is undefined if the row does not exist. */
interface Draft {
  readonly table: TableSchema;
  readonly id: string;
  readonly stored: object | undefined;
  /** What would be stored, as of the last look at `view`. */
  row: object | undefined;
  /** The copy that the application has. */
  view: object | undefined;
}

/** The rows that a command has changed, in one order. */
interface Overlay {
  readonly entries: Index;
  readonly placed: Map<Draft, { readonly row: object | undefined; readonly position: string | undefined }>;
}

export interface TransactionOptions {
  readonly isCommand: boolean;
  /** A trial only finds out whether the call would have to wait for an index. */
  readonly isTrial?: boolean;
  readonly reads?: ReadSet | undefined;
}

/** One command or query. It changes only copies, so there is nothing to roll back. */
export class Transaction {
  /** Set if a stored row cannot be migrated or indexed. A fixed release gets another result, so the call must not have one. */
  failure: { readonly error: unknown } | undefined;
  /** The build that a trial has run into. */
  neededBuild: Build | undefined;
  readonly #source: IndexedRows;
  readonly #options: TransactionOptions;
  readonly #drafts = new Map<string, Draft>();
  #overlays: Map<string, Overlay> | undefined;
  #rechecks = 0;
  #hasEnded = false;

  constructor(source: IndexedRows, options: TransactionOptions) {
    this.#source = source;
    this.#options = options;
  }

  /** Calls the application's function with a `db` that works until it returns. */
  run(call: (db: object) => unknown): unknown {
    const db: Record<string, object> = {};
    for (const table of this.#source.schema.tables.values()) {
      db[table.name] = {
        get: (key: unknown) => this.#view(this.#draftOf(table, key)),
        set: (key: unknown, row: unknown) => this.#set(this.#draftToChange(table, key), row),
        delete: (key: unknown) => this.#delete(this.#draftToChange(table, key)),
        list: (options: ListOptions) => this.#list(table, options),
      };
    }
    try {
      return call(db);
    } finally {
      this.#hasEnded = true;
    }
  }

  /** Does everything that can reject the command, and changes nothing. */
  prepare(): Write[] {
    const { schema } = this.#source;
    const writes: Write[] = [];
    for (const draft of this.#drafts.values()) {
      this.#refresh(draft);
      const { id, row, stored, table } = draft;
      if (row === stored || isUnchanged(stored, row)) continue;
      const from = this.#onStored(() => schema.positionsOf(table, id, stored));
      writes.push({ table, id, existed: stored !== undefined, row, from, to: schema.positionsOf(table, id, row) });
    }
    return writes;
  }

  #checkOpen(): void {
    if (this.#hasEnded) throw new InvalidArgumentError('cannot use db after its command or query has returned');
  }

  #draftOf(table: TableSchema, key: unknown): Draft {
    this.#checkOpen();
    if (typeof key !== 'string') throw wrongType(`key of ${table.name}`, 'a string', key);
    const id = idOf(table.name, key);
    let draft = this.#drafts.get(id);
    if (draft !== undefined) return draft;
    if (this.#drafts.size === MAX_ROWS)
      throw new InvalidArgumentError(`a call cannot use more than ${MAX_ROWS} rows; split the work into several calls`);
    this.#options.reads?.scopes.push(id);
    const stored = this.#onStored(() => this.#source.get(id));
    this.#drafts.set(id, (draft = { table, id, stored, row: stored, view: undefined }));
    return draft;
  }

  #draftToChange(table: TableSchema, key: unknown): Draft {
    if (this.#options.isCommand) return this.#draftOf(table, key);
    throw new InvalidArgumentError(`a query must not change the table ${table.name}; use a command`);
  }

  #view(draft: Draft): object | undefined {
    return (draft.view ??= draft.row && this.#source.schema.rows.copy(draft.row));
  }

  #set(draft: Draft, row: unknown): object | undefined {
    draft.row = this.#source.schema.rows.accept(draft.id, row);
    // After `set(key, get(key))`, later changes to that object still count.
    if (row !== draft.view) draft.view = undefined;
    return this.#view(draft);
  }

  #delete(draft: Draft): boolean {
    const existed = draft.row !== undefined;
    draft.row = draft.view = undefined;
    return existed;
  }

  /** Picks up the changes that the command has made in place. */
  #refresh(draft: Draft): void {
    const { id, row, view } = draft;
    if (view !== undefined && !isUnchanged(row, view)) draft.row = this.#source.schema.rows.accept(id, view);
  }

  #list(table: TableSchema, options: ListOptions): Page<unknown> {
    this.#checkOpen();
    const range = rangeOf(table, options);
    const { high, limit, low, order, reverse, scope } = range;
    const changed = this.#options.isCommand ? this.#listChanged(table, range) : [];
    const found = [...this.#listUnchanged(table, range), ...changed];
    if (changed.length > 0) found.sort((a, b) => (a.position < b.position === reverse ? 1 : -1));
    // The row after the page decides whether there is a next page. No later position matters.
    const end = found[limit]?.position;
    if (reverse) this.#options.reads?.ranges.push({ scope, low: end ?? low, high });
    else this.#options.reads?.ranges.push({ scope, low, high: end === undefined ? high : justAfter(end) });
    const keys = found.slice(0, limit).map(({ id }) => keyOf(id));
    const items = keys.map((key) => ({ key, row: this.#view(this.#draftOf(table, key)) }));
    return end === undefined ? { items } : { items, next: encodeCursor(order, found[limit - 1]!.position) };
  }

  #listUnchanged(table: TableSchema, range: Range): Listed[] {
    const build = this.#source.buildOf(table, range.index);
    if (build !== undefined && build.failure === undefined && this.#options.isTrial === true) {
      this.neededBuild ??= build;
      throw new Error('this attempt was interrupted, and will be repeated when the index has been built');
    }
    return this.#onStored(() => {
      if (build !== undefined) this.#source.finish(build);
      return this.#source.list(range, (id) => this.#drafts.get(id)?.row !== this.#drafts.get(id)?.stored);
    });
  }

  #listChanged(table: TableSchema, { high, index, limit, low, order, reverse }: Range): Listed[] {
    this.#rechecks += this.#drafts.size;
    if (this.#rechecks > MAX_RECHECKS)
      throw new InvalidArgumentError(
        `a command cannot call list this often: each call rechecks all rows that the command has used, up to ${MAX_RECHECKS} in total; split the work into several commands`,
      );
    const overlay = (this.#overlays ??= new Map()).get(order) ?? {
      entries: new ObjectTable<string>(),
      placed: new Map(),
    };
    const { entries, placed }: Overlay = overlay;
    this.#overlays.set(order, overlay);
    for (const draft of this.#drafts.values()) {
      if (draft.table !== table) continue;
      if (index !== undefined) this.#refresh(draft);
      const last = placed.get(draft);
      if (draft.row === (last === undefined ? draft.stored : last.row)) continue;
      const position = this.#source.schema.positionOf(index, draft.id, draft.row);
      if (last?.position !== undefined) entries.delete(last.position);
      if (position !== undefined) entries.put(position, draft.id);
      placed.set(draft, { row: draft.row, position });
    }
    const found: Listed[] = [];
    for (const { key, state } of entries.range(low, high, reverse))
      if (found.push({ position: key, id: state }) > limit) break;
    return found;
  }

  /** Remembers an error, because the application may catch it. */
  #onStored<Result>(read: () => Result): Result {
    try {
      return read();
    } catch (error) {
      this.failure ??= { error };
      throw error;
    }
  }
}
