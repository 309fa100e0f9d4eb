import { expect, onTestFinished, test } from 'vitest';
import { defineObjects, defineStateMachine, table } from '../../src/index.js';
import { startTickets } from '../node/support/tickets.js';
import type { Tickets } from '../node/support/tickets.js';
import { script, scripted } from './support.js';
import type { Db, Row } from './support.js';

let t: Tickets;

const first = scripted({ tables: { a: table(), ab: table(), b: table() } });
const write = (code: (db: Db) => unknown) => t.propose('1', ...script(code));
const counts = () =>
  t
    .node('1')
    .status()
    .tables?.map(({ name, rows }) => `${name}=${rows}`)
    .join(' ');

async function start(release: () => object): Promise<void> {
  t = await startTickets(release, ['1']);
  onTestFinished(() => t.cluster.end());
}

test('the status counts rows through writes, a rejected command and a restore', async () => {
  await start(first);
  await write((db) => {
    for (let n = 0; n < 700; n++) for (const each of [db.a, db.b]) each.set(String(n), {});
  });
  await write((db) => [db.a.set('1', { n: 1 }), db.a.delete('2'), db.a.delete('none'), db.ab.set('x', {})]);
  await write((db) => [db.ab.set('brief', {}), db.ab.delete('brief')]);
  await expect(write((db) => [db.a.set('new', {}), JSON.parse('a bug')])).rejects.toThrow('JSON');
  expect(counts()).toBe('a=699 ab=1 b=700');
  await t.run(t.node('1').snapshot());
  await t.restart('1', first);
  expect(counts()).toBe('a=699 ab=1 b=700');
});

test('a migrated table keeps its count, and a table that is dropped and added again is empty', async () => {
  await start(first);
  await write((db) => [db.a.set('x', {}), db.a.set('y', {}), db.b.set('x', {})]);
  const migrate = { a: () => ({ n: 1 }), ab: 'drop', b: 'drop' };
  const second = scripted({ version: 2, previous: first, tables: { a: table() }, migrate });
  await t.deploy(scripted({ version: 3, previous: second, tables: { a: table(), b: table() } }));
  await write((db) => db.a.set('x', {}));
  expect(counts()).toBe('a=2 b=0');
});

const calls = { version: 1, initial: { n: 0 }, commands: { add: (state: Row) => ++state.n }, queries: {} };

test.each([
  ['objects', defineObjects(calls), (old: Row, key: string) => ({ a: old, b: key === 'x' ? old : undefined })],
  [
    'a single state',
    defineStateMachine(calls),
    (old: Row) => ({ a: ['x', 'y'].map((key) => [key, old]), b: [['x', old]] }),
  ],
])('a split of %s counts only the rows that it returns', async (_, previous, split) => {
  await start(previous);
  for (const key of ['x', 'y']) await t.propose('1', 'add', key);
  expect(t.node('1').status()).not.toHaveProperty('tables');
  await t.deploy(scripted({ version: 2, previous, tables: { a: table(), b: table() }, split }));
  expect(counts()).toBe('a=2 b=1');
});

test('the status lists at most 1,000 tables', async () => {
  await start(scripted({ tables: Object.fromEntries(Array.from({ length: 1001 }, (_, n) => [`t${n}`, table()])) }));
  expect(t.node('1').status().tables).toHaveLength(1000);
});
