import { mkdtempSync, rmSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stateMachineSuite } from '@raft/testkit';
import { testSuite } from '@raft/testkit/vitest';
import { afterAll, expect, test } from 'vitest';
import { prepareExample } from '../../tests/support/examples.js';
import type { Database, Statement } from './database.ts';

if (isBuiltin('node:sqlite')) {
  const { Database } = await import('./database.ts');
  const directory = mkdtempSync(join(tmpdir(), 'raft-sqlite-'));
  const opened: Database[] = [];
  afterAll(() => {
    for (const database of opened) database.close();
    rmSync(directory, { recursive: true });
  });

  const insert = 'INSERT INTO notes (text) VALUES (?)';
  const commands: Statement[] = [
    { sql: 'CREATE TABLE notes (id INTEGER PRIMARY KEY, text UNIQUE)' },
    ...['a', 'b', 'c', 'a', 'd', 'e'].map((text) => ({ sql: insert, values: [text] })),
    { sql: 'DELETE FROM notes WHERE text < ?', values: ['c'] },
    { sql: 'INSERT OR ROLLBACK INTO notes (text) VALUES (?)', values: ['c'] },
    { sql: 'INSERT INTO notes (text) VALUES (current_timestamp)' },
    { sql: 'DROP TABLE raft' },
    { sql: 'COMMIT' },
    { sql: insert, values: ['f'] },
  ];
  const create = () => {
    const database = new Database(join(directory, `${opened.length}.sqlite`));
    opened.push(database);
    return database;
  };
  const queries = [{ sql: 'SELECT name FROM sqlite_schema' }];
  testSuite(stateMachineSuite({ name: 'the database', create, commands, queries }));

  test('rejects statements whose result would differ between nodes or after a restart', () => {
    const database = create();
    const run = (...statements: string[]) =>
      database.apply(statements.map((sql, at) => ({ index: at + 1, term: 1, command: { sql } })));
    expect(run('CREATE TABLE t (a)', 'INSERT INTO t VALUES (1), (2)', 'CREATE INDEX i ON t (a)')).toEqual([
      ...[{ changes: 0 }, { changes: 2 }, { changes: 0 }],
    ]);
    for (const value of ["timediff('now', '2000-01-01')", 'total_changes()', 'changes()', 'last_insert_rowid()'])
      expect(run(`INSERT INTO t VALUES (${value})`)).toEqual([{ error: expect.stringMatching(/not deterministic/) }]);
    for (const table of ['TEMP TABLE x', 'TEMPORARY VIEW x', 'TABLE/**/"temp".x'])
      expect(run(`CREATE ${table} AS SELECT 1 AS a`)).toEqual([{ error: expect.stringMatching(/temporary table/) }]);
    expect(run('INSERT INTO t SELECT file FROM pragma_database_list')).toEqual([{ error: expect.any(String) }]);
    expect(run('INSERT INTO x VALUES (2)')).toEqual([{ error: 'no such table: x' }]);
    expect(database.query({ sql: 'SELECT a FROM t' }).map((row) => ({ ...(row as object) }))).toEqual([
      ...[{ a: 1 }, { a: 2 }],
    ]);
  });

  test('the digest depends on the rows, not on how they were batched or restored', async () => {
    const [whole, single, restored] = [create(), create(), create()];
    const entries = commands.map((command, at) => ({ index: at + 1, term: 1, command }));
    whole.apply(entries);
    for (const entry of entries) single.apply([entry]);
    await restored.restore(whole.snapshot(), 99);
    expect([single.digest(), restored.digest()]).toEqual([whole.digest(), whole.digest()]);
    single.apply([{ index: 100, term: 1, command: { sql: insert, values: ['g'] } }]);
    expect(single.digest()).not.toBe(whole.digest());
  });

  test('throws a local error instead of returning it as a result', async () => {
    const { DatabaseSync } = await import('node:sqlite');
    const database = create();
    const entry = (sql: string) => [{ index: 1, term: 1, command: { sql } }];
    expect(database.apply(entry('CREATE TABLE t (a UNIQUE)'))).toEqual([{ changes: 0 }]);
    const other = new DatabaseSync(join(directory, `${opened.length - 1}.sqlite`));
    other.exec('BEGIN IMMEDIATE');
    expect(() => database.apply(entry('INSERT INTO t VALUES (1)'))).toThrow('database is locked');
    other.close();
  });

  test('notes survive a restart on every node', { timeout: 300_000 }, async () => {
    const { start } = await prepareExample('sqlite/main.ts');
    for (const times of [1, 2]) {
      const { code, stdout } = await start().ended;
      expect(code).toBe(0);
      expect(stdout).toMatch(/random is not deterministic/);
      expect(stdout).toContain(`{ text: 'hello', times: ${times} }`);
    }
  });
} else test('a replicated SQLite', (context) => context.skip('needs Node.js 22.16, which has SQLite'));
