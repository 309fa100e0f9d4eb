import { mkdirSync, mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { Readable } from 'node:stream';
import { connect } from '@raft/service';
import { stateMachineSuite } from '@raft/testkit';
import { testSuite } from '@raft/testkit/vitest';
import { tcpConnector } from '@raft/transport-tcp';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { run as runProgram } from '../../tests/process/support/programs.js';
import { detectAndRepair, writeDuring } from '../../tests/process/support/repair.js';
import { prepareExample } from '../../tests/support/examples.js';
import { DatabaseFile } from './database-file.ts';
import { Database } from './database.ts';
import { Codecs } from './protocol.ts';
import type { Command, Statement } from './protocol.ts';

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
const createWith = (options: { maxWalBytes?: number }) => {
  const database = new Database(join(directory, `${opened.length}.sqlite`), options);
  opened.push(database);
  return database;
};
const create = () => createWith({});
const latestPath = () => join(directory, `${opened.length - 1}.sqlite`);
const apply = (database: Database, ...batch: unknown[]) => {
  const first = database.appliedIndex() + 1;
  const parsed = batch.map((each) => (typeof each === 'string' ? { sql: each } : each) as Command);
  return database.apply(parsed.map((command, at) => ({ index: first + at, term: 1, command })));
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
  expect([await single.digest(), await restored.digest()]).toEqual([await whole.digest(), await whole.digest()]);
  single.apply([{ index: 100, term: 1, command: { sql: insert, values: ['g'] } }]);
  expect(await single.digest()).not.toBe(await whole.digest());
});

test('throws a local error instead of returning it as a result', () => {
  const database = create();
  const entry = (sql: string) => [{ index: 1, term: 1, command: { sql } }];
  expect(database.apply(entry('CREATE TABLE t (a UNIQUE)'))).toEqual([{ changes: 0 }]);
  const other = new DatabaseSync(latestPath());
  other.exec('BEGIN IMMEDIATE');
  expect(() => database.apply(entry('INSERT INTO t VALUES (1)'))).toThrow('database is locked');
  other.close();
});

const schema = `CREATE TABLE t (id INTEGER PRIMARY KEY AUTOINCREMENT, a UNIQUE ON CONFLICT ROLLBACK); -- ;
    CREATE TABLE child (parent REFERENCES t DEFERRABLE INITIALLY DEFERRED);
    CREATE TRIGGER veto AFTER INSERT ON t BEGIN SELECT CASE new.a WHEN ';' THEN raise(ROLLBACK, 'veto') END; END;;`;
const endless = 'WITH n (i) AS (SELECT 1 UNION ALL SELECT i FROM n) SELECT max(i) FROM n';

test.each<[unknown, RegExp]>([
  ['INSERT INTO child VALUES (2)', /FOREIGN KEY/],
  ['INSERT INTO t (a) VALUES (1)', /UNIQUE/],
  ['INSERT OR FAIL INTO t (a) VALUES (5), (1)', /UNIQUE/],
  ["INSERT INTO t (a) VALUES (';')", /veto/],
  ['DROP TABLE t; DELETE FROM missing', /no such table/],
  [[{ sql: 'DELETE FROM t' }, { sql: 'DELETE FROM missing' }], /no such table/],
  ['DELETE FROM t; COMMIT', /COMMIT is not allowed/],
  ['/**/;PRAGMA query_only = on', /PRAGMA is not allowed/],
  ["ATTACH ':memory:' AS other", /ATTACH is not allowed/],
  ["DELETE FROM main.'RAFT'", /not allowed/],
  ['DELETE FROM \uFEFFraft', /not allowed/],
  ['UPDATE sqlite_sequence SET seq = 9223372036854775807', /not allowed/],
  ['INSERT OR IGNORE INTO t VALUES (9223372036854775807, 1)', /rowid/],
  ["UPDATE t SET id = '9223372036854775807'", /rowid/],
  ['INSERT INTO t (a) VALUES (1) ON CONFLICT DO UPDATE SET id = 9223372036854775807', /rowid/],
  ['CREATE TABLE u AS SELECT a, a, a, a, a, a FROM t', /same name/],
  ['CREATE TABLE u (a CHECK (random(1)))', /wrong number/],
  ['CREATE INDEX i ON child (random())', /non-deterministic/],
  ['CREATE TABLE u (a DEFAULT current_time); INSERT INTO u DEFAULT VALUES', /not deterministic/],
  ['UPDATE t SET a = date(9223372036854775807)', /too large/],
  ['CREATE VIRTUAL TABLE u USING fts5 (a)', /virtual/],
  ['CREATE TEMP TRIGGER u AFTER INSERT ON t BEGIN SELECT 1; END', /temporary/],
  [`UPDATE t SET a = (${endless})`, /recursive/],
  [`CREATE VIEW u AS ${endless}`, /WITH/],
  ['WITH n AS (SELECT 1) SELECT * FROM n', /cannot return rows/],
  ['UPDATE t SET a = zeroblob(2e9)', /too big/],
  ['UPDATE t SET a = :a', /named parameters/],
  ['DELETE FROM t\0 WHERE 0', /NUL/],
  ['-- nothing', /does not contain/],
  [null, /must be a string/],
  [{ sql: 'UPDATE t SET a = ?', values: [{}] }, /values must be/],
  [{ sql: 'UPDATE t SET a = ?', values: [1, 2] }, /out of range/],
  [{ sql: 'UPDATE t SET a = ?; DELETE FROM t', values: [1] }, /cannot share/],
])('rejects %j without affecting the rest of its batch', async (command, error) => {
  const [database, control] = [create(), create()];
  const [before, after] = ['INSERT INTO t (a) VALUES (1)', 'INSERT INTO t (a) VALUES (2)'];
  const outcomes = apply(database, schema, before, command, after, 'VACUUM');
  expect(outcomes.slice(1, 4)).toEqual([{ changes: 1 }, { error: expect.stringMatching(error) }, { changes: 1 }]);
  expect(database.appliedIndex()).toBe(5);
  apply(control, schema, before, after);
  expect(await database.digest()).toBe(await control.digest());
});

test('checks deferred keys at the end of a transaction, and migrates a schema', () => {
  const transaction = [{ sql: 'INSERT INTO child VALUES (?)', values: [7] }, { sql: 'INSERT INTO t VALUES (7, 0)' }];
  const migration = 'ALTER TABLE t RENAME TO u; ALTER TABLE u ADD b CHECK (b > 0); UPDATE u SET b = 1';
  expect(apply(create(), schema, transaction, migration)).toEqual([{ changes: 0 }, { changes: 2 }, { changes: 1 }]);
});

test.each(['CASCADE', 'SET NULL', 'RESTRICT'])('rebuilding a table keeps child rows with ON DELETE %s', (action) => {
  const database = create();
  const tables = `CREATE TABLE t (id INTEGER PRIMARY KEY); CREATE TABLE child (id REFERENCES t ON DELETE ${action})`;
  const rebuild = (filter: string) => `CREATE TABLE next (id INTEGER PRIMARY KEY, a);
      INSERT INTO next SELECT id, 0 FROM t WHERE ${filter}; DROP/**/TABLE t; ALTER TABLE next RENAME TO t`;
  const orphan = 'INSERT INTO child VALUES (2)';
  apply(database, tables, 'INSERT INTO t VALUES (1); INSERT INTO child VALUES (1)');
  expect(apply(database, rebuild('true'))).toEqual([{ changes: 1 }]);
  for (const command of [orphan, rebuild('false'), 'DROP TABLE t', orphan])
    expect(apply(database, command)).toEqual([{ error: expect.stringContaining('FOREIGN KEY') }]);
  expect(database.query({ sql: 'SELECT * FROM child JOIN t USING (id)' })).toEqual([{ id: 1, a: 0 }]);
  expect(apply(database, 'DROP TABLE t; DROP TABLE child')).toEqual([{ changes: 0 }]);
});

test('binds safe integers as integers in commands and queries', () => {
  const database = create();
  apply(database, 'CREATE TABLE t (a TEXT, b, c)', { sql: 'INSERT INTO t VALUES (?, ?, ?)', values: [5, 0.5, 1e30] });
  expect(database.query({ sql: 'SELECT * FROM t WHERE a = ?', values: [5] })).toEqual([{ a: '5', b: 0.5, c: 1e30 }]);
});

test('a query cannot change or pin its connection', () => {
  const database = create();
  apply(database, 'CREATE TABLE t (a); INSERT INTO t VALUES (1), (2)');
  const refused = ['BEGIN', 'PRAGMA locking_mode = exclusive', "ATTACH ':memory:' AS other", 'SELECT 1; SELECT 2'];
  refused.push(endless, 'SELECT zeroblob(1e6) FROM t', 'WITH n AS (SELECT 1) DELETE FROM t', 'SELECT b FROM t');
  refused.push("SELECT json(iif(a = 1, 1, '{')) FROM t");
  for (const sql of refused)
    expect(() => database.query({ sql })).toThrow(expect.objectContaining({ code: 'RAFT_INVALID_ARGUMENT' }));
  apply(database, "DELETE FROM t; INSERT INTO t VALUES (x'00'), (9007199254740993)");
  expect(database.query({ sql: 'SELECT a FROM t' })).toEqual([{ a: 'AA==' }, { a: '9007199254740993' }]);
});

const hugeText = 'CAST(zeroblob(6e8) AS TEXT)';

test('rejects a string that is too long for JavaScript', () => {
  expect(() => create().query({ sql: `SELECT ${hugeText}` })).toThrow('too big');
  expect(apply(create(), `CREATE TABLE t AS SELECT date(${hugeText})`)).toEqual([{ error: 'string or blob too big' }]);
});

const large = 'CREATE TABLE IF NOT EXISTS t (a); INSERT INTO t VALUES (zeroblob(1e7))';

test.each([false, true])('a snapshot excludes later writes (during a digest: %s)', async (isDuringDigest) => {
  const [restored, control, database] = [create(), create(), create()];
  apply(control, large);
  apply(database, large);
  const original = await control.digest();
  const digest = isDuringDigest ? database.digest() : original;
  for (const each of [control, database]) apply(each, 'INSERT INTO t VALUES (1)');
  const stream = database.snapshot();
  const first = stream.next();
  apply(database, 'UPDATE t SET a = 2', large);
  async function* chunks() {
    yield (await first).value;
    expect(readdirSync(`${latestPath()}-scratch`)).toHaveLength(isDuringDigest ? 1 : 0);
    yield* stream;
  }
  await restored.restore(chunks(), 2e15 + 1);
  expect([await digest, await restored.digest()]).toEqual([original, await control.digest()]);
  expect(restored.appliedIndex()).toBe(2e15 + 1);
});

test('a stalled snapshot fails instead of growing the WAL forever', async () => {
  const database = createWith({ maxWalBytes: 9e6 });
  const stream = database.snapshot();
  await stream.next();
  apply(database, large);
  // Only the end of the view can have moved the pages, because nothing else is applied.
  await expect.poll(() => statSync(latestPath()).size, { timeout: 30_000 }).toBeGreaterThan(1e7);
  await expect(stream.next()).rejects.toThrow('maxWalBytes');
  apply(database, 'INSERT INTO t VALUES (1)');
  expect(statSync(`${latestPath()}-wal`).size).toBeLessThan(9e6);
});

test.each([
  ['3.50.4', 0],
  ['3.51.2', 0],
  ['3.51.3', 1],
  ['3.100.0', 1],
])('SQLite %s checkpoints a large WAL with %i worker threads', async (version, threads) => {
  const path = join(directory, version);
  const file = new DatabaseFile(path);
  const started = vi.fn<() => void>();
  process.on('worker', started);
  onTestFinished(() => {
    process.off('worker', started);
    file.close();
  });
  file.writer.function('sqlite_version', { varargs: false, deterministic: true }, () => version);
  await file.view(async () => file.writer.exec(large));
  expect(started).toHaveBeenCalledTimes(threads);
  expect(statSync(path).size).toBeGreaterThan(1e7);
});

test('a rejected backup leaves the database unchanged', async () => {
  const database = create();
  apply(database, schema);
  const before = await database.digest();
  await expect(database.restore(Readable.from([Buffer.alloc(4096, 1)]), 0)).rejects.toThrow('not a database');
  expect(await database.digest()).toBe(before);
});

test('a restore aborts an unfinished snapshot', async () => {
  const database = create();
  const stream = database.snapshot();
  await stream.next();
  apply(database, large);
  await database.restore(create().snapshot(), 9);
  await expect(stream.next()).rejects.toThrow('replaced');
  expect(() => database.query({ sql: 'SELECT * FROM t' })).toThrow('no such table');
});

// The node abandons the digest of an automatic check whenever it needs the state machine for something else.
test('overlapping digests each see their own state', async () => {
  const [control, database] = [create(), create()];
  const expected = [];
  const pending = [];
  for (let round = 0; round < 2; round++) {
    apply(control, large);
    expected.push(await control.digest());
  }
  for (let round = 0; round < 2; round++) {
    apply(database, large);
    pending.push(database.digest());
  }
  expect(await Promise.all(pending)).toEqual(expected);
});

test.each(['restore', 'close'])('%s aborts an unfinished digest', async (action) => {
  const [empty, database] = [create(), create()];
  apply(database, `CREATE TABLE t AS SELECT 1 AS a; ${'INSERT INTO t SELECT a FROM t;'.repeat(21)}`);
  const outcome = database.digest().catch(String);
  if (action === 'close') database.close();
  else await database.restore(empty.snapshot(), 9);
  expect(await outcome).toContain('closed or replaced');
  if (action === 'restore') expect(await database.digest()).toBe(await empty.digest());
});

test('processes detect and repair an edited file under writes', { timeout: 300_000 }, async () => {
  const { launch, port } = await prepareExample('sqlite/server.ts');
  const ids = ['1', '2', '3'];
  const peers = ids.map((id) => `127.0.0.1:${port + Number(id)}`);
  const open = (id: string) => new DatabaseSync(join(directory, 'edited', id, 'database.sqlite'), { timeout: 5000 });
  const total = (id: string) => {
    const file = open(id);
    try {
      return file.prepare('SELECT sum(a) AS total FROM t').get()!['total'];
    } finally {
      file.close();
    }
  };
  const servers = ids.map((id) => launch('server', [id], { DATA: join(directory, 'edited') }));
  await Promise.all(servers.map(({ says }) => says(/is ready/, 60_000)));
  const client = connect({ peers, connector: tcpConnector(), stateMachine: new Codecs(), timeoutMs: 60_000 });
  onTestFinished(() => client.close());
  await client.propose({ sql: 'CREATE TABLE t (a); INSERT INTO t VALUES (0)' });
  await expect.poll(() => total('3')).toBe(0);
  const edited = open('3');
  edited.exec('UPDATE t SET a = 0.5');
  edited.close();

  const write = () => client.propose({ sql: 'INSERT INTO t VALUES (1)' });
  const written = await writeDuring([write, write], () => detectAndRepair(peers, peers[2]!));
  await expect.poll(() => ids.map(total)).toEqual([written, written, written]);
});

test('processes import a file, add a member, restart and restore a backup', { timeout: 300_000 }, async () => {
  const { launch, port } = await prepareExample('sqlite/server.ts');
  const founders = ['1', '2', '3'];
  const addressOf = (id: string) => `127.0.0.1:${port + Number(id)}`;
  const env = { RAFT_PEERS: founders.map(addressOf).join(), RAFT_TRANSPORT: 'tcp', RAFT_TIMEOUT: '60000' };
  const admin = async (...args: string[]) =>
    expect(await runProgram('client', args, { env })).toMatchObject({ code: 0 });
  const client = (...args: string[]) => launch('client', args).ended;
  const total = async () => (await client('query', 'SELECT sum(a) AS total FROM t')).stdout;
  async function withServers(ids: string[], name: string, args: string[], work: () => Promise<void>) {
    const servers = ids.map((id) => launch('server', [id, ...args], { DATA: join(directory, name) }));
    await Promise.all(servers.map(({ says }) => says(/is ready/, 60_000)));
    await work();
    for (const { kill } of servers) kill('SIGKILL');
    await Promise.all(servers.map(({ ended }) => ended));
  }
  for (const id of founders) {
    mkdirSync(join(directory, 'old', id), { recursive: true });
    const existing = new DatabaseSync(join(directory, 'old', id, 'database.sqlite'));
    existing.exec('CREATE TABLE t (a INTEGER); INSERT INTO t VALUES (1)');
    existing.close();
  }

  await withServers([...founders, '4'], 'old', [], async () => {
    expect(await client('run', 'INSERT INTO t VALUES (?)', '10')).toMatchObject({ stdout: '{"changes":1}\n' });
    expect(await client('query', 'SELECT b FROM t')).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('no such column'),
    });
    await admin('members', 'add', `4=${addressOf('4')}`);
    await admin('check');
    expect(await client('backup', 'saved')).toMatchObject({ code: 0 });
    await client('run', 'INSERT INTO t VALUES (100)');
  });
  await withServers(founders, 'old', [], async () => expect(await total()).toBe('{"total":111}\n'));
  await withServers(founders, 'new', ['saved'], async () => {
    await client('run', 'INSERT INTO t VALUES (1000)');
    expect(await total()).toBe('{"total":1011}\n');
    await admin('check');
  });
});
