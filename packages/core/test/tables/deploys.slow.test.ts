import { describe, expect, onTestFinished, test } from 'vitest';
import { defineObjects, defineStateMachine, table } from '../../src/index.js';
import type { StateMachine } from '../../src/index.js';
import { internalsOf } from '../../src/node/internals.js';
import { watch } from '../node/support/outcome.js';
import { startTickets, v0, v2 } from '../node/support/tickets.js';
import type { Tickets } from '../node/support/tickets.js';
import { keysOf, script, scripted } from './support.js';
import type { Db, Row } from './support.js';

let t: Tickets;

const a = table<Row>().index('n', (row: Row) => [row.n]);
const first = scripted({ tables: { a, b: table() } });
const next = (definition: object) =>
  scripted({ version: 2, previous: first, tables: { a, b: table() }, ...definition });
const write = (code: (db: Db) => unknown) => t.propose('1', ...script(code));
const read = (code: (db: Db) => unknown) => t.read('1', ...script(code));
const all = (db: Db) => Object.values(db).map((each) => each.list({ limit: 999 }).items);

async function start(release: () => object, ids = ['1']): Promise<void> {
  t = await startTickets(release, ids);
  onTestFinished(() => t.cluster.end());
}

const held = { automatic: false, commands: { added() {} } };

/** Returns before the background work of the switch has ended. */
async function switchTo(version: number): Promise<void> {
  await t.clock.advance(2000);
  watch(t.node('1').propose(['added']));
  await t.clock.turn();
  watch(t.node('1').barrier());
  for (let turns = 0; turns < 100 && t.versions()[0] !== version; turns++) await t.clock.turn();
  expect(t.versions()).toEqual([version]);
}

test.each<[string, () => unknown]>([
  ['invalid version', () => scripted({ tables: {}, version: undefined })],
  ['unknown field alarm', () => next({ alarm: {} })],
  ['invalid tables.a', () => scripted({ tables: { a: table } })],
  ['invalid table name "a/b"', () => scripted({ tables: { 'a/b': a } })],
  ['invalid table name "constructor"', () => scripted({ tables: { constructor: a } })],
  ['the index n is defined twice', () => a.index('n', () => [])],
  ['the index m is async', () => a.index('m', (async () => []) as never)],
  ['invalid alarms.c', () => next({ alarms: { c: {} } })],
  ['invalid alarms.a.run', () => next({ alarms: { a: { at() {} } } })],
  ['names that start with $', () => next({ commands: { $alarm() {} } })],
  ["set migrate.b to 'drop'", () => next({ tables: { a } })],
  ['either keep the table a', () => next({ migrate: { a: 'drop' } })],
  ['either keep the table a', () => next({ migrate: { a: 'dropIfEmpty' } })],
  ['invalid migrate.c', () => next({ migrate: { c: 'drop' } })],
  ['invalid migrate: must be an object', () => next({ migrate: () => ({}) })],
  ['to defineTables, use split', () => next({ previous: v0 })],
  ['split only moves', () => next({ split: () => ({}) })],
  [
    'cannot return from defineTables',
    () => defineObjects({ version: 2, previous: first, initial: {}, commands: {}, queries: {} } as never),
  ],
])('a definition fails with: %s', (message, define) => {
  expect(define).toThrow(message);
});

test('a rolling deploy migrates, drops and adds tables', async () => {
  await start(first, ['1', '2', '3']);
  await write((db) => [db.a.set('x', { n: 1 }), db.a.set('y', { n: 2 }), db.b.set('x', {})]);
  const migrate = { a: (old: Row, key: string) => Object.assign(old, { n: -old.n, key }), b: 'drop' };
  const second = next({ tables: { a, ab: a }, migrate });
  await t.deploy(scripted({ version: 3, previous: second, tables: { a, ab: a, b: a } }));
  const rows = [
    { key: 'x', row: { n: -1, key: 'x' } },
    { key: 'y', row: { n: -2, key: 'y' } },
  ];
  expect(await read(all)).toEqual([rows, [], []]);
  expect(await read((db) => keysOf(db.a.list({ index: 'n', limit: 9 })))).toEqual(['y', 'x']);
  expect([(await t.run(t.node('1').check())).ok, t.errors()]).toEqual([true, []]);
});

test('a row that is written during the deploy, and that the new index rejects, keeps the old version', async () => {
  await start(first, ['1', '2']);
  await write((db) => db.b.set('good', { n: 1 }));
  await t.deploy(next({ ...held, tables: { a, b: a } }));
  await write((db) => db.b.set('bad', {}));
  await expect(t.propose('1', 'added')).rejects.toMatchObject({ code: 'RAFT_COMMAND_VERSION' });
  expect(t.logged('migration_failed')[0]?.message).toContain('cannot add b["bad"] to the index n');
});

test.each([
  ['rejects the command', 'rows', 1],
  ['stops the node', 'commands', 2],
])('a row that fails only after the switch %s, even if the command catches the error', async (_, replicate, n) => {
  const migrate = (row: Row) => (t.versions()[0] === 2 ? undefined : row);
  await start(first);
  await write((db) => db.b.set('x', { n: 1 }));
  await t.deploy(next({ replicate, migrate: { b: migrate } }));
  function careless(db: Db): void {
    try {
      db.b.get('x').n++;
    } catch {}
  }
  await expect(write(careless)).rejects.toThrow('cannot migrate b["x"] to version 2');
  await t.deploy(next({ replicate }));
  expect(await read((db) => db.b.get('x').n)).toBe(n);
});

test('a version must repeat the alarm of each table, or end it', () => {
  const first = scripted({ tables: { a }, alarms: { a: { at() {}, run() {} } } });
  const previous = next({ previous: first });
  const third = (fields: object) => next({ version: 3, previous, ...fields });
  for (const release of [previous, third({}), third({ alarms: { b: undefined } })])
    expect(release).toThrow('version 2 omits alarms.a, which would end the deadlines of previous');
  for (const alarms of [undefined, { a: undefined }, { a: { at() {}, run() {} } }])
    expect(third({ alarms })).not.toThrow();
});

describe('split', () => {
  test.each([
    [{ a: [] }, 'for the table b, or []'],
    [{ a: [], b: [], c: [] }, 'c, which is not a table'],
    [{ a: [], b: ['x', 'x'].map((key) => [key, {}]) }, '"x" twice in the table b'],
    [{ a: [], b: [['x', 5]] }, 'invalid row b["x"]'],
    [{ a: [['x', {}]], b: [] }, 'cannot add a["x"] to the index n'],
  ])('of a single state is refused if it returns %j', async (result, message) => {
    await start(defineStateMachine({ version: 1, initial: {}, commands: {}, queries: {} }));
    await t.clock.advance(2000);
    const previous = defineStateMachine({ version: 1, initial: {}, commands: {}, queries: {} });
    await expect(t.restart('1', next({ previous, split: () => result }))).rejects.toThrow(message);
  });

  test.each([false, true])(
    'of objects runs in slices, and leaves only the rows that it returns (then migrated: %s)',
    async (isChained) => {
      await start(v2);
      const keys = Array.from({ length: 40 }, (_, n) => `${n + 10}`);
      await t.run(t.node('1').proposeMany(keys.map((key) => ['sell', key, 'seat'])));
      const split = (old: Row, key: string) => (
        t.clock.stall(3),
        { a: { n: old.sold.length }, b: key === '49' ? {} : undefined }
      );
      const third = next({
        version: 3,
        previous: v2,
        alarms: undefined,
        split,
        automatic: false,
        ...(!isChained && held),
      });
      const release = isChained
        ? next({ ...held, version: 4, previous: third, migrate: { b: (row: Row) => row } })
        : third;
      await t.restart('1', release);
      await switchTo(isChained ? 4 : 3);
      const early = write((db) => [db.b.delete('48'), db.b.set('47', {}), keysOf(db.b.list({ limit: 2 }))]);
      expect(await early).toEqual([false, {}, ['47', '49']]);
      const expected = [keys.map((key) => ({ key, row: { n: 1 } })), ['47', '49'].map((key) => ({ key, row: {} }))];
      expect(await read((db) => db.b.list({ limit: 99 }).items)).toEqual(expected[1]);
      await t.restart('1', release);
      expect(await read(all)).toEqual(expected);
    },
  );

  test('keeps a subscription to an object, which then follows its row', async () => {
    await start(v2);
    await t.propose('1', 'sell', 'x', 'old');
    const commands = { $delete: (db: Db, key: string) => db.b.delete(key), added() {} };
    const queries = { sold: (db: Db, key: string) => db.b.get(key)?.sold ?? [] };
    await t.deploy(
      next({
        version: 3,
        previous: v2,
        alarms: undefined,
        automatic: false,
        split: (b: Row) => ({ b }),
        commands,
        queries,
      }),
    );
    const seen: unknown[] = [];
    t.node('1').subscribe(['sold', 'x'], (sold) => seen.push(sold));
    await t.clock.advance(100);
    await t.propose('1', 'added');
    await t.propose('1', '$delete', 'x');
    expect(seen).toEqual([['old@2'], []]);
  });
});

describe.each(['rows', 'commands'])('while a new index is being built, with %s', (replicate) => {
  const lowest = (db: Db) => keysOf(db.a.list({ index: 'slow', limit: 2 }));

  /** Resolves just after the switch. Returns the time that each query, and each `apply` of logged commands, has taken. */
  async function startBuild(mapCall = (call: Row) => call) {
    const durations: number[] = [];
    function timed<T>(call: () => T): T {
      const [startedAt, result] = [t.clock.now(), call()];
      expect(result).not.toBeInstanceOf(Promise);
      durations.push(t.clock.now() - startedAt);
      return result;
    }
    const slow = (row: Row) => (t.clock.stall(5), [-row.n]);
    const previous = scripted({ replicate, tables: { a, b: table() } });
    const machine = next({
      ...held,
      previous,
      replicate,
      tables: { a: a.index('slow', slow), b: table() },
    })() as StateMachine;
    await start(previous);
    await write((db) => Array.from({ length: 200 }, (_, n) => db.a.set(`${n}`, { n })));
    await t.restart('1', () => ({
      ...machine,
      ...(replicate === 'commands' && { apply: (entries: never) => timed(() => machine.apply(entries)) }),
      query: (call: never) => timed(() => machine.query(mapCall(call))),
    }));
    await switchTo(2);
    return durations;
  }

  test('browsing that index waits for it, within its timeout, and other browsing does not', async () => {
    await startBuild();
    const browse = (index: string, timeoutMs?: number) =>
      internalsOf(t.node('1'))!.readTables(
        { table: 'a', index, run: (browser) => keysOf(browser!.list('a', { index, limit: 2 })) },
        { timeoutMs },
      );
    const waiting = browse('slow');
    const [outcome, hurried, other] = [watch(waiting), watch(browse('slow', 100)), watch(browse('n'))];
    while (hurried.end === 'hanging') await t.clock.turn();
    expect([outcome.end, hurried.end, other.end]).toEqual(['hanging', 'RAFT_TIMEOUT', 'done']);
    expect(await t.run(waiting)).toEqual(['199', '198']);
  });

  test('only the calls that need it wait, and none blocks the event loop', async () => {
    const durations = await startBuild();
    const node = t.node('1');
    const [waiting, seen] = [node.read(script(lowest)), [] as unknown[]];
    const outcome = watch(waiting);
    node.subscribe(script(lowest), (keys) => seen.push(keys));
    const written = watch(node.propose(script((db) => [(db.a.get('0').n = 500), db.a.list({ index: 'n', limit: 1 })])));
    while (written.end === 'hanging') await t.clock.turn();
    expect([written.end, outcome.end]).toEqual(['done', 'hanging']);
    // Only the first command of the batch makes the second one list.
    const batch = [
      script((db) => db.b.set('on', { n: 0 })),
      script((db) => db.b.get('on') && [++db.b.get('on').n, lowest(db)]),
    ];
    expect(await t.run(node.proposeMany(batch))).toEqual([{ n: 0 }, [1, ['0', '199']]]);
    await write((db) => db.a.delete('0'));
    expect([await waiting, ...seen]).toEqual([
      ['0', '199'],
      ['0', '199'],
      ['199', '198'],
    ]);
    expect(Math.max(...durations)).toBeLessThan(50);
  });

  test('a call that the node cannot predict finishes the index itself', async () => {
    await startBuild(() => script(lowest));
    expect(await t.node('1').read(['renamed'], { level: 'local' })).toEqual(['199', '198']);
  });

  test('a stop ends the build and the calls that wait for it', async () => {
    const durations = await startBuild();
    const waiting = watch(t.node('1').read(script(lowest), { level: 'local' }));
    await t.run(t.node('1').stop());
    expect([waiting.end, Math.max(0, ...durations)]).toEqual(['RAFT_NODE_STOPPED', 0]);
  });
});
