import type { Raft } from '../../consensus/raft.js';
import { InvalidArgumentError } from '../../errors.js';
import type { NodeId } from '../../types.js';
import { decodeTables } from '../commands/command-names.js';
import type { RowLog } from '../machine/row-log.js';

/**
 * Returns an error if this release seems to rename a table without a version. Its commands would find no rows, and could
 * for example sell every seat again. A release that only lacks a table is a rollback, and keeps that table's rows.
 *
 * Call this once the node has caught up. `own` is its record for `Configuration.commandNames`.
 */
export function validateTables(raft: Raft, rows: RowLog, id: NodeId, own: string): InvalidArgumentError | undefined {
  for (const record of recordsBefore(raft, id, own)) {
    const tables = decodeTables(record);
    const removed = tables.find((table) => !rows.tables.includes(table) && rows.hasRows(table));
    const added = rows.tables.find((table) => !tables.includes(table));
    if (removed !== undefined && added !== undefined)
      return new InvalidArgumentError(
        `this release removes the table ${removed}, which has rows, and adds the table ${added}; the data is unchanged, so keep ${removed} in the definition, or add a version that drops it`,
      );
  }
  return undefined;
}

/** A leader records its own release before it has applied its log, so the latest records may already describe this one. */
function recordsBefore(raft: Raft, id: NodeId, own: string): string[] {
  let { configuration, index } = raft.configurationAt(raft.lastIndex);
  while (configuration.commandNames?.[id] === own) ({ configuration, index } = raft.configurationAt(index - 1));
  return Object.values(configuration.commandNames ?? {});
}
