import { inspect } from 'node:util';
import { expect, test } from 'vitest';
import { CommandRejectedError, EntryType } from '../../../src/index.js';
import { watch } from '../../node/support/outcome.js';
import type { Db, Row } from '../support.js';
import { add, count, NOT_STORED, rows, startRows } from './support.js';

const caught = (call: Promise<unknown>): Promise<Row> => call.catch((error: unknown) => error);

test('a rejection that depends on a lost write never reaches its caller', async () => {
  const t = await startRows();
  const leader = t.leader();
  const sell = (db: Db) => {
    if (add(db) > 1) throw Object.assign(new Error('sold out'), { code: 'SOLD_OUT' });
  };
  t.network.isolate(leader);
  const calls = [1, 2].map(() => watch(t.call(leader, sell, { retry: false })));
  await t.clock.advance(3000);
  expect(calls.map(({ end }) => end)).toEqual(['RAFT_UNKNOWN_OUTCOME', 'RAFT_UNKNOWN_OUTCOME']);
  expect(t.entries(leader).at(-1).slice(3)).toEqual([{ error: NOT_STORED, code: 'SOLD_OUT' }]);
});

test('a rejected command changes nothing, also for the commands right behind it', async () => {
  const t = await startRows(rows(), undefined, { maxEntryBytes: 2000 });
  const calls = [
    (db: Db) => {
      add(db);
      throw new Error('no');
    },
    (db: Db) => db.b.set('large', { n: add(db), text: 'x'.repeat(2000) }) && undefined,
    (db: Db) => (add(db), 'x'.repeat(2000)),
    add,
  ].map((code) => caught(t.call(t.leader(), code)));
  const tooLarge = {
    code: 'RAFT_COMMAND_REJECTED',
    message: expect.stringMatching(/too large.*maxEntryBytes is 2000/),
  };
  expect(await t.run(Promise.all(calls))).toMatchObject([{ message: 'no' }, tooLarge, tooLarge, 1]);
  expect(await t.readAll(count)).toEqual([1, 1, 1]);
});

test('callers on all members get the same error, with its name, code and fields', async () => {
  class FundsError extends Error {
    override name = 'FundsError';
    code = 'FUNDS';
    missing = { cents: 5 };
    socket = () => {};
  }
  const t = await startRows();
  for (const id of ['1', '2', '3']) {
    const error = await caught(
      t.propose(id, function pay() {
        throw new FundsError('too little');
      }),
    );
    expect(error).toBeInstanceOf(CommandRejectedError);
    expect(error.cause.constructor).toBe(Error);
    expect([error.message, error.cause.message]).toEqual(['too little', 'too little']);
    expect({ ...error.cause }).toStrictEqual({ name: 'FundsError', code: 'FUNDS', missing: { cents: 5 } });
    expect(error.cause.stack.includes('pay')).toBe(id === t.leader());
    expect((await caught(t.propose(id, (db) => db.a.get('none').n))).cause).toBeInstanceOf(TypeError);
  }
});

function fail(): never {
  throw new Error('not readable');
}

test.each([
  ['a string', 'plain', { message: 'plain', cause: 'plain' }],
  ['an object', { code: 7, message: 'odd', cause: 1 }, { message: 'odd', cause: { code: 7, cause: 1 } }],
  ['an object whose name is not a string', { message: 'odd', name: { toString: 1 }, toString: 2 }, { message: 'odd' }],
  [
    'a proxy that throws',
    new Proxy({}, { get: fail, ownKeys: fail }),
    { message: expect.stringContaining('not an Error') },
  ],
  ['null', null, { message: expect.stringContaining('null') }],
  ['a long message', Object.assign(new Error('x'.repeat(9000)), { code: 'C' }), { cause: { code: 'C' } }],
  ['a large field', Object.assign(new Error('short'), { rows: 'x'.repeat(9000) }), { message: 'short' }],
])('a command may throw %s', async (_, thrown, expected) => {
  const t = await startRows(rows(), undefined, { maxEntryBytes: 2000 });
  const error = await caught(
    t.propose(t.followers()[0], () => {
      // oxlint-disable-next-line typescript/only-throw-error -- a command may throw anything.
      throw thrown;
    }),
  );
  expect(error).toMatchObject({ code: 'RAFT_COMMAND_REJECTED', ...expected });
  expect(JSON.stringify(t.entries().at(-1)).length).toBeLessThan(2000);
});

/** Returns the cause that a follower's caller gets, after checking that a session's retry gets the same. */
async function causeOf(thrown: unknown): Promise<Row> {
  const t = await startRows();
  const raise = () => {
    throw thrown;
  };
  const node = t.node(t.followers()[0]);
  const { id } = await t.run(node.openSession());
  const options = { session: { id, sequence: 1, firstUnacknowledged: 1 } };
  const [first, retry] = [
    await caught(t.propose(node.id, raise, options)),
    await caught(t.propose(node.id, raise, options)),
  ];
  expect(inspect(retry.cause, { showHidden: true, depth: null })).toBe(
    inspect(first.cause, { showHidden: true, depth: null }),
  );
  await t.expectHealthy();
  return first.cause;
}

test('a rejection keeps inner errors, and properties that are not enumerable', async () => {
  const inner = Object.assign(new RangeError('inner', { cause: 'root' }), { code: 'INNER' });
  const hidden = { issues: { value: [{ path: ['name'] }] }, _zod: { value: {} }, sourceURL: { value: '/app.js' } };
  const cause = await causeOf(Object.defineProperties(new AggregateError([inner], 'outer', { cause: inner }), hidden));
  expect(Object.getOwnPropertyNames(cause).toSorted()).toEqual([
    'cause',
    'errors',
    'issues',
    'message',
    'name',
    'stack',
  ]);
  expect([Object.keys(cause), cause.issues]).toEqual([['name'], [{ path: ['name'] }]]);
  for (const each of [cause.cause, cause.errors[0]]) {
    expect(each).toBeInstanceOf(RangeError);
    expect([each.message, each.code, each.cause]).toEqual(['inner', 'INNER', 'root']);
  }
});

test('a rejection leaves out only the parts of a property that the codec cannot hold', async () => {
  const issue: Row = { path: ['age'], pattern: /x/, minimum: 1n, nested: [new Error('too young')] };
  issue.self = issue;
  const { issues } = await causeOf(Object.assign(new Error('invalid'), { issues: [issue] }));
  expect(issues).toEqual([{ path: ['age'], minimum: 1n, nested: [{ message: 'too young' }] }]);
});

test('a rejection has at most 64 KiB of properties, and eight levels of causes', async () => {
  let error = new Error('0');
  error.cause = error;
  for (let level = 1; level <= 20; level++) error = new Error(String(level), { cause: error });
  const text = 'x'.repeat(40_000);
  const cause = await causeOf(Object.assign(error, { first: text, second: text, third: 3 }));
  expect(Object.keys(cause)).toEqual(['first', 'third']);
  const depthOf = (each: Row): number => (each.cause === undefined ? 0 : 1 + depthOf(each.cause));
  expect(depthOf(cause)).toBe(8);
});

test('a leader that lacks a forwarded command rejects it, and nobody stops', async () => {
  const t = await startRows();
  const [leader, [from]] = [t.leader(), t.followers()];
  const { term } = t.node(leader).status();
  const commands = ['["gone"]', '["$rows","run",0,0,"a/n",[{"n":7}]]', '{', '5'].map((text) => ({
    type: EntryType.command,
    data: new TextEncoder().encode(text),
  }));
  t.cluster.transport(from).send('default', [{ type: 'propose', from, to: leader, term, id: 1, commands }]);
  await t.clock.advance(200);
  expect(t.entries().map((entry) => [entry.length, typeof entry[3].error])).toEqual(
    Array.from({ length: 4 }, () => [4, 'string']),
  );
  expect(t.entries()[0][3].code).toBe('RAFT_COMMAND_VERSION');
  expect(await t.readAll(count)).toEqual([0, 0, 0]);
  await expect(t.node(from).propose(['$rows'])).rejects.toThrow('unknown function $rows');
});
