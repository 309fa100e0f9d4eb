import { expect, test } from 'vitest';
import { table } from '../../../src/index.js';
import { rows, startRows } from '../rows/support.js';
import type { Db, Row } from '../support.js';
import { violationOf } from './support.js';

const byEmail = (row: Row) => row.email !== null && [row.email.toLowerCase()];
const unique = (of = byEmail) => rows({ tables: { a: table<Row>().unique('byEmail', of), b: table() } });
const add =
  (...users: [key: string, email: string | null][]) =>
  (db: Db) =>
    users.forEach(([key, email]) => db.a.insert(key, { email }));
const find = (email: string) => (db: Db) => db.a.find('byEmail', email)?.key;

test('no command can give a row the value of another, and the error does not name the other row', async () => {
  const t = await startRows(unique());
  const [follower] = t.followers();
  await t.propose(follower, add(['secret', 'ada@x'], ['bob', 'bob@x'], ['p', null], ['q', null]));
  for (const mistake of [
    add(['eve', 'ADA@x']),
    add(['dan', 'new@x'], ['eve', 'new@x']),
    (db: Db) => (db.a.set('eve', { email: null }).email = 'bob@x'),
  ]) {
    const cause = await violationOf(t.propose(follower, mistake));
    expect(cause).toMatchObject({ code: 'RAFT_DUPLICATE_VALUE', table: 'a', key: 'eve', index: 'byEmail' });
  }
  expect(JSON.stringify(t.entries().slice(1))).not.toMatch(/secret|@x/);
  const cause = await violationOf(t.propose(follower, add(['bob', 'other@x'])));
  expect(cause).toMatchObject({ code: 'RAFT_DUPLICATE_KEY', table: 'a', key: 'bob' });
  expect(await t.readAll((db) => db.a.count())).toEqual([4, 4, 4]);
});

test('a command can swap values, and move one to a new key, without a report on any member', async () => {
  const t = await startRows(unique());
  await t.propose('1', add(['ada', 'ada@x'], ['bob', 'bob@x']));
  await t.propose('1', (db) => {
    const [ada, bob] = [db.a.get('ada'), db.a.get('bob')];
    [ada.email, bob.email] = [bob.email, ada.email];
  });
  await t.propose('1', (db) => (db.a.insert('robert', db.a.get('bob')), db.a.delete('bob')));
  expect(await t.readAll(find('ada@x'))).toEqual(['robert', 'robert', 'robert']);
  await t.expectHealthy();
});

test('the check sees uncommitted writes, and forgets the writes of a lost term', async () => {
  const t = await startRows(unique());
  const old = t.leader();
  const release = t.holdEntries(old);
  const first = t.call(old, add(['p', 'race@x']));
  const second = violationOf(t.call(old, add(['q', 'race@x'])));
  await t.clock.advance(50);
  release();
  await t.run(first);
  expect(await t.run(second)).toMatchObject({ key: 'q' });

  t.network.isolate(old);
  const lost = t.call(old, add(['r', 'lost@x']), { retry: false }).catch(() => 'lost');
  await t.clock.advance(3000);
  t.network.heal();
  expect(await t.run(lost)).toBe('lost');
  await t.lead(old);
  await t.propose(old, add(['s', 'lost@x']));
});

test('a value differs from a longer one that begins with it', async () => {
  const t = await startRows(
    unique((row: Row) => row.value),
    ['1'],
  );
  const values = [['a'], ['a', 1], ['a', '!'], ['a!'], ['a\0'], [1], []];
  await t.propose('1', (db) => values.forEach((value, at) => db.a.insert(`${at}`, { value })));
  const keys = await t.read('1', (db) => values.slice(0, -1).map((value) => db.a.find('byEmail', ...value)?.key));
  expect(keys).toEqual(['0', '1', '2', '3', '4', '5']);
});

test.each(['a snapshot', 'a leader without the index'])('duplicates from %s stop no member', async (source) => {
  const t = await startRows();
  const [member] = t.followers();
  const write = () => t.propose(member, add(['p', 'same@x'], ['q', 'SAME@x'], ['r', 'other@x']));
  if (source === 'a snapshot') await write().then(() => t.run(t.node(member).snapshot()));
  await t.restart(member, unique());
  if (source !== 'a snapshot') await write();
  await t.lead(member);
  expect(t.logged('index_failed')).toMatchObject([{ id: member, message: expect.stringContaining('"p" and "q"') }]);
  await expect(t.read(member, find('same@x'))).rejects.toMatchObject({
    code: 'RAFT_DUPLICATE_VALUE',
    index: 'byEmail',
  });
  expect(await t.read(member, find('other@x'))).toBe('r');
  expect(await t.read(member, (db) => db.a.all({ index: 'byEmail', match: ['same@x'] }).length)).toBe(2);
  // Such a row can keep its value, but no third one can take it.
  await t.propose(member, (db) => void (db.a.get('p').name = 'Pat'));
  await violationOf(t.propose(member, add(['s', 'same@x'])));
  await t.propose(member, (db) => void (db.a.get('q').email = 'q@x'));
  expect(await t.read(member, find('same@x'))).toBe('p');
});

test('a row that the index cannot hold fails only a find without a match', async () => {
  const t = await startRows(rows(), ['1']);
  await t.propose('1', (db) => (db.a.insert('old', {}), add(['ada', 'ada@x'])(db)));
  await t.restart('1', unique());
  for (const call of [t.read, t.propose]) {
    expect(await call('1', find('ada@x'))).toBe('ada');
    await expect(call('1', find('bob@x'))).rejects.toThrow('the index cannot hold a["old"]');
  }
  await violationOf(t.propose('1', (db) => void (db.a.get('old').email = 'ada@x')));
});

test('find sees a row that the command has completed in place', async () => {
  const t = await startRows(unique(), ['1']);
  const complete = (db: Db) => ((db.a.set('ada', {}).email = 'ada@x'), [find('bob@x')(db) ?? null, find('ada@x')(db)]);
  expect(await t.propose('1', complete)).toEqual([null, 'ada']);
});

test('the leader computes each position once', async () => {
  let calls = 0;
  const t = await startRows(
    unique((row: Row) => (calls++, byEmail(row))),
    ['1'],
  );
  await t.propose('1', add(['ada', 'ada@x']));
  expect(calls).toBe(1);
  await t.propose('1', (db) => void (db.a.get('ada').email = 'new@x'));
  expect(calls).toBe(3);
});

test('a change to the argument of insert rejects the command', async () => {
  const t = await startRows(unique(), ['1']);
  const row = { email: 'ada@x' };
  const late = (db: Db) => (db.a.insert('ada', row), void (row.email = 'late@x'));
  await expect(t.propose('1', late)).rejects.toThrow('a["ada"] would lack that change');
});
