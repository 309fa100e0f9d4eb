import { afterEach, describe, expect, test } from 'vitest';
import { createNode } from '../../../src/index.js';
import { tappedStorage } from '../support/tapped-storage.js';
import { HOLD_MS, startTickets, v0, v1, v2 } from '../support/tickets.js';
import type { Tickets } from '../support/tickets.js';

let t: Tickets;
afterEach(() => t.cluster.end());

const YEAR_MS = 365 * 86_400_000;
const ids = ['1', '2', '3'];
const followers = (): string[] => ids.filter((id) => id !== t.leader());

async function start(release: () => object = v2, options = {}): Promise<void> {
  t = await startTickets(release, undefined, options);
  await t.clock.advance(3000);
}

/** How far `this.now` is from the right time, in whole seconds. */
async function errorVia(id: string): Promise<number> {
  const now = (await t.propose(id, 'hold', 'other', '1')) as number;
  return Math.round((now - t.wallNow()) / 1000) + 0;
}

/** Starts the wrong member with the longest log and the highest priority. */
async function coldStart(errorMs: number, others: string[]): Promise<void> {
  await t.run(t.node('3').transferLeadership('3'));
  for (const id of ids) await t.run(t.node(id).stop());
  t.skews['3'] = errorMs;
  await t.restart('3', v2);
  for (const id of others) await t.restart(id, v2, { priority: 0 });
}

const situations: Record<string, (errorMs: number) => Promise<unknown>> = {
  'jumps while its member leads': async (errorMs) => (t.skews[t.leader()] = errorMs),
  async 'jumps while another member is down'(errorMs) {
    await t.run(t.node(followers()[0]!).stop());
    t.skews[t.leader()] = errorMs;
  },
  async 'takes over from a leader that goes down'(errorMs) {
    const [old, wrong] = [t.leader(), followers()[0]!];
    t.skews[wrong] = errorMs;
    await t.deploy(v2, [wrong]);
    await t.run(t.node(old).transferLeadership(wrong));
    await t.run(t.node(old).stop());
  },
  'leads first after all members restart': (errorMs) => coldStart(errorMs, ['1', '2']),
  'leads first, and only one other member has started': (errorMs) => coldStart(errorMs, ['1']),
};

describe.each([YEAR_MS, -YEAR_MS])('a clock that is wrong by %i ms is overruled', (errorMs) => {
  test.each(Object.keys(situations))('if it %s', async (name) => {
    await start();
    const until = ((await t.propose('1', 'hold', 'a', '1', 8000)) as number) + 8000;
    await t.clock.advance(200);
    await situations[name]!(errorMs);
    const [wrong = ''] = Object.keys(t.skews);
    expect(await errorVia(wrong)).toBe(0);
    expect(t.leader()).toBe(wrong);
    expect(await t.read(wrong, 'expired', 'a')).toEqual([]);
    await t.clock.advance(8000);
    expect(await t.read(wrong, 'expired', 'a')).toEqual([[until, until]]);
    expect(t.errors()).toEqual([]);
  });

  test.each([0, 1])('for a command that wakes a quiescent group after %i forwards', async (hops) => {
    await start(v2, { quiesce: true });
    t.skews[t.leader()] = errorMs;
    expect(await errorVia(hops === 0 ? t.leader() : followers()[0]!)).toBe(0);
  });

  test('if another clock had the same error a moment ago', async () => {
    await start();
    t.skews[followers()[0]!] = errorMs;
    await t.clock.advance(61_000);
    t.skewAll(0);
    t.skews[t.leader()] = errorMs;
    expect(await errorVia(t.leader())).toBe(0);
  });

  test('if it jumps while its member is the only voter, and another is then promoted', async () => {
    t = await startTickets(v2, ['1', '2']);
    await errorVia('1');
    const [leader, other] = [t.leader(), followers()[0]!];
    await t.run(t.node(leader).changeMembership({ learners: [other] }));
    t.skews[leader] = errorMs;
    await t.run(t.node(leader).changeMembership({ add: [other] }));
    expect(await errorVia(leader)).toBe(0);
  });

  test('if it is the only follower', async () => {
    t = await startTickets(v2, ['1', '2']);
    await t.clock.advance(3000);
    await errorVia('1');
    t.skews[followers()[0]!] = Math.sign(errorMs) * 10_000;
    await t.clock.advance(62_000);
    expect(await errorVia('1')).toBe(0);
  });
});

describe('a test that moves all clocks', () => {
  test.each([{}, { quiesce: true }])('sees the new time in its next command (%o)', async (options) => {
    await start(v2, options);
    for (const seconds of [3600, 7200, 7201, 7203, -3600]) {
      t.skewAll(seconds * 1000);
      for (const id of ids) expect(await errorVia(id)).toBe(seconds);
      if (seconds > 3600) await t.clock.advance(3000);
    }
    expect(t.logged('clock_skew')).toEqual([]);
  });

  test('can do so while a member is down', async () => {
    await start();
    await t.run(t.node(followers()[0]!).stop());
    t.skewAll(HOLD_MS);
    expect(await errorVia(t.leader())).toBe(60);
  });

  test('can move them one at a time', async () => {
    await start();
    for (const id of [t.leader(), ...followers()]) {
      t.skews[id] = HOLD_MS;
      await t.clock.advance(1100);
    }
    expect(await errorVia('1')).toBe(60);
  });

  test('can move them whenever they are read', async () => {
    await start(v1);
    let skewMs = 0;
    for (const id of ids) Object.defineProperty(t.skews, id, { get: () => (skewMs += HOLD_MS) });
    for (const id of ids) {
      const before = t.wallNow() + skewMs;
      expect(await t.propose(id, 'now')).toBeGreaterThan(before);
      await t.clock.advance(3000);
    }
  });
});

test('the groups on one transport share their measurements, and a quiescent group makes none', async () => {
  await start(v0);
  let [calls, skewMs] = [0, 0];
  const clock = { ...t.clock, wallNow: () => t.wallNow() + skewMs };
  const bootstrap = Object.fromEntries(ids.map((id) => [id, `127.0.0.1:700${id}`]));
  const nodes = ids.flatMap((id) => {
    const inner = t.cluster.transport(id);
    const send: typeof inner.send = (group, messages) => {
      calls += messages.filter((message) => 'admin' in message && message.admin?.includes('"clock"')).length;
      inner.send(group, messages);
    };
    const common = {
      id,
      bootstrap,
      clock,
      transport: { ...inner, send },
      quiesce: true,
      random: () => Number(id) / 4,
    };
    return ['a', 'b', 'c', 'd', 'e'].map((groupId) =>
      createNode({ ...common, groupId, stateMachine: v1(), storage: tappedStorage() }),
    );
  });
  await t.run(Promise.all(nodes.map((node) => node.start())));
  await t.run(Promise.all(nodes.map((node) => node.barrier().then(() => node.propose(['now'])))));
  await t.clock.advance(70_000);
  const callsBeforeJump = calls;
  skewMs = HOLD_MS;
  await t.run(
    Promise.all(nodes.filter((node) => node.status().role === 'leader').map((node) => node.propose(['now']))),
  );
  await t.run(Promise.all(nodes.map((node) => node.stop())));
  expect([callsBeforeJump, calls]).toEqual([6, 12]);
});

describe('clock_skew', () => {
  test.each([
    [3_600_000, '3600 s ahead of'],
    [-3000, '3 s behind'],
  ])('reports a difference of %i ms once for each pair of members', async (skewMs, text) => {
    await start();
    t.skews['3'] = skewMs;
    await t.clock.advance(122_000);
    const message = expect.stringContaining(`node 3 is ${text} this node's clock`);
    const lines = t.logged('clock_skew').toSorted((a, b) => Number(a.id) - Number(b.id));
    expect(lines).toMatchObject([{ id: '1', message }, { id: '2', message }, { id: '3' }, { id: '3' }]);
  });

  test.each([
    [v1, 10_000, true],
    [v1, 1000, false],
    [v0, 60_000, false],
  ])('is logged at the start, only with a version and above 2 s (%#)', async (release, skewMs, isLogged) => {
    await start(release);
    const follower = followers()[0]!;
    t.skews[follower] = skewMs;
    await t.restart(follower, release, { isWiped: true });
    await t.clock.advance(2000);
    expect(t.logged('clock_skew').length > 0).toBe(isLogged);
  });
});
