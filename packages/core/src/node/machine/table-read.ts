export interface TableInfo {
  readonly name: string;
  /** Undefined while a `split` is still filling the table. */
  readonly rows: number | undefined;
  readonly indexes: readonly string[];
  /** As in `NodeStatus.tables`. `list` cannot read such a table. */
  readonly isUnknown?: boolean;
}

/** Reads the applied rows of `defineTables` without one of the application's queries. */
export interface TableBrowser {
  tables(): TableInfo[];
  /** Returns the end of the background build that `list` would otherwise finish in one step. */
  buildOf(table: string, index: string | undefined): Promise<void> | undefined;
  /** Like `db[table].list`. Throws `InvalidArgumentError`, also for an unknown table. */
  list(
    table: string,
    options: object,
  ): { readonly items: { readonly key: string; readonly row: unknown }[]; readonly next?: string };
}

export interface TableReadOptions<Result> {
  /** The read waits until this table, or this index of it, has been built. */
  readonly table: string | undefined;
  readonly index: string | undefined;
  /** `browser` is undefined unless the active version has tables. */
  run(browser: TableBrowser | undefined): Result;
}

/**
 * Takes the place of a query, so that it is confirmed, queued and timed out like one. No codec decodes to this class, so a client
 * that may only send queries cannot browse.
 */
export class TableRead {
  readonly options: TableReadOptions<unknown>;

  constructor(options: TableReadOptions<unknown>) {
    this.options = options;
  }

  waitIn(browser: TableBrowser | undefined): Promise<void> | undefined {
    const { table, index } = this.options;
    return table === undefined ? undefined : browser?.buildOf(table, index);
  }
}
