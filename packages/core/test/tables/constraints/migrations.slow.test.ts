import { expect, test } from 'vitest';
import { z } from 'zod';
import { defineObjects, defineStateMachine, table } from '../../../src/index.js';
import { rows, startRows } from '../rows/support.js';
import { script } from '../support.js';
import type { Db, Row } from '../support.js';
import { violationOf } from './support.js';

const users = table(z.object({ email: z.string() })).unique('byEmail', (user) => [user.email]);
const v1 = rows({ tables: { a: table() } });
const v2 = (own: object) => rows({ version: 2, previous: v1, tables: { a: users }, ...own });
const lowercase = { migrate: { a: (old: Row) => ({ ...old, email: old.email.toLowerCase() }) } };
const store = (emails: Record<string, unknown>) => (db: Db) =>
  Object.entries(emails).forEach(([key, email]) => db.a.set(key, { email, legacy: true }));

test.each([
  ['duplicates', lowercase, 'another row has the same value in the unique index byEmail'],
  ['invalid rows', { migrate: { a: (old: Row) => ({ email: old.email.length }) } }, 'invalid row a["p"]: email'],
  ['a new unknown property', { migrate: { a: (old: Row) => ({ ...old, emial: 1 }) } }, 'a["p"]: emial'],
])('a member refuses to start with a migration that creates %s', async (_, own, problem) => {
  const t = await startRows(v1, ['1']);
  await t.propose('1', store({ p: 'ada@x', q: 'Ada@x' }));
  await expect(t.restart('1', v2(own))).rejects.toThrow(problem);
});

test('the results of split are checked', async () => {
  const commands = { put: (user: Row, email: string) => void (user.email = email) };
  const objects = defineObjects({ version: 1, initial: { email: '' }, commands, queries: {} });
  const t = await startRows(objects, ['1']);
  for (const key of ['p', 'q']) await t.run(t.node('1').propose(['put', key, 'same@x']));
  const split = (old: Row) => ({ a: old });
  await expect(t.restart('1', v2({ previous: objects, split }))).rejects.toThrow('unique index byEmail');
});

test('a split that adds an unknown property to its input is refused', async () => {
  const single = defineStateMachine({
    version: 1,
    initial: { p: { email: '' } },
    commands: { touch() {} },
    queries: {},
  });
  const t = await startRows(single, ['1']);
  await t.run(t.node('1').propose(['touch']));
  const split = (old: Row) => ((old.p.emial = ''), { a: Object.entries(old) });
  await expect(t.restart('1', v2({ previous: single, split }))).rejects.toThrow('a["p"]: emial');
});

test('a version keeps the invalid rows and duplicates of a table that it does not convert', async () => {
  const t = await startRows(v1, ['1']);
  await t.propose('1', store({ p: 'same@x', q: 'same@x', r: 7 }));
  await t.restart('1', v2({}));
  expect(t.node('1').status().stateMachineVersion?.active).toBe(2);
  expect([t.logged('index_failed').length, t.logged('rows_invalid').length]).toEqual([1, 1]);
});

test('a duplicate that is written during the deploy delays the switch, and a swap does not', async () => {
  const t = await startRows(v1);
  const active = () => t.node('1').status().stateMachineVersion?.active;
  await t.propose('1', store({ p: 'ada@x', q: 'bob@x' }));
  for (const id of ['1', '2']) await t.restart(id, v2(lowercase));
  await t.lead('1');
  await t.propose('1', store({ p: 'bob@x', q: 'ada@x' }));
  await t.restart('3', v2(lowercase));
  expect([active(), t.errors()]).toEqual([2, []]);

  const v3 = (own = {}) => rows({ version: 3, previous: v2(lowercase), tables: { a: users }, ...lowercase, ...own });
  for (const id of ['1', '2']) await t.restart(id, v3());
  await t.propose('1', (db) => db.a.insert('r', { email: 'ADA@x' }));
  await t.restart('3', v3({ automatic: false }));
  expect(t.errors()).toContainEqual(expect.stringContaining('unique index byEmail'));
  expect(active()).toBe(2);
});

test('a command waits for an unfinished unique index', async () => {
  const t = await startRows(v1);
  await t.propose('1', (db) => {
    for (let n = 0; n < 50; n++) db.a.set(`u${n}`, { email: `${n}@x` });
  });
  let late: Promise<unknown> | undefined;
  let isSlow = false;
  const slow = table<Row>().unique('byEmail', (user: Row) => {
    const id = t.running();
    if (isSlow) t.block(6);
    // The build has just begun, and reaches this email last.
    if (isSlow && id === t.leader() && t.node(id).status().stateMachineVersion?.active === 2)
      late ??= violationOf(t.node(id).propose(script((db) => db.a.insert('x', { email: '9@x' }))));
    return [user.email];
  });
  for (const id of ['1', '2']) await t.restart(id, v2({ tables: { a: slow } }));
  isSlow = true;
  await t.restart('3', v2({ tables: { a: slow } }));
  expect(await t.run(late!)).toMatchObject({ code: 'RAFT_DUPLICATE_VALUE', key: 'x' });
});
