import { describe, expect, test } from 'vitest';
import { EntryType, table } from '../../../src/index.js';
import { watch } from '../../node/support/outcome.js';
import { keysOf, script } from '../support.js';
import type { Db, Row } from '../support.js';
import { add, count, rows, startRows } from './support.js';

/** Appends the command without waiting for a session, and does not resend it. */
const once = { retry: false };

test('only the leader runs a command, and a replay runs none', async () => {
  const t = await startRows();
  const ranOn: string[] = [];
  const value = await t.propose(t.followers()[0], (db) => {
    ranOn.push(t.running());
    return db.a.set('x', { value: Math.random() }).value;
  });
  const leader = t.leader();
  for (const id of ['1', '2', '3']) await t.restart(id, rows(), { isCrash: true });
  expect(await t.readAll((db) => db.a.get('x').value)).toEqual([value, value, value]);
  expect(ranOn).toEqual([leader]);
  expect(t.node('1').status().stateMachineVersion).toMatchObject({ active: 1, replicate: 'rows' });
  await t.expectHealthy();
});

test('this.now is the time of the log, and an alarm runs once', async () => {
  const run = function (this: { now: number }, _: Db, row: Row) {
    Object.assign(row, { ranAt: this.now, runs: row.runs + 1, due: undefined });
  };
  const commands = {
    plan(this: { now: number }, db: Db) {
      return db.a.set('x', { due: this.now + 500, runs: 0 }).due;
    },
  };
  const t = await startRows(rows({ commands, alarms: { a: { at: (row: Row) => row.due, run } } }));
  await t.propose('1', add);
  await t.clock.advance(700);
  const due = Math.floor(1.8e12 + t.clock.now()) + 500;
  expect(await t.run(t.node(t.leader()).propose(['plan']))).toBe(due);
  await t.clock.advance(2000);
  expect(await t.readAll((db) => db.a.get('x'))).toEqual(Array.from({ length: 3 }, () => ({ ranAt: due, runs: 1 })));
});

describe('a command runs only if it will be appended', () => {
  test('so not for a duplicate of a forwarded message', async () => {
    const t = await startRows();
    t.network.setFaults({ duplicateRate: 1 });
    let runs = 0;
    expect(await t.propose(t.followers()[0], (db) => (runs++, add(db)))).toBe(1);
    await t.clock.advance(500);
    t.network.setFaults({});
    expect([runs, await t.read('1', count)]).toEqual([1, 1]);
  });

  test('so not during a leadership transfer', async () => {
    const t = await startRows();
    const [old, [next, other]] = [t.leader(), t.followers()];
    const ranOn: string[] = [];
    const unblock = t.network.block(({ type }) => type === 'timeoutNow');
    watch(t.node(old).transferLeadership(next));
    await t.clock.settle();
    const calls = [old, other].map((id) => watch(t.call(id, (db) => (ranOn.push(t.running()), add(db)))));
    await t.clock.advance(200);
    expect(ranOn).toEqual([]);
    unblock();
    await t.clock.advance(3000);
    expect(calls[0]!.end).toBe('done');
    expect(ranOn).toHaveLength(await t.read(old, count));
  });

  test('and waits, instead of failing, while earlier changes fill maxUncommittedBytes', async () => {
    const t = await startRows(rows(), undefined, { maxUncommittedBytes: 10_000 });
    const fill = (db: Db) => db.b.set(String(add(db)), { text: 'x'.repeat(4000) }) && count(db);
    const release = t.holdEntries(t.leader());
    const calls = Array.from({ length: 10 }, () => t.call(t.leader(), fill, once));
    await t.clock.advance(100);
    expect(t.entries()).toHaveLength(3);
    release();
    expect(await t.run(Promise.all(calls))).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9, 10]);
  });
});

describe('the barrier', () => {
  test("keeps a new leader from running a command before it has applied its predecessor's entries", async () => {
    const t = await startRows();
    const old = t.leader();
    // The followers store the entry, but never learn of its commit.
    t.network.block(({ to }) => to === old);
    watch(t.call(old, add, once));
    await t.clock.advance(50);
    t.network.isolate(old);
    const [a, b] = t.followers();
    const unblock = t.network.block(({ type }) => type === 'appendEntriesResponse');
    await t.clock.until(() => [a, b].includes(t.leader()), 'a follower leads');
    // Its clock has been compared with the others', so only the barrier holds the command.
    const call = watch(t.call(t.leader(), add, once));
    await t.clock.advance(300);
    unblock();
    await t.clock.advance(1000);
    expect(call).toMatchObject({ value: 2 });
    expect(t.errors()).toEqual([]);
  });

  test.each([
    ['commands', 'rows'],
    ['rows', 'commands'],
    ['rows', 'rows'],
  ])('holds commands until a switch from %s to %s is applied', async (from, to) => {
    const previous = rows({ replicate: from });
    const t = await startRows(previous);
    await t.propose('1', add);
    const migrate = { a: ({ n }: Row) => ({ n: n + 100 }) };
    const next = rows({ version: 2, previous, replicate: to, migrate, automatic: false, commands: { start() {} } });
    await t.deploy(next);
    const leader = t.leader();
    const isSwitch = ({ data }: { data: Uint8Array }) => new TextDecoder().decode(data).includes('"migrate"');
    let isHeld = false;
    const unblock = t.network.block((message) => (isHeld ||= 'entries' in message && message.entries.some(isSwitch)));
    watch(t.node(leader).propose(['start']));
    await t.clock.until(() => isHeld, 'the switch is appended');
    const call = watch(t.call(leader, add));
    await t.clock.advance(50);
    unblock();
    await t.clock.advance(1000);
    expect(call).toMatchObject({ value: 102 });
    expect(await t.readAll(count)).toEqual([102, 102, 102]);
    await t.expectHealthy();
  });

  test('is not needed for an index build, which holds commands only from the first that lists the index', async () => {
    const previous = rows();
    const t = await startRows(previous, ['1']);
    await t.propose('1', (db) => Array.from({ length: 2000 }, (_, n) => db.b.set(`k${n}`, { n })).length);
    let indexed = 0;
    const b = table<Row>().index('down', ({ n }) => (indexed++, t.block(2), [-n]));
    await t.restart('1', rows({ version: 2, previous, tables: { a: table(), b } }));
    await t.clock.until(() => t.node('1').status().stateMachineVersion?.active === 2, 'the switch');
    indexed = 0;
    expect(await t.propose('1', add)).toBe(1);
    expect(indexed).toBeLessThan(200);
    const session = await t.run(t.node('1').openSession());
    const before = indexed;
    let runs = 0;
    const highest = (db: Db) => (runs++, [add(db), keysOf(db.b.list({ index: 'down', limit: 1 }))]);
    const list = watch(session.propose(script(highest)));
    const later = watch(t.call('1', add));
    await t.clock.advance(100);
    expect(indexed - before).toBeLessThan(200);
    expect([list.end, later.end]).toEqual(['hanging', 'hanging']);
    await t.clock.advance(5000);
    expect([list.value, later.value, runs]).toEqual([[2, ['k1999']], 3, 2]);
  });
});

describe('uncommitted writes', () => {
  const tables = { a: table(), b: table<Row>().index('byN', ({ n }) => [n]) };

  test('are visible to later commands, and to nothing else', async () => {
    const t = await startRows(rows({ tables }));
    const leader = t.leader();
    await t.propose(leader, (db) => [1, 2, 3].forEach((n) => db.b.set(`k${n}`, { n })));
    const lists = (db: Db) => [
      keysOf(db.b.list({ index: 'byN', limit: 2 })),
      keysOf(db.b.list({ reverse: true, limit: 9 })),
    ];
    const seen: unknown[] = [];
    t.node(leader).subscribe(script(lists), (value) => void seen.push(value));
    await t.clock.advance(10);
    const release = t.holdEntries(leader);
    const calls = [
      t.call(leader, (db) => db.b.delete('k1')),
      t.call(leader, lists),
      t.call(leader, (db) => void (db.b.get('k2').n = 9)),
      t.call(leader, (db) => void db.b.set('k0', { n: 5 })),
      t.call(leader, lists),
    ];
    await t.clock.advance(50);
    const applied = [
      ['k1', 'k2'],
      ['k3', 'k2', 'k1'],
    ];
    expect(await t.read(leader, lists)).toEqual(applied);
    expect(seen).toEqual([applied]);
    release();
    const [, second, , , last] = await t.run(Promise.all(calls));
    expect([second[0], second[1], last[0], last[1]].map(String)).toEqual(['k2,k3', 'k3,k2', 'k3,k0', 'k3,k2,k0']);
    expect(await t.readAll(lists)).toEqual([last, last, last]);
  });

  test('stay visible when an earlier write to the same row is applied', async () => {
    const t = await startRows();
    const leader = t.leader();
    const disk = t.cluster.member(leader).storage;
    disk.hold();
    const calls = [t.call(leader, add, once)];
    await t.clock.advance(5);
    const release = t.holdEntries(leader);
    calls.push(t.call(leader, add, once));
    await t.clock.advance(5);
    disk.release();
    expect(await t.run(calls[0]!)).toBe(1);
    calls.push(t.call(leader, add, once));
    await t.clock.advance(5);
    release();
    expect(await t.run(Promise.all(calls))).toEqual([1, 2, 3]);
  });

  test('are forgotten by a leader that loses them and returns', async () => {
    const t = await startRows();
    const old = t.leader();
    t.network.isolate(old);
    const lost = watch(t.call(old, (db) => db.b.set('lost', { n: add(db) + add(db) }), once));
    await t.clock.advance(3000);
    t.network.heal();
    expect(await t.propose(t.leader(), add)).toBe(1);
    await t.clock.advance(1000);
    await t.lead(old);
    expect(lost.end).toBe('RAFT_UNKNOWN_OUTCOME');
    expect(await t.propose(old, (db) => [add(db), db.b.get('lost') ?? null])).toEqual([2, null]);
    await t.expectHealthy();
  });
});

describe('a session', () => {
  test('does not run a duplicate, although the first call is uncommitted', async () => {
    const t = await startRows();
    const leader = t.leader();
    const session = { id: await t.run(t.node(leader).registerSession()), sequence: 1 };
    const release = t.holdEntries(leader);
    const calls = [t.call(leader, add, { session }), t.call(leader, add, { session }), t.call(leader, add)];
    await t.clock.advance(50);
    release();
    expect(await t.run(Promise.all(calls))).toEqual([1, 1, 2]);
    await t.lead(t.followers()[0]);
    expect(await t.propose(leader, add, { session })).toBe(1);
    expect(await t.propose(leader, add)).toBe(3);
    expect(t.entries().filter((entry) => entry.length === 1)).toEqual([['$rows'], ['$rows']]);
  });

  test.each(['is uncommitted', 'has been applied'])('does not run a command after an expiry that %s', async (when) => {
    const t = await startRows(rows(), undefined, { sessionTimeoutMs: 4000 });
    const leader = t.leader();
    const id = await t.run(t.node(leader).registerSession());
    await t.propose(leader, add, once);
    const release = when === 'is uncommitted' ? t.holdEntries(leader) : () => {};
    const sessionEntries = () =>
      t.cluster
        .member(leader)
        .storage.appends.flatMap(({ entries }) => entries.filter(({ type }) => type === EntryType.session));
    await t.clock.until(() => sessionEntries().length === 2, 'the session expires');
    await t.clock.advance(200);
    const calls = [watch(t.call(leader, add, { session: { id, sequence: 1 } })), watch(t.call(leader, add, once))];
    await t.clock.advance(50);
    release();
    await t.clock.advance(2000);
    expect(calls).toMatchObject([{ end: 'RAFT_SESSION_EXPIRED' }, { value: 2 }]);
    await t.expectHealthy();
  });
});

test('a member stops at a row entry that was computed from another state', async () => {
  const t = await startRows();
  const [id] = t.followers();
  await t.propose(id, add);
  // The follower's log replaces the second entry, as if the leader had built on a write that was lost.
  const { storage } = t.cluster.member(id);
  const { entries } = storage;
  storage.entries = async (...range) =>
    (await entries(...range)).map((entry) =>
      new TextDecoder().decode(entry.data).includes('"n":2') ? { ...entry, type: EntryType.empty } : entry,
    );
  for (const _ of [2, 3, 4]) await t.propose(id, add);
  await expect(t.restart(id, rows(), { isCrash: true })).rejects.toThrow('computed these rows from another state');
});
