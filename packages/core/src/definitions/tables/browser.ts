import { InvalidArgumentError } from '../../errors.js';
import type { TableBrowser, TableInfo } from '../../node/machine/table-read.js';
import type { IndexedRows } from './indexed-rows.js';
import { Transaction } from './transaction.js';
import type { Page } from './types.js';

type Db = Record<string, { list(options: object): Page<unknown> }>;

export function browserOf(contents: IndexedRows): TableBrowser {
  const defined = contents.schema.tables;

  function tables(): TableInfo[] {
    const counts = contents.rowCounts() ?? [];
    const rows = new Map(counts.map((count) => [count.name, count.rows]));
    return [
      ...[...defined.values()].map(({ name, indexes }) => ({
        name,
        rows: rows.get(name),
        indexes: indexes.map((index) => index.name),
      })),
      ...counts.filter(({ isUnknown }) => isUnknown).map((count) => ({ ...count, indexes: [] })),
    ];
  }

  function unlistable(table: string): InvalidArgumentError {
    const problem = tables().some(({ name }) => name === table)
      ? "this server's definition lacks it; export its rows with raft-client rows --all"
      : `no such table; the tables are ${[...defined.keys()].join(', ')}`;
    return new InvalidArgumentError(`cannot list ${JSON.stringify(table)}: ${problem}`);
  }

  return {
    tables,
    buildOf(name, indexName) {
      const table = defined.get(name);
      const index = table?.indexes.find((each) => each.name === indexName);
      const build = table && contents.buildOf(table, index);
      // A failed build never ends, and `list` reports its error.
      if (build === undefined || build.failure !== undefined) return undefined;
      return new Promise((resolve) => void build.waiting.push(resolve));
    },
    list(table, options) {
      if (!defined.has(table)) throw unlistable(table);
      const transaction = new Transaction(contents, { isCommand: false });
      return transaction.run((db) => (db as Db)[table]!.list(options)) as Page<unknown>;
    },
  };
}
