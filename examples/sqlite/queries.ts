import { createHash } from 'node:crypto';
import type { DatabaseSync } from 'node:sqlite';
import { setImmediate } from 'node:timers/promises';
import { isCausedBySql } from './commands.ts';
import type { Rows, Statement } from './protocol.ts';
import { ResultRows } from './rows.ts';
import { parseQuery, prepare, quote, reject } from './sql.ts';

const SLICE_MS = 4;

export function select(reader: DatabaseSync, query: Statement): Rows {
  try {
    const parsed = parseQuery(query);
    const statement = prepare(reader, parsed);
    if (statement.columns().length === 0) reject('a query must be one SELECT');
    const result = new ResultRows();
    result.add(statement.iterate(...parsed.values));
    return result.rows;
  } catch (error) {
    // Only the message of a `RaftError` reaches a remote client.
    if (isCausedBySql(error)) reject(error.message);
    throw error;
  }
}

/** Hashes the schema and all rows, and yields to the event loop every few milliseconds. */
export async function hashRows(connection: DatabaseSync, signal: AbortSignal): Promise<string> {
  const schema = connection.prepare('SELECT type, name, sql FROM sqlite_schema ORDER BY name, type').all();
  const hash = createHash('sha256').update(JSON.stringify(schema));
  const tables = schema.filter(({ type, name }) => type === 'table' && name !== 'raft');
  // A virtual generated column is not stored, and computing it can fail.
  const stored = connection.prepare('SELECT name FROM pragma_table_xinfo(?) WHERE hidden != 2');
  let yieldAt = 0;
  for (const { name } of tables) {
    const columns = stored.all(name!).map((column) => quote(column['name']));
    const scan = connection.prepare(`SELECT ${columns.join()} FROM ${quote(name)} NOT INDEXED`);
    hash.update('table');
    scan.setReadBigInts(true);
    for (const row of scan.iterate()) {
      for (const value of Object.values(row)) {
        const data = value instanceof Uint8Array ? value : String(value);
        hash.update(`${value === null ? 'null' : typeof value} ${data.length} `).update(data);
      }
      if (performance.now() < yieldAt) continue;
      await setImmediate();
      signal.throwIfAborted();
      yieldAt = performance.now() + SLICE_MS;
    }
  }
  return hash.digest('hex');
}
