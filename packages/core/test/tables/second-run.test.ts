import { randomUUID } from 'node:crypto';
import { deserialize, serialize } from 'node:v8';
import { afterEach, expect, test } from 'vitest';
import { structuredCodec, table } from '../../src/index.js';
import type { Clock } from '../../src/index.js';
import { startTickets } from '../node/support/tickets.js';
import type { Tickets } from '../node/support/tickets.js';
import { script, scripted } from './support.js';
import type { Db, Row } from './support.js';

let t: Tickets;
afterEach(() => t.cluster.end());

const releaseOf = (commands: object, definition = {}) =>
  scripted({ tables: { a: table<Row>(), b: table() }, commands, ...definition });
const start = async (commands: object, definition = {}) =>
  (t = await startTickets(releaseOf(commands, definition), ['1']));
const rows = () => t.read('1', ...script((db) => db.a.list({ limit: 99 }).items));
const warnings = () => t.logged('command_not_deterministic').map(({ message }) => message);

function fail(message: string): never {
  throw new Error(message);
}

test.each<[string, string, (db: Db, run: number) => unknown]>([
  ['a random key', 'a["', (db) => void db.a.set(randomUUID(), {})],
  ['a random value', 'a["k"]', (db) => void db.a.set('k', { n: Math.random() })],
  ['the clock', 'a["k"]', (db) => void db.a.set('k', { at: Date.now() })],
  ['a write in the second run only', 'a["k"]', (db, run) => void (run === 2 && db.a.set('k', {}))],
  ['a random result', 'the result', () => Math.random()],
  ['a rejection in one run', 'the error', (_, run) => run === 1 && fail('no')],
  ['a random error message', 'the error', () => fail(randomUUID())],
])('a command is reported for %s', async (_, part, command) => {
  let runs = 0;
  await start({ add: (db: Db) => command(db, ++runs) });
  await Promise.allSettled([t.propose('1', 'add')]);
  expect(warnings()).toEqual([expect.stringContaining(`differ in ${part}`)]);
  expect(warnings()[0]).toContain('the command add ');
});

test.each<[string, (db: Db, shared: Row) => unknown]>([
  ['writes other rows', (db) => [db.a.set('other', {}), db.a.get('k').n++]],
  ['throws', () => fail('no')],
  ['changes an object of the first run', (_, shared) => shared.n++],
])('only the first run counts if the second %s', async (_, second) => {
  let runs = 0;
  const shared = { n: 1 };
  await start({ add: (db: Db) => (db.a.set('k', shared), ++runs === 1 ? shared : second(db, shared)) });
  expect(await t.propose('1', 'add')).toEqual({ n: 1 });
  expect([runs, await rows(), t.logged('change_not_stored')]).toEqual([2, [{ key: 'k', row: { n: 1 } }], []]);
});

test('the alarm of each table is checked', async () => {
  const at = (row: Row) => row.at;
  const alarms = {
    a: { at, run: (_: Db, row: Row) => delete row.at },
    b: { at, run: (db: Db, _: Row, key: string) => db.b.set(key, { n: Math.random() }) },
  };
  await start({}, { alarms });
  await t.propose('1', ...script((db) => Array.from({ length: 12 }, (_, n) => db.a.set(`${n}`, { at: 0 }))));
  await t.clock.advance(1000);
  await t.propose('1', ...script((db) => db.b.set('k', { at: 0 })));
  await t.clock.advance(1000);
  expect(warnings()).toEqual([expect.stringContaining('$alarm of b')]);
});

class Money {
  readonly #cents: number;
  readonly toJSON = () => ({ cents: this.#cents });
  constructor(cents: number) {
    this.#cents = cents;
  }
  doubled = () => new Money(2 * this.#cents);
  get cents(): number {
    return this.#cents;
  }
}

const moneyCodec = {
  encode: (value: unknown) => Buffer.from(JSON.stringify([randomUUID(), value])),
  decode: (bytes: Uint8Array) =>
    JSON.parse(Buffer.from(bytes).toString(), (_, value: Row) => (value?.cents ? new Money(value.cents) : value))[1],
};

test.each<[string, unknown, unknown, (value: Row) => unknown]>([
  ['JSON', undefined, { n: 1 }, (value) => value.n++],
  ['structuredCodec', structuredCodec(), new Map([[1n, new Date(0)]]), (map) => map.set(BigInt(map.size + 1), NaN)],
  ['v8', { encode: serialize, decode: deserialize }, Uint8Array.of(1), (bytes) => [bytes[0]++, new Error('late')]],
  ['a codec with a nonce and private fields', moneyCodec, new Money(1), (money) => new Money(money.cents + 1)],
])('a correct command that changes its arguments is not reported with %s', async (_, codec, value, change) => {
  let runs = 0;
  function add(this: { now: number }, db: Db, list: unknown[]) {
    runs++;
    const result = change(list[0]);
    db.a.set(`${db.a.list({ limit: 9 }).items.length}`, { at: this.now, n: list.push(0), list });
    return result;
  }
  await start({ add, refuse: () => fail('no') }, { codec });
  await t.propose('1', 'add', [value]);
  await expect(t.propose('1', 'refuse')).rejects.toThrow('no');
  expect([runs, warnings(), await rows()]).toMatchObject([2, [], [{ key: '0', row: { n: 2 } }]]);
});

/** Starts nodes that share a clock, as the groups in a process do. Each run of `add` takes `ms`. */
async function startTimed(ms: number, ids = ['1']) {
  const seen = { runs: 0 };
  const clock: Clock = {
    now: () => t.clock.now() + seen.runs * ms,
    setTimer: (at, task) => t.clock.setTimer(at - seen.runs * ms, task),
    defer: (task) => t.clock.defer(task),
  };
  const release = () => releaseOf({ add: () => void seen.runs++ })();
  t = await startTickets(release, ids);
  for (const id of ids) await t.restart(id, release, { clock });
  await t.clock.advance(10_000);
  return seen;
}

test('only the first 10 calls in a process run twice, even if each node has its own definition', async () => {
  const seen = await startTimed(0, ['1', '2', '3']);
  for (let n = 0; n < 12; n++) await t.propose('1', 'add');
  await t.clock.advance(1000);
  expect(seen.runs).toBe(3 * 12 + 10);
});

test('a slow call runs once', async () => {
  const seen = await startTimed(200);
  await t.propose('1', 'add');
  expect(seen.runs).toBe(1);
});

test('checks are postponed once they have used their share of a second', async () => {
  const seen = await startTimed(10);
  for (let n = 0; n < 8; n++) await t.propose('1', 'add');
  const { runs } = seen;
  expect(runs).toBeLessThan(2 * 8);
  await t.clock.advance(1000);
  await t.propose('1', 'add');
  expect(seen.runs).toBe(runs + 2);
});
