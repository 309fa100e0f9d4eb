// These tests count the steps that dominate a call's CPU time.
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { table } from '../../src/index.js';
import { startTickets } from '../node/support/tickets.js';
import { script, scripted } from './support.js';
import type { Db, Row } from './support.js';

const keys = Array.from({ length: 200 }, (_, n) => `key ${n}`);
const tables = { a: table<Row>().index('n', (row: Row) => [row.n]), b: table<Row>() };
const previous = scripted({ tables });

async function startFilled() {
  // A snapshot after a switch would migrate the rows before a call does.
  const t = await startTickets(previous, ['1'], { snapshotThresholdEntries: 0, snapshotThresholdBytes: 0 });
  onTestFinished(() => t.cluster.end());
  await t.propose('1', ...script((db) => keys.forEach((key, n) => [db.a.set(key, { n }), db.b.set(key, { n: -n })])));
  return t;
}

/** Returns the arguments of each call that `work` makes to a built-in function. */
function callsOf<Holder extends object>(holder: Holder, name: keyof Holder, work: () => unknown): Row[] {
  const spy = vi.spyOn(holder as Record<string, () => unknown>, name as string);
  try {
    work();
    return [...spy.mock.calls];
  } finally {
    spy.mockRestore();
  }
}

test('a repeated get builds no id, and tells apart tables that have the same key', async () => {
  const t = await startFilled();
  const outcome = await t.read(
    '1',
    ...script((db) => {
      const getBoth = () => [db.a.get('key 1'), db.b.get('key 1')];
      const joins = [1, 2].map(() => callsOf(Array.prototype, 'join', getBoth).length);
      return { joins, rows: getBoth() };
    }),
  );
  expect(outcome).toEqual({ joins: [2, 0], rows: [{ n: 1 }, { n: -1 }] });
});

describe('after a migration', () => {
  async function startMigrated(b: (row: Row) => Row) {
    const t = await startFilled();
    await t.deploy(scripted({ version: 2, previous, tables, migrate: { a: (row: Row) => row, b } }));
    return t;
  }

  /** Counts the checks in two queries. Each check is a call of `Reflect.apply`. */
  async function stackChecksOf(use: (db: Db) => unknown): Promise<unknown[]> {
    const t = await startMigrated((row) => ({ ...row, level: 1 }));
    const query = script((db) => callsOf(Reflect, 'apply', () => use(db)).length);
    return [await t.read('1', ...query), await t.read('1', ...query)];
  }

  test.each<[string, (db: Db) => unknown]>([
    ['key order', (db) => db.b.list({ limit: 1000 })],
    ['the order of a kept index', (db) => db.a.list({ index: 'n', limit: 1000 })],
  ])('the first list in %s checks the stack once', async (_, list) => {
    expect(await stackChecksOf(list)).toEqual([1, 0]);
  });

  test('a loop of get over a table checks the stack for few of its rows', async () => {
    const [first, second] = await stackChecksOf((db) => keys.map((key) => db.b.get(key)));
    expect(first).toBeLessThan(keys.length / 4);
    expect(second).toBe(0);
  });

  test('a loop of get over a small part of a table migrates no other rows', async () => {
    let migrations = 0;
    const t = await startMigrated((row) => (migrations++, row));
    migrations = 0;
    await t.read('1', ...script((db) => keys.slice(0, 20).map((key) => db.b.get(key))));
    expect(migrations).toBe(20);
  });

  test('a loop of get is not affected by a row that it skips and that cannot be migrated', async () => {
    let isBroken = false;
    const t = await startMigrated((row) => (isBroken && row.n === -150 ? undefined : row));
    isBroken = true;
    const others = keys.filter((key) => key !== 'key 150');
    expect(await t.read('1', ...script((db) => others.filter((key) => db.b.get(key)).length))).toBe(others.length);
    isBroken = false;
    expect(await t.read('1', ...script((db) => db.b.get('key 150')))).toEqual({ n: -150 });
  });
});
