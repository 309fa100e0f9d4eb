import { describe, expect, test } from 'vitest';
import { expectRecovery, steadyLoad } from '../../../../../tests/support/overload.js';
import type { StateMachine } from '../../../src/index.js';
import { instrumentsOf } from '../../../src/node/instruments/instruments.js';
import { add, count, rows, startRows } from '../../tables/rows/support.js';
import { script } from '../../tables/support.js';
import type { Db, Row } from '../../tables/support.js';
import { testCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';
import { recorder } from '../support/recorder.js';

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

  test('an overload refuses neither alarms nor calls with shed: false', async () => {
    const run = function (this: { now: number }, _: Db, row: Row) {
      Object.assign(row, { due: undefined, lateMs: this.now - row.due });
    };
    const t = await start(replicate, { alarms: { b: { at: (row: Row) => row.due, run } } });
    const leader = t.leader();
    const due = 1.8e12 + Math.floor(t.clock.now()) + 26_000;
    await t.propose(leader, (db) => 'abcdefgh'.split('').forEach((key) => db.b.set(key, { due })));
    const exempt: Promise<unknown>[] = [];
    const calls = await steadyLoad(t.clock, twice, (n) => {
      const call = t.call(leader, t.slow(n));
      if (n * twice.intervalMs > 25_000) exempt.push(t.call(leader, add, { shed: false }));
      return call;
    });
    expectRecovery(calls, COMMAND_MS, t.ran);
    await t.run(Promise.all(exempt));
    const lateMs = await t.read(leader, (db) => db.b.list({ limit: 8 }).items.map(({ row }) => row.lateMs));
    expect(Math.max(...lateMs)).toBeLessThan(2500);
    expect(t.logged(undefined).filter(({ message }) => message.includes('alarm'))).toEqual([]);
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

  test("and a session's call keeps its place in a queue of 3 s", async () => {
    const t = await start('rows');
    const session = await t.run(t.node(t.leader()).openSession());
    for (let n = 0; n < 38; n++) watch(t.call(t.leader(), t.slow(n)));
    const call = watch(session.propose(script(add)));
    await steadyLoad(t.clock, { intervalMs: COMMAND_MS, forMs: 5000 }, (n) => t.call(t.leader(), t.slow(n)));
    expect(call.value).toBe(2);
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

test('an overload does not refuse calls with a longer timeout than those that were missed', async () => {
  const t = await start('rows');
  const patient: Promise<unknown>[] = [];
  await steadyLoad(t.clock, { ...twice, forMs: 28_000 }, (n) => {
    if (n === 650)
      for (let more = 0; more < 40; more++) patient.push(t.call(t.leader(), t.slow(n), { timeoutMs: 6500 }));
    return t.call(t.leader(), t.slow(n));
  });
  expect(t.logged('overloaded')).toHaveLength(1);
  expect(await t.run(Promise.all(patient))).toHaveLength(40);
});

test('a call with a longer timeout is not refused because it has a signal', async () => {
  const t = await start('rows');
  const patient: Promise<unknown>[] = [];
  const options = { timeoutMs: 60_000, signal: new AbortController().signal };
  await steadyLoad(t.clock, { ...twice, forMs: 20_000 }, (n) => {
    if (n === 490) for (let more = 0; more < 60; more++) patient.push(t.call(t.leader(), t.slow(n), options));
    return t.call(t.leader(), t.slow(n));
  });
  expect(await t.run(Promise.all(patient))).toHaveLength(60);
});

describe.each(['node', 'session'])('a refusal by a %s', (kind) => {
  /** Returns during the overload. The queue is then too long for any further call. */
  async function overloaded() {
    const t = await start('commands');
    const node = t.node(t.leader());
    const caller = kind === 'session' ? await t.run(node.openSession()) : node;
    const call = (options = {}) => watch(caller.propose(script(t.slow(0)), options));
    for (let at = 0; at < 12_000; at += twice.intervalMs) {
      call();
      await t.clock.advance(twice.intervalMs);
    }
    expect(t.logged('overloaded')).toHaveLength(1);
    return { t, node, call };
  }

  test('takes 30% of the timeout', async () => {
    const { t, call } = await overloaded();
    const refused = call({ timeoutMs: 4000 });
    await t.clock.advance(1100);
    expect(refused.end).toBe('hanging');
    await t.clock.advance(200);
    expect(refused.end).toBe('RAFT_OVERLOADED');
  });

  test("ends with the call's signal, or when the node stops", async () => {
    const { t, node, call } = await overloaded();
    const controller = new AbortController();
    const [aborted, stopped] = [call({ signal: controller.signal }), call()];
    controller.abort();
    await t.clock.settle();
    expect(aborted.error).toMatchObject({ code: 'RAFT_ABORTED', maybeDone: false });
    await t.run(node.stop());
    expect(stopped.error).toMatchObject({ code: 'RAFT_NODE_STOPPED', maybeDone: false });
  });

  test('is delayed for at most a quarter of maxPending', async () => {
    const { t, node, call } = await overloaded();
    node.configure({ maxPending: 800 });
    const refused = Array.from({ length: 500 }, () => call());
    await t.clock.advance(600);
    const delayed = refused.filter(({ end }) => end === 'hanging').length;
    expect(delayed).toBeGreaterThan(100);
    expect(delayed).toBeLessThanOrEqual(200);
  });

  test('is delayed for at most 4,096 calls at a time', async () => {
    const { t, call } = await overloaded();
    const refused = Array.from({ length: 6000 }, () => call());
    // A node expires 1,000 calls per event-loop iteration, and a command blocks each iteration.
    await t.clock.advance(600);
    const delayed = refused.filter(({ end }) => end === 'hanging').length;
    expect(delayed).toBeGreaterThan(4000);
    expect(delayed).toBeLessThanOrEqual(4096);
    await t.clock.advance(1500);
    expect(new Set(refused.map(({ end }) => end))).toEqual(new Set(['RAFT_OVERLOADED']));
    const next = call({ timeoutMs: 2000 });
    await t.clock.advance(400);
    expect(next.end).toBe('hanging');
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
  for (let n = 0; n < 80; n++) watch(t.call(t.leader(), t.slow(-1), { timeoutMs: 60_000, retry: false }));
  const id = t.followers()[0];
  const calls = await steadyLoad(t.clock, { ...twice, forMs: 40_000 }, (n) => t.call(id, t.slow(n)));
  expect(calls.filter(({ at, end }) => at < 5000 && end === 'ok')).toEqual([]);
  expectRecovery(calls, COMMAND_MS, t.ran);
});

test('abandoned commands stop counting once a later term has overwritten them', async () => {
  const t = await start('commands');
  const old = t.leader();
  await t.propose(old, add);
  t.network.isolate(old);
  const lost = Array.from({ length: 1000 }, () => watch(t.call(old, add, { timeoutMs: 100 })));
  await t.clock.advance(3000);
  expect(lost.at(-1)!.end).toBe('RAFT_UNKNOWN_OUTCOME');
  t.network.heal();
  await t.clock.advance(1000);
  // With 1,000 commands that seem to be pending, the node would never be idle, and the overload would outlast its cause.
  await steadyLoad(t.clock, { ...twice, forMs: 12_000 }, (n) => t.call(old, t.slow(n)));
  expect(t.logged('overloaded')).toHaveLength(1);
  await t.clock.advance(8500);
  const burst = await steadyLoad(t.clock, { intervalMs: 1, forMs: 50 }, (n) => t.call(old, t.slow(n)));
  expect(burst.filter(({ end }) => end !== 'ok')).toEqual([]);
});

describe('after an overload', () => {
  async function overloaded(forMs = 12_000) {
    const t = await start('rows');
    await steadyLoad(t.clock, { ...twice, forMs }, (n) => t.call(t.leader(), t.slow(n)));
    expect(t.logged('overloaded')).toHaveLength(1);
    return t;
  }

  test('bursts that need most of the timeout succeed again', async () => {
    const t = await overloaded();
    for (let round = 0; round < 3; round++) {
      await t.clock.advance(1500);
      await t.run(Promise.all(Array.from({ length: 50 }, (_, n) => t.call(t.leader(), t.slow(n)))));
    }
  });

  test('a burst succeeds after two timeouts, although the node was never idle', async () => {
    const t = await overloaded(22_000);
    const until = t.clock.now() + 12_000;
    async function work(): Promise<void> {
      while (t.clock.now() < until) await t.call(t.leader(), t.slow(0));
    }
    const workers = Promise.all(Array.from({ length: 10 }, work));
    await t.clock.advance(11_000);
    const burst = await steadyLoad(t.clock, { intervalMs: 1, forMs: 40 }, (n) => t.call(t.leader(), t.slow(n)));
    await t.run(workers);
    expect(burst.filter(({ end }) => end !== 'ok')).toEqual([]);
  });

  test('a pool of workers that needs most of the timeout is no longer refused after 30 s', async () => {
    // A shorter overload would not refuse the pool at all.
    const t = await overloaded(22_000);
    const startedAt = t.clock.now();
    let refusedAt = 0;
    async function work(): Promise<void> {
      while (t.clock.now() < startedAt + 40_000)
        await t.call(t.leader(), t.slow(0)).catch(async () => {
          refusedAt = t.clock.now() - startedAt;
          await new Promise<void>((resolve) => t.clock.setTimer(t.clock.now() + 500, resolve));
        });
    }
    await t.run(Promise.all(Array.from({ length: 45 }, work)));
    expect(refusedAt).toBeGreaterThan(0);
    expect(refusedAt).toBeLessThan(30_000);
  });
});

test('callers whose signal times out before their timeout recover too', async () => {
  const t = await start('commands');
  const calls = await steadyLoad(t.clock, { ...twice, forMs: 22_000 }, (n) => {
    const controller = new AbortController();
    const timer = t.clock.setTimer(t.clock.now() + 2000, () => controller.abort(new DOMException('', 'TimeoutError')));
    return t.call(t.leader(), t.slow(n), { signal: controller.signal }).finally(() => timer.cancel());
  });
  expectRecovery(calls, COMMAND_MS, t.ran);
});

test('a wrapper of apply, which may have a cost per call, still gets 16 commands at a time', async () => {
  const sizes: number[] = [];
  const t = await startRows(() => {
    const inner = rows({ replicate: 'commands' })() as StateMachine;
    return { ...inner, apply: (entries: never[]) => (sizes.push(entries.length), inner.apply(entries)) };
  }, ['1']);
  await t.run(Promise.all(Array.from({ length: 32 }, () => t.call('1', add))));
  expect(sizes).toEqual([16, 16]);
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
