import { expect, test } from 'vitest';
import type { Clock } from '../../src/clock.js';
import { chainBefore } from '../../src/definitions/versions/chain.js';
import { VersionedState } from '../../src/definitions/versions/state.js';
import { table } from '../../src/index.js';
import { keysOf, script, scripted } from './support.js';
import type { Db, Row } from './support.js';

const tables = () => ({ a: table<Row>().index('n', (row: Row) => !row.isHidden && [row.n]), b: table() });
const first = scripted({ tables: tables() });
const after = (previous: object, version: number, fields: object = {}) =>
  scripted({ version, previous, tables: tables(), ...fields });

let migrations = 0;
/** Changes the index only for a negative or hidden row. */
function migrate(row: Row): Row {
  migrations++;
  if (row.isBad) throw new Error('bad row');
  return { n: Math.abs(row.n), plan: 'free' };
}
const second = after(first, 2, { migrate: { a: migrate } });

/** One member without a node. Each row takes a whole slice, and background work continues only in `step`. */
function memberOf(release: object, rows = 5) {
  const state = new VersionedState(chainBefore({ previous: release }));
  const deferred: (() => void)[] = [];
  const problems: string[] = [];
  let now = 0;
  const clock = { now: () => (now += 5), defer: (resume: () => void) => void deferred.push(resume) } as Clock;
  state.hosts.add({ clock, indexFailed: (_: string, message: string) => void problems.push(message) } as never);
  state.switchTo(1, 'initial', 'json');
  const write = (code: (db: Db) => unknown) => state.store.execute('run', script(code).slice(1), 1);
  write((db) => void Array.from({ length: rows }, (_, n) => db.a.set(`k${n}`, { n })));
  /** Returns false if no work is left. */
  async function step(): Promise<boolean> {
    for (let ticks = 0; ticks < 20; ticks++) await Promise.resolve();
    const resumed = deferred.splice(0);
    for (const resume of resumed) resume();
    return resumed.length > 0;
  }
  async function settle<T>(work?: Promise<T>): Promise<T | undefined> {
    work?.catch(() => 'returned below');
    while (await step());
    return work;
  }
  return {
    state,
    problems,
    write,
    step,
    settle,
    rehearse: (version = 2) => settle(state.rehearse(version, () => false)),
    switchTo(version = 2) {
      migrations = 0;
      state.switchTo(version, 'migrate', 'json');
    },
    list: () => write((db) => keysOf(db.a.list({ index: 'n', limit: 9999 })).join(' ')),
  };
}

test.each([
  [2, second],
  [4, after(after(second, 3), 4, { migrate: { a: migrate } })],
])('a switch to version %i keeps an index whose values stay the same', async (version, release) => {
  const member = memberOf(release);
  await member.rehearse(version);
  member.switchTo(version);
  expect(member.state.store.isBuilding!()).toBe(false);
  expect([member.list(), member.problems]).toEqual(['k0 k1 k2 k3 k4', []]);
});

test.each([
  ['the migration', second, 'k0 k1 k2 k3 k4 x'],
  [
    'the function',
    after(first, 2, { tables: { ...tables(), a: table<Row>().index('n', ({ n }) => [n * n]) } }),
    'k0 k1 k2 k3 k4 x',
  ],
  ['a later version', after(after(first, 2), 3, { migrate: { a: migrate } }), 'k0 k1 k2 k3 k4 x'],
  ['dropping the table', after(after(first, 2, { tables: { b: table() }, migrate: { a: 'drop' } }), 3), ''],
])('a switch builds an index again if %s changes one value', async (_, release, expected) => {
  const member = memberOf(release);
  const version = chainBefore({ previous: release }).length;
  member.write((db) => db.a.set('x', { n: -9 }));
  await member.rehearse(version);
  member.switchTo(version);
  expect([member.list(), member.problems]).toEqual([expected, []]);
});

test('rows end up right whenever they are written, and whenever the switch interrupts the rehearsal', async () => {
  for (let steps = 0; steps < 30; steps++) {
    for (const isFinished of [false, true]) {
      const member = memberOf(second);
      if (!isFinished) member.write((db) => (db.a.get('k4').n = -4));
      const rehearsal = member.state.rehearse(2, () => false);
      for (let n = 0; n < steps; n++) await member.step();
      member.write((db) => [(db.a.get('k1').n = -7), (db.a.get('k2').n = -8), db.a.delete('k3')]);
      member.write((db) => [db.a.set('x', { n: 5, isHidden: true }), db.a.set('y', { n: -6 }), db.b.set('z', {})]);
      if (isFinished) await member.settle(rehearsal);
      member.switchTo();
      // These come before the correction of their rows.
      member.write((db) => [(db.a.get('k2').n = 1), db.a.delete('y')]);
      if (steps % 2 === 0) await member.settle();
      expect([member.list(), member.problems]).toEqual(['k0 k2 k4 x k1', []]);
    }
  }
});

test('a switch corrects only the rows that were written since the last pass, while a new index is built', async () => {
  const a = tables().a.index('added', () => [0]);
  const member = memberOf(after(first, 2, { tables: { ...tables(), a }, migrate: { a: migrate } }), 50);
  await member.rehearse();
  member.write((db) => [10, 20, 30, 40].map((n) => db.a.get(`k${n}`).n++));
  await member.rehearse();
  member.write((db) => [(db.a.get('k0').n = -99), (db.a.get('k2').n = 0)]);
  member.switchTo();
  expect(member.write((db) => keysOf(db.a.list({ index: 'n', limit: 1 })))).toEqual(['k2']);
  // The list also looks at the row after its page.
  expect(migrations).toBe(3);
});

test('a member compares many written rows in the background once a switch is near', async () => {
  const member = memberOf(second);
  await member.rehearse();
  migrations = 0;
  member.write((db) => void Array.from({ length: 1000 }, (_, n) => db.a.set(`new${n}`, { n })));
  await member.settle();
  expect(migrations).toBe(0);
  member.state.expectSwitch(2);
  await member.settle();
  member.switchTo();
  expect([member.state.store.isBuilding!(), migrations]).toEqual([false, 0]);
});

test('a canceled rehearsal keeps no index', async () => {
  const member = memberOf(second);
  member.write((db) => db.a.set('x', { n: -9 }));
  let checks = 0;
  await member.settle(member.state.rehearse(2, () => ++checks > 3));
  member.switchTo();
  expect(member.list()).toBe('k0 k1 k2 k3 k4 x');
});

test('a rehearsal says nothing about a snapshot that is restored after it', async () => {
  const [member, other] = [memberOf(second), memberOf(second)];
  await member.rehearse();
  other.write((db) => db.a.set('x', { n: -9 }));
  async function* snapshot() {
    yield new TextEncoder().encode('\0["\\u0000versioned snapshot, format 2",1,0,"json"]\n');
    yield* other.state.store.snapshot();
  }
  other.state.hosts.clear();
  await member.settle(member.state.restore(snapshot()));
  member.switchTo();
  expect(member.list()).toBe('k0 k1 k2 k3 k4 x');
});

test('an index that is still being built is not kept', async () => {
  const member = memberOf(after(second, 3), 50);
  member.switchTo(2);
  // Without a clock, the rehearsal overtakes the build.
  member.state.hosts.clear();
  await member.state.rehearse(3, () => false);
  member.switchTo(3);
  expect(member.list()).toBe(Array.from({ length: 50 }, (_, n) => `k${n}`).join(' '));
});

test.each([true, false])('a late row that cannot be migrated fails every list (rehearsed: %s)', async (isRehearsed) => {
  const member = memberOf(second);
  if (isRehearsed) await member.rehearse();
  member.write((db) => db.a.set('x', { n: 9, isBad: true }));
  member.switchTo();
  expect(() => member.write((db) => db.a.list({ index: 'n', limit: 1 }))).toThrow('cannot migrate a["x"]');
});

test('a switch drops and migrates tables that share pages, and leaves a running snapshot as it was', async () => {
  const member = memberOf(
    after(first, 2, { tables: { ab: table(), b: table() }, migrate: { a: 'drop', b: migrate } }),
    600,
  );
  member.write((db) => void Array.from({ length: 600 }, (_, n) => db.b.set(`${n + 100}`, { n })));
  const scan = member.state.store.items().values();
  member.switchTo();
  member.write((db) => [db.ab.set('x', {}), db.b.delete('100'), db.b.set('699', {})]);
  const listed = (name: 'ab' | 'b', reverse: boolean) =>
    member.write((db) => keysOf(db[name].list({ limit: 999, reverse })).length);
  expect([listed('ab', false), listed('ab', true), listed('b', false), listed('b', true)]).toEqual([1, 1, 599, 599]);
  expect(member.write((db) => db.b.get('400'))).toEqual({ n: 300, plan: 'free' });
  expect([...scan].filter(({ state }) => Object.keys(state as object).join() === 'n')).toHaveLength(1200);
});
