import { defineStateMachine, defineTables, startNode, structuredCodec, table } from '@raft/core';
import type { Page, StateMachine } from '@raft/core';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { expect, it, onTestFinished, vi } from 'vitest';
import { skipStalls } from '../../../../tests/support/stall-free-clock.js';
import { browse } from '../../src/server/rows-route.js';
import { rangeOfKey, type RowsQuery } from '../../src/wire/rows.js';

skipStalls();

const patient = { timeoutMs: 60_000 };

const notesOf = (names: readonly string[], replicate: 'rows' | 'commands' = 'rows') =>
  defineTables({
    version: 1,
    replicate,
    tables: Object.fromEntries(names.map((name) => [name, table<object>()])),
    commands: {
      fill(db, name: string, count: number, length: number) {
        for (let n = 0; n < count; n++) db[name]!.set(`${n}`, { text: 'x'.repeat(length) });
      },
    },
    queries: {},
  });

async function start(stateMachine: object, storage = memoryStorage()) {
  const node = await startNode({
    id: '1',
    bootstrap: { 1: '1' },
    transport: memoryNetwork().transport,
    storage,
    stateMachine: stateMachine as StateMachine,
    electionTimeoutMs: { min: 100, max: 200 },
    heartbeatIntervalMs: 20,
    logger() {},
  });
  onTestFinished(() => node.stop());
  return { node, fill: (...args: unknown[]) => node.propose(['fill', ...args] as never, patient) };
}

it('ends a page at 1,000 rows, or after the row that makes it large', async () => {
  const { node, fill } = await start(notesOf(['small', 'large']));
  await fill('small', 1001, 1);
  await fill('large', 8, 100_000);
  for (const [name, count] of Object.entries({ small: 1000, large: 3 })) {
    const { items, next } = JSON.parse(await browse(node, { table: name }, patient)) as Page<unknown>;
    expect([items.length, typeof next]).toEqual([count, 'string']);
  }
});

it('refuses a row that a response might not hold', async () => {
  const { node, fill } = await start(notesOf(['notes'], 'commands'));
  await fill('notes', 1, 16 * 2 ** 20);
  await expect(browse(node, { table: 'notes' }, patient)).rejects.toThrow('the row "0" is larger than 16 MiB');
});

it('refuses a small row whose shared objects make its JSON too large, without expanding it', async () => {
  const { node, fill } = await start(
    defineTables({
      version: 1,
      codec: structuredCodec(),
      tables: { trees: table<object>() },
      commands: {
        fill(db, key: string, levels: number) {
          let tree: object = { leaf: true };
          for (let level = 0; level < levels; level++) tree = level % 2 === 0 ? { a: tree, b: tree } : [tree, tree];
          db.trees.set(key, { trees: new Map([[1, tree]]) });
        },
      },
      queries: {},
    }),
  );
  const read = (key: string) => browse(node, { table: 'trees', ...rangeOfKey(key) }, patient);
  await fill('small', 2);
  await fill('large', 21);
  expect((await read('small')).match(/leaf/g)).toHaveLength(4);

  const stringify = vi.spyOn(JSON, 'stringify');
  onTestFinished(() => stringify.mockRestore());
  await expect(read('large')).rejects.toThrow('the row "large" is larger than 16 MiB');
  expect(stringify.mock.calls.filter(([value]) => Object(value).key === 'large').length).toBe(0);
});

it('refuses a small row whose $types would repeat a long key too often', async () => {
  const { node, fill } = await start(
    defineTables({
      version: 1,
      tables: { zeros: table<object>() },
      commands: { fill: (db) => void db.zeros.set('a', { ['k'.repeat(100_000)]: Array(10_000).fill(-0) }) },
      queries: {},
    }),
  );
  await fill();
  await expect(browse(node, { table: 'zeros' }, patient)).rejects.toThrow('the row "a" is larger than 16 MiB');
});

it.each([
  [null, 'rows request'],
  [{ table: 1 }, 'table'],
  [{ table: 'notes', limit: 1001 }, 'limit'],
  [{ table: 'notes', index: { toString: 1 } }, 'index'],
  [{ table: 'notes', after: 'x' }, 'invalid after'],
  // Ignoring a newer client's filter would return rows that do not match it.
  [{ table: 'notes', where: 'x' }, 'unknown option where'],
])('rejects the request %j', async (query, message) => {
  const { node, fill } = await start(notesOf(['notes']));
  await fill('notes', 1, 1);
  await expect(browse(node, query as RowsQuery, patient)).rejects.toMatchObject({
    code: 'RAFT_INVALID_ARGUMENT',
    message: expect.stringContaining(message),
  });
});

it('names a table that only another release defines, and says how to read it', async () => {
  const storage = memoryStorage();
  const newer = await start(notesOf(['notes', 'coupons']), storage);
  await newer.fill('coupons', 2, 1);
  await newer.node.stop();
  const { node } = await start(notesOf(['notes']), storage);
  expect(JSON.parse(await browse(node, {}, patient)).tables).toEqual([
    { name: 'notes', rows: 0, indexes: [] },
    { name: 'coupons', rows: 2, indexes: [], isUnknown: true },
  ]);
  await expect(browse(node, { table: 'coupons' }, patient)).rejects.toThrow('rows --all');
});

it('rejects a state machine without tables', async () => {
  const { node } = await start(defineStateMachine({ initial: {}, commands: {}, queries: {} }));
  await expect(browse(node, {}, patient)).rejects.toThrow('does not use defineTables');
});
