import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, onTestFinished, test } from 'vitest';
import { temporaryDirectory } from '../../tests/support/cleanup.js';
import { execute, setUpWriter } from './commands.ts';
import { Database } from './database.ts';
import { Codecs } from './protocol.ts';
import type { Command, Statement } from './protocol.ts';

const { codec, resultCodec, queryCodec, answerCodec } = new Codecs();
const insert = 'INSERT INTO t (a) VALUES (?)';
const schema = 'CREATE TABLE t (id INTEGER PRIMARY KEY, a UNIQUE)';

/** Passes every value through its codec, as for a remote client. */
function open(path = join(temporaryDirectory(), 'db')) {
  const database = new Database(path);
  onTestFinished(() => database.close());
  const apply = (command: Command) => database.apply([{ index: database.appliedIndex() + 1, term: 1, command }])[0]!;
  const send = (command: Command) => resultCodec.decode(resultCodec.encode(apply(codec.decode(codec.encode(command)))));
  const run = (sql: string, values: Statement['values'] = []) => send({ sql, values });
  const query = (sql: string, values: Statement['values'] = []) =>
    answerCodec.decode(answerCodec.encode(database.query(queryCodec.decode(queryCodec.encode({ sql, values })))));
  if (database.appliedIndex() === 0) run(schema);
  return { path, database, apply, send, run, query };
}

test('stores, finds and returns each accepted value unchanged', () => {
  const { run, query } = open();
  for (const a of [Infinity, -Infinity, Number.MAX_VALUE, 5e-324, 2 ** 53, 0.1, '', '9e999', 'a\0b', '\uFEFF😀']) {
    expect(run(`${insert} RETURNING a`, [a])).toEqual({ changes: 1, rows: [{ a }] });
    expect(query('SELECT a FROM t WHERE a = ?', [a])).toEqual([{ a }]);
  }
});

test.each<[string, unknown]>([
  ['NaN', { sql: insert, values: [NaN] }],
  ['undefined', { sql: insert, values: [undefined] }],
  ['a sparse array', { sql: insert, values: Object.assign([], { length: 1 }) }],
  ['a Date', { sql: insert, values: [new Date(NaN)] }],
  ['half of a surrogate pair in a value', { sql: insert, values: ['\ud83d'] }],
  ['half of a surrogate pair in the SQL', { sql: "INSERT INTO t (a) VALUES ('\ud83d')" }],
  ['200,000 values', { sql: insert, values: Array.from({ length: 200_000 }, () => 1) }],
  ['a missing statement', undefined],
])('rejects %s before it enters the log, and also in apply', (_, given) => {
  const statement = given as Statement;
  const invalid = expect.objectContaining({ code: 'RAFT_INVALID_ARGUMENT' });
  for (const command of [statement, [statement]]) expect(() => codec.encode(command)).toThrow(invalid);
  expect(() => queryCodec.encode(statement)).toThrow(invalid);
  const { apply, query } = open();
  expect(apply(statement)).toEqual({ error: expect.stringContaining('must be') });
  expect(query('SELECT * FROM t')).toEqual([]);
});

test('accepts as many values as SQLite does, but not fewer than the statement has parameters', () => {
  const { run } = open();
  const values = Array.from({ length: 32_766 }, (_, at) => at);
  expect(run('INSERT INTO t (a) VALUES (?32766) RETURNING a', values)).toEqual({ changes: 1, rows: [{ a: 32_765 }] });
  expect(run('INSERT INTO t VALUES (?, ?)', [5])).toEqual({ error: 'too few values: expected 2, but got 1' });
  expect(run('INSERT INTO t VALUES (?2, ?)', [5, 6])).toEqual({ error: 'too few values: expected 3, but got 2' });
  expect(run("INSERT INTO t VALUES (?1, ?1 || '?') -- ?", [5])).toEqual({ changes: 1 });
});

test('keeps running after the insert of a rowid that is not a safe integer', () => {
  const { run } = open();
  expect(run('INSERT INTO t VALUES (9000000000000000001, 1)')).toEqual({ changes: 1 });
  expect(run('CREATE TABLE u (a)')).toEqual({ changes: 0 });
  expect(run(insert, [1])).toEqual({ error: expect.stringContaining('UNIQUE') });
  expect(run(`${insert} RETURNING id`, [2])).toEqual({ changes: 1, rows: [{ id: '9000000000000000002' }] });
});

test('returns the same ids on a member that has restarted', () => {
  const [running, stopped] = [open(), open()];
  for (const { run } of [running, stopped]) run('INSERT INTO t (a) VALUES (10), (20)');
  stopped.database.close();
  const command = [
    { sql: `${insert} ON CONFLICT DO NOTHING RETURNING id`, values: [10] },
    { sql: `${insert} ON CONFLICT DO UPDATE SET a = 11 RETURNING id`, values: [10] },
    { sql: `${insert} RETURNING id`, values: [30] },
    { sql: 'DELETE FROM t WHERE a = 20' },
  ];
  for (const { send } of [running, open(stopped.path)])
    expect(send(command)).toEqual({ changes: 3, rows: [{ id: 1 }, { id: 3 }] });
});

test.each([
  ['zeroblob(1e6)', /longer than/],
  ['random()', /not deterministic/],
  ['(WITH n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 9) SELECT max(i) FROM n)', /recursive/],
])('rolls back a command with RETURNING %s', (expression, error) => {
  const { run } = open();
  expect(run(`INSERT INTO t (a) VALUES (1), (2) RETURNING ${expression}`)).toEqual({
    error: expect.stringMatching(error),
  });
  expect(run(`${insert} RETURNING id`, [1])).toEqual({ changes: 1, rows: [{ id: 1 }] });
});

test('a generated column that cannot be computed does not break the digest', async () => {
  const { database, run } = open();
  run(insert, [1]);
  expect(run("ALTER TABLE t ADD b AS (json(a || a || x'7b'))")).toEqual({ changes: 0 });
  const before = await database.digest();
  run('INSERT INTO t (a) VALUES (NULL)');
  expect(await database.digest()).not.toBe(before);
});

test.each(['', ' RETURNING id'])('a full disk stops the member instead of rejecting INSERT%s', (clause) => {
  using writer = new DatabaseSync(':memory:');
  writer.exec(schema);
  setUpWriter(writer);
  writer.exec('PRAGMA max_page_count = 10');
  const command = { sql: `INSERT INTO t (a) VALUES (zeroblob(1e5))${clause}` };
  expect(() => execute(writer, { index: 1, term: 1, command })).toThrow('database or disk is full');
  expect(writer.prepare('SELECT applied FROM raft').get()).toEqual({ applied: 0 });
});
