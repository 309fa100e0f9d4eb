import { createHash } from 'node:crypto';
import type { DatabaseSync, SQLOutputValue } from 'node:sqlite';
import { setImmediate } from 'node:timers/promises';
import { isCausedBySql } from './commands.ts';
import type { Rows, Statement } from './protocol.ts';
import { parseQuery, prepare, quote, reject } from './sql.ts';

const MAX_RESULT_LENGTH = 1_000_000;
const SLICE_MS = 4;

export function select(reader: DatabaseSync, query: Statement): Rows {
  try {
    const parsed = parseQuery(query);
    const statement = prepare(reader, parsed);
    if (statement.columns().length === 0) reject('a query must be one SELECT');
    statement.setReadBigInts(true);
    const rows = [];
    let length = 0;
    for (const found of statement.iterate(...parsed.values)) {
      const row = Object.fromEntries(Object.entries(found).map(([name, value]) => [name, toJson(value)]));
      length += JSON.stringify(row).length;
      if (length > MAX_RESULT_LENGTH) reject(`the result is longer than ${MAX_RESULT_LENGTH} characters; use LIMIT`);
      rows.push(row);
    }
    return rows;
  } catch (error) {
    // Only the message of a `RaftError` reaches a remote client.
    if (isCausedBySql(error)) reject(error.message);
    throw error;
  }
}

function toJson(value: SQLOutputValue): string | number | null {
  if (value instanceof Uint8Array) return value.toBase64();
  if (typeof value !== 'bigint') return value;
  return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
}

/** Hashes the schema and all rows, and yields to the event loop every few milliseconds. */
export async function hashRows(connection: DatabaseSync, signal: AbortSignal): Promise<string> {
  const schema = connection.prepare('SELECT type, name, sql FROM sqlite_schema ORDER BY name, type').all();
  const hash = createHash('sha256').update(JSON.stringify(schema));
  const tables = schema.filter(({ type, name }) => type === 'table' && name !== 'raft');
  let yieldAt = 0;
  for (const { name } of tables) {
    const scan = connection.prepare(`SELECT * FROM ${quote(name)} NOT INDEXED`);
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
