import { Backlog } from '@raft/core/internal';
import { describe, expect, test, vi } from 'vitest';
import { compare } from './overload/compare.js';
import { recoveryOf } from './overload/recovery.js';
import { runWorkload } from './overload/simulation.js';
import type { CallerPlan, Workload } from './overload/workload.js';

const rate = (perSecond: number): CallerPlan['arrivals'] => ({ kind: 'rate', perSecond });

/** The first caller completes about as many jobs as it would without the rule. */
const healthy: Record<string, Omit<Workload, 'replicate'>> = {
  'a pool next to an optional call that gives up after 1 s': {
    durationMs: 10_000,
    callers: [
      { via: 'node', commandMs: 20, arrivals: { kind: 'pool', workers: 60, jobs: 600 } },
      { via: 'node', commandMs: 0.1, arrivals: rate(0.3), deadline: 'signal', deadlineMs: 1000 },
    ],
  },
  'a pool whose disks stall for 3 s': {
    durationMs: 20_000,
    callers: [{ via: 'client', commandMs: 30, arrivals: { kind: 'pool', workers: 100, jobs: 800 } }],
    disturbances: [{ kind: 'diskStall', atMs: 6000, forMs: 3000 }],
  },
  'a pool after a spike': {
    durationMs: 25_000,
    callers: [{ via: 'client', commandMs: 50, arrivals: { kind: 'pool', workers: 10, jobs: 600 } }],
    disturbances: [{ kind: 'spike', atMs: 2000, forMs: 6000, caller: 0, load: 2 }],
  },
  'a pool that needs half its timeout, after two disturbances in a row': {
    durationMs: 30_000,
    callers: [{ via: 'session', commandMs: 39, arrivals: { kind: 'pool', workers: 45, pauseAfterFailureMs: 200 } }],
    disturbances: [
      { kind: 'slowCommand', atMs: 4000, forMs: 5000, caller: 0 },
      { kind: 'diskStall', atMs: 9000, forMs: 7000 },
    ],
  },
  'a burst of fast commands 4 s after a spike': {
    durationMs: 12_000,
    callers: [
      { via: 'node', commandMs: 0.01, arrivals: { kind: 'bursts', size: 400, everyMs: 11_000 } },
      { via: 'node', commandMs: 0.01, arrivals: rate(25) },
    ],
    disturbances: [{ kind: 'spike', atMs: 1000, forMs: 400, caller: 1, load: 14 }],
  },
  'a distant pool with a short timeout, after a spike': {
    durationMs: 12_000,
    callers: [
      {
        via: 'client',
        roundTripMs: 200,
        deadlineMs: 1200,
        commandMs: 0.01,
        arrivals: { kind: 'pool', workers: 30, pauseAfterFailureMs: 400 },
      },
    ],
    disturbances: [{ kind: 'spike', atMs: 1000, forMs: 2500, caller: 0, load: 2 }],
  },
  "cheap calls behind another caller's queue, after a spike": {
    durationMs: 30_000,
    callers: [
      { via: 'app', member: 1, commandMs: 0.1, arrivals: rate(20) },
      { via: 'client', commandMs: 50, deadlineMs: 30_000, arrivals: { kind: 'pool', workers: 50 } },
    ],
    disturbances: [{ kind: 'spike', atMs: 3000, forMs: 4000, caller: 1, load: 1.5 }],
  },
};

describe.each(['commands', 'rows'] as const)("with replicate: '%s'", (replicate) => {
  test.each(Object.entries(healthy))('the overload rule spares %s', async (_, workload) => {
    const { withRule, withoutRule } = await compare({ ...workload, replicate });
    expect(withoutRule[0]).toBeGreaterThan(300);
    expect(withRule[0]).toBeGreaterThanOrEqual(0.9 * withoutRule[0]!);
  });

  const twice = { commandMs: 100, fromMs: 25_000, deadlineMs: 5000 };
  test.each([
    { ...twice, via: 'node', member: 0 },
    { ...twice, via: 'node', member: 1 },
    { ...twice, via: 'session', member: 0 },
    { ...twice, via: 'session', member: 1 },
    { ...twice, via: 'app', member: 0 },
    { ...twice, via: 'app', member: 1 },
    { ...twice, via: 'client', member: 0 },
    { via: 'app', member: 0, commandMs: 20, deadlineMs: 400, fromMs: 5000 },
    { via: 'app', member: 0, commandMs: 1000, deadlineMs: 5000, fromMs: 30_000 },
  ] as const)(
    'twice the capacity recovers for $via on member $member, with commands of $commandMs ms and a timeout of $deadlineMs ms',
    async ({ fromMs, ...caller }) => {
      const durationMs = 1.4 * fromMs;
      const callers = [{ ...caller, arrivals: rate(2000 / caller.commandMs) }];
      const [attempts] = await runWorkload({ replicate, durationMs, callers });
      const late = attempts!.filter(({ endedAt }) => endedAt >= fromMs && endedAt < durationMs);
      const results = late.filter(({ error }) => error === undefined);
      expect((results.length * caller.commandMs) / (durationMs - fromMs)).toBeGreaterThanOrEqual(0.75);
      expect(late.filter(({ error }) => error?.maybeDone)).toEqual([]);
    },
  );
});

describe('a caller that gets no result at all recovers', () => {
  const stall = [{ kind: 'diskStall', atMs: 1000, forMs: 4000 }] as const;
  const retrying = { arrivals: rate(6), deadlineMs: 1000, attempts: 3, retryAfterMs: 200 };
  test.each([
    [
      'from a stall at 60% of the capacity, if its signals time out',
      'rows',
      { ...retrying, via: 'app', deadline: 'signal' },
      stall,
    ],
    [
      "from a stall at 60% of the capacity, if it is a node's session",
      'commands',
      { ...retrying, via: 'session' },
      stall,
    ],
    [
      'from 150% of the capacity, if a client aborts its calls',
      'rows',
      { via: 'app', arrivals: rate(15), deadline: 'abort', deadlineMs: 2000 },
      [],
    ],
    [
      'from 150% of the capacity, if a node aborts its calls',
      'commands',
      { via: 'node', arrivals: rate(15), deadline: 'abort', deadlineMs: 2000 },
      [],
    ],
  ] as const)('%s', async (_, replicate, caller, disturbances) => {
    const callers = [{ ...caller, member: 1, commandMs: 100 }];
    const [attempts] = await runWorkload({ replicate, durationMs: 40_000, callers, disturbances });
    const results = attempts!.filter(({ endedAt, error }) => endedAt >= 30_000 && endedAt < 40_000 && !error);
    expect(results.length).toBeGreaterThanOrEqual(55);
  });
});

test('users who leave do not cause refusals for the users who wait behind a pool', async () => {
  const callers = [
    { via: 'client', commandMs: 1, arrivals: rate(20), deadline: 'leaving' },
    { via: 'node', commandMs: 50, arrivals: { kind: 'pool', workers: 40 } },
  ] as const;
  const [users] = await runWorkload({ replicate: 'rows', durationMs: 30_000, callers });
  expect(users!.filter(({ error }) => error).length).toBeGreaterThan(50);
  expect(users!.filter(({ job, error }) => job % 5 !== 0 && error)).toEqual([]);
});

describe('an autosave that aborts each call before its result', () => {
  const autosave = { commandMs: 0.1, arrivals: rate(20), deadline: 'abort', deadlineMs: 180 } as const;
  const slowDisks = { kind: 'slowDisks', atMs: 0, forMs: 20_000, writeMs: 240 } as const;

  test.each([
    ['a node', { via: 'node', member: 1 }, 0],
    ['a session', { via: 'session' }, 0],
    ['cluster.app', { via: 'app', member: 1 }, 0],
    ['a distant client with a long pause', { via: 'client', roundTripMs: 600, deadlineMs: 700 }, 0],
    ['a client, despite a stall of 2 s', { via: 'client' }, 2000],
  ] as const)('is never refused through %s', async (_, caller, stallMs) => {
    const disturbances = [slowDisks, { kind: 'diskStall', atMs: 7000, forMs: stallMs }] as const;
    const callers = [{ ...autosave, ...caller }];
    // An abort during a delayed refusal hides that refusal from the caller.
    using check = vi.spyOn(Backlog.prototype, 'check');
    const [attempts] = await runWorkload({ replicate: 'rows', durationMs: 12_000, callers, disturbances });
    expect(attempts!.filter(({ error }) => error).length).toBeGreaterThan(200);
    expect(new Set(check.mock.results.map(({ value }) => value))).toEqual(new Set([undefined]));
  });

  test('is admitted again soon after a long outage', async () => {
    const disturbances = [slowDisks, { kind: 'diskStall', atMs: 1000, forMs: 8000 }] as const;
    const callers = [{ ...autosave, via: 'client' }] as const;
    const [attempts] = await runWorkload({ replicate: 'rows', durationMs: 18_000, callers, disturbances });
    expect(attempts!.filter(({ startedAt, ranAt }) => startedAt > 13_000 && ranAt === undefined)).toEqual([]);
  });
});

const aborting = { deadline: 'abort', attempts: 3, retryAfterMs: 300, hasJitter: true } as const;

const disturbed: Record<string, Omit<Workload, 'durationMs'>> = {
  'a caller that aborts after 400 ms': {
    replicate: 'rows',
    callers: [{ ...aborting, via: 'app', member: 1, arrivals: rate(15), commandMs: 40, deadlineMs: 400 }],
    disturbances: [{ kind: 'diskStall', atMs: 1000, forMs: 4000 }],
  },
  'a follower that aborts its forwarded commands': {
    replicate: 'rows',
    callers: [{ ...aborting, via: 'node', member: 1, arrivals: rate(18), commandMs: 35, deadlineMs: 350 }],
    disturbances: [{ kind: 'failover', atMs: 2000, forMs: 6000 }],
  },
  'a caller that aborts after 281 ms, and gets a few results just in time': {
    replicate: 'rows',
    callers: [
      { ...aborting, via: 'app', member: 1, arrivals: rate(19.9), commandMs: 24, deadlineMs: 281, retryAfterMs: 1000 },
    ],
    disturbances: [{ kind: 'diskStall', atMs: 2000, forMs: 3675 }],
  },
  '20 small clients that abort their calls': {
    replicate: 'rows',
    callers: Array.from({ length: 20 }, (_, at) => ({
      ...aborting,
      via: 'client',
      arrivals: rate(0.3 + at / 125),
      commandMs: 80,
      deadlineMs: 1000,
    })),
    disturbances: [{ kind: 'diskStall', atMs: 1000, forMs: 4000 }],
  },
  '16 small clients that abort after 215 ms, whose queue stays below a second': {
    replicate: 'rows',
    callers: Array.from({ length: 16 }, (_, at) => ({
      ...aborting,
      via: 'client',
      arrivals: rate(1.2 + at / 30),
      commandMs: 21,
      deadlineMs: 215,
      attempts: 5,
    })),
    disturbances: [{ kind: 'failover', atMs: 2000, forMs: 5945 }],
  },
  '10 small clients that abort after 314 ms, and retry before their queue has drained': {
    replicate: 'rows',
    callers: Array.from({ length: 10 }, (_, at) => ({
      ...aborting,
      via: 'client',
      arrivals: rate(1.85 + at / 10),
      commandMs: 29,
      costs: 'uniform',
      deadlineMs: 314,
      attempts: 5,
      retryAfterMs: 100,
    })),
    disturbances: [{ kind: 'failover', atMs: 2000, forMs: 5502 }],
  },
  "a client whose round trip takes 40% of its signal's time": {
    replicate: 'rows',
    writeMs: 0.5,
    callers: [
      {
        via: 'client',
        roundTripMs: 200,
        arrivals: { kind: 'bursts', size: 6, everyMs: 723 },
        commandMs: 40,
        deadlineMs: 500,
        deadline: 'abort',
        attempts: 5,
        retryAfterMs: 300,
        hasJitter: true,
      },
    ],
    disturbances: [
      { kind: 'spike', atMs: 5474, forMs: 1200, caller: 0, load: 1.7 },
      { kind: 'diskStall', atMs: 8367, forMs: 1600 },
    ],
  },
};

test.each(Object.entries(disturbed))('the full rate returns within 30 s for %s', async (_, workload) => {
  expect(await recoveryOf({ ...workload, durationMs: 0 })).toBe('recovered');
});

// These calls are barely in time even without a stall, so a single run recovers or not by chance.
// About 12 of the 20 runs recover, and about 5 if a caller without any result may still send a few commands.
test("the full rate usually returns within 30 s for commands that take 40% of their signal's time", async () => {
  const caller = {
    via: 'app',
    arrivals: rate(2.8),
    commandMs: 200,
    costs: 'uniform',
    deadlineMs: 500,
    deadline: 'signal',
    attempts: 5,
    retryAfterMs: 1000,
    hasJitter: true,
  } as const;
  const workload = { replicate: 'commands', peerRoundTripMs: 60, durationMs: 0, callers: [caller] } as const;
  let recovered = 0;
  for (let run = 0; run < 20; run++) {
    const stall = { kind: 'slowCommand', atMs: 3918 + 137 * run, forMs: 5100, caller: 0 } as const;
    if ((await recoveryOf({ ...workload, disturbances: [stall] })) === 'recovered') recovered++;
  }
  expect(recovered).toBeGreaterThanOrEqual(8);
});

test('a load slightly above the capacity causes no further timeouts once it is recognized', async () => {
  const callers = [{ via: 'node', commandMs: 100, arrivals: rate(12) }] as const;
  const [attempts] = await runWorkload({ replicate: 'commands', durationMs: 120_000, callers });
  const ends = attempts!.filter(({ startedAt }) => startedAt >= 45_000).map(({ error }) => error?.code);
  expect(new Set(ends)).toEqual(new Set([undefined, 'RAFT_OVERLOADED']));
});

test('twice the capacity recovers for commands that take a third of the timeout', async () => {
  const callers = [{ via: 'client', commandMs: 1600, arrivals: rate(1.25) }] as const;
  const [attempts] = await runWorkload({ replicate: 'rows', durationMs: 100_000, callers });
  const results = attempts!.filter(({ endedAt, error }) => endedAt >= 52_000 && endedAt < 100_000 && !error);
  expect(results.length).toBeGreaterThanOrEqual(0.75 * 30);
});

test.each([
  [300, 0],
  [300, 1000],
  [800, 0],
])('%i workers that each retry one job after %i ms complete them all', async (jobs, retryAfterMs) => {
  const arrivals = { kind: 'bursts', size: jobs, everyMs: 1000 } as const;
  const callers = [{ via: 'node', commandMs: 50, arrivals, attempts: 100, retryAfterMs }] as const;
  const [attempts] = await runWorkload({ replicate: 'commands', durationMs: 1, callers });
  expect(attempts!.filter(({ error }) => !error)).toHaveLength(jobs);
});

test('ten times the capacity recovers for a session, although all its pending calls time out for a while', async () => {
  const callers = [{ via: 'session', member: 1, commandMs: 50, deadlineMs: 1000, arrivals: rate(200) }] as const;
  const [attempts] = await runWorkload({ replicate: 'commands', durationMs: 20_000, callers });
  const results = attempts!.filter(({ endedAt, error }) => endedAt >= 15_000 && endedAt < 20_000 && !error);
  expect(results.length).toBeGreaterThanOrEqual(75);
});

test('twice the capacity recovers for 30 small clients, which also try the followers', async () => {
  const callers = Array.from({ length: 30 }, (_, at) => ({
    via: 'client' as const,
    commandMs: 100,
    arrivals: rate(0.6 + at / 225),
  }));
  const attempts = await runWorkload({ replicate: 'commands', durationMs: 50_000, callers });
  const results = attempts.flat().filter(({ endedAt, error }) => endedAt >= 30_000 && endedAt < 50_000 && !error);
  expect(results.length).toBeGreaterThanOrEqual(120);
});

test('a sustained overload shortens the queue to about 30% of the timeout', async () => {
  const callers = [{ via: 'client', commandMs: 100, arrivals: rate(20) }] as const;
  const [attempts] = await runWorkload({ replicate: 'rows', durationMs: 40_000, callers });
  const results = attempts!.filter(({ startedAt, error }) => startedAt >= 30_000 && error === undefined);
  expect(results.length).toBeGreaterThan(75);
  expect(Math.max(...results.map(({ startedAt, endedAt }) => endedAt - startedAt))).toBeLessThan(1800);
});
