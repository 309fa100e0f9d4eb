import { describe, expect, onTestFinished, test } from 'vitest';
import { table } from '../../src/index.js';
import { startTickets } from '../node/support/tickets.js';
import type { Tickets } from '../node/support/tickets.js';
import { keysOf, script, scripted } from './support.js';
import type { Db, Row } from './support.js';

let t: Tickets;

const write = (code: (db: Db) => unknown) => t.propose('1', ...script(code));
const read = (code: (db: Db) => unknown) => t.read('1', ...script(code));
const OVERFLOW = 'Maximum call stack size exceeded';

async function start(release: () => object): Promise<void> {
  // A snapshot after a switch would migrate the rows before a command does.
  t = await startTickets(release, ['1'], { snapshotThresholdEntries: 0, snapshotThresholdBytes: 0 });
  onTestFinished(() => t.cluster.end());
}

/** Returns `value`, but needs more stack than V8 needs to compile the code that would mishandle an overflow. */
const deep = <T>(value: T, depth = 700): T => (depth === 0 ? value : [deep(value, depth - 1)][0]!);

/** Like a function that ignores an invalid URL, and with it a stack overflow. */
function orElse<T>(get: () => T, fallback: T): T {
  try {
    return get();
  } catch {
    return fallback;
  }
}

/**
 * Runs `use` at each depth, from the end of the stack upward, until it succeeds. Whichever frame of `db` could overflow, one of
 * those runs overflows there. Returns the messages of the errors.
 */
function atEachDepth(use: () => unknown): string[] {
  const errors: unknown[] = [];
  const descend = (): void => {
    try {
      descend();
    } catch (error) {
      errors[errors.length] = error;
      use();
    }
  };
  descend();
  return [...new Set(errors.map((error) => (error as Error).message))];
}

const indexFunctions = {
  'throws it': (row: Row) => [deep(row.n)],
  'catches it': (row: Row) => orElse(() => [deep(row.n)], [-1]),
};

describe.each(Object.entries(indexFunctions))('a stack overflow, with an index function that %s', (_, of) => {
  const a = table<Row>().index('n', of);
  const first = scripted({ tables: { a, b: table() } });
  const list = (db: Db) => keysOf(db.a.list({ index: 'n', match: [1], limit: 9 }));

  test.each([
    ['command', write],
    ['query', read],
  ])('in a list of a %s stops no node and changes no index', async (_kind, call) => {
    await start(first);
    await write((db) => [db.a.set('x', { n: 1 }), db.a.set('y', { n: 1 })]);
    expect(await call((db) => atEachDepth(() => list(db)))).toEqual([OVERFLOW]);
    expect([await read(list), t.logged('index_failed')]).toEqual([['x', 'y'], []]);
  });

  test('rejects the command with the same message, wherever it happens', async () => {
    await start(first);
    await write((db) => [db.a.set('x', { n: 1 }), db.a.set('y', { n: 1 })]);
    const after = (await read((db) => db.a.list({ limit: 1 }).next)) as string;
    const use = (db: Db) => [db.a.list({ after, limit: 1 }), db.a.set('z', { n: 1, zero: -0 }), list(db)];
    expect(await write((db) => atEachDepth(() => use(db)))).toEqual([OVERFLOW]);
  });
});

test.each([
  ['throws it', (old: Row) => ({ n: deep(old.n) + 1 })],
  ['catches it', (old: Row) => ({ n: orElse(() => deep(old.n) + 1, -1) })],
])('a stack overflow is not a failure of a lazy migration that %s', async (_, b) => {
  const tables = { b: table() };
  const previous = scripted({ tables });
  await start(previous);
  await write((db) => db.b.set('x', { n: 1 }));
  await t.deploy(scripted({ version: 2, previous, tables, migrate: { b } }));
  expect(await write((db) => atEachDepth(() => db.b.get('x')))).toEqual([OVERFLOW]);
  expect([t.versions(), await read((db) => db.b.get('x'))]).toEqual([[2], { n: 2 }]);
});

test('a list near the end of the stack does not migrate a row wrongly', async () => {
  const tables = { b: table() };
  const previous = scripted({ tables });
  await start(previous);
  await write((db) => db.b.set('x', { n: 1 }));
  const b = (old: Row) => ({ n: orElse(() => deep(old.n) + 1, -1) });
  await t.deploy(scripted({ version: 2, previous, tables, migrate: { b } }));
  expect(await write((db) => atEachDepth(() => db.b.list({ limit: 1 })))).toEqual([OVERFLOW]);
  expect(await read((db) => db.b.get('x'))).toEqual({ n: 2 });
});

test('a command that recurses without end is rejected, and changes nothing', async () => {
  await start(scripted({ tables: { a: table<Row>().index('n', (row: Row) => [row.n]) } }));
  await write((db) => db.a.set('x', { n: 1 }));
  const size = (db: Db): number => ++db.a.list({ index: 'n', limit: 1 }).items[0]!.row.n + size(db);
  await expect(write(size)).rejects.toMatchObject({ code: 'RAFT_COMMAND_REJECTED' });
  expect(await read((db) => db.a.get('x'))).toEqual({ n: 1 });
});

test('a call can use db 100,000,000 times, where set and list count as 20, and a listed row as one', async () => {
  await start(scripted({ tables: { a: table() } }));
  // The first calls run twice.
  for (let calls = 0; calls < 10; calls++) await write((db) => db.a.set('x', {}));
  let rounds = 0;
  const endless = (db: Db): void => {
    db.a.list({ limit: 1 });
    // This reaches the limit much sooner than `get`.
    for (let sets = 0; sets < 4_999_000; sets++) db.a.set('x', {});
    for (rounds = 0; ; rounds++) db.a.get('x');
  };
  await expect(write(endless)).rejects.toThrow(/cannot use db more than 100000000 times.*endless loop/);
  expect(rounds).toBe(20_000 - 21);
  const { lastIndex } = t.node('1').status();
  // Nobody sees the rejection in a replay.
  expect(t.logged('command_limit_reached')).toMatchObject([
    { level: 'error', message: expect.stringMatching(`run at index (${lastIndex}|${lastIndex - 1}) .*endless loop`) },
  ]);
});
