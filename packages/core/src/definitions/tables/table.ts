import { InvalidArgumentError } from '../../errors.js';
import { checkType } from '../../util/check-arguments.js';
import { checkSync } from '../definition.js';
import type { RowFunction } from './schema.js';
import type { Table } from './types.js';

type Indexes = ReadonlyMap<string, RowFunction>;

/** A table may come from another copy of this package. */
const INDEXES = Symbol.for('raft.tableIndexes');

/**
 * Declares a table for {@link defineTables}, with string keys and rows of the type `Row`.
 *
 * Only the compiler checks that type, so validate untrusted input in your commands. By default, a row must be a JSON
 * object.
 *
 * @example
 * ```ts
 * import { table } from '@raft/core';
 *
 * const users = table<{ name: string; email: string }>().index('byEmail', (user) => [user.email]);
 * ```
 */
export function table<Row extends object>(): Table<Row>;
export function table(...extra: unknown[]): object {
  if (extra.length > 0)
    throw new InvalidArgumentError('table takes no arguments; add an index with table().index(name, of)');
  return withIndexes(new Map());
}

function withIndexes(indexes: Indexes): object {
  return {
    [INDEXES]: indexes,
    index(name: string, of: RowFunction, ...extra: unknown[]) {
      checkType('name of an index', name, 'string');
      checkType(`index ${name}`, of, 'function');
      checkSync('the index ', { [name]: of });
      if (extra.length > 0) throw new InvalidArgumentError(`invalid index ${name}: an index takes no options`);
      if (indexes.has(name)) throw new InvalidArgumentError(`the index ${name} is defined twice`);
      return withIndexes(new Map([...indexes, [name, of]]));
    },
  };
}

/** Undefined unless `value` is a result of {@link table}. */
export const indexesOf = (value: unknown): Indexes | undefined =>
  Reflect.get(Object(value), INDEXES) as Indexes | undefined;
