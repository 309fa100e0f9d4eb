// Runs commands so that every node gets the same rows and the same outcome.
import type { DatabaseSync } from 'node:sqlite';
import { InvalidArgumentError } from '@raft/core';
import type { Applied } from '@raft/core';
import type { Command, Outcome } from './protocol.ts';
import { ResultRows } from './rows.ts';
import { changesSchema, parseCommand, prepare, quote, reject } from './sql.ts';
import type { Parsed } from './sql.ts';

/** Functions that depend on the clock, on randomness or on the connection, with their argument counts (-1 for any). */
const dateFunctions = { date: -1, time: -1, datetime: -1, julianday: -1, unixepoch: -1, strftime: -1, timediff: 2 };
const unpredictable = {
  ...dateFunctions,
  current_date: 0,
  current_time: 0,
  current_timestamp: 0,
  random: 0,
  randomblob: 1,
  changes: 0,
  total_changes: 0,
  last_insert_rowid: 0,
};

export function setUpWriter(writer: DatabaseSync): void {
  // A client could corrupt the regular tables in which a virtual table keeps its data, and corruption stops the node.
  const virtual = writer.prepare("SELECT name FROM pragma_table_list WHERE type = 'virtual'").get();
  if (virtual !== undefined) reject(`cannot replicate virtual table ${quote(virtual['name'])}; drop it first`);
  writer.exec('CREATE TABLE IF NOT EXISTS raft (id INTEGER PRIMARY KEY, applied)');
  writer.exec('INSERT OR IGNORE INTO raft (id, applied) VALUES (1, 0)');
  for (const [name, length] of Object.entries(unpredictable)) {
    const fail = () => reject(`${name} is not deterministic; pass the value in the command instead`);
    // Keep the built-in signature. Otherwise this connection would accept a schema that no other connection can load.
    Object.defineProperty(fail, 'length', { value: length });
    writer.function(name, { varargs: length < 0, deterministic: name in dateFunctions }, fail);
  }
  limitRowids(writer);
}

export function setAppliedIndex(writer: DatabaseSync, index: number): void {
  // `run` would throw if the last inserted rowid is not a safe integer.
  writer.exec(`UPDATE raft SET applied = ${index}`);
}

/**
 * Gives the command a dedicated transaction. A savepoint would not isolate it from the rest of its batch: deferred
 * foreign keys are checked only by COMMIT, and a ROLLBACK conflict clause or trigger undoes the whole transaction.
 */
export function execute(writer: DatabaseSync, { command, index }: Applied<Command>): Outcome {
  let dropsTable = false;
  try {
    const statements = [command].flat().flatMap(parseCommand);
    // With foreign keys on, DROP TABLE runs ON DELETE actions, so rebuilding a table would delete its child rows.
    dropsTable = statements.some(({ tokens }) => tokens[0] === 'drop' && tokens[1] === 'table');
    // SQLite ignores this pragma inside a transaction.
    if (dropsTable) writer.exec('PRAGMA foreign_keys = off');
    writer.exec('BEGIN IMMEDIATE');
    let changes = 0;
    let returned: ResultRows | undefined;
    for (const statement of statements) {
      if (changesSchema(statement)) changeSchema(writer, statement);
      else if (statement.tokens.includes('returning'))
        changes += runReturning(writer, statement, (returned ??= new ResultRows()));
      else changes += run(writer, statement);
    }
    if (dropsTable) checkForeignKeys(writer);
    setAppliedIndex(writer, index);
    writer.exec('COMMIT');
    return { changes, ...(returned && { rows: returned.rows }) };
  } catch (error) {
    if (writer.isTransaction) writer.exec('ROLLBACK');
    if (!isCausedBySql(error)) throw error;
    setAppliedIndex(writer, index);
    return { error: error.message.slice(0, 1000) };
  } finally {
    if (dropsTable) writer.exec('PRAGMA foreign_keys = on');
  }
}

/**
 * Returns whether every node gets the same error for the statement. Local errors, such as a full disk or a lock, must
 * stop the node instead, because the other nodes have applied the statement.
 */
export function isCausedBySql(error: unknown): error is Error {
  const { errcode = 0, code } = error as { errcode?: number; code?: string };
  // Node.js throws this while it converts a large integer for one of the functions that we replaced.
  if (code === 'ERR_OUT_OF_RANGE') return true;
  // SQLITE_ERROR, TOOBIG, CONSTRAINT, MISMATCH and RANGE.
  return error instanceof InvalidArgumentError || [1, 18, 19, 20, 25].includes(errcode & 0xff);
}

function run(writer: DatabaseSync, statement: Parsed): number {
  const prepared = prepare(writer, statement);
  if (!changesSchema(statement) && prepared.columns().length > 0)
    reject('a command cannot return rows without RETURNING; use a query');
  return Number(prepared.run(...statement.values).changes);
}

/** Unlike `lastInsertRowid`, the rows do not depend on what this connection has run before. */
function runReturning(writer: DatabaseSync, statement: Parsed, result: ResultRows): number {
  const before = result.rows.length;
  result.add(prepare(writer, statement).iterate(...statement.values));
  return result.rows.length - before;
}

function changeSchema(writer: DatabaseSync, statement: Parsed): void {
  const temporary = writer.prepare('SELECT name FROM temp.sqlite_schema');
  for (const { name } of temporary.all()) writer.exec(`DROP TRIGGER temp.${quote(name)}`);
  run(writer, statement);
  if (temporary.get() !== undefined) reject('a temporary table, view or trigger would be lost on restart');
  // CREATE TABLE AS renames duplicate columns to a:1, a:2 and so on, and uses random numbers after a:4.
  const renamed = `SELECT 1 FROM sqlite_schema WHERE type = 'table' AND sql GLOB '*:4"*:[0-9]*"*'`;
  if (statement.tokens.includes('as') && writer.prepare(renamed).get() !== undefined)
    reject('too many columns have the same name; rename them with AS');
  limitRowids(writer);
}

/** Checks the tables in order of their names, so that every node reports the same violation. */
function checkForeignKeys(writer: DatabaseSync): void {
  const check = writer.prepare('SELECT parent FROM pragma_foreign_key_check(?)');
  for (const { name } of writer.prepare("SELECT name FROM sqlite_schema WHERE type = 'table' ORDER BY name").all()) {
    const parent = check.get(name!)?.['parent'];
    if (parent !== undefined)
      reject(`FOREIGN KEY constraint failed: ${quote(name)} refers to a missing row of ${quote(parent)}`);
  }
}

/** After the largest possible rowid, SQLite picks rowids at random, or reports a full disk with AUTOINCREMENT. */
function limitRowids(writer: DatabaseSync): void {
  const tables = "SELECT name FROM pragma_table_list WHERE type = 'table' AND NOT wr AND name NOT GLOB 'sqlite_*'";
  for (const { name } of writer.prepare(`${tables} AND name != 'raft' ORDER BY name`).all()) {
    for (const event of ['INSERT', 'UPDATE']) {
      writer.exec(`CREATE TEMP TRIGGER ${quote(`${event} ${String(name)}`)} BEFORE ${event} ON main.${quote(name)}
        WHEN new._rowid_ > 9.2e18 BEGIN SELECT raise(ABORT, 'a rowid must be at most 9.2e18'); END`);
    }
  }
}
