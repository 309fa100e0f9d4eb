import { createHash } from 'node:crypto';
import { createReadStream, mkdirSync } from 'node:fs';
import { rename, rm, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { backup, DatabaseSync } from 'node:sqlite';
import type { Applied, Codec, StateMachine } from '@raft/core';

export interface Statement {
  readonly sql: string;
  readonly values?: readonly (string | number | null)[];
}
export type Outcome = { readonly changes: number } | { readonly error: string };

const json = <T>(): Codec<T> => ({
  encode: (value) => new TextEncoder().encode(JSON.stringify(value)),
  decode: (bytes) => JSON.parse(new TextDecoder().decode(bytes)),
});

const withBigInts = (_: string, value: unknown): unknown => (typeof value === 'bigint' ? [`${value}`] : value);

const changesRows = /^\s*(insert|update|delete|replace)\b/i;
const changesTables = /^\s*(create|drop|alter)\b/i;
/**
 * Matches statements that could undo acknowledged commands, modify the table that stores the applied index, or expose
 * state that differs between nodes.
 */
const forbidden = /\b(rollback|raft|pragma_\w+)\b/i;
const unpredictable = ['random', 'randomblob', 'date', 'time', 'datetime', 'julianday', 'unixepoch', 'strftime'];
unpredictable.push('timediff', 'current_date', 'current_time', 'current_timestamp');
// These depend on the connection, so they are reset when a node restarts.
unpredictable.push('changes', 'total_changes', 'last_insert_rowid');

/**
 * Returns whether every node gets the same error for the statement. Local errors, such as a full disk or a lock, must
 * stop the node instead, because the other nodes have applied the statement.
 */
function isDeterministic(error: unknown): boolean {
  const { errcode } = error as { errcode?: number };
  // SQLITE_ERROR, TOOBIG, CONSTRAINT, MISMATCH and RANGE. An error without a code comes from our own checks below.
  return errcode === undefined || [1, 18, 19, 20, 25].includes(errcode & 0xff);
}

/** A replicated SQLite database. Each node has its own file. */
export class Database implements StateMachine<Statement, Outcome, Statement, readonly unknown[]> {
  readonly codec = json<Statement>();
  readonly resultCodec = json<Outcome>();
  readonly #path: string;
  #writer!: DatabaseSync;
  #reader!: DatabaseSync;

  constructor(path: string) {
    this.#path = path;
    mkdirSync(dirname(path), { recursive: true });
    this.#open();
  }

  appliedIndex(): number {
    return this.#reader.prepare('SELECT applied FROM raft').get()?.['applied'] as number;
  }

  apply(entries: readonly Applied<Statement>[]): Outcome[] {
    this.#writer.exec('BEGIN');
    const outcomes = entries.map(({ command }) => this.#execute(command));
    this.#writer.prepare('UPDATE raft SET applied = ?').run(entries.at(-1)!.index);
    this.#writer.exec('COMMIT');
    return outcomes;
  }

  query({ sql, values = [] }: Statement): readonly unknown[] {
    return this.#reader.prepare(sql).all(...values);
  }

  async *snapshot(): AsyncGenerator<Uint8Array> {
    const copy = `${this.#path}.copy`;
    const view = new DatabaseSync(this.#path, { readOnly: true });
    try {
      // After its first read, a transaction sees a fixed version of the database while `apply` continues to write.
      view.exec('BEGIN; SELECT applied FROM raft');
      await backup(view, copy);
      yield* createReadStream(copy);
    } finally {
      view.close();
      await rm(copy, { force: true });
    }
  }

  /** Files with equal tables can differ, for example in their change counters, so `check` compares the rows instead. */
  digest(): string {
    const hash = createHash('sha256');
    const schema = this.#reader.prepare('SELECT type, name, sql FROM sqlite_schema ORDER BY name').all();
    hash.update(JSON.stringify(schema));
    for (const { type, name } of schema) {
      if (type !== 'table' || name === 'raft') continue;
      const rows = this.#reader.prepare(`SELECT * FROM "${String(name).replaceAll('"', '""')}"`);
      rows.setReadBigInts(true);
      for (const row of rows.iterate()) hash.update(JSON.stringify([name, row], withBigInts));
    }
    return hash.digest('hex');
  }

  async restore(chunks: AsyncIterable<Uint8Array>, index = 0): Promise<void> {
    const next = `${this.#path}.next`;
    for (const left of [next, `${next}-wal`, `${next}-shm`]) await rm(left, { force: true });
    await writeFile(next, chunks);
    const restored = new DatabaseSync(next);
    restored.prepare('UPDATE raft SET applied = ?').run(index);
    // Closing a database syncs it and removes its WAL file, which must not be applied to the replacement.
    restored.close();
    this.close();
    await rename(next, this.#path);
    this.#open();
  }

  close(): void {
    this.#reader.close();
    this.#writer.close();
  }

  #open(): void {
    this.#writer = new DatabaseSync(this.#path);
    this.#writer.exec('PRAGMA journal_mode = wal; CREATE TABLE IF NOT EXISTS raft (id INTEGER PRIMARY KEY, applied)');
    this.#writer.exec('INSERT OR IGNORE INTO raft VALUES (1, 0)');
    for (const name of unpredictable) {
      this.#writer.function(name, { varargs: true }, () => {
        throw new Error(`${name} is not deterministic; pass the value in the command instead`);
      });
    }
    this.#reader = new DatabaseSync(this.#path, { readOnly: true });
  }

  #execute({ sql, values = [] }: Statement): Outcome {
    const isSchemaChange = changesTables.test(sql);
    if (!(isSchemaChange || changesRows.test(sql)) || forbidden.test(sql))
      return { error: `statement is not allowed as a command: ${sql}` };
    this.#writer.exec('SAVEPOINT command');
    try {
      const { changes } = this.#writer.prepare(sql).run(...values);
      if (this.#writer.prepare('SELECT 1 FROM temp.sqlite_schema').get() !== undefined)
        throw new Error('a temporary table would be lost on restart; create a regular table instead');
      // After a schema change, `changes` still holds the count of an earlier statement.
      return { changes: isSchemaChange ? 0 : changes };
    } catch (error) {
      if (!isDeterministic(error)) throw error;
      this.#writer.exec('ROLLBACK TO command');
      return { error: (error as Error).message };
    } finally {
      this.#writer.exec('RELEASE command');
    }
  }
}
