// Splits and checks a client's SQL. SQLite must not see it earlier, because even preparing a PRAGMA can take effect.
import type { DatabaseSync, StatementSync } from 'node:sqlite';
import { InvalidArgumentError } from '@raft/core';
import type { Statement } from './protocol.ts';

export interface Parsed {
  readonly sql: string;
  readonly values: readonly (string | number | bigint | null)[];
  /** In lowercase, without comments. */
  readonly tokens: readonly string[];
}

const MAX_SQL_LENGTH = 100_000;
/** SQLite's limit. Many more would overflow the stack, because `node:sqlite` takes each value as an argument. */
const MAX_VALUES = 32_766;
const space = /[ \t\n\f\r\uFEFF]+|--[^\n]*|\/\*.*?(?:\*\/|$)/s;
const quoted = /'[^']*'?|"[^"]*"?|`[^`]*`?|\[[^\]]*\]?/;
const tokenPattern = new RegExp(`(${space.source})|${quoted.source}|\\?\\d*|[\\w$\\x80-\\uFFFF]+|.`, 'gs');

/** Functions that change the connection or expose the process's memory. */
const unsafeName = /^(load_extension|icu_load_collation|fts3_tokenizer)$/;
/** Our own bookkeeping, and tables and functions that describe one node's file or connection. */
const localName = /^(raft|_rowid_|dbstat|bytecode|tables_used|rtreecheck|(sqlite|pragma|fts5)_\w+)$/;

export function reject(message: string): never {
  throw new InvalidArgumentError(message);
}

export const quote = (name: unknown): string => `"${String(name).replaceAll('"', '""')}"`;

export const changesSchema = ({ tokens }: Parsed): boolean => /^(create|drop|alter)$/.test(tokens[0]!);

export function parseCommand(statement: Statement): Parsed[] {
  const parts = parse(statement);
  for (const part of parts) {
    const { tokens } = part;
    if (changesSchema(part)) {
      if (tokens[1] === 'virtual') reject('virtual tables are not allowed');
      // `prepare` cannot check the body of a trigger or view for recursion.
      if (tokens.includes('with')) reject('WITH is not allowed in a schema change');
    } else if (!/^(insert|update|delete|replace|with)$/.test(tokens[0]!)) {
      reject(`${tokens[0]!.toUpperCase()} is not allowed in a command`);
    }
    checkNames(part, localName);
  }
  return parts;
}

export function parseQuery(statement: Statement): Parsed {
  const [first, ...others] = parse(statement);
  if (others.length > 0 || !/^(select|values|with)$/.test(first!.tokens[0]!)) reject('a query must be one SELECT');
  return first!;
}

export function prepare(connection: DatabaseSync, { sql, tokens }: Parsed): StatementSync {
  // `node:sqlite` cannot interrupt a statement, so endless recursion would hang the node, and again after a restart.
  const plan = tokens.includes('with') ? connection.prepare(`EXPLAIN QUERY PLAN ${sql}`).all() : [];
  if (plan.some(({ detail }) => detail === 'RECURSIVE STEP')) reject('recursive queries are not allowed');
  const prepared = connection.prepare(sql);
  // Otherwise `node:sqlite` throws for a large integer, even for the rowid of an earlier insert.
  prepared.setReadBigInts(true);
  return prepared;
}

/** The argument comes from a client, so it can be any value. UTF-8 cannot store half of a surrogate pair. */
export function checkStatement(statement: Statement | null | undefined): void {
  const { sql, values = [] } = statement ?? {};
  if (!isText(sql) || sql.includes('\0')) reject('sql must be a string of valid Unicode without NUL characters');
  if (sql.length > MAX_SQL_LENGTH) reject(`sql is longer than ${MAX_SQL_LENGTH} characters; pass data in values`);
  if (!Array.isArray(values) || values.length > MAX_VALUES)
    reject(`values must be an array with at most ${MAX_VALUES} elements`);
  const invalid = values.findIndex((value) => !isValue(value));
  if (invalid >= 0)
    reject(`values must be valid Unicode strings, null, or numbers other than NaN, but values[${invalid}] is not`);
}

const isText = (value: unknown): value is string => typeof value === 'string' && value.isWellFormed();

const isValue = (value: unknown): boolean =>
  value === null || isText(value) || (typeof value === 'number' && !Number.isNaN(value));

/** Returns at least one statement. */
function parse(statement: Statement): Parsed[] {
  checkStatement(statement);
  const { sql, values = [] } = statement;
  // `node:sqlite` binds every number as a REAL, so a TEXT column would store 5 as "5.0".
  const bound = values.map((value) => (Number.isSafeInteger(value) ? BigInt(value!) : value));
  const parts = [...split(sql)].map((part) => ({ ...part, values: bound })).filter(({ tokens }) => tokens.length > 0);
  if (parts.length === 0) reject('sql does not contain a statement');
  if (parts.length > 1 && values.length > 0) reject('statements cannot share values; pass an array of statements');
  for (const part of parts) {
    checkNames(part, unsafeName);
    // SQLite would bind NULL in place of a missing value.
    const expected = countParameters(part);
    if (values.length < expected) reject(`too few values: expected ${expected}, but got ${values.length}`);
  }
  return parts;
}

/** A plain `?` gets the number after the largest one so far. */
const countParameters = ({ tokens }: Parsed): number =>
  tokens
    .filter((token) => token.startsWith('?'))
    .reduce((count, token) => (token === '?' ? count + 1 : Math.max(count, Number(token.slice(1)))), 0);

function* split(sql: string): Generator<Omit<Parsed, 'values'>> {
  let tokens: string[] = [];
  let start = 0;
  for (const { 0: token, 1: skipped, index } of sql.matchAll(tokenPattern)) {
    if (skipped !== undefined) continue;
    if (/^[$@:#]/.test(token)) reject('named parameters are not supported; use ?');
    if (token === ';' && !isInsideTrigger(tokens)) {
      yield { sql: sql.slice(start, index), tokens };
      tokens = [];
      start = index + 1;
    } else tokens.push(token.toLowerCase());
  }
  yield { sql: sql.slice(start), tokens };
}

const isInsideTrigger = (tokens: readonly string[]): boolean =>
  /^create (temp |temporary )?trigger\b/.test(tokens.slice(0, 3).join(' ')) && tokens.slice(-2).join('') !== ';end';

/** Checks strings too, because SQLite accepts a string wherever it expects a name. */
function checkNames({ tokens }: Parsed, reserved: RegExp): void {
  const found = tokens.find((token) => reserved.test(/^['"`[]/.test(token) ? token.slice(1, -1) : token));
  if (found !== undefined) reject(`the name ${found} is not allowed; if it is data, pass it in values`);
}
