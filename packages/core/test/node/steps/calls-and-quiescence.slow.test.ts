import { describe, expect, test, vi } from 'vitest';
import type { TestNode } from '../support/cluster.js';
import { leaderOf, start } from '../support/groups.js';
import { watch } from '../support/outcome.js';

const calls = {
  write: (node: TestNode) => node.propose('a'),
  read: (node: TestNode) => node.read('all'),
  'lease read': (node: TestNode) => node.read('all', { level: 'lease' }),
};

/** A quiescent group with the default timeouts. */
async function group() {
  const groups = await start(1, () => ({
    heartbeatIntervalMs: undefined,
    electionTimeoutMs: undefined,
    autoCheck: false,
  }));
  const { clock, network } = groups;
  const members = groups.nodes[0]!;
  /** Makes a call before each gap, and returns the messages per call. */
  async function run(call: keyof typeof calls, role: string, gapsMs: readonly number[]) {
    const { sent } = network.stats;
    const outcomes = [];
    for (const gapMs of gapsMs) {
      outcomes.push(watch<unknown>(calls[call](members.find((member) => member.status().role === role)!)));
      await clock.advance(gapMs);
    }
    expect(outcomes.map(({ end }) => end)).toEqual(gapsMs.map(() => 'done'));
    return (network.stats.sent - sent) / gapsMs.length;
  }
  return { ...groups, members, run };
}

const repeated = (...gapsMs: number[]) => Array.from({ length: 8 }, () => gapsMs).flat();

describe('a group with occasional calls', () => {
  test.each([
    ['read', 'leader', 8],
    ['read', 'follower', 6],
    ['lease read', 'leader', 8],
  ] as const)('is quiescent after each %s on a %s, which takes %i messages', async (call, role, messages) => {
    const { run } = await group();
    expect(await run(call, role, repeated(600))).toBe(messages);
  });

  test('does not stay awake because two writes happen to be close', async () => {
    const { run } = await group();
    expect(await run('write', 'leader', repeated(20, 900))).toBe(8);
  });

  test('sends heartbeats during a slow write, but not after it', async () => {
    const { network, run } = await group();
    network.setFaults({ delayMs: { min: 60, max: 60 } });
    expect(await run('write', 'leader', repeated(500))).toBe(18);
    network.setFaults(undefined);
  });

  test('returns to 8 messages per write after a burst', async () => {
    const { run } = await group();
    await run('write', 'leader', [...repeated(10), ...repeated(250)]);
    expect(await run('write', 'leader', repeated(250))).toBe(8);
  });

  test('never announces quiescence while its leader runs a job', async () => {
    const { clock, members, run, transports } = await group();
    const leader = leaderOf(members);
    const stopJob = leader.whileLeader(
      ({ signal }) => new Promise<void>((resolve) => signal.addEventListener('abort', () => resolve())),
    );
    await clock.advance(1000);
    const send = vi.spyOn(transports.get(leader.id)!, 'send');
    await run('read', 'follower', repeated(600));
    watch(stopJob());
    await clock.settle();
    const appends = send.mock.calls.flatMap(([, messages]) => messages).filter((one) => one.type === 'appendEntries');
    expect(new Set(appends.map(({ quiesce }) => quiesce))).toEqual(new Set([false]));
  });
});

describe('a group in steady use', () => {
  test.each([
    ['write', 'leader', [80]],
    ['write', 'follower', [80]],
    ['write', 'leader', [20, 20, 190]],
    ['write', 'follower', [30, 30, 400, 100]],
    ['read', 'leader', [320]],
    ['read', 'follower', [250]],
    ['lease read', 'leader', [250]],
  ] as const)(
    'replaces a hung leader within an election timeout: %s on a %s, gaps of %j ms',
    async (call, role, gapsMs) => {
      const { clock, members, run, transports } = await group();
      const leader = leaderOf(members);
      await run(call, role, [...repeated(...gapsMs), 50]);
      // The connections stay open, so the transport reports nothing.
      vi.spyOn(transports.get(leader.id)!, 'send').mockImplementation(() => {});
      await clock.advance(1000);
      expect(members.filter((member) => member !== leader).map((member) => member.status().role)).toContain('leader');
    },
  );
});
