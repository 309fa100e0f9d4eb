import { buffer } from 'node:stream/consumers';
import { afterEach, describe, expect, test } from 'vitest';
import { defineObjects, defineStateMachine, structuredCodec, table } from '../../src/index.js';
import type { StateMachine } from '../../src/index.js';
import { startTickets } from '../node/support/tickets.js';
import type { Tickets } from '../node/support/tickets.js';
import { keysOf, script, scripted } from './support.js';
import type { Db, Row } from './support.js';

let t: Tickets;
let machine: StateMachine;
afterEach(() => t.cluster.end());

const tables = { a: table<Row>().index('n', (row: Row) => [row.n]), b: table() };
const write = (code: (db: Db) => unknown) => t.propose('1', ...script(code));
const read = (code: (db: Db) => unknown) => t.read('1', ...script(code));
const times = <T>(length: number, each: (n: number) => T) => Array.from({ length }, (_, n) => each(n));

async function start(definition = {}, wrap = (inner: StateMachine): object => inner): Promise<void> {
  const release = scripted({ tables, ...definition });
  t = await startTickets(() => wrap((machine = release() as StateMachine)), ['1']);
  await write((db) => db.a.set('x', { n: 1 }));
}

test.each<[string, (db: Db) => unknown]>([
  ['refused', () => JSON.parse('refused')],
  ['cannot store b["k"]: row.at is', (db) => void (db.b.set('k', {}).at = new URL('a:'))],
  ['cannot store b["k"]: row.url is', (db) => db.b.set('k', { url: new URL('a:') })],
  ['cannot store b["k"]: row.n is Infinity', (db) => db.b.set('k', { n: Infinity })],
  ['more than 100 levels', (db) => db.b.set('k', JSON.parse('['.repeat(101) + ']'.repeat(101)))],
  ['contains itself', (db) => void (db.b.set('k', {}).self = db.b.get('k'))],
  ['cannot add a["k"] to the index n', (db) => db.a.set('k', {})],
  ['invalid row b["k"]', (db) => db.b.set('k', undefined)],
  ['invalid key of b', (db) => db.b.get(7 as never)],
  ['the result of run is a function', () => () => {}],
  ['returned a promise', () => Promise.resolve()],
  ['invalid limit', (db) => db.a.list({} as never)],
  ['unknown option offset', (db) => db.a.list({ limit: 1, offset: 1 } as never)],
  ['the table a has no index m', (db) => db.a.list({ index: 'm', limit: 1 })],
  ['match requires an index', (db) => db.a.list({ match: ['x'] as never, limit: 1 })],
  ['invalid part of match', (db) => db.a.list({ index: 'n', match: [undefined as never], limit: 1 })],
  ['invalid after', (db) => db.a.list({ after: 'x', limit: 1 })],
  [
    'page of a.n',
    (db) => (db.a.set('y', { n: 0 }), db.a.list({ index: 'n', after: db.a.list({ limit: 1 }).next, limit: 1 })),
  ],
  ['more than 100000 rows', (db) => times(100_000, (n) => db.b.get(`${n}`))],
  ['unknown option limit: all takes', (db) => db.a.all({ limit: 1 } as never)],
  ['invalid range of count', (db) => db.a.count('n' as never)],
  ['the table a has no unique index n', (db) => db.a.find('n', 1)],
  ['cannot insert a["x"]: the key already exists', (db) => db.a.insert('x', { n: 2 })],
])('a command changes nothing if it fails with: %s', async (message, mistake) => {
  await start();
  const before = await read((db) => [db.a.list({ index: 'n', limit: 9 }), db.b.list({ limit: 9 })]);
  await expect(write((db) => (db.a.get('x').n++, mistake(db)))).rejects.toMatchObject({
    code: 'RAFT_COMMAND_REJECTED',
    message: expect.stringContaining(message),
  });
  expect(await read((db) => [db.a.list({ index: 'n', limit: 9 }), db.b.list({ limit: 9 })])).toEqual(before);
});

test('a logged command is rejected after as many rechecks as in every release', async () => {
  await start({ replicate: 'commands' });
  const loop = (length: number) => (db: Db) =>
    void times(length, (n) => (db.a.set(`${n}`, { n }), db.a.list({ index: 'n', limit: 1 })));
  await expect(write(loop(2001))).rejects.toThrow(
    'a command cannot call list this often: each call rechecks rows that the command has used, up to 2000000 in total; split the work into several commands',
  );
  expect(await read((db) => db.a.count())).toBe(1);
});

test('a logged command whose result is rejected changes nothing', async () => {
  await start({ replicate: 'commands' });
  await expect(write((db) => (db.a.get('x').n++, () => {}))).rejects.toThrow('the result of run is a function');
  expect(await read((db) => db.a.get('x'))).toEqual({ n: 1 });
});

test('no code can reach a stored row', async () => {
  const constant = { n: 5, list: [0] };
  const greedy = (row: Row) => (row.list?.pop(), undefined);
  await start({ tables: { a: table<Row>().index('n', greedy) }, alarms: { a: { at: greedy, run() {} } } });
  let kept!: { db: Db; row: Row };
  await write((db) => (kept = { db, row: db.a.set('x', constant) }).row.list.push(1));
  kept.row.list.push(2);
  await read((db) => db.a.get('x').list.push(3));
  await t.clock.advance(100);
  await expect(write(() => kept.db.a.delete('x'))).rejects.toThrow('cannot use db after');
  await expect(read((db) => db.a.delete('x'))).rejects.toThrow('a query must not change the table a');
  expect([await read((db) => db.a.get('x').list), constant.list]).toEqual([[0, 1], [0]]);
});

test.each<[string, unknown, (value: Row) => unknown]>([
  ['Map', new Map([['k', { n: 1 }]]), (map) => map.get('k').n++],
  ['Set', new Set([1]), (set) => set.add(2)],
  ['Date', new Date(0), (date) => date.setTime(1)],
  ['bytes', Uint8Array.of(1), (bytes) => bytes[0]++],
])('a change inside a %s is stored', async (_, value, change) => {
  await start({ codec: structuredCodec() });
  await write((db) => db.b.set('k', { value }));
  await write((db) => change(db.b.get('k').value));
  change(value);
  expect(await read((db) => db.b.get('k').value)).toEqual(value);
});

test('comparing a row visits each nested Set once', async () => {
  await start({ codec: structuredCodec() });
  const value = times(60, () => 0).reduce<unknown>((inner) => new Set([inner]), 0);
  await write((db) => void db.b.set('k', { value, n: 0 }));
  expect(await write((db) => ++db.b.get('k').n)).toBe(1);
});

test.each(['rows', 'commands'])(
  'an index and an alarm can encode a row with a large field, with %s',
  async (replicate) => {
    const size = (row: Row) => structuredCodec().encode(row).length;
    const a = table<Row>().index('n', (row: Row) => [size(row)]);
    await start({ replicate, tables: { a }, alarms: { a: { at: (row: Row) => 9e12 + size(row), run() {} } } });
    await write((db) => void db.a.set('y', { ids: times(100, (n) => n) }));
    await t.clock.advance(1000);
    expect([keysOf((await read((db) => db.a.list({ index: 'n', limit: 9 }))) as Row), t.errors()]).toEqual([
      ['x', 'y'],
      [],
    ]);
  },
);

test('the index function of logged commands sees no lazy field', async () => {
  const a = table<Row>().index('n', (row: Row) => [Reflect.ownKeys(row).length]);
  await start({ replicate: 'commands', tables: { a } });
  await write((db) => void db.a.set('y', { ids: times(100, (n) => n) }));
  expect(await read((db) => db.a.count({ index: 'n', match: [1] }))).toBe(2);
});

test.each([{}, { codec: structuredCodec() }])('a long array with other properties is refused: %#', async (own) => {
  await start(own);
  const long = () => times(2000, (n) => n);
  const withHole = Object.assign(long(), { extra: 1 });
  Reflect.deleteProperty(withHole, 5);
  for (const array of [Object.assign(long(), { extra: 1 }), Object.assign(long(), { [Symbol('s')]: 1 }), withHole])
    await expect(read(() => array)).rejects.toThrow('the result of run');
  // Only a query's result leaves out a property that is not enumerable.
  const hidden = Object.defineProperty(long(), 'hidden', { value: 1 });
  expect(await read(() => hidden)).toEqual(long());
  await expect(write(() => hidden)).rejects.toThrow('an array with other properties');
  await expect(write((db) => void db.b.set('k', { hidden }))).rejects.toThrow('an array with other properties');
});

test('a custom codec that loses a value rejects the command', async () => {
  const encode = (value: unknown) => Buffer.from(JSON.stringify(value));
  await start({ codec: { encode, decode: (bytes: Uint8Array) => JSON.parse(Buffer.from(bytes).toString()) } });
  await expect(write((db) => db.b.set('k', { tags: new Set([1]) }))).rejects.toThrow('cannot store b["k"]');
});

test('a command that alternates lists and inserts indexes each row only twice', async () => {
  let calls = 0;
  await start({ tables: { a: table<Row>().index('n', (row: Row) => (calls++, [row.n])) } });
  calls = 0;
  await write((db) =>
    times(
      200,
      (n) => (db.a.list({ index: 'n', match: [-n], limit: 1 }), (db.a.set(`${n}`, { n: -n }).note = undefined), n),
    ),
  );
  expect(calls).toBeLessThanOrEqual(400);
});

test('an index that depends on an outside value is reported, and lists no deleted row', async () => {
  let offset = 0;
  await start({ tables: { a: table<Row>().index('n', (row: Row) => [row.n + offset]) } });
  offset++;
  await write((db) => db.a.delete('x'));
  expect(await read((db) => db.a.list({ index: 'n', limit: 9 }))).toEqual({ items: [] });
  expect(t.logged('index_failed')).toMatchObject([{ message: expect.stringContaining('a.n has given two values') }]);
});

test('calls can end in undefined arguments, and cursors and snapshots have fixed formats', async () => {
  await start();
  await t.propose('1', ...script((db) => db.a.set('y', { n: 2 })), undefined);
  expect(Buffer.from(machine.queryCodec!.encode(['run', 0, undefined] as never)).toString()).toBe('["run",0]');
  const next = await read((db) => db.a.list({ index: 'n', limit: 1 }).next);
  expect(next).toBe(Buffer.from(JSON.stringify(['a.n', 'n\u00bf\u00f0\0\0\0\0\0\0!x'])).toString('base64url'));
  expect(String(await buffer(machine.snapshot()))).toContain(
    '\0["\\u0000defineTables snapshot, format 1"\n,["a/x",7],\n{"n":1},["a/y",7],\n{"n":2}]\n',
  );
});

test('a cascading delete does not reach the limit of rechecks', async () => {
  await start();
  await write((db) => void times(2100, (n) => [db.a.set(`${n}`, { n: n + 2 }), db.b.set(`${n}`, { n: n + 2 })]));
  await write((db) => {
    for (const { row } of db.b.list({ limit: 9999 }).items)
      keysOf(db.a.list({ index: 'n', match: [row.n], limit: 9 })).forEach(db.a.delete);
  });
  expect(await read((db) => keysOf(db.a.list({ from: null, before: null, after: null, limit: 9 })))).toEqual(['x']);
});

test('a change to the argument of set is reported, unless that is a row or is set again', async () => {
  await start({ replicate: 'commands' });
  const template = { n: 0, note: undefined };
  await write((db) => [
    db.b.set('old', db.a.get('x')),
    db.a.get('x').n++,
    times(2, () => (template.n++, db.b.set('k', template))),
  ]);
  expect(t.logged('change_not_stored')).toEqual([]);
  await write((db) => [db.b.set('k', template), template.n++]);
  expect(t.logged('change_not_stored')).toMatchObject([{ message: expect.stringContaining('b["k"] does not have') }]);
});

describe('a change to a row that another function has replaced', () => {
  const touch = (db: Db) => db.a.set('x', { ...db.a.get('x'), touched: true });

  test.each<[string, boolean, (db: Db, row: Row) => unknown]>([
    ['follows the set', true, (db, row) => [touch(db), row.n++]],
    ['follows an earlier change', true, (db, row) => [row.n++, touch(db), row.n++]],
    ['lies between two sets', true, (db, row) => [touch(db), row.n++, touch(db)]],
    ['follows a delete and a set', true, (db, row) => [db.a.delete('x'), db.a.set('x', { ...row }), row.n++]],
    ['is nested', true, (db, row) => [(row.tags = []), touch(db), row.tags.push('new')]],
    ['deletes a property', true, (db, row) => [(row.tag = 1), touch(db), delete row.tag]],
    ['precedes the set', false, (db, row) => [row.n++, touch(db)]],
    ['is overwritten on purpose', false, (db, row) => [row.n++, db.a.set('x', { n: 7 })]],
    ['is set afterward', false, (db, row) => [touch(db), row.n++, db.a.set('x', row)]],
    ['is copied afterward', false, (db, row) => [touch(db), row.n++, db.a.set('x', { ...row, more: 1 })]],
    ['moves to another table', false, (db, row) => [touch(db), row.n++, db.b.set('x', row)]],
    ['is followed by a delete', false, (db, row) => [touch(db), row.n++, db.a.delete('x')]],
    ['made the row invalid', false, (db, row) => [(row.n = new Date(0)), db.a.set('x', { n: 7 })]],
  ])('and which %s is reported: %s', async (_, isLost, change) => {
    await start({ replicate: 'commands' });
    await write((db) => void change(db, db.a.get('x')));
    const reported = t.logged('change_not_stored').map(({ message }) => message.includes('a["x"]'));
    expect(reported).toEqual(isLost ? [true] : []);
  });
});

test('the search for a change after set cannot reject a command', async () => {
  await start();
  await write((db) => {
    const { proxy, revoke } = Proxy.revocable({ n: 1 }, {});
    db.b.set('k', proxy);
    revoke();
  });
  expect(await read((db) => db.b.get('k'))).toEqual({ n: 1 });
});

test('a stored row that an index rejects is reported and omitted, and can be repaired', async () => {
  await start({ replicate: 'commands' });
  await t.restart(
    '1',
    scripted({ replicate: 'commands', tables: { a: table<Row>().index('m', (row: Row) => [row.m]) } }),
  );
  const list = (db: Db) => keysOf(db.a.list({ index: 'm', limit: 9 }));
  expect(await write(list)).toEqual([]);
  await write((db) => (db.a.get('x').m = 1));
  expect(await read(list)).toEqual(['x']);
  expect(t.logged('index_failed')).toMatchObject([{ message: expect.stringContaining('a["x"] to the index m') }]);
});

describe('a snapshot', () => {
  test('is not affected by later writes, and lists span its pages', async () => {
    await start();
    await write((db) => void times(700, (n) => db.a.set(`${n}`, { n: n + 2, text: 'x'.repeat(1000) })));
    const keys = ['x', ...times(700, String)];
    for (const reverse of [false, true])
      expect(await read((db) => keysOf(db.a.list({ index: 'n', reverse, limit: 999 })))).toEqual(
        reverse ? keys.toReversed() : keys,
      );
    const [quiet, busy] = [await buffer(machine.snapshot()), [] as Uint8Array[]];
    for await (const chunk of machine.snapshot()) {
      if (busy.push(chunk) === 1) await write((db) => [db.a.delete('99'), db.a.get('55').n++, db.b.set('k', {})]);
    }
    expect([busy.length > 1, Buffer.concat(busy).equals(quiet)]).toEqual([true, true]);
  });

  const plain = { version: 1, initial: {}, commands: {}, queries: {} };

  test.each([
    ['this node uses defineObjects', defineObjects(plain)],
    ['it was written by defineTables', defineStateMachine(plain)],
  ])('is refused if %s', async (message, release) => {
    await start();
    await expect(t.restart('1', release)).rejects.toThrow(message);
  });

  test('of logged commands is refused if it has a table that the definition lacks', async () => {
    await start({ replicate: 'commands' });
    await expect(t.restart('1', scripted({ replicate: 'commands', tables: { b: table() } }))).rejects.toThrow(
      'it has the table a, which this definition lacks. If this is a rollback, return to the release that added',
    );
  });

  test.each([defineObjects(plain), defineStateMachine(plain)])('of another API is refused (%#)', async (release) => {
    t = await startTickets(release, ['1']);
    await t.clock.advance(2000);
    await expect(t.restart('1', scripted({ tables }))).rejects.toThrow('defineTables');
  });
});

describe('a subscription', () => {
  test('reruns only for the rows that it has read, and the ranges that it has listed', async () => {
    await start();
    await write((db) => times(9, (n) => db.a.set(`k${n}`, { n: 10 * n })));
    const runs: string[] = [];
    const queries = {
      row: (db: Db) => db.a.get('k8'),
      page: (db: Db) => db.a.list({ index: 'n', from: 10, limit: 2 }),
      keys: (db: Db) => db.a.list({ from: 'm', before: 'n', limit: 2 }),
    };
    for (const [name, query] of Object.entries(queries))
      t.node('1').subscribe(
        script((db) => (runs.push(name), query(db))),
        () => {},
      );
    await t.clock.advance(100);
    const steps: [(db: Db) => unknown, string[]][] = [
      [(db) => db.a.get('k8').n++, ['row']],
      [(db) => [db.a.get('k1'), db.a.set('k8', { n: 81 })], []],
      [(db) => [db.a.set('l', { n: 9 }), db.a.set('n', { n: 31 }), db.b.set('m', {})], []],
      [(db) => db.a.set('m', { n: 15 }), ['keys', 'page']],
      [(db) => (db.a.get('k1').note = ''), ['page']],
      [(db) => db.a.delete('k3'), []],
    ];
    for (const [command, expected] of steps) {
      runs.length = 0;
      await write(command);
      expect(runs.toSorted()).toEqual(expected);
    }
  });

  test('reruns after every write if a wrapper replaces query', async () => {
    let count = 0;
    await start({}, (inner) => ({ ...inner, query: (call: never) => [inner.query(call), count++] }));
    t.node('1').subscribe(
      script((db) => db.a.get('x')),
      () => {},
    );
    await t.clock.advance(100);
    await write((db) => db.b.set('k', {}));
    expect(count).toBe(2);
  });
});

test('an alarm that throws changes nothing, and does not delay other rows', async () => {
  function run(db: Db, row: Row, key: string): void {
    db.a.get('x').n++;
    delete row.at;
    db.a.get(key).n++;
  }
  await start({ alarms: { b: { at: (row: Row) => row.at, run } } });
  const at = t.wallNow() + 500;
  await write((db) => [db.b.set('bad', { at }), db.b.set('x', { at })]);
  await t.propose('1', '$alarm', 'b/x');
  expect(await read((db) => db.a.get('x').n)).toBe(1);
  await t.clock.advance(2000);
  expect([await read((db) => db.a.get('x').n), t.node('1').status().stateMachineVersion?.failingAlarms]).toEqual([
    3, 1,
  ]);
  await write((db) => db.a.set('bad', { n: 0 }));
  await t.clock.advance(4000);
  expect(await read((db) => db.a.get('x').n)).toBe(4);
});

test.each([
  ['alarms.b.at must return', { at: () => 'soon', run() {} }],
  ['alarms.b.run', { at: () => 0, run: () => Promise.resolve() }],
])('an error of an alarm names its table: %s', async (message, alarm) => {
  await start({ alarms: { b: alarm } });
  const run = write((db) => db.b.set('x', {})).then(() => t.propose('1', '$alarm', 'b/x'));
  await expect(run).rejects.toThrow(message);
});
