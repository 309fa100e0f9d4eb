import { keyOf, nameOf } from '../../keyed/row-ids.js';
import type { Listed, Write } from '../indexed-rows.js';
import { valueIn } from '../positions.js';
import { rangeOfValue } from '../range.js';
import type { Range } from '../range.js';
import type { IndexSchema, TableSchema } from '../schema.js';
import { violation } from './violation.js';

/** Lists the rows as they were before the command. */
type ListStored = (table: TableSchema, range: Range, isSkipped: (key: string) => boolean) => Listed[];

/**
 * Throws if a write gives a row a unique value that another row has at the end of the command. A row may keep its value, even if
 * that is a duplicate which a release without the index has stored.
 */
export function checkUnique(writes: readonly Write[], list: ListStored): void {
  /** For each unique index, the writes that move a row in it, by key. */
  let moves: Map<IndexSchema, Map<string, Write>> | undefined;
  for (const write of writes) {
    const { id, oldPositions, positions, table } = write;
    for (let at = 0; at < positions.length; at++) {
      const index = table.indexes[at]!;
      if (!index.isUnique || positions[at] === oldPositions[at]) continue;
      moves ??= new Map();
      moves.getOrInsertComputed(index, () => new Map()).set(keyOf(id), write);
    }
  }
  for (const [index, moved] of moves ?? []) {
    const taken = new Set<string>();
    const hasMoved = (key: string): boolean => moved.has(key);
    for (const { id, positions, table } of moved.values()) {
      const position = positions[table.indexes.indexOf(index)];
      if (position === undefined) continue;
      const value = valueIn(position);
      if (taken.has(value) || list(table, rangeOfValue(index, value), hasMoved).length > 0)
        throw duplicateValue(id, index);
      taken.add(value);
    }
  }
}

/** The other row's key may be a secret, such as a token, so the error does not name it. */
export function duplicateValue(id: string, { name }: IndexSchema): Error {
  const message = `cannot store ${nameOf(id)}: another row has the same value in the unique index ${name}`;
  return violation('RAFT_DUPLICATE_VALUE', id, message, { index: name });
}
