import { afterEach, expect, test } from 'vitest';
import { defineObjects, table } from '../../src/index.js';
import { traitsOf } from '../../src/node/machine/traits.js';
import { watch } from '../node/support/outcome.js';
import { startTickets } from '../node/support/tickets.js';
import type { Tickets } from '../node/support/tickets.js';
import { keysOf, script, scripted } from './support.js';
import type { Db, Row } from './support.js';

let t: Tickets;
afterEach(() => t.cluster.end());

// The table a is renamed to b. The table ab stays.
const v1 = scripted({ tables: { a: table(), ab: table() } });
const v2 = scripted({ version: 2, previous: v1, tables: { a: table(), ab: table(), b: table() } });
const v3With = (own: object = {}) =>
  scripted({ version: 3, previous: v2, tables: { ab: table(), b: table() }, migrate: { a: 'dropIfEmpty' }, ...own });
const v3 = v3With();
const dropping = v3With({ migrate: { a: 'drop' } });

const write = (code: (db: Db) => unknown) => t.propose('1', ...script(code));
const keysIn = (name: keyof Db) => t.read('1', ...script((db) => keysOf(db[name].list({ limit: 9 }))));
const move = (db: Db) => [db.b.set('x', db.a.get('x')), db.a.delete('x')];
const errorOfLeader = () => t.node(t.leader()).status().stateMachineVersion?.error;
const switchTo = (version: number) =>
  t.clock.until(() => t.versions().every((each) => each === version), 'the switch', 31_000);

async function start(release: () => object, ids: string[]): Promise<void> {
  t = await startTickets(release, ids);
  await write((db) => [db.a.set('x', {}), db.ab.set('y', {})]);
}

test.each([[['1']], [['1', '2', '3']]])('members %j keep their version and can move the rows', async (ids) => {
  await start(v2, ids);
  await t.deploy(v3);
  expect(t.versions()).toEqual(ids.map(() => 2));
  expect(errorOfLeader()).toContain('the table a still has rows; deploy the version that moves them (version 2 ');
  expect(t.logged('migration_failed')).toHaveLength(1);
  await t.deploy(v3);
  await write(move);
  await switchTo(3);
  expect([await keysIn('b'), t.logged('rows_dropped')]).toEqual([['x'], []]);
});

test('a cluster that has skipped the move can return to that release', async () => {
  await start(v1, ['1']);
  await t.deploy(v3);
  expect([t.versions(), await keysIn('a')]).toEqual([[1], ['x']]);
  await t.deploy(v2);
  await write(move);
  await t.deploy(v3);
  expect([t.versions(), await keysIn('b')]).toEqual([[3], ['x']]);
});

test('a held version that drops the table does not block the version that moves its rows', async () => {
  await start(v1, ['1']);
  await t.deploy(v3With({ automatic: false }));
  expect([t.versions(), t.errors()]).toEqual([[2], []]);
});

test('a backup that has the rows can be restored only by a release that keeps them', async () => {
  await start(v1, ['1']);
  const chunks: Uint8Array[] = [];
  async function backUp(): Promise<void> {
    for await (const chunk of t.node('1').backup()) chunks.push(chunk);
  }
  await t.run(backUp());
  async function* restoreFrom() {
    yield* chunks;
  }
  await t.restart('1', v3, { isWiped: true, restoreFrom });
  await expect(keysIn('a')).rejects.toThrow('the table a still has rows; deploy the version that moves them');
  await t.restart('1', v2, { restoreFrom });
  expect([await keysIn('a'), t.versions()]).toEqual([['x'], [2]]);
});

test('a row that is still uncommitted after the last rehearsal delays the switch', async () => {
  t = await startTickets(v2, ['1', '2']);
  await write((db) => db.ab.set('y', {}));
  let finish: (() => void) | undefined;
  // Under heavy load, the leader rehearses while commands continue, and never catches up.
  function busy(): object {
    const machine = v3();
    const versions = traitsOf(machine).versions!;
    versions.backlogMs = () => 1000;
    versions.rehearse = async () => {
      if (t.leader() !== undefined && isDeployed) await new Promise<void>((resolve) => (finish = resolve));
    };
    return machine;
  }
  let isDeployed = false;
  await t.deploy(busy, ['1']);
  await t.restart('2', busy);
  isDeployed = true;
  await t.clock.until(() => finish !== undefined, 'the last rehearsal', 10_000);
  const leader = t.node(t.leader());
  expect(leader.status().stateMachineVersion?.waitingFor).toEqual([leader.id]);
  const { storage } = t.cluster.member(leader.id === '1' ? '2' : '1');
  storage.hold();
  watch(
    leader.propose(
      script((db) => db.a.set('late', {})),
      { retry: false },
    ),
  );
  await t.clock.advance(10);
  finish!();
  await t.clock.advance(10);
  storage.release();
  await t.clock.advance(100);
  expect([t.versions(), await keysIn('a')]).toEqual([[2, 2], ['late']]);
});

test('a switch entry that finds a row fails instead of deleting it', async () => {
  await start(v2, ['1']);
  function unchecked(): object {
    const machine = v3();
    traitsOf(machine).versions!.dropCheck = () => undefined;
    return machine;
  }
  await t.deploy(unchecked);
  expect(t.errors().join()).toMatch(/the table a still has rows; .*; nothing is lost/);
  await t.deploy(v3With({ tables: { a: table() }, migrate: { ab: 'drop', b: 'drop' } }));
  expect([await keysIn('a'), t.versions()]).toEqual([['x'], [3]]);
});

test("a leader with 'drop' waits for a member with 'dropIfEmpty', and then names the table", async () => {
  await start(v2, ['1', '2']);
  await t.restart('1', dropping, { priority: 2 });
  await t.clock.until(() => t.leader() === '1', 'node 1 leads', 30_000);
  await t.deploy(v3, ['2']);
  expect([t.versions(), errorOfLeader()]).toEqual([[2, 2], expect.stringMatching(/^on node 2: .* still has rows/)]);
  await t.deploy(dropping, ['2']);
  await switchTo(3);
  const warning = { level: 'warn', message: expect.stringContaining('the rows of the table a,') };
  expect(t.logged('rows_dropped')).toMatchObject([warning, warning]);
});

test("'drop' does not warn about an empty table", async () => {
  await start(v2, ['1']);
  await write(move);
  await t.deploy(dropping);
  expect([t.versions(), t.logged('rows_dropped')]).toEqual([[3], []]);
});

test('only the rows that a skipped split returns count', async () => {
  const commands = { put: (state: Row, name: string) => void (state.name = name) };
  const objects = defineObjects({ version: 1, initial: {}, commands, queries: {} });
  const split = (old: Row) => ({ [old.name]: {} });
  const previous = scripted({ version: 2, previous: objects, split, tables: { a: table(), b: table() } });
  t = await startTickets(objects, ['1']);
  await t.propose('1', 'put', 'x', 'a');
  await expect(t.restart('1', v3With({ previous }))).rejects.toThrow('the table a still has rows; deploy the version');
  await t.deploy(objects);
  await t.propose('1', 'put', 'x', 'b');
  await t.deploy(v3With({ previous }));
  expect([t.versions(), await keysIn('b'), t.logged('rows_dropped')]).toEqual([[3], ['x'], []]);
});
