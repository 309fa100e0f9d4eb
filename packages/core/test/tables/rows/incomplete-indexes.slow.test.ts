import { expect, test } from 'vitest';
import { table } from '../../../src/index.js';
import { keysOf, script } from '../support.js';
import type { Db, Row } from '../support.js';
import { rows, startRows } from './support.js';

const byUser = table<Row>().index('byUser', ({ user, dueAt, isDraft }) => !isDraft && [user.trim(), dueAt]);
const indexed = (own = {}) => rows({ tables: { a: byUser, b: table() }, ...own });
const list = (options: object) => (db: Db) => keysOf(db.a.list({ index: 'byUser', limit: 9, ...options }));
const of = (user: string) => list({ match: [user] });
const incomplete = 'cannot list a.byUser: the index cannot hold a["old"]';

/** Adds the index after the rows. */
async function start(old: object, own = {}, isCrash = false) {
  const t = await startRows(rows(own), ['1']);
  await t.propose('1', (db) => {
    for (const user of ['ada', 'amy', 'bob', 'eve', 'zoe']) db.a.set(user, { user, dueAt: 1 });
    db.a.set('draft', { isDraft: true });
    db.a.set('old', old);
  });
  await t.restart('1', indexed(own), { isCrash });
  return t;
}

test.each([
  ['a snapshot', false],
  ['the log', true],
])('a list fails only if it could contain a row from %s that its index cannot hold', async (_, isCrash) => {
  const t = await start({ user: 'bob' }, {}, isCrash);
  const failing = [
    {},
    { reverse: true },
    { match: ['bob'] },
    { match: ['bob', 1] },
    { match: ['bob'], from: 5 },
    { from: 'bob' },
    { before: 'c' },
  ];
  for (const call of [t.read, t.propose]) {
    for (const options of failing) await expect(call('1', list(options))).rejects.toThrow(incomplete);
    const complete = [
      { match: ['ada'] },
      { match: ['bo'] },
      { before: 'bob' },
      { from: 'c' },
      { limit: 1 },
      { limit: 1, reverse: true },
    ];
    const pages = await Promise.all(complete.map((options) => call('1', list(options))));
    expect(pages.map(String)).toEqual(['ada', '', 'ada,amy', 'eve,zoe', 'ada', 'zoe']);
  }
  expect(t.logged('index_failed')).toHaveLength(1);
});

test('a row without a valid first part fails every list of that index, but none by key', async () => {
  const t = await start({ dueAt: 1 });
  for (const call of [t.read, t.propose]) await expect(call('1', of('ada'))).rejects.toThrow(incomplete);
  expect(await t.read('1', list({ index: undefined }))).toContain('old');
});

test.each<[string, (db: Db) => unknown, string[]]>([
  ['corrected', (db) => (db.a.get('old').dueAt = 2), ['bob', 'old']],
  ['deleted', (db) => db.a.delete('old'), ['bob']],
])('a list succeeds as soon as its row has been %s, even before the commit', async (_, repair, keys) => {
  const t = await start({ user: 'bob' });
  // A rejected repair does not count.
  await expect(t.propose('1', (db) => [repair(db), of('bob')(db), JSON.parse('rejected')])).rejects.toThrow('JSON');
  await expect(t.read('1', of('bob'))).rejects.toThrow(incomplete);
  const calls = [t.call('1', (db) => (repair(db), of('bob')(db))), t.call('1', of('bob'))];
  expect([...(await t.run(Promise.all(calls))), await t.read('1', of('bob'))]).toEqual([keys, keys, keys]);
});

test.each([
  [{ user: 'bob' }, [[]]],
  [{}, [[], incomplete]],
])('an open subscription fails when a leader without the index writes %o', async (old, ofAda) => {
  const t = await startRows();
  const [id] = t.followers();
  await t.restart(id, indexed());
  const subscribe = (query: (db: Db) => unknown) => {
    const seen: unknown[] = [];
    const onError = (error: unknown) => void seen.push((error as Error).message.split(';')[0]);
    t.node(id).subscribe(script(query), (keys) => seen.push(keys), { onError });
    return seen;
  };
  const seen = [subscribe(of('ada')), subscribe(of('bob')), subscribe(list({}))];
  await t.clock.advance(500);
  await t.propose(t.leader(), (db) => db.a.set('old', old));
  await t.clock.advance(500);
  expect(seen).toEqual([ofAda, [[], incomplete], [[], incomplete]]);
  await t.propose(t.leader(), (db) => db.a.set('old', { user: 'bob', dueAt: 1 }));
  await t.clock.advance(500);
  expect(seen.map((each) => each.at(-1))).toEqual([[], ['old'], ['old']]);
});

test('a logged command omits the row, as it did when earlier releases logged it, but a query fails', async () => {
  const t = await start({ user: 'bob' }, { replicate: 'commands' });
  expect(await t.propose('1', of('bob'))).toEqual(['bob']);
  await expect(t.read('1', of('bob'))).rejects.toThrow(incomplete);
});
