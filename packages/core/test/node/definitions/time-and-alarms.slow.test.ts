import { afterEach, describe, expect, test, vi } from 'vitest';
import { defineObjects, defineStateMachine } from '../../../src/index.js';
import type { Applied, CommandContext, ObjectCommandContext } from '../../../src/index.js';
import { commandsV1, commandsV2With, HOLD_MS, startTickets, v0, v1, v2, v2With } from '../support/tickets.js';
import type { Tickets } from '../support/tickets.js';

let t: Tickets;
afterEach(() => t.cluster.end());

const thrice = <T>(value: T): T[] => [value, value, value];
const followers = (): string[] => ['1', '2', '3'].filter((id) => id !== t.leader());
const lastIndex = (): number => t.node(t.leader()).status().lastIndex;

async function start(release: () => object, options = {}): Promise<void> {
  t = await startTickets(release, undefined, options);
  await t.clock.advance(3000);
}

const stamps = defineStateMachine({
  version: 1,
  initial: [] as number[],
  commands: {
    stamp(times) {
      return times[times.push(this.now) - 1];
    },
  },
  queries: { all: (times) => times },
});

describe('this.now', () => {
  test("is the leader's clock, for local, forwarded and session commands", async () => {
    await start(stamps);
    const [leader, follower] = [t.leader(), followers()[0]!];
    t.skews[follower] = 1500;
    const session = await t.run(t.node(follower).openSession());
    for (const via of [t.node(leader), t.node(follower), session]) {
      await t.clock.advance(3);
      const before = t.wallNow();
      expect(await t.run(via.propose(['stamp']))).toBe(Math.floor(before));
    }
  });

  test('does not age while a command waits for a leader', async () => {
    await start(stamps);
    for (const id of ['2', '3']) await t.run(t.node(id).stop());
    await t.clock.advance(3000);
    const stamp = t.node('1').propose(['stamp']);
    await t.clock.advance(2000);
    const before = t.wallNow();
    await t.restart('2', stamps);
    expect(await t.run(stamp)).toBeGreaterThan(before);
  });

  test.each([{}, { snapshotThresholdEntries: 0, snapshotThresholdBytes: 0 }])(
    'is the same after a replay or a restore (%o)',
    async (options) => {
      await start(stamps, options);
      const times = [];
      for (let count = 0; count < 5; count++)
        times.push(await t.propose('1', 'stamp'), void (await t.clock.advance(7)));
      await t.restart('2', stamps);
      await t.restart('3', stamps, { isWiped: true });
      expect(await t.readAll('all')).toEqual(thrice(times.filter(Boolean)));
    },
  );

  test('stalls for a small step back, also on a member that has loaded a snapshot, and follows a large one', async () => {
    await start(stamps);
    const [leader, follower] = [t.leader(), followers()[0]!];
    const first = (await t.propose(leader, 'stamp')) as number;
    await t.restart(follower, stamps);
    t.skewAll(-4000);
    await t.propose(leader, 'stamp');
    t.skewAll(-3_600_000);
    const last = await t.propose(leader, 'stamp');
    expect(last).toBeLessThan(first - 3_500_000);
    expect(await t.readAll('all')).toEqual(thrice([first, first, last]));
  });

  test('is in a snapshot even if no command has run at that time yet', async () => {
    await start(stamps);
    const [leader, follower] = [t.leader(), followers()[0]!];
    const session = { id: await t.run(t.node(leader).registerSession()), sequence: 1, firstUnacknowledged: 1 };
    const first = await t.run(t.node(leader).propose(['stamp'], { session }));
    t.skewAll(4000);
    await t.run(t.node(leader).propose(['stamp'], { session }));
    t.skewAll(0);
    await t.clock.advance(100);
    await t.restart(follower, stamps);
    const second = await t.propose(leader, 'stamp');
    expect(await t.readAll('all')).toEqual(thrice([first, second]));
  });

  test('costs one entry per millisecond with commands, and none before the switch', async () => {
    await start(v0);
    await t.deploy(v1, [t.leader()]);
    const cost = async (): Promise<number> => {
      const before = lastIndex();
      for (let count = 0; count < 10; count++)
        await t.run(t.node(t.leader()).propose(['sell', 'a', '1'], { retry: false }));
      return lastIndex() - before;
    };
    await t.run(
      t.node(t.leader()).transferLeadership(['1', '2', '3'].find((id) => t.node(id).status().stateMachineVersion)),
    );
    await t.clock.advance(1000);
    expect(await cost()).toBe(10);
    await t.deploy(v1);
    expect(await cost()).toBe(11);
  });

  test('does not keep out a command that exceeds maxUncommittedBytes', async () => {
    await start(v1, { maxUncommittedBytes: 1024 });
    for (const id of ['1', '2', '3']) {
      await t.clock.advance(10);
      await t.propose(id, 'sell', 'a', 'x'.repeat(2000));
    }
    expect(await t.read('1', 'sold', 'a')).toHaveLength(3);
  });

  test('is undefined in the definition without a version, even as previous', async () => {
    const old = defineStateMachine({
      initial: {},
      commands: {
        self() {
          return typeof this;
        },
      },
      queries: {},
    });
    await start(
      defineStateMachine({ version: 1, previous: old, automatic: false, initial: {}, commands: {}, queries: {} }),
    );
    expect(await t.propose('1', 'self')).toBe('undefined');
  });
});

describe('an alarm', () => {
  test.each([false, true])('runs once at its deadline, and appends nothing before (quiesce: %s)', async (quiesce) => {
    await start(v2, { quiesce });
    const until = ((await t.propose('2', 'hold', 'a', '1')) as number) + HOLD_MS;
    // Skip the marker of the automatic check.
    await t.clock.advance(20_000);
    const before = lastIndex();
    await t.clock.advance(HOLD_MS - 20_100);
    expect(lastIndex()).toBe(before);
    await t.clock.advance(2000);
    expect(await t.readAll('expired', 'a')).toEqual(thrice([[until, until]]));
    expect(lastIndex()).toBe(before + 2);
  });

  test('follows a deadline that moves earlier', async () => {
    await start(v2);
    await t.propose('1', 'hold', 'a', '1');
    await t.clock.advance(100);
    const until = ((await t.propose('1', 'hold', 'a', '2', 50)) as number) + 50;
    await t.clock.advance(200);
    expect(await t.read('1', 'expired', 'a')).toEqual([[until, until]]);
  });

  test('follows a deadline that moves later, and appends nothing at the old one', async () => {
    const at = (show: { holds: { until: number }[] }) => show.holds.at(-1)?.until;
    await start(v2With({ alarm: { at, run: (show: { holds: unknown[] }) => void (show.holds = []) } }));
    await t.propose('1', 'hold', 'a', '1', 1000);
    await t.clock.advance(500);
    await t.propose('1', 'hold', 'a', '2', 1000);
    const before = lastIndex();
    await t.clock.advance(990);
    expect(lastIndex()).toBe(before);
    await t.clock.advance(20);
    expect(lastIndex()).toBe(before + 2);
  });

  test('survives a failover, and an outage that outlasts its deadline', async () => {
    await start(v2);
    await t.propose('1', 'hold', 'a', '1', 10_000);
    await t.propose('1', 'hold', 'b', '1');
    await t.restart(t.leader(), v2);
    await t.clock.advance(11_000);
    expect(await t.read('1', 'expired', 'a')).toHaveLength(1);
    for (const id of ['1', '2', '3']) await t.run(t.node(id).stop());
    await t.clock.advance(HOLD_MS);
    await t.deploy(v2);
    expect((await t.readAll('expired', 'b')).map((each) => (each as unknown[]).length)).toEqual(thrice(1));
  });

  test('notices a jump of the clock', async () => {
    await start(v2);
    await t.propose('1', 'hold', 'a', '1');
    for (const id of ['1', '2', '3']) t.skews[id] = HOLD_MS;
    await t.clock.advance(1100);
    expect(await t.read('1', 'expired', 'a')).toHaveLength(1);
  });

  test('does nothing if it is proposed early, or for a missing object', async () => {
    const runs: string[] = [];
    await start(
      v2With({
        alarm: { at: (show: { holds: { until: number }[] }) => show.holds[0]?.until ?? 0, run: () => runs.push('') },
      }),
    );
    await t.propose('1', 'hold', 'a', '1');
    await t.propose('1', '$alarm', 'a');
    await t.propose('1', '$alarm', 'b');
    expect(runs).toEqual([]);
    expect(await t.read('1', '$keys')).toEqual({ keys: ['a'] });
  });

  test('that a migration adds runs for existing objects', async () => {
    await start(v1);
    await t.deploy(v2With({ split: () => [['a', { sold: [], holds: [{ seat: '1', until: 5 }], expired: [] }]] }));
    expect(await t.read('1', 'expired', 'a')).toHaveLength(1);
  });

  test('runs for thousands of objects that are due together', async () => {
    await start(v2, { maxPending: 2000 });
    const keys = Array.from({ length: 3000 }, (_, key) => `${key}`);
    for (let at = 0; at < keys.length; at += 1000)
      await t.run(t.node('1').proposeMany(keys.slice(at, at + 1000).map((key) => ['hold', key, '1', 1000])));
    await t.clock.advance(1100);
    const counts = await Promise.all(keys.map((key) => t.node(t.leader()).read(['expired', key], { level: 'local' })));
    expect(counts.filter((each) => (each as unknown[]).length === 1)).toHaveLength(3000);
  });

  test('of defineStateMachine can start from the initial state', async () => {
    await start(
      defineStateMachine({
        version: 1,
        initial: { next: 0, ticks: 0 },
        commands: {},
        queries: { ticks: (state) => state.ticks },
        alarm: {
          at: (state) => state.next,
          run(state) {
            state.ticks++;
            state.next = this.now + 10_000;
          },
        },
      }),
    );
    await t.clock.advance(30_000);
    expect(await t.readAll('ticks')).toEqual(thrice(4));
  });

  test.each([
    ['throws', () => JSON.parse(''), 'the alarm of "a" failed: a command was rejected'],
    ['does not move its deadline', () => {}, 'its deadline has not moved after 5 runs'],
  ])('that %s is reported, and backs off to a minute', async (_, body, message) => {
    const times = new Set<number>();
    function run(this: CommandContext): void {
      times.add(this.now);
      body();
    }
    await start(v2With({ alarm: { at: () => 0, run } }), { quiesce: true });
    await t.propose('1', 'sell', 'a', '1');
    await t.clock.advance(250_000);
    const delays = [...times].slice(1).map((time, position) => Math.round((time - [...times][position]!) / 100));
    expect(delays).toEqual([1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 600, 600]);
    expect(t.logged('alarm_failed')[0]).toMatchObject({ level: 'error', message: expect.stringContaining(message) });
  });

  test('whose deadline stays in the past is reported, and slowed down', async () => {
    const alarm = {
      at: (show: { sold: string[] }) => show.sold.length,
      run: (show: { sold: string[] }) => show.sold.push(''),
    };
    t = await startTickets(v2With({ alarm }), ['1']);
    await t.propose('1', 'sell', 'a', '1');
    await t.clock.advance(1050);
    expect(t.logged('alarm_failed')).toMatchObject([{ message: expect.stringContaining('still in the past') }]);
    expect(await t.read('1', 'sold', 'a')).toHaveLength(1011);
  });

  test.each([
    [() => new Date(Number.NaN), 'not object'],
    [() => Number.NaN, 'not NaN'],
    [(show: { sold: string[] }) => show.sold.pop(), 'must not change the state'],
  ])('whose at is faulty is reported once for many objects: %s', async (at, message) => {
    t = await startTickets(v2With({ alarm: undefined }), ['1']);
    await t.run(t.node('1').proposeMany(['a', 'b', 'c'].map((key) => ['sell', key, '1'])));
    await t.deploy(v2With({ alarm: { at, run() {} } }));
    await t.clock.advance(5000);
    expect(t.logged('alarm_failed')).toMatchObject([{ message: expect.stringContaining(message) }]);
    expect(await t.read('1', 'sold', 'a')).toEqual(['1@2']);
  });
});

describe('this.delete()', () => {
  const carts = defineObjects({
    version: 1,
    initial: { items: 0, until: 0 },
    commands: {
      add(cart) {
        cart.until = this.now + 1000;
        return ++cart.items;
      },
      checkOut(cart, fails: boolean) {
        this.delete();
        if (fails) throw new Error('declined');
        return cart.items;
      },
    },
    queries: {},
    alarm: {
      at: (cart) => cart.until,
      run(this: ObjectCommandContext) {
        this.delete();
      },
    },
  });

  test('removes the object when a command or an alarm returns, and not when it throws', async () => {
    await start(carts);
    const seen: unknown[] = [];
    t.node('3').subscribe(['$keys'], (page) => seen.push((page as { keys: string[] }).keys.join('')));
    await t.clock.advance(100);
    const calls: [string, ...unknown[]][] = [
      ['add', 'a'],
      ['checkOut', 'a', true],
      ['add', 'b'],
      ['checkOut', 'b', false],
      ['checkOut', 'c', false],
    ];
    const results = [];
    for (const call of calls) results.push(await t.propose('3', ...call).catch((error: Error) => error.message));
    expect(results).toEqual([1, 'declined', 1, 1, 0]);
    await t.clock.advance(2000);
    expect(seen).toEqual(['', 'a', 'ab', 'a', '']);
  });
});

describe('behind a wrapper', () => {
  type Machine = ReturnType<typeof v2>;
  type Entries = readonly Applied<never>[];
  const wrappers: Record<string, (machine: Machine) => object> = {
    'with its own attach and upgraded': (machine) => ({ ...machine, attach: () => () => {}, upgraded() {} }),
    'that applies asynchronously': (machine) => ({
      ...machine,
      apply: (entries: Entries) => Promise.resolve().then(() => machine.apply(entries)),
    }),
    'that only forwards': (machine) => ({
      codec: machine.codec,
      apply: (entries: Entries) => machine.apply(entries),
      query: (query: never) => machine.query(query),
      snapshot: () => machine.snapshot(),
      restore: (chunks: never) => machine.restore(chunks),
    }),
    'with outdated commandVersions': (machine) => ({
      ...machine,
      commandVersions: { ...machine.commandVersions, of: () => 0 },
    }),
  };

  test.each(Object.keys(wrappers))('%s, versions, time and alarms work', async (name) => {
    const wrap = (release: () => object) => () => wrappers[name]!(release() as Machine);
    await start(wrap(commandsV1));
    await t.propose('1', 'sell', 'a', '1');
    await t.deploy(wrap(commandsV2With({ automatic: false })));
    const until = ((await t.propose('1', 'hold', 'a', '2', 500)) as number) + 500;
    await t.clock.advance(1000);
    expect(await t.readAll('sold', 'a')).toEqual(thrice(['1@1']));
    expect(await t.readAll('expired', 'a')).toEqual(thrice([[until, until]]));
  });

  const hide = (machine: Machine) => ({
    ...wrappers['that only forwards']!(machine),
    codec: {
      encode: (call: never) => machine.codec.encode(call),
      decode: (bytes: never) => machine.codec.decode(bytes),
    },
  });

  test.each([
    [
      'replaces the codec',
      (machine: Machine) => ({ ...machine, codec: hide(machine).codec }),
      "must keep the definition's codec",
    ],
    ['has appliedIndex', (machine: Machine) => ({ ...machine, appliedIndex: () => 0 }), 'cannot have appliedIndex'],
    [
      'claims another version',
      (machine: Machine) => ({ ...machine, commandVersions: { latest: 3, of: () => 0 } }),
      'no such version',
    ],
  ])('that %s, the node does not start', async (_, wrap, message) => {
    await start(v2);
    await expect(t.restart('1', () => wrap(v2()))).rejects.toThrow(message);
  });

  test('that renumbers the entries, the node stops instead of guessing the time', async () => {
    const renumber = (machine = commandsV2With()()) => ({
      ...machine,
      apply: (entries: Entries) => machine.apply(entries.map((entry) => ({ ...entry, index: 0 }))),
    });
    await start(renumber);
    await expect(t.propose(t.leader(), 'hold', 'a', '1')).rejects.toThrow('must pass on the index of each entry');
  });

  test('that hides the definition, no command runs', async () => {
    await start(() => hide(commandsV2With()()));
    await expect(t.propose(t.leader(), 'sell', 'a', '1')).rejects.toThrow('cannot apply commands without a node');
  });
});

test('a versioned definition does not make the node take a snapshot of another state machine', async () => {
  const snapshot = vi.fn(async function* () {});
  await start(() => (v2(), { apply: () => [], query() {}, snapshot, async restore() {} }));
  expect(snapshot).not.toHaveBeenCalled();
});
