import { describe, expect, test } from 'vitest';
import { expectRecovery, steadyLoad } from '../../../../tests/support/overload.js';
import { instrumentsOf } from '../../src/observe/instruments.js';
import { add, count, rows, startRows } from '../tables/rows/support.js';
import { script } from '../tables/support.js';
import type { Db, Row } from '../tables/support.js';
import { testCluster } from './support/cluster.js';
import { watch } from './support/outcome.js';
import { recorder } from './support/recorder.js';

const COMMAND_MS = 80;
const twice = { intervalMs: COMMAND_MS / 2, forMs: 30_000 };

async function start(replicate: string, own: object = {}) {
  const t = await startRows(rows({ replicate, ...own }));
  await t.propose('1', add);
  const ran = new Set<number>();
  const slow = (id: number) => () => void (ran.add(id), t.block(COMMAND_MS));
  return { ...t, ran, slow };
}

describe.each(['commands', 'rows'])("with replicate: '%s'", (replicate) => {
  test.each(['leader', 'follower', 'session'])('twice the capacity through a %s recovers', async (caller) => {
    const t = await start(replicate);
    const id = caller === 'follower' ? t.followers()[0] : t.leader();
    const session = caller === 'session' ? await t.run(t.node(id).openSession()) : t.node(id);
    const { term } = t.node(id).status();
    const calls = await steadyLoad(t.clock, twice, (n) => session.propose(script(t.slow(n))));
    expectRecovery(calls, COMMAND_MS, t.ran);
    expect(t.node(id).status().term).toBe(term);
    expect(t.logged('overloaded').filter((line) => line.id === id)).toHaveLength(1);
    expect(instrumentsOf(t.node(id))!.overload.isOverloaded).toBe(true);

    await t.clock.advance(11_000);
    expect(instrumentsOf(t.node(id))!.overload.isOverloaded).toBe(false);
    // This needs 80% of the timeout, and would be refused during the overload.
    const burst = await steadyLoad(t.clock, { intervalMs: 1, forMs: 50 }, (n) => t.call(id, t.slow(n)));
    expect(burst.filter(({ end }) => end !== 'ok')).toEqual([]);
  });

  test('an overload refuses neither alarms, nor patient calls, nor those with shed: false', async () => {
    const run = (_: Db, row: Row) => void Object.assign(row, { due: row.due + 4000, runs: row.runs + 1 });
    const t = await start(replicate, { alarms: { b: { at: (row: Row) => row.due, run } } });
    const leader = t.leader();
    const due = 1.8e12 + Math.floor(t.clock.now()) + 24_000;
    await t.propose(leader, (db) => [...'abcdefgh'].forEach((key) => db.b.set(key, { due, runs: 0 })));
    const exempt: Promise<unknown>[] = [];
    const calls = await steadyLoad(t.clock, twice, (n) => {
      const call = t.call(leader, t.slow(n));
      if (n * twice.intervalMs > 25_000)
        exempt.push(t.call(leader, add, n % 2 === 0 ? { shed: false } : { timeoutMs: 6500 }));
      return call;
    });
    expectRecovery(calls, COMMAND_MS, t.ran);
    await t.run(Promise.all(exempt));
    expect(await t.read(leader, (db) => db.b.list({ limit: 8 }).items.map(({ row }) => row.runs > 1))).not.toContain(
      false,
    );
  });

  test.each(['leader', 'follower', 'session'])(
    'a spike through a %s that misses no deadline is not refused',
    async (caller) => {
      const t = await start(replicate);
      const id = caller === 'follower' ? t.followers()[0] : t.leader();
      const session = caller === 'session' ? await t.run(t.node(id).openSession()) : t.node(id);
      const forMs = caller === 'session' ? 3000 : 4000;
      const calls = await steadyLoad(t.clock, { ...twice, forMs }, (n) => session.propose(script(t.slow(n))));
      expect(calls.filter(({ end }) => end !== 'ok')).toEqual([]);
      expect(t.logged('overloaded')).toEqual([]);
    },
  );

  test('a burst of slow commands after fast ones causes no election', async () => {
    const t = await start(replicate);
    const leader = t.leader();
    const { term } = t.node(leader).status();
    await t.run(Promise.all(Array.from({ length: 100 }, () => t.call(leader, add))));
    await t.run(Promise.all(Array.from({ length: 48 }, (_, n) => t.call(leader, t.slow(n)))));
    await t.clock.advance(5000);
    expect(t.node(leader).status()).toMatchObject({ role: 'leader', term });
  });
});

describe("with replicate: 'rows', the excess waits before the log", () => {
  test.each(['leader', 'follower'])('so the first overload of a %s loses almost no outcome', async (caller) => {
    const t = await start('rows');
    const id = caller === 'follower' ? t.followers()[0] : t.leader();
    const calls = await steadyLoad(t.clock, { ...twice, forMs: 16_000 }, (n) => t.call(id, t.slow(n)));
    expect(calls.filter(({ end }) => end === 'RAFT_UNKNOWN_OUTCOME').length).toBeLessThanOrEqual(2);
    expect(t.ran.size - calls.filter(({ end }) => end === 'ok').length).toBeLessThanOrEqual(2);
  });

  test('so the leader drops the rest of a forwarded burst in time to say that it was not applied', async () => {
    const t = await start('rows');
    const id = t.followers()[0];
    const calls = Array.from({ length: 100 }, (_, n) => watch(t.call(id, t.slow(n))));
    await t.clock.advance(10_000);
    const { size } = t.ran;
    expect(size).toBeGreaterThan(50);
    expect(calls.map(({ end }) => end)).toEqual(calls.map((_, n) => (n < size ? 'done' : 'RAFT_OVERLOADED')));
  });

  test('but a forwarded command with shed: false runs even after its timeout', async () => {
    const t = await start('rows');
    for (let n = 0; n < 40; n++) watch(t.call(t.leader(), t.slow(n)));
    const ahead = Array.from({ length: 40 }, (_, n) => t.call(t.followers()[1], t.slow(n), { timeoutMs: 60_000 }));
    await t.clock.advance(50);
    watch(t.call(t.followers()[0], add, { shed: false, timeoutMs: 500 }));
    await t.run(Promise.all(ahead));
    await t.clock.advance(500);
    expect(await t.read('1', count)).toBe(2);
  });
});

test('an outage is not an overload, although every call misses its deadline', async () => {
  const t = await start('commands');
  const leader = t.leader();
  const release = t.holdEntries(leader);
  const stalled = await steadyLoad(t.clock, { intervalMs: 100, forMs: 8000 }, (n) => {
    if (n === 70) release();
    return t.call(leader, add);
  });
  expect(stalled.filter(({ end }) => end === 'RAFT_OVERLOADED')).toEqual([]);
  expect(stalled.filter(({ end }) => end !== 'ok').length).toBeGreaterThan(10);
  expect(t.logged('overloaded')).toEqual([]);
});

test('a node ends an overload although none of its calls has ever succeeded', async () => {
  const t = await start('commands');
  for (let n = 0; n < 80; n++) watch(t.call(t.leader(), t.slow(-1), { timeoutMs: 60_000 }));
  const id = t.followers()[0];
  const calls = await steadyLoad(t.clock, { ...twice, forMs: 35_000 }, (n) => t.call(id, t.slow(n)));
  expect(calls.filter(({ at, end }) => at < 5000 && end === 'ok')).toEqual([]);
  expectRecovery(calls, COMMAND_MS, t.ran);
});

test('a deposed leader accepts commands again after the abandoned ones have been overwritten', async () => {
  const t = await start('commands');
  const old = t.leader();
  await steadyLoad(t.clock, { ...twice, forMs: 30_000 }, (n) => {
    if (n === 700) t.network.isolate(old);
    return t.call(old, t.slow(n));
  });
  t.network.heal();
  const calls = await steadyLoad(t.clock, { intervalMs: 200, forMs: 6000 }, () => t.call(old, add));
  expect(calls.slice(-10).filter(({ end }) => end !== 'ok')).toEqual([]);
});

test('commands of a second recover too', async () => {
  const cluster = testCluster({
    options: (_, clock) => ({
      stateMachine: recorder(
        (entries) => new Promise((resolve) => clock.setTimer(clock.now() + 1000 * entries.length, resolve)),
      ),
    }),
    ids: ['1'],
  });
  const { node } = await cluster.elect();
  const calls = await steadyLoad(cluster.clock, { intervalMs: 500, forMs: 45_000 }, () => node.propose('x'));
  await cluster.end();
  const late = calls.filter(({ at }) => at >= 25_000).map(({ end }) => end);
  expect(late).not.toContain('RAFT_UNKNOWN_OUTCOME');
  expect(late.filter((end) => end === 'ok').length).toBeGreaterThanOrEqual(15);
});
