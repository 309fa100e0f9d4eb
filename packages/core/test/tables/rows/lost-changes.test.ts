import { expect, test } from 'vitest';
import { structuredCodec } from '../../../src/index.js';
import type { Db, Row } from '../support.js';
import { rows, startRows } from './support.js';

const stored = { n: 1, tags: [] };
const touch = (db: Db) => db.a.set('x', { ...db.a.get('x'), touched: true });
const all = (db: Db) => [db.a, db.b].map((each) => each.list({ limit: 9 }).items);
type Change = (db: Db, row: Row, fresh: Row) => unknown;

async function start(own = {}) {
  const t = await startRows(rows(own), ['1']);
  await t.propose('1', (db) => db.a.set('x', stored));
  const run = (change: Change) => t.propose('1', (db) => void change(db, db.a.get('x'), structuredClone(stored)));
  return { t, run };
}

test.each<[string, string, Change]>([
  ['the argument of set', 'b["k"]', (db, _, fresh) => [db.b.set('k', fresh), fresh.n++]],
  ['a part of that argument', 'b["k"]', (db, _, { tags }) => [db.b.set('k', { tags }), tags.push(1)]],
  [
    'an argument that it then copies elsewhere',
    'b["k"]',
    (db, _, fresh) => [db.b.set('k', fresh), fresh.n++, db.a.set('log', { after: fresh })],
  ],
  ['a replaced row', 'a["x"]', (db, row) => [touch(db), row.n++]],
  ['a part of a replaced row', 'a["x"]', (db, row) => [touch(db), row.tags.push(1)]],
  ['a row between two sets', 'a["x"]', (db, row) => [touch(db), row.n++, touch(db)]],
  ['a row that it has deleted and set', 'a["x"]', (db, row) => [db.a.delete('x'), db.a.set('x', { ...row }), row.n++]],
  ['a row that it has moved', 'b["k"]', (db, row) => [db.b.set('k', row), db.a.delete('x'), row.n++]],
  ['a row that it is moving', 'b["k"]', (db, row) => [db.b.set('k', row), row.n++, db.a.delete('x')]],
  [
    'a part of a row that it has moved',
    'b["k"]',
    (db, row) => [db.b.set('k', { ...row }), db.a.delete('x'), row.tags.push(1)],
  ],
  [
    'an argument after one that cannot be read',
    'b["k"]',
    (db, _, fresh) => {
      const { proxy, revoke } = Proxy.revocable({}, {});
      return [db.b.set('proxy', proxy), revoke(), db.b.set('k', fresh), fresh.n++];
    },
  ],
])('a command that changes %s is rejected', async (_, id, change) => {
  const { t, run } = await start();
  await expect(run(change)).rejects.toMatchObject({
    code: 'RAFT_COMMAND_REJECTED',
    message: expect.stringContaining(`so ${id} would lack that change`),
  });
  expect(await t.read('1', all)).toEqual([[{ key: 'x', row: stored }], []]);
  expect(t.logged('state_machine_bug')).toHaveLength(1);
});

test.each<[string, Change]>([
  ['the result of set', (db, _, fresh) => db.b.set('k', fresh).n++],
  ['one object for several keys', (db, _, fresh) => ['k', 'l'].map((key) => [fresh.n++, db.b.set(key, fresh)])],
  [
    'an argument, and sets a copy of it',
    (db, _, fresh) => [db.b.set('k', fresh), fresh.n++, db.b.set('k', { ...fresh })],
  ],
  ['a row after setting it', (db, row) => [db.a.set('x', row), row.n++]],
  ['a row after copying it', (db, row) => [db.b.set('k', row), row.n++]],
  ['a row inside an earlier argument', (db, row) => [db.b.set('k', { before: row }), row.n++]],
  ['a part of a row after copying it', (db, row) => [db.b.set('k', { ...row }), row.tags.push(1)]],
  ['a row after copying it, and then replaces it', (db, row) => [db.b.set('k', { before: row }), row.n++, touch(db)]],
  ['a replaced row, and stores it elsewhere', (db, row) => [touch(db), row.n++, db.b.set('k', row)]],
  ['a deleted row', (db, row) => [db.a.delete('x'), row.n++]],
])('a command that changes %s is accepted', async (_, change) => {
  const { run } = await start();
  await expect(run(change)).resolves.toBeUndefined();
});

test('a change to a Map, a Date or bytes after set is rejected', async () => {
  const { run } = await start({ codec: structuredCodec() });
  for (const change of [
    (row: Row) => row.map.set(1, 1),
    (row: Row) => row.at.setTime(1),
    (row: Row) => row.bytes[0]++,
  ]) {
    const row = { map: new Map(), at: new Date(0), bytes: new Uint8Array(1) };
    await expect(run((db) => [db.b.set('k', row), change(row)])).rejects.toThrow('would lack that change');
  }
});

test('a logged command with a lost change keeps its result, also in a replay', async () => {
  const { t, run } = await start({ replicate: 'commands' });
  await run((db, _, fresh) => [db.b.set('k', fresh), fresh.n++]);
  await t.restart('1', rows({ replicate: 'commands' }), { isCrash: true });
  expect(await t.read('1', (db) => db.b.get('k'))).toEqual(stored);
  expect(t.logged('change_not_stored')).not.toEqual([]);
});
