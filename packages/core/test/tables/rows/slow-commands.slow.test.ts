import { describe, expect, test } from 'vitest';
import { watch } from '../../node/support/outcome.js';
import { script } from '../support.js';
import type { Db } from '../support.js';
import { add, count, rows, startRows } from './support.js';

const upTo = (last: number) => Array.from({ length: last }, (_, n) => n + 1);

describe('a burst that takes longer than the election timeout', () => {
  test.each(['leader', 'follower'])('keeps its order and the leader, from the %s', async (role) => {
    const t = await startRows();
    const id = role === 'leader' ? t.leader() : t.followers()[0];
    const { term } = t.node(id).status();
    const slow = script((db) => (t.block(4), add(db)));
    const first = t.node(id).proposeMany(Array(400).fill(slow));
    await t.clock.advance(30);
    const later = Array.from({ length: 100 }, () => t.node(id).propose(slow));
    expect([...(await t.run(first)), ...(await t.run(Promise.all(later)))]).toEqual(upTo(500));
    expect(t.node(id).status().term).toBe(term);
    expect(await t.read(id, count)).toBe(500);
  });

  test("does not starve the other members' callers", async () => {
    const t = await startRows();
    const [leader, [follower]] = [t.leader(), t.followers()];
    for (const [busy, other] of [
      [leader, follower],
      [follower, leader],
    ] as const) {
      const burst = t.node(busy).proposeMany(Array(300).fill(script(() => t.block(5))));
      await t.clock.advance(100);
      const startedAt = t.clock.now();
      await t.propose(other, add);
      expect(t.clock.now() - startedAt).toBeLessThan(200);
      await t.run(burst);
    }
  });

  test('does not run a command whose call has timed out on the leader', async () => {
    const t = await startRows();
    const burst = t.node(t.leader()).proposeMany(Array(100).fill(script(() => t.block(5))));
    const late = watch(t.call(t.leader(), add, { timeoutMs: 100 }));
    await t.run(burst);
    expect([late.end, await t.read('1', count)]).toEqual(['RAFT_TIMEOUT', 0]);
  });

  test('from a follower is refused once the queue holds maxUncommittedBytes', async () => {
    const t = await startRows(rows(), undefined, { maxUncommittedBytes: 4000 });
    const [follower] = t.followers();
    const calls = [];
    for (let n = 0; n < 100; n++) {
      calls.push(watch(t.call(follower, (db) => (t.block(50), add(db)))));
      await t.clock.advance(1);
    }
    await t.clock.advance(6000);
    expect(new Set(calls.map(({ end }) => end))).toEqual(new Set(['done', 'RAFT_OVERLOADED']));
    expect(await t.read(follower, count)).toBe(calls.filter(({ end }) => end === 'done').length);
  });
});

describe('commands that each take a fifth of the election timeout', () => {
  test('do not wait for a round trip, and keep the leader', async () => {
    const t = await startRows(rows(), undefined, { electionTimeoutMs: { min: 500, max: 1000 } });
    const { term } = t.node(t.leader()).status();
    t.network.setFaults({ delayMs: { min: 35, max: 35 } });
    const startedAt = t.clock.now();
    await t.run(t.node(t.leader()).proposeMany(Array(20).fill(script(() => t.block(100))), { timeoutMs: 9000 }));
    expect(t.clock.now() - startedAt).toBeLessThan(20 * 110 + 4 * 70);
    expect(t.node(t.leader()).status().term).toBe(term);
    t.network.setFaults(undefined);
    await t.clock.advance(100);
  });

  test('stop running when their entries do not commit', async () => {
    const t = await startRows(rows(), undefined, { electionTimeoutMs: { min: 500, max: 1000 } });
    const leader = t.leader();
    await t.propose(leader, add);
    t.network.isolate(leader);
    let runs = 0;
    watch(t.node(leader).proposeMany(Array(20).fill(script(() => (runs++, t.block(100))))));
    await t.clock.advance(3000);
    expect(runs).toBe(3);
  });
});

describe('a command that outlasts the election timeout', () => {
  async function startSlow(size: number) {
    const t = await startRows(rows(), upTo(size).map(String));
    const ranOn: string[] = [];
    const slow = (db: Db) => (ranOn.push(t.running()), t.block(3000), add(db));
    return { ...t, ranOn, slow };
  }

  test.each([
    [1, 1],
    [3, 2],
    [5, 3],
  ])('commits with %i voters after %i runs, and later ones after one', async (size, runs) => {
    const t = await startSlow(size);
    const session = await t.run(t.node('1').openSession());
    const call = () => session.propose(script(t.slow), { timeoutMs: 60_000 });
    expect(await t.run(call())).toBe(1);
    expect(t.ranOn).toHaveLength(runs);
    expect(await t.run(Promise.all([call(), call()]))).toEqual([2, 3]);
    expect(t.ranOn).toHaveLength(runs + 2);
  });

  test('is reported as dropped to a caller without a session on the deposed leader, and its retry succeeds', async () => {
    const t = await startSlow(3);
    const id = t.leader();
    await expect(t.propose(id, t.slow, { retry: false })).rejects.toMatchObject({
      code: 'RAFT_PROPOSAL_DROPPED',
      maybeDone: false,
    });
    expect(await t.propose(id, t.slow)).toBe(1);
  });

  test.each([true, false])('does not delay the election after a leader steps down (preVote: %s)', async (preVote) => {
    const t = await startRows(rows(), undefined, { preVote });
    const session = await t.run(t.node('1').openSession());
    for (const id of ['1', '2', '3']) {
      await t.lead(id);
      const report = script(() => t.block(15_000));
      await t.run(session.propose(report, { timeoutMs: 120_000 }));
    }
    const old = t.leader();
    const unblock = t.network.block(({ to }) => to === old);
    await t.clock.until(() => t.node(old).status().role !== 'leader', 'the leader steps down', 2000);
    unblock();
    expect(await t.run(session.propose(script(add), { timeoutMs: 4000 }))).toBe(1);
  });

  test.each([
    ['a crash', 0, 1500],
    ['a partition', 0, 8000],
    ['a partition after more than a minute', 70_000, 2100],
  ])('leaves the cluster able to replace its leader after %s', async (fault, idleMs, limitMs) => {
    const t = await startSlow(3);
    const session = await t.run(t.node('1').openSession());
    await t.run(session.propose(script(t.slow), { timeoutMs: 60_000 }));
    await t.clock.advance(idleMs + 200);
    const [old, followers] = [t.leader(), t.followers()];
    if (fault === 'a crash') await t.cluster.transport(old).close();
    else t.network.isolate(old);
    await t.clock.until(() => followers.includes(t.leader()), 'a follower leads', limitMs);
    expect(await t.read(t.leader(), count)).toBe(1);
  });
});
